package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Clock;
import io.spirula.common.store.CacheCounters;
import io.spirula.common.store.LruMap;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A table with a read cache, which {@link #enableCache} turns on. Each change invalidates the caches of the other
 * gateways before it is acknowledged, so none of them answers with an older value afterwards. Missing cells are not
 * cached, so the creation of a cell needs no invalidation.
 *
 * <p>The removal of a bucket is also announced beforehand, and no gateway caches it from then on. Otherwise one gateway
 * could confirm that it exists after another one has reported it missing.
 */
public final class CachedTable implements ForwardingTable {
    /**
     * The time to live of a cached value. It bounds staleness if a commit took effect after it had reported a failure.
     */
    private static final Duration TTL = Duration.ofMinutes(1);

    /** The {@link #revision} of a table that may miss the changes of other gateways. */
    public static final long UNKNOWN_REVISION = -1;

    private record CacheKey(Bytes row, CellAddress cell) {
        long size() {
            return 100L + row.size() + cell.column().size();
        }
    }

    private record CachedValue(Bytes value, long sinceNanos) {}

    private final Table table;
    private final CacheInvalidationChannel notices;
    private final Clock clock;
    private final BiPredicate<Bytes, CellAddress> isOnlyListed;
    private final CacheCounters counters;
    private LruMap<CacheKey, CachedValue> cache = new LruMap<>(0);

    /** The hash codes of the values whose removal has been announced, with the times in nanoseconds, oldest first. */
    private final LinkedHashMap<Integer, Long> announced = new LinkedHashMap<>();

    /** Counts invalidations. A read that overlaps one may return the old value, and must not be cached. */
    private long changes;

    private volatile CacheInvalidationChannel.@Nullable Subscription subscription;

    /**
     * Wraps a table with a read cache that is off until {@link #enableCache} is called.
     *
     * @param counters counts each read as one lookup, whatever its number of cells
     * @param isOnlyListed tests whether a cell is read only by scans, which bypass the cache. Changes of such a cell
     *     need no invalidation.
     */
    public CachedTable(
            Table table,
            CacheInvalidationChannel notices,
            Clock clock,
            CacheCounters counters,
            BiPredicate<Bytes, CellAddress> isOnlyListed) {
        this.isOnlyListed = isOnlyListed;
        this.table = table;
        this.notices = notices;
        this.clock = clock;
        this.counters = counters;
    }

    @Override
    public Table table() {
        return table;
    }

    /** Turns the cache on, with a size in bytes. */
    public void enableCache(long size) {
        synchronized (this) {
            cache = new LruMap<>(size, (key, cached) -> key.size() + cached.value.size());
        }
        subscription = notices.subscribe(this::invalidate);
    }

    @Override
    public CompletableFuture<Map<CellAddress, Bytes>> read(Bytes row, Collection<CellAddress> cells) {
        CacheInvalidationChannel.Subscription subscribed = subscription;
        if (subscribed == null || !subscribed.isCurrent()) {
            counters.count(false);
            return table.read(row, cells);
        }
        long before;
        synchronized (this) {
            Map<CellAddress, Bytes> found = find(row, cells);
            counters.count(found.size() == cells.size());
            if (found.size() == cells.size()) {
                return CompletableFuture.completedFuture(found);
            }
            before = changes;
        }
        return table.read(row, cells).thenApply(found -> {
            add(row, found, before);
            return found;
        });
    }

    /**
     * Returns a number that grows before a change of an existing cell is acknowledged, or {@link #UNKNOWN_REVISION}.
     */
    public long revision() {
        CacheInvalidationChannel.Subscription subscribed = subscription;
        if (subscribed == null || !subscribed.isCurrent()) {
            return UNKNOWN_REVISION;
        }
        synchronized (this) {
            return changes;
        }
    }

    private Map<CellAddress, Bytes> find(Bytes row, Collection<CellAddress> cells) {
        long oldest = clock.nanoTime() - TTL.toNanos();
        Map<CellAddress, Bytes> found = new HashMap<>();
        for (CellAddress cell : cells) {
            CachedValue value = cache.touch(new CacheKey(row, cell));
            if (value == null || value.sinceNanos - oldest < 0) {
                break;
            }
            found.put(cell, value.value);
        }
        return found;
    }

    private synchronized void add(Bytes row, Map<CellAddress, Bytes> found, long changesBefore) {
        expireAnnouncements();
        if (changes != changesBefore
                || found.values().stream().anyMatch(value -> announced.containsKey(value.hashCode()))) {
            return;
        }
        found.forEach((cell, value) ->
                cache.put(new CacheKey(row, cell), new CachedValue(value.compact(), clock.nanoTime())));
    }

    private void expireAnnouncements() {
        while (!announced.isEmpty() && clock.nanoTime() - announced.firstEntry().getValue() > TTL.toNanos()) {
            announced.pollFirstEntry();
        }
    }

    @Override
    public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        Map<CellAddress, Bytes> removed = new LinkedHashMap<>();
        change.values().forEach((cell, value) -> {
            if (cell.section() == TableSection.BUCKET && value.isEmpty()) {
                change.expected().getOrDefault(cell, Optional.empty()).ifPresent(old -> removed.put(cell, old));
            }
        });
        if (removed.isEmpty()) {
            return commitAndInvalidate(change);
        }
        Encoder announcement = encode(change.row(), List.copyOf(removed.keySet()));
        removed.values().forEach(value -> announcement.u32(value.hashCode()));
        return notices.send(announcement.toBytes()).thenCompose(x -> commitAndInvalidate(change));
    }

    private CompletableFuture<Boolean> commitAndInvalidate(RowCompareAndSet change) {
        CompletableFuture<Boolean> result = table.commit(change);
        return result.handle((held, error) -> error != null || held).thenCompose(mayBeApplied -> {
            evict(change);
            List<CellAddress> old = change.values().keySet().stream()
                    .filter(cell -> !isNew(change, cell) && !isOnlyListed.test(change.row(), cell))
                    .toList();
            return old.isEmpty() || !mayBeApplied
                    ? result
                    : notices.send(encode(change.row(), old).toBytes()).thenCompose(x -> result);
        });
    }

    /** Evicts a cell from the caches of all gateways, in place of a gateway that may have failed after its commit. */
    public CompletableFuture<Void> evictEverywhere(Bytes row, CellAddress cell) {
        invalidate(row, List.of(cell));
        return notices.send(encode(row, List.of(cell)).toBytes());
    }

    /** Evicts the cells of a change that has ended. If it was rejected, the values that it expected may be stale. */
    public void evict(RowCompareAndSet change) {
        invalidate(change.row(), change.expected().keySet());
        invalidate(change.row(), change.values().keySet());
    }

    private static boolean isNew(RowCompareAndSet change, CellAddress cell) {
        Optional<Bytes> expected = change.expected().get(cell);
        return expected != null && expected.isEmpty();
    }

    /** Encodes a notice. An announcement appends hash codes. */
    private static Encoder encode(Bytes row, List<CellAddress> cells) {
        return new Encoder()
                .bytes(row)
                .list(cells, (cell, out) -> out.string(cell.section().name()).bytes(cell.column()));
    }

    private synchronized void invalidate(Bytes notice) {
        if (notice.isEmpty()) {
            changes++;
            cache.clear();
            return;
        }
        Decoder in = new Decoder(notice);
        Bytes row = in.bytes();
        invalidate(row, in.list(i -> new CellAddress(TableSection.valueOf(i.string()), i.bytes())));
        expireAnnouncements();
        while (in.hasRemaining()) {
            announced.putLast(in.i32(), clock.nanoTime());
        }
    }

    private synchronized void invalidate(Bytes row, Collection<CellAddress> changed) {
        changes++;
        changed.forEach(cell -> cache.remove(new CacheKey(row, cell)));
    }
}
