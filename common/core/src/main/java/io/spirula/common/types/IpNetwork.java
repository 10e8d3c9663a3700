package io.spirula.common.types;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An IP network such as {@code 10.0.0.0/8} or {@code fd00::/8}. Host names are not supported. */
public record IpNetwork(InetAddress base, int prefixBits) {
    private static final Pattern OCTETS =
            Pattern.compile("(25[0-5]|2[0-4]\\d|1?\\d?\\d)(\\.(25[0-5]|2[0-4]\\d|1?\\d?\\d)){3}");

    /** Parses a network. Returns null for any other text, including a single address without a prefix length. */
    public static @Nullable IpNetwork parse(String text) {
        int slash = text.indexOf('/');
        String bits = slash < 0 ? "" : text.substring(slash + 1);
        if (!bits.matches("\\d{1,9}")) {
            return null;
        }
        InetAddress base = literal(text.substring(0, slash));
        return base == null ? null : new IpNetwork(base, Integer.parseInt(bits));
    }

    /** Parses an IP address. Returns null for any other text. */
    public static @Nullable InetAddress literal(String text) {
        boolean v6 = text.indexOf(':') >= 0 && text.indexOf('[') < 0 && text.indexOf(']') < 0;
        if (!v6 && !OCTETS.matcher(text).matches()) {
            return null;
        }
        try {
            return InetAddress.getByName(v6 ? "[" + text + "]" : text); // The JDK never looks up a text in brackets.
        } catch (UnknownHostException e) {
            return null;
        }
    }

    /** Returns whether an address is in this network. An address of the other IP version is not. */
    public boolean contains(InetAddress address) {
        byte[] mine = base.getAddress();
        byte[] other = address.getAddress();
        if (mine.length != other.length) {
            return false;
        }
        for (int bit = 0; bit < Math.min(prefixBits, mine.length * 8); bit++) {
            int mask = 0x80 >> (bit & 7);
            if (((mine[bit >> 3] ^ other[bit >> 3]) & mask) != 0) {
                return false;
            }
        }
        return true;
    }
}
