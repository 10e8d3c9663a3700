package io.spirula.common.auth.caps;

import io.spirula.common.types.EntityAddr;

/** Parses the address of {@code osd blocklist}, both for the command and for the profiles that permit it. */
public final class BlocklistAddressParser {
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|[01]?[0-9]{1,2})";

    /** Matches IP address literals, which {@code InetAddress} parses or rejects without a DNS lookup. */
    private static final String LITERAL = "(" + OCTET + "\\.){3}" + OCTET + "|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]+";

    private BlocklistAddressParser() {}

    /**
     * Parses an address in any of the usual notations. The protocol does not matter, because blocklist entries apply to
     * all protocols.
     *
     * @throws IllegalArgumentException if the text is not an address
     */
    public static EntityAddr parse(String text) {
        String rest = text.replaceFirst("^(v1|v2|any):", "");
        int slash = rest.indexOf('/');
        int nonce = slash < 0 ? 0 : Integer.parseUnsignedInt(rest.substring(slash + 1));
        String hostPort = slash < 0 ? rest : rest.substring(0, slash);
        int colon = hostPort.lastIndexOf(':');
        boolean port = colon > hostPort.indexOf(']') && (hostPort.startsWith("[") || hostPort.indexOf(':') == colon);
        String host = (port ? hostPort.substring(0, colon) : hostPort).replaceAll("[\\[\\]]", "");
        if (!host.matches(LITERAL)) {
            throw new IllegalArgumentException(host);
        }
        return EntityAddr.msgr2(host, port ? Integer.parseInt(hostPort.substring(colon + 1)) : 0, nonce)
                .withKind(EntityAddr.Kind.ANY);
    }

    /** Returns whether a text names one instance of a client. An address without a nonce stands for its host. */
    static boolean isInstance(String text) {
        try {
            return parse(text).nonce() != 0;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
