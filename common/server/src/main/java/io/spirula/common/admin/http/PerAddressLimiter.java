package io.spirula.common.admin.http;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/**
 * Limits the HTTP server's connections or in-flight requests per client IP address; an IPv6 /64 counts as one address.
 * An address gets another slot only while it holds fewer slots than are free, so one address can take half of them, the
 * next a quarter, and so on.
 */
final class PerAddressLimiter {
    private final Map<String, Integer> held = new HashMap<>();
    private int free;

    PerAddressLimiter(int count) {
        free = count;
    }

    synchronized boolean tryAcquire(InetAddress client) {
        if (held.getOrDefault(key(client), 0) >= free) {
            return false;
        }
        held.merge(key(client), 1, Integer::sum);
        free--;
        return true;
    }

    synchronized void release(InetAddress client) {
        held.computeIfPresent(key(client), (address, count) -> count == 1 ? null : count - 1);
        free++;
    }

    private static String key(InetAddress client) {
        byte[] address = client.getAddress();
        return HexFormat.of().formatHex(address, 0, Math.min(address.length, Long.BYTES));
    }
}
