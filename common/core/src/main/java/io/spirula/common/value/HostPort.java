package io.spirula.common.value;

import io.spirula.common.types.IpNetwork;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * A host name or IP address with a port: {@code name}, {@code 10.0.0.1:80}, {@code [::1]:80} or {@code ::1}.
 *
 * @param host the name or address, without brackets
 */
public record HostPort(String host, int port) {
    private static final int PORT_MAX = 65_535;

    /**
     * Parses a host with an optional port. Never asks the DNS.
     *
     * @param defaultPort the port of a text without one, which may be a value such as -1 that marks it as missing
     * @throws InvalidValueException for any other text
     */
    public static HostPort parse(String text, int defaultPort) {
        String bare = text.strip();
        int colon = bare.lastIndexOf(':');
        boolean hasPort = colon > bare.indexOf(']') && (bare.startsWith("[") || bare.indexOf(':') == colon);
        String host = hasPort ? bare.substring(0, colon) : bare;
        boolean hasBrackets = host.startsWith("[") && host.endsWith("]");
        host = hasBrackets ? host.substring(1, host.length() - 1) : host;
        boolean isAddress = hasBrackets || host.contains(":") || host.matches("[0-9.]*");
        if (isAddress ? IpNetwork.literal(host) == null : !host.matches("\\w[\\w.-]{0,253}")) {
            throw new InvalidValueException(text, "is not an address: write HOST, HOST:PORT or [IPV6]:PORT");
        }
        String port = bare.substring(colon + 1);
        if (hasPort && !isPort(port)) {
            throw new InvalidValueException(text, "has no port from 0 to " + PORT_MAX + " after its colon");
        }
        return new HostPort(host, hasPort ? Integer.parseInt(port) : defaultPort);
    }

    /**
     * Returns the address on which a server listens. {@code ::} means all addresses, also on hosts without IPv6.
     *
     * @throws InvalidValueException unless {@code host} is an IP address without a port
     */
    public static InetSocketAddress listening(String host, int port) {
        HostPort given = parse(host, -1);
        if (given.port >= 0) {
            throw new InvalidValueException(host, "has a port: write only the IP address");
        }
        return given.host.equals("::") ? new InetSocketAddress(port) : new InetSocketAddress(given.address(), port);
    }

    /** Returns whether a text is a number from 0 to 65535. */
    public static boolean isPort(String text) {
        return text.matches("\\d{1,5}") && Integer.parseInt(text) <= PORT_MAX;
    }

    /**
     * Returns the host as an IP address.
     *
     * @throws InvalidValueException if it is a name
     */
    public InetAddress address() {
        InetAddress address = IpNetwork.literal(host);
        if (address == null) {
            throw new InvalidValueException(host, "is not an IP address: write one such as 10.0.0.1 or fd00::1");
        }
        return address;
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
