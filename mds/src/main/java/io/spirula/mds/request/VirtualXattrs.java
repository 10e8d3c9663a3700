package io.spirula.mds.request;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.message.cephfs.Quota;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.ExportPin;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the virtual extended attributes below {@code ceph.} that set layouts, quotas, pins and other policies.
 * Clients compute the read-only statistics, such as {@code ceph.dir.rbytes}, themselves.
 */
final class VirtualXattrs {
    private static final String PIN = ExportPin.FIXED;

    private static final Logger LOG = LoggerFactory.getLogger(VirtualXattrs.class);
    private static final String SUBVOLUME = Inode.SUBVOLUME;
    private static final String QUOTA = "ceph.quota";
    private static final int MAX_RANKS = 256;

    /** The default values of the policy vxattrs, for directories that have not set them. */
    private static final Map<String, String> DEFAULTS = Map.of(
            PIN,
            "-1",
            PIN + ".random",
            "0",
            ExportPin.DISTRIBUTED,
            "0",
            SUBVOLUME,
            "0",
            FsChangeHookInvoker.EVENTS,
            "0",
            FsChangeHookInvoker.HOOKS,
            "");

    /** The attributes of newer releases of Ceph whose features do not exist here. */
    private static final Pattern UNSUPPORTED = Pattern.compile(
            "ceph\\.(dir\\.(charmap|casesensitive|normalization|encoding)|quiesce\\..*|fscrypt\\..*|alternate_name)");

    private final LayoutOps layouts;
    private final LogRateLimiter logLimit;

    VirtualXattrs(LayoutOps layouts, LogRateLimiter logLimit) {
        this.layouts = layouts;
        this.logLimit = logLimit;
    }

    RequestResult get(MdsRequest request) {
        ResolvedPath target = request.target();

        Inode inode = target.existing();
        InodeAttributes now = inode.atOrNow(target.snapshot());
        String name = request.message.path2().path().utf8();
        String value = LayoutOps.isLayout(name, now)
                ? layouts.text(request, inode, target.snapshot(), name)
                : now.isDirectory() ? text(now, name) : null;
        String found = ErrnoException.ifNull(value, Errno.ENODATA);
        return RequestResult.EMPTY.withExtra(
                new Encoder().struct(1, 1, out -> out.string(found)).toBytes());
    }

    private static @Nullable String text(InodeAttributes directory, String name) {
        Quota quota = directory.quota();
        return switch (quota.isSet() ? name : "") {
            case QUOTA -> "max_bytes=" + quota.maxBytes() + " max_files=" + quota.maxFiles();
            case QUOTA + ".max_bytes" -> Long.toString(quota.maxBytes());
            case QUOTA + ".max_files" -> Long.toString(quota.maxFiles());
            default -> DEFAULTS.containsKey(name) ? directory.policies().getOrDefault(name, DEFAULTS.get(name)) : null;
        };
    }

    /**
     * Sets or removes a virtual xattr. The errors are those of Ceph 20's Server::handle_client_setvxattr.
     *
     * @param value null to remove the attribute
     */
    RequestResult set(MdsRequest request, Inode inode, String name, @Nullable String value) {
        ErrnoException.unless(!UNSUPPORTED.matcher(name).matches(), value == null ? Errno.ENODATA : Errno.EOPNOTSUPP);
        if (name.startsWith(LayoutOps.xattrPrefix(inode.attributes()))) {
            return layouts.set(request, inode, name, value);
        }
        ErrnoException.unless(inode.attributes().isDirectory(), Errno.EINVAL);
        if (name.startsWith(QUOTA)) {
            Quota old = inode.attributes().quota();
            boolean keeps = value == null ? !old.isSet() : value.isEmpty() && name.equals(QUOTA);
            return keeps
                    ? RequestResult.EMPTY
                    : setQuota(request, inode, quota(old, name, value == null ? "0" : value));
        }
        String usual = ErrnoException.ifNull(DEFAULTS.get(name), Errno.EINVAL);
        ErrnoException.unless(!name.startsWith(PIN) || !inode.isRoot(), Errno.EINVAL);
        String checked = value == null ? usual : checked(request, inode, name, value);
        if (name.startsWith(PIN)) {
            checkPin(request, inode, name, checked);
        } else if (name.equals(FsChangeHookInvoker.EVENTS)) {
            request.requireRankZero(); // Files that are open already make events without any request.
        }
        SortedMap<String, String> policies = new TreeMap<>(inode.attributes().policies());
        policies.put(name, checked);
        policies.remove(name, usual);
        return update(request, inode, now -> now.setPolicies(policies));
    }

    /**
     * Validates the value of a directory vxattr such as {@code ceph.dir.pin} or {@code ceph.dir.subvolume}, and returns
     * it in the normalized form that is stored.
     */
    private static String checked(MdsRequest request, Inode inode, String name, String value) {
        return switch (name) {
            case PIN -> {
                long rank = VirtualXattrParser.integer(value, Integer.MIN_VALUE, Integer.MAX_VALUE);
                ErrnoException.unless(rank < MAX_RANKS, Errno.EDOM);
                yield Long.toString(Math.max(-1, rank));
            }
            case PIN + ".random" -> {
                double share = VirtualXattrParser.decimal(value);
                ErrnoException.unless(share >= 0 && share <= 1, Errno.EDOM);
                yield share == 0 ? "0" : value;
            }
            case FsChangeHookInvoker.HOOKS -> {
                ErrnoException.unless(
                        value.length() < 1024 && request.server.hooks.areInstalled(value.strip()), Errno.EINVAL);
                yield value.strip();
            }
            default -> {
                boolean on = VirtualXattrParser.bool(value);
                boolean addsMark = on && name.equals(SUBVOLUME) && !inode.isSubvolume();
                ErrnoException.unless(!addsMark || inode.subvolume() == null, Errno.EINVAL);
                yield on ? "1" : "0";
            }
        };
    }

    /**
     * Fails with EOPNOTSUPP for export pins that would have no effect: random pins, and pins below a directory that is
     * pinned to another rank.
     */
    private void checkPin(MdsRequest request, Inode directory, String name, String value) {
        double number = Double.parseDouble(value);
        boolean pins = name.equals(PIN) ? number >= 0 : number > 0;
        String refusal = pins && name.endsWith(".random") ? "random pins are not supported" : null;
        for (Inode at = directory.parent(); at != null && pins; at = at.parent()) {
            if (ExportPin.fixedRank(at) > 0 && !(name.equals(PIN) && ExportPin.fixedRank(at) == number)) {
                refusal = "pins do not nest, and " + CommandInvocation.shown(at.path()) + " has one";
            }
        }
        if (refusal != null) {
            String why = refusal;
            logLimit.log(
                    request.session.account.key,
                    LOG::warn,
                    () -> "cannot set " + name + " on " + CommandInvocation.shown(directory.path()) + ": " + why);
            throw new ErrnoException(Errno.EOPNOTSUPP);
        }
        request.requireRankZero();
    }

    private static Quota quota(Quota old, String name, String value) {
        Quota quota = old;
        for (Map.Entry<String, String> field : fields(name, QUOTA, value).entrySet()) {
            quota = switch (field.getKey()) {
                case ".max_bytes" -> new Quota(VirtualXattrParser.bytes(field.getValue()), quota.maxFiles());
                case ".max_files" ->
                    new Quota(quota.maxBytes(), VirtualXattrParser.integer(field.getValue(), 0, Long.MAX_VALUE));
                default -> throw new ErrnoException(Errno.EINVAL);
            };
        }
        return quota;
    }

    private static RequestResult setQuota(MdsRequest request, Inode inode, Quota quota) {
        boolean wasRealm = request.tree.realms().isRealm(inode);
        RequestResult result = update(request, inode, now -> now.setQuota(quota));
        if (wasRealm != request.tree.realms().isRealm(inode)) {
            request.coherence.realms().announceSplit(inode);
        }
        request.coherence.realms().announceQuota(inode);
        return result;
    }

    /** Changes a layout, quota or policy of an inode. The change is durable before any reply can depend on it. */
    static RequestResult update(MdsRequest request, Inode inode, Consumer<InodeAttributes> mutation) {
        request.recallBelow(inode);
        request.announce(ResolvedPath.of(inode), null);
        request.tree.namespace().update(inode, null, mutation.andThen(now -> now.changed(request.time())));
        request.tree.namespace().changeInheritance();
        return RequestResult.of(RequestResult.ReplyTiming.FINAL, ResolvedPath.of(inode));
    }

    /**
     * Returns the fields that a quota or layout vxattr sets, by suffix such as {@code .max_bytes}: one field, or all
     * {@code key=value} pairs if the name is the bare prefix.
     */
    static Map<String, String> fields(String name, String prefix, String value) {
        if (!name.equals(prefix)) {
            return Map.of(name.substring(prefix.length()), value);
        }
        Map<String, String> fields = new LinkedHashMap<>();
        VirtualXattrParser.pairs(value).forEach((key, text) -> fields.put("." + key, text));
        return fields;
    }
}
