package io.spirula.common.types;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ShortBuffer;

/**
 * Formats IP addresses as {@code inet_ntop} and upstream Ceph do. The longest run of zeros in an IPv6 address is
 * omitted: {@code fd00::1}. The JDK writes all eight groups.
 */
final class IpAddressFormat {
    private static final int GROUPS = 8;

    private IpAddressFormat() {}

    static String of(InetAddress address) {
        String full = address.getHostAddress();
        if (!(address instanceof Inet6Address)) {
            return full;
        }
        int zone = full.indexOf('%');
        String suffix = zone < 0 ? "" : full.substring(zone);
        return shortest(ByteBuffer.wrap(address.getAddress()).asShortBuffer()) + suffix;
    }

    private static String shortest(ShortBuffer groups) {
        int start = GROUPS;
        int length = 1; // A single zero is not omitted.
        for (int i = 0; i < GROUPS; i++) {
            int end = i;
            while (end < GROUPS && groups.get(end) == 0) {
                end++;
            }
            if (end - i > length) {
                start = i;
                length = end - i;
            }
        }
        return start == GROUPS
                ? joined(groups, 0, GROUPS)
                : joined(groups, 0, start) + "::" + joined(groups, start + length, GROUPS);
    }

    private static String joined(ShortBuffer groups, int from, int to) {
        StringBuilder out = new StringBuilder();
        for (int i = from; i < to; i++) {
            out.append(i == from ? "" : ":").append(Integer.toHexString(groups.get(i) & 0xffff));
        }
        return out.toString();
    }
}
