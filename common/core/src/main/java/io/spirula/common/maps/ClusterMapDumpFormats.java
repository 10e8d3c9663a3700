package io.spirula.common.maps;

import io.spirula.common.format.Formatter;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import java.util.Collection;
import java.util.stream.Collectors;

/** Formats lists and addresses for the dumps of the cluster maps, as Ceph's stream operators print them. */
public final class ClusterMapDumpFormats {
    private ClusterMapDumpFormats() {}

    /** Formats a list as Ceph does: {@code [4,5,2]}. */
    static String list(Collection<?> values) {
        return values.stream().map(String::valueOf).collect(Collectors.joining(",", "[", "]"));
    }

    /**
     * Formats addresses: {@code [v2:127.0.0.1:6832/1232,v1:127.0.0.1:6833/1232]}, a single one without brackets, and
     * none as an empty string.
     */
    public static String addrs(EntityAddrs addrs) {
        return switch (addrs.list().size()) {
            case 0 -> "";
            case 1 -> addr(addrs.front());
            default ->
                addrs.list().stream().map(ClusterMapDumpFormats::addr).collect(Collectors.joining(",", "[", "]"));
        };
    }

    /** Formats an address: {@code v2:127.0.0.1:6832/1232}, or without a protocol if any protocol is possible. */
    static String addr(EntityAddr addr) {
        return switch (addr.kind()) {
            case NONE -> "-";
            case ANY -> withoutKind(addr);
            default -> addr.kind() + ":" + withoutKind(addr);
        };
    }

    /** Formats an address without its protocol: {@code 127.0.0.1:6833/1232}. */
    static String withoutKind(EntityAddr addr) {
        return socket(addr) + "/" + Integer.toUnsignedString(addr.nonce());
    }

    private static String socket(EntityAddr addr) {
        return addr.host().isEmpty() ? "(unrecognized address family 0)" : addr.hostPort();
    }

    /** Formats the single address that clients before nautilus receive. Ceph: entity_addrvec_t::get_legacy_str. */
    public static String legacy(EntityAddrs addrs) {
        for (EntityAddr addr : addrs.list()) {
            if (addr.kind() == EntityAddr.Kind.LEGACY || addr.kind() == EntityAddr.Kind.ANY) {
                return withoutKind(addr);
            }
        }
        return withoutKind(addrs.front());
    }

    public static void dump(Formatter f, String name, EntityAddrs addrs) {
        f.object(name, () -> addrVector(f, addrs));
    }

    /** Writes the field {@code addrvec} into the formatter's current object. */
    public static void addrVector(Formatter f, EntityAddrs addrs) {
        f.objects("addrvec", "addr", addrs.list(), addr -> {
            f.put("type", addr.kind().toString()).put("addr", socket(addr)).putUnsigned("nonce", addr.nonce());
        });
    }
}
