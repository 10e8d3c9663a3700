package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardCounters;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the source shard of a split or a merge page by page. Reads either the shard's entries, or the log of the writes
 * that arrived during a split. Entry types that this release does not know are included, so that resharding preserves
 * them.
 */
final class ShardEntryReader {
    private static final int FIRST_PAGE = 64;
    private static final long PAGE_BYTES = 1 << 20;

    /** Aborts the reading of a shard for a split or merge, because another gateway has changed the shard's state. */
    static final class ShardStateChangedException extends StoreException {
        ShardStateChangedException(Bytes object) {
            super("another gateway has changed the state of shard " + object);
        }
    }

    private final ShardOmapStore objects;
    private final Bytes object;
    private final ShardState state;
    private final Bytes log;
    private final Bytes fromRow;
    private Bytes after;
    private int max = FIRST_PAGE;

    private ShardEntryReader(
            ShardOmapStore objects, Bytes object, ShardState state, Bytes log, Bytes after, Bytes fromRow) {
        this.objects = objects;
        this.object = object;
        this.state = state;
        this.log = log;
        this.after = after;
        this.fromRow = fromRow;
    }

    /**
     * Returns a reader of entries.
     *
     * @param state the state that the shard must keep while it is read
     */
    static ShardEntryReader ofEntries(ShardOmapStore objects, Bytes object, ShardState state, Bytes fromRow) {
        return new ShardEntryReader(objects, object, state, Bytes.EMPTY, OmapKeys.BEFORE_ENTRIES, fromRow);
    }

    /**
     * Returns a reader of the log in which a shard records writes during a split. A removed entry has an empty value in
     * the log.
     */
    static ShardEntryReader ofLog(ShardOmapStore objects, Bytes object, ShardState state, Bytes log) {
        return new ShardEntryReader(objects, object, state, log, log, Bytes.EMPTY);
    }

    /** Returns the next entries, and none at the end. */
    CompletableFuture<Map<Bytes, Bytes>> next() {
        return objects.list(object, after, log, max).thenCompose(page -> {
            if (!page.state().equals(state)) {
                throw new ShardStateChangedException(object);
            }
            Map<Bytes, Bytes> wanted = new TreeMap<>();
            long bytes = 0;
            boolean skipped = false;
            for (Map.Entry<Bytes, Bytes> e : page.pairs()) {
                Bytes key = e.getKey().slice(log.size(), e.getKey().size() - log.size());
                Bytes start = OmapKeys.before(key.get(0), fromRow, Bytes.EMPTY);
                if (key.compareTo(start) < 0) {
                    after = start;
                    skipped = true;
                    break;
                }
                after = e.getKey();
                wanted.put(key, e.getValue());
                bytes += key.size() + e.getValue().size();
            }
            max = bytes > PAGE_BYTES ? Math.max(1, max / 2) : Math.min(ShardOmapStore.MAX_ENTRIES, max * 2);
            return wanted.isEmpty() && (skipped || page.more()) ? next() : CompletableFuture.completedFuture(wanted);
        });
    }

    /**
     * Returns {@code limit} minus the estimated size in bytes of the shard's entries. Stops reading, and returns 0,
     * when the limit is reached.
     */
    CompletableFuture<Long> remainingBelow(long limit) {
        return AsyncLoop.iterate(
                limit,
                remaining -> remaining <= 0
                        ? CompletableFuture.completedFuture(LoopStep.last(0L))
                        : next().thenApply(entries -> entries.isEmpty()
                                ? LoopStep.last(remaining)
                                : LoopStep.next(remaining - weight(entries))));
    }

    private static long weight(Map<Bytes, Bytes> entries) {
        return entries.entrySet().stream()
                .mapToLong(entry -> ShardCounters.weight(entry.getKey(), entry.getValue()))
                .sum();
    }
}
