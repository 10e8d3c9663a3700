package io.spirula.rgw.pack;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the stored bodies that downloads have read from packs, so that a hot object takes only the read of its index
 * entry. Nothing is ever stale: the body of a slot never changes, and each request gets the slot from the index. Any
 * thread may use the cache.
 *
 * <p>A full cache takes no more bodies until some expire. Evicting would let a scan replace the hot objects, and fill
 * the heap's old generation with garbage at the rate of the downloads.
 */
public final class PackedBodyCache {
    /** The time for which a body stays, however often it is read. */
    public static final Duration LIFETIME = Duration.ofSeconds(20);

    /** The memory in bytes that an entry takes apart from its body. */
    private static final int ENTRY_BYTES = 300;

    private record CachedBody(Bytes body, long readAtNanos) {}

    private final Clock clock;
    private final SequencedMap<PackSlot, CachedBody> oldestFirst = new LinkedHashMap<>();
    private long limitBytes;
    private long usedBytes;

    /** Creates a cache that keeps nothing until it has a {@linkplain #setLimit limit}. */
    public PackedBodyCache(Clock clock) {
        this.clock = clock;
    }

    public synchronized void setLimit(long bytes) {
        limitBytes = bytes;
    }

    /** Returns the body in a slot, or null if it is not cached. */
    public synchronized @Nullable Bytes find(PackSlot slot) {
        expire();
        CachedBody cached = oldestFirst.get(slot);
        return cached == null ? null : cached.body;
    }

    /** Keeps the verified body of a slot, if there is room. */
    public synchronized void offer(PackSlot slot, Bytes body) {
        if (usedBytes + weight(body) <= limitBytes && !oldestFirst.containsKey(slot)) {
            oldestFirst.put(slot, new CachedBody(Bytes.wrap(body.toArray()), clock.nanoTime()));
            usedBytes += weight(body);
        }
    }

    /** Drops the bodies whose lifetime has ended. An idle gateway calls this to free their memory. */
    public synchronized void expire() {
        long now = clock.nanoTime();
        while (usedBytes > 0 && now - oldestFirst.firstEntry().getValue().readAtNanos >= LIFETIME.toNanos()) {
            usedBytes -= weight(oldestFirst.pollFirstEntry().getValue().body);
        }
    }

    private static int weight(Bytes body) {
        return ENTRY_BYTES + body.size();
    }
}
