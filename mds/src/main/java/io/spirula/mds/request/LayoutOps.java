package io.spirula.mds.request;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FileSizeAndTruncation;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.state.RetryException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Handles the layouts of files, and those that directories pass on to new files. */
final class LayoutOps {
    private static final int MAX_STRIPE_COUNT = 4096;
    private static final List<String> JSON_FIELDS = List.of(
            "stripe_unit", "stripe_count", "object_size", "pool_name", "pool_id", "pool_namespace", "inheritance");

    private final RankClusterAccess cluster;

    LayoutOps(RankClusterAccess cluster) {
        this.cluster = cluster;
    }

    static String xattrPrefix(InodeAttributes inode) {
        return inode.isDirectory() ? "ceph.dir.layout" : "ceph.file.layout";
    }

    static boolean isLayout(String attribute, InodeAttributes inode) {
        String prefix = xattrPrefix(inode);
        if (!inode.isFile() && !inode.isDirectory()) {
            return attribute.matches("ceph\\.file\\.layout\\.(json|pool_name|pool_id)");
        }
        return attribute.startsWith(prefix)
                && (attribute.equals(prefix) || attribute.lastIndexOf('.') == prefix.length());
    }

    static FileLayout inherited(Inode directory) {
        return nearestWithLayout(directory, InodeStat.HEAD).attributes().layout();
    }

    private static Inode nearestWithLayout(Inode inode, long snapshot) {
        Inode at = inode;
        while (at.atOrNow(snapshot).layout().pool() < 0 && at.parent() != null) {
            at = at.parent();
        }
        return at;
    }

    FileLayout forNewFile(Inode directory, FileLayout wanted) {
        return checked(merge(inherited(directory), wanted));
    }

    /**
     * Returns whether the layout that a create request asks for differs from the one that the file would inherit from
     * its directory.
     */
    static boolean differs(Inode directory, FileLayout wanted) {
        FileLayout usual = inherited(directory);
        return !merge(usual, wanted).equals(usual);
    }

    private static FileLayout merge(FileLayout base, FileLayout wanted) {
        var merged = new FileLayout(
                wanted.stripeUnit() != 0 ? wanted.stripeUnit() : base.stripeUnit(),
                wanted.stripeCount() != 0 ? wanted.stripeCount() : base.stripeCount(),
                wanted.objectSize() != 0 ? wanted.objectSize() : base.objectSize(),
                wanted.pool() > 0 ? wanted.pool() : base.pool(),
                base.namespace());
        return merged.equals(base) ? base : merged;
    }

    private FileLayout checked(FileLayout layout) {
        boolean inDataPool = cluster.mdsMap().dataPools().contains(layout.pool());
        boolean isSmall =
                layout.stripeCount() <= MAX_STRIPE_COUNT && layout.namespace().size() <= ResolvedPath.MAX_NAME_BYTES;
        ErrnoException.unless(layout.isValid() && inDataPool && isSmall, Errno.EINVAL);
        return layout;
    }

    /** Handles setlayout and setdirlayout, the requests that the kernel client sends for its layout ioctls. */
    RequestResult setLegacy(MdsRequest request) {
        Inode inode = request.target().changeable();
        ErrnoException.unless(inode.attributes().isDirectory() == (request.op == MdsOp.SETDIRLAYOUT), Errno.EINVAL);
        FileLayout wanted = ((RequestArgs.SetLayout) request.message.args()).layout();
        return apply(request, inode, checked(merge(inherited(inode), wanted)));
    }

    /**
     * Sets or removes a layout vxattr of a file or directory.
     *
     * @param value null to remove the attribute
     */
    RequestResult set(MdsRequest request, Inode inode, String name, @Nullable String value) {
        String prefix = xattrPrefix(inode.attributes());
        if (!inode.attributes().isDirectory()) {
            ErrnoException.unless(inode.attributes().isFile(), Errno.EINVAL);
            ErrnoException.unless(inode.attributes().size().equals(FileSizeAndTruncation.EMPTY), Errno.ENOTEMPTY);
        } else if (value == null && name.equals(prefix)) {
            return apply(request, inode, inode.isRoot() ? cluster.defaultLayout() : FileLayout.NONE);
        }
        FileLayout layout = inherited(inode);
        String text = value == null ? "" : value;
        Map<String, String> fields =
                name.equals(prefix + ".json") ? jsonFields(text) : VirtualXattrs.fields(name, prefix, text);
        for (Map.Entry<String, String> field : fields.entrySet()) {
            layout = with(request, layout, field.getKey(), field.getValue());
        }
        return apply(request, inode, checked(layout));
    }

    /**
     * Parses the JSON form of a layout vxattr into its fields, by suffix such as {@code .stripe_unit}. If it has both a
     * pool name and a pool id, the name wins.
     */
    private static Map<String, String> jsonFields(String text) {
        Map<String, String> fields = new LinkedHashMap<>(Map.of(".pool_namespace", ""));
        try (JsonParser json = Jackson.factory().createParser(text)) {
            ErrnoException.unless(json.nextToken() == JsonToken.START_OBJECT, Errno.EINVAL);
            for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
                JsonToken value = json.nextToken();
                ErrnoException.unless(
                        value == JsonToken.VALUE_STRING || value == JsonToken.VALUE_NUMBER_INT, Errno.EINVAL);
                ErrnoException.unless(JSON_FIELDS.contains(field), Errno.EINVAL);
                fields.put("." + field, json.getText());
            }
            ErrnoException.unless(json.nextToken() == null, Errno.EINVAL);
        } catch (IOException e) {
            throw new ErrnoException(Errno.EINVAL);
        }
        fields.remove(".inheritance");
        fields.remove(".pool_name", "");
        if (fields.containsKey(".pool_name")) {
            fields.remove(".pool_id");
        }
        boolean hasPool = fields.containsKey(".pool_name") || fields.containsKey(".pool_id");
        ErrnoException.unless(
                hasPool && fields.keySet().containsAll(List.of(".stripe_unit", ".stripe_count", ".object_size")),
                Errno.EINVAL);
        return fields;
    }

    private FileLayout with(MdsRequest request, FileLayout old, String field, String value) {
        return switch (field) {
            case ".stripe_unit" -> merge(old, new FileLayout(positive(value), 0, 0, -1, Bytes.EMPTY));
            case ".stripe_count" -> merge(old, new FileLayout(0, positive(value), 0, -1, Bytes.EMPTY));
            case ".object_size" -> merge(old, new FileLayout(0, 0, positive(value), -1, Bytes.EMPTY));
            case ".pool", ".pool_name", ".pool_id" -> {
                boolean isId = field.equals(".pool_id") || field.equals(".pool") && value.matches("\\+?\\d{1,9}");
                long pool = isId ? positive(value) : cluster.osdMap().poolId(value);
                yield merge(old, new FileLayout(0, 0, 0, dataPool(request, pool), Bytes.EMPTY));
            }
            case ".pool_namespace" -> old.withNamespace(Bytes.of(value));
            default -> throw new ErrnoException(Errno.ENODATA);
        };
    }

    private static int positive(String text) {
        return (int) VirtualXattrParser.integer(text, 1, Integer.MAX_VALUE);
    }

    private long dataPool(MdsRequest request, long pool) {
        if (!cluster.mdsMap().dataPools().contains(pool)) {
            ErrnoException.unless(!request.hasNewestOsdMap, Errno.EINVAL);
            request.hasNewestOsdMap = true;
            cluster.withNewestOsdMap(request);
            throw new RetryException();
        }
        return pool;
    }

    private static RequestResult apply(MdsRequest request, Inode inode, FileLayout layout) {
        if (inode.attributes().isDirectory()) {
            return VirtualXattrs.update(request, inode, now -> now.setLayout(layout));
        }
        ErrnoException.unless(inode.attributes().isFile(), Errno.EINVAL);
        SetattrOps.prepareResize(request, inode);
        if (inode.hasDataOperation()) {
            request.await(inode);
        }
        ErrnoException.unless(inode.attributes().size().equals(FileSizeAndTruncation.EMPTY), Errno.ENOTEMPTY);
        request.settleLater(inode);
        return VirtualXattrs.update(request, inode, now -> {
            if (layout.pool() != now.layout().pool()
                    || !layout.namespace().equals(now.layout().namespace())) {
                request.coherence.caps().purgeQueue().leavePool(inode);
            }
            now.setLayout(layout);
        });
    }

    /** Returns the value of an attribute of the layout that an inode has or inherits, or null if there is none. */
    @Nullable
    String text(MdsRequest request, Inode inode, long snapshot, String name) {
        Inode at = nearestWithLayout(inode, snapshot);
        FileLayout layout = at.atOrNow(snapshot).layout();
        if (layout.pool() < 0) {
            return null;
        }
        FileLayout usual = cluster.defaultLayout();
        String inheritance = layout.equals(usual) ? "@default" : at == inode ? "@set" : "@inherited";
        String pool =
                Objects.requireNonNullElse(cluster.osdMap().poolName(layout.pool()), Long.toString(layout.pool()));
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "layout" ->
                "stripe_unit=" + layout.stripeUnit() + " stripe_count=" + layout.stripeCount() + " object_size="
                        + layout.objectSize() + " pool=" + pool
                        + (layout.namespace().isEmpty() ? "" : " pool_namespace=" + layout.namespace());
            case "json" ->
                "{\"stripe_unit\": " + layout.stripeUnit() + ", \"stripe_count\": " + layout.stripeCount()
                        + ", \"object_size\": " + layout.objectSize() + ", \"pool_name\": " + quoted(pool)
                        + ", \"pool_id\": " + layout.pool() + ", \"pool_namespace\": "
                        + quoted(layout.namespace().utf8()) + ", \"inheritance\": " + quoted(inheritance) + "}";
            case "stripe_unit" -> Integer.toString(layout.stripeUnit());
            case "stripe_count" -> Integer.toString(layout.stripeCount());
            case "object_size" -> Integer.toString(layout.objectSize());
            case "pool", "pool_name" -> pool;
            case "pool_id" -> Long.toString(layout.pool());
            case "pool_namespace" -> layout.namespace().utf8();
            default -> null;
        };
    }

    private static String quoted(String text) {
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
    }
}
