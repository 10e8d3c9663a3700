package io.spirula.common.types;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/**
 * One address of a process: protocol, host (a literal IP address, or empty for none), port, and a nonce that
 * distinguishes successive processes with the same host and port. Ceph: entity_addr_t (msg/msg_types.h), encoded as
 * with the feature MSG_ADDR2.
 */
public record EntityAddr(Kind kind, int nonce, String host, int port) implements Comparable<EntityAddr> {
    /** The protocol of an address. */
    public enum Kind {
        NONE(0, "-"),
        LEGACY(1, "v1"),
        MSGR2(2, "v2"),
        ANY(3, "any"),
        CIDR(4, "cidr");

        private final int code;
        private final String label;

        Kind(int code, String label) {
            this.code = code;
            this.label = label;
        }

        static Kind of(long code) {
            return Decoder.constant(values(), kind -> kind.code, code, "address type");
        }

        @Override
        public String toString() {
            return label;
        }
    }

    public static final EntityAddr NONE = new EntityAddr(Kind.NONE, 0, "", 0);
    public static final Codec<EntityAddr> CODEC = Codec.of(EntityAddr::encode, EntityAddr::decode);

    private static final int AF_INET = 2;
    private static final int AF_INET6 = 10;

    public static EntityAddr msgr2(InetSocketAddress address, int nonce) {
        return new EntityAddr(Kind.MSGR2, nonce, text(address.getAddress()), address.getPort());
    }

    public static EntityAddr msgr2(String literalHost, int port, int nonce) {
        return new EntityAddr(Kind.MSGR2, nonce, text(literal(literalHost)), port);
    }

    public boolean isBlank() {
        return host.isEmpty() || literal(host).isAnyLocalAddress() && port == 0;
    }

    /** Returns the host's IP address, or null if there is none. */
    public @Nullable InetAddress ip() {
        return host.isEmpty() ? null : literal(host);
    }

    /**
     * Returns the host and port as a socket address.
     *
     * @throws IllegalStateException if there is no host
     */
    public InetSocketAddress toSocketAddress() {
        if (host.isEmpty()) {
            throw new IllegalStateException("the address has no host");
        }
        return new InetSocketAddress(literal(host), port);
    }

    public EntityAddr withNonce(int newNonce) {
        return new EntityAddr(kind, newNonce, host, port);
    }

    public EntityAddr withKind(Kind newKind) {
        return new EntityAddr(newKind, nonce, host, port);
    }

    public EntityAddr withPort(int newPort) {
        return new EntityAddr(kind, nonce, host, newPort);
    }

    private void encode(Encoder out) {
        out.u8(1);
        out.struct(1, 1, body -> {
            body.u32(kind.code).u32(nonce);
            if (host.isEmpty()) {
                body.u32(28).zeros(28); // A sockaddr without a family has the length of the longest one.
                return;
            }
            InetAddress ip = literal(host);
            boolean v4 = ip instanceof Inet4Address;
            body.u32(v4 ? 16 : 28);
            body.u16(v4 ? AF_INET : AF_INET6);
            body.u8(port >>> 8).u8(port); // A sockaddr is in network byte order.
            if (v4) {
                body.raw(ip.getAddress()).zeros(8);
            } else {
                body.zeros(4).raw(ip.getAddress()).zeros(4);
            }
        });
    }

    private static EntityAddr decode(Decoder in) {
        int marker = in.u8();
        if (marker != 1) {
            throw new MalformedInput("an address in a form from before msgr2 (marker " + marker + ")");
        }
        return decodeAfterMarker(in);
    }

    static EntityAddr decodeAfterMarker(Decoder in) {
        return in.struct(1, (body, version) -> {
            Kind kind = Kind.of(body.u32());
            int nonce = body.i32();
            Decoder sockaddr = new Decoder(body.bytes());
            int family = sockaddr.hasRemaining() ? sockaddr.u16() : 0;
            if (family == 0) {
                return new EntityAddr(kind, nonce, "", 0);
            }
            int port = sockaddr.u8() << 8 | sockaddr.u8();
            return switch (family) {
                case AF_INET -> new EntityAddr(kind, nonce, text(sockaddr.raw(4).toArray()), port);
                case AF_INET6 ->
                    new EntityAddr(kind, nonce, text(sockaddr.skip(4).raw(16).toArray()), port);
                default -> throw new MalformedInput("no address family " + family);
            };
        });
    }

    private static String text(byte[] ip) {
        try {
            return text(InetAddress.getByAddress(ip));
        } catch (UnknownHostException e) {
            throw new MalformedInput("an address of " + ip.length + " bytes", e);
        }
    }

    /** Formats an address as {@code inet_ntop} does, without the longest run of zeros in IPv6: {@code fd00::1}. */
    private static String text(InetAddress address) {
        String full = address.getHostAddress();
        if (address instanceof Inet4Address) {
            return full;
        }
        int zone = full.contains("%") ? full.indexOf('%') : full.length();
        String groups = ":" + full.substring(0, zone) + ":";
        for (int zeros = 8; zeros > 1; zeros--) { // A single zero is not omitted.
            int at = groups.indexOf(":0".repeat(zeros) + ":");
            if (at >= 0) {
                return full.substring(0, Math.max(0, at - 1)) + "::" + full.substring(Math.min(zone, at + 2 * zeros));
            }
        }
        return full;
    }

    private static InetAddress literal(String host) {
        try {
            return InetAddress.getByName(host); // The host is a literal address, so this never performs a DNS lookup.
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("'" + host + "' is not a literal IP address", e);
        }
    }

    /** Returns the host and port: {@code 127.0.0.1:6800}, with brackets around IPv6 addresses. */
    public String hostPort() {
        String h = host.isEmpty() ? "-" : host.indexOf(':') >= 0 ? "[" + host + "]" : host;
        return host.isEmpty() && port == 0 ? "-" : h + ":" + port;
    }

    /** Returns host, port and nonce: {@code 127.0.0.1:6800/123}. */
    public String hostPortNonce() {
        return host.isEmpty() && port == 0 ? "-" : hostPort() + "/" + Integer.toUnsignedString(nonce);
    }

    @Override
    public int compareTo(EntityAddr other) {
        return (kind + ":" + hostPortNonce()).compareTo(other.kind + ":" + other.hostPortNonce());
    }

    /**
     * Returns the address in Ceph's notation: {@code v2:127.0.0.1:6800/123}, or without a protocol if any protocol is
     * possible.
     */
    @Override
    public String toString() {
        return switch (kind) {
            case NONE -> "-";
            case ANY -> hostPortNonce();
            case LEGACY, MSGR2, CIDR -> kind + ":" + hostPortNonce();
        };
    }
}
