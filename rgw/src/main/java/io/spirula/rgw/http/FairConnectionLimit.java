package io.spirula.rgw.http;

import java.net.InetAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Shares a limited number of connections between clients: users, or addresses while the user is unknown. One client may
 * use all of them until others want some. Thread-safe.
 *
 * @param <C> the type of the connections
 */
final class FairConnectionLimit<C> {
    /** A host can use any address of its IPv6 network, so only the first 64 bits count. */
    private static final int PREFIX_BYTES = 8;

    /** The number of connections that an eviction looks at, because all reactors wait meanwhile. */
    private static final int SEARCHED_MAX = 512;

    private final int max;
    private final Predicate<C> idle;
    private final Predicate<C> silent;
    private final Map<C, String> clients = new HashMap<>();

    /** The connections of each client, the oldest first. */
    private final Map<String, SequencedSet<C>> shares = new LinkedHashMap<>();

    /**
     * Creates a limit of {@code max} connections for all clients together.
     *
     * @param silent tests whether a connection is idle and has never sent a request
     * @param idle tests whether a connection has had no request for a while
     */
    FairConnectionLimit(int max, Predicate<C> idle, Predicate<C> silent) {
        this.silent = silent;
        this.max = max;
        this.idle = idle;
    }

    /**
     * Registers a new connection. If that exceeds the limit, returns the connection that the caller must close, which
     * may be the new one. Otherwise returns null.
     */
    @Nullable
    synchronized C admit(C connection, InetAddress address) {
        byte[] bytes = address.getAddress();
        String client = HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, PREFIX_BYTES));
        SequencedSet<C> own = shares.computeIfAbsent(client, key -> new LinkedHashSet<>());
        own.add(connection);
        clients.put(connection, client);
        if (clients.size() <= max) {
            return null;
        }
        C evicted = choose(own);
        remove(evicted);
        return evicted;
    }

    /**
     * Chooses a connection to evict from the client with the most connections. Prefers idle ones, and aborts a request
     * in flight only if that makes the distribution fairer.
     */
    private C choose(SequencedSet<C> own) {
        SequencedSet<C> largest = Collections.max(shares.values(), Comparator.comparingInt(Set::size));
        C added = own.getLast();
        return shares.values().stream()
                .filter(share -> share.size() == largest.size() && !share.contains(added))
                .flatMap(Set::stream)
                .limit(SEARCHED_MAX)
                .filter(idle)
                .findFirst()
                .orElseGet(() -> largest.size() > own.size()
                        ? largest.getLast()
                        : own.stream()
                                .limit(SEARCHED_MAX)
                                .filter(silent)
                                .findFirst()
                                .orElse(added));
    }

    /** Counts a connection against an authenticated user instead of its previous user or address. */
    synchronized void assign(C connection, String user) {
        if (!clients.getOrDefault(connection, user).equals(user)) {
            remove(connection);
            clients.put(connection, user);
            shares.computeIfAbsent(user, key -> new LinkedHashSet<>()).add(connection);
        }
    }

    synchronized void remove(C connection) {
        String client = clients.remove(connection);
        if (client != null) {
            shares.computeIfPresent(client, (key, share) -> share.remove(connection) && share.isEmpty() ? null : share);
        }
    }
}
