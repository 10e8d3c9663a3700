package io.spirula.common.msgr;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits the memory of accepted connections that are still in the handshake. Above the limit, the IP address that uses
 * the most loses its oldest connection, so that unauthenticated peers cannot lock others out.
 */
final class HandshakeLimiter {
    private static final long BYTES_MAX = 16 << 20;
    private static final long LINK_BYTES = 4 << 10;

    /**
     * The memory that a handshake frame needs, as a multiple of its size. The frame reader holds one copy. The
     * {@link HandshakeTranscript} holds another, in a buffer that may be twice as large.
     */
    private static final int COPIES = 3;

    private static final class PeerHostUsage {
        final LinkedHashMap<ProtocolV2, Long> links = new LinkedHashMap<>();
        long bytes;
    }

    private final Map<String, PeerHostUsage> hosts = new LinkedHashMap<>();
    private long bytes;

    /**
     * Charges the memory of a new connection, or of a frame whose preamble has arrived. Above the limit, closes
     * connections, possibly {@code link} itself.
     */
    void charge(ProtocolV2 link, long frameBytes) {
        PeerHostUsage host = hosts.computeIfAbsent(link.remoteAddress().host(), address -> new PeerHostUsage());
        long more = COPIES * frameBytes + (host.links.containsKey(link) ? 0 : LINK_BYTES);
        host.links.merge(link, more, Long::sum);
        host.bytes += more;
        bytes += more;
        while (bytes > BYTES_MAX) {
            PeerHostUsage largest = Collections.max(hosts.values(), Comparator.comparingLong(one -> one.bytes));
            ProtocolV2 oldest = largest.links.firstEntry().getKey();
            remove(oldest);
            oldest.fail("too many handshakes", true);
        }
    }

    void remove(ProtocolV2 link) {
        PeerHostUsage host = hosts.get(link.remoteAddress().host());
        Long charged = host == null ? null : host.links.remove(link);
        if (host != null && charged != null) {
            host.bytes -= charged;
            bytes -= charged;
            if (host.links.isEmpty()) {
                hosts.remove(link.remoteAddress().host());
            }
        }
    }
}
