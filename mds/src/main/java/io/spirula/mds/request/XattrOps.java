package io.spirula.mds.request;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Handles changes of extended attributes. */
final class XattrOps {
    private static final int MAX_VIRTUAL_BYTES = 4096;
    private static final Bytes VIRTUAL = Bytes.of("ceph.");

    private static final Bytes MIRROR_INFO = Bytes.of("ceph.mirror.info");
    private static final Pattern MIRROR_SOURCE =
            Pattern.compile("cluster_id=([a-f0-9]{8}(?:-[a-f0-9]{4}){3}-[a-f0-9]{12}) fs_id=(\\d+)");

    /**
     * The xattr names below {@code ceph.} that are stored like ordinary xattrs. cephfs-mirror sets them on its target.
     */
    private static final Set<Bytes> ORDINARY = Set.of(MIRROR_INFO, Bytes.of("ceph.mirror.dirty_snap_id"));

    private final VirtualXattrs virtualXattrs;

    XattrOps(VirtualXattrs virtualXattrs) {
        this.virtualXattrs = virtualXattrs;
    }

    static boolean isVirtual(Bytes name) {
        return name.startsWith(VIRTUAL) && !ORDINARY.contains(name);
    }

    RequestResult change(MdsRequest request) {
        Inode inode = request.target().changeable();
        Bytes name = request.message.path2().path();
        int flags = request.message.args() instanceof RequestArgs.Setxattr args
                ? args.flags()
                : RequestArgs.Setxattr.REMOVE;
        boolean removes = (flags & RequestArgs.Setxattr.REMOVE) != 0;
        if (isVirtual(name)) {
            ErrnoException.unless(name.size() + request.message.data().size() <= MAX_VIRTUAL_BYTES, Errno.E2BIG);
            String value = removes ? null : request.message.data().utf8();
            return virtualXattrs.set(request, inode, name.utf8(), value);
        }
        ErrnoException.unless(!name.isEmpty(), Errno.ERANGE);
        SortedMap<Bytes, Bytes> xattrs = decode(inode.attributes().xattrs());
        Map<Bytes, Bytes> pairs = name.equals(MIRROR_INFO)
                ? mirrorInfo(inode, removes ? null : request.message.data())
                : Map.of(name, request.message.data());
        boolean existed = xattrs.keySet().removeAll(pairs.keySet());
        xattrs.putAll(removes ? Map.of() : pairs);
        ErrnoException.unless(!existed || (flags & RequestArgs.Setxattr.CREATE) == 0, Errno.EEXIST);
        ErrnoException.unless(
                existed || request.op == MdsOp.SETXATTR && (flags & RequestArgs.Setxattr.REPLACE) == 0, Errno.ENODATA);
        Bytes encoded = encode(xattrs);
        ErrnoException.unless(
                (removes || fits(request, xattrs)) && request.tree.namespace().hasRoom(inode), Errno.ENOSPC);
        int grown = encoded.size() - inode.attributes().xattrs().size();
        if (inode.attributes().isDirectory() && grown > 0) {
            ErrnoException.unless(
                    CreateOps.fitsBelow(request, inode.parent(), inode.branchBytes() + grown), Errno.ENOSPC);
        }
        request.acquire(inode, CapBits.XATTR_SHARED, 0);
        request.announce(ResolvedPath.of(inode), null);
        request.tree.namespace().update(inode, request.session, now -> {
            now.changeXattrs(encoded);
            now.changed(request.time());
        });
        return RequestResult.of(RequestResult.ReplyTiming.REPLAYABLE, ResolvedPath.of(inode));
    }

    /**
     * Splits a value of {@code ceph.mirror.info} into the two xattrs that are stored,
     * {@code ceph.mirror.info.cluster_id} and {@code ceph.mirror.info.fs_id}. Clients join them again when they read
     * it.
     */
    private static Map<Bytes, Bytes> mirrorInfo(Inode inode, @Nullable Bytes value) {
        Matcher source = MIRROR_SOURCE.matcher(value == null ? "" : value.utf8());
        ErrnoException.unless(inode.isRoot() && (value == null || source.matches()), Errno.EINVAL);
        return Map.of(
                Bytes.of("ceph.mirror.info.cluster_id"),
                Bytes.of(value == null ? "" : source.group(1)),
                Bytes.of("ceph.mirror.info.fs_id"),
                Bytes.of(value == null ? "" : source.group(2)));
    }

    /** Returns the attributes that a request gives its new inode, such as inherited access control lists. */
    static Bytes initial(MdsRequest request) {
        return request.message.data().isEmpty() ? InodeAttributes.NO_XATTRS : encode(initialPairs(request));
    }

    static SortedMap<Bytes, Bytes> initialPairs(MdsRequest request) {
        if (request.message.data().isEmpty()) {
            return new TreeMap<>();
        }
        ErrnoException.unless(request.message.data().size() <= 8L * request.settings.xattrBytes(), Errno.ENOSPC);
        try {
            SortedMap<Bytes, Bytes> xattrs = decode(request.message.data());
            ErrnoException.unless(fits(request, xattrs), Errno.ENOSPC);
            ErrnoException.unless(xattrs.keySet().stream().noneMatch(XattrOps::isVirtual), Errno.EINVAL);
            return xattrs;
        } catch (MalformedInput e) {
            throw new ErrnoException(Errno.EINVAL);
        }
    }

    private static boolean fits(MdsRequest request, Map<Bytes, Bytes> xattrs) {
        return sizeOf(xattrs) <= request.settings.xattrBytes();
    }

    static long sizeOf(Map<Bytes, Bytes> pairs) {
        return pairs.entrySet().stream()
                .mapToLong(e -> e.getKey().size() + (long) e.getValue().size())
                .sum();
    }

    private static SortedMap<Bytes, Bytes> decode(Bytes encoded) {
        return new TreeMap<>(new Decoder(encoded).map(Decoder::bytes, Decoder::bytes));
    }

    private static Bytes encode(SortedMap<Bytes, Bytes> xattrs) {
        return new Encoder()
                .map(xattrs, (k, o) -> o.bytes(k), (v, o) -> o.bytes(v))
                .toBytes()
                .compact();
    }
}
