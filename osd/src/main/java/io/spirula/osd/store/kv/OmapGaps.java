package io.spirula.osd.store.kv;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.OmapPairs;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of clients' omaps that are known to hold only deleted keys, so that scans can seek past them. They come
 * from {@linkplain KeyGapSearch searches}, and from removals of ranges, whose keys RocksDB would step over in its
 * memtables without counting them. Only the reactor may call the methods.
 *
 * <p>A scan on the reactor starts a search after 256 deleted keys in a row. A gap is split when a key is written into
 * it. Very long runs do not last: a scan that skips 65,536 entries of the memtable has it flushed, and a table file
 * with 16,384 deletions among 18,432 consecutive keys is compacted at once.
 */
final class OmapGaps {
    private static final long MAX_BYTES = 4 << 20;
    private static final long MAX_SEARCH_BYTES = 64 << 10;
    private static final int MAX_SEARCHES = 128;
    private static final int SPLITS_OF_FOUND_GAP = 16;
    private static final int SPLITS_DURING_SEARCH = 256;

    /** The number of removed keys in the memtables that justify one more part of their range. */
    private static final int KEYS_PER_SPLIT = 512;

    private static final class RunningSearch {
        /** The searched range without the keys that were written since the search began, which it may not see. */
        private final EmptyKeyRanges unwritten = new EmptyKeyRanges(MAX_SEARCH_BYTES);

        private volatile @Nullable Map<KeyGapSearch.GapStart, Bytes> found;
    }

    private final EmptyKeyRanges known = new EmptyKeyRanges(MAX_BYTES);
    private final ArrayDeque<RunningSearch> searches = new ArrayDeque<>();

    /** Returns the gaps, including those of all searches that have ended. */
    EmptyKeyRanges known() {
        for (Iterator<RunningSearch> all = searches.iterator(); all.hasNext(); ) {
            RunningSearch search = all.next();
            Map<KeyGapSearch.GapStart, Bytes> found = search.found;
            if (found != null) {
                found.forEach(
                        (start, end) -> known.addIntersection(start.key(), end, search.unwritten, SPLITS_OF_FOUND_GAP));
                all.remove();
            }
        }
        return known;
    }

    /** Returns a search as a task for a worker thread. The database must have all submitted changes of its range. */
    Supplier<@Nullable Object> begin(KeyGapSearch search, KeyValueDatabase db, long readAheadBytes) {
        RunningSearch running = new RunningSearch();
        running.unwritten.add(search.first(), search.end(), SPLITS_DURING_SEARCH);
        if (searches.size() == MAX_SEARCHES) {
            searches.remove();
        }
        searches.add(running);
        return () -> {
            running.found = search.run(db, running, readAheadBytes);
            return null;
        };
    }

    void submitted(KeyValueBatch batch, KeyValueDatabase db) {
        EmptyKeyRanges gaps = known();
        batch.forEach(new KeyValueBatch.Visitor() {
            @Override
            public void visit(KeyValueBatch.BatchRecordType kind, ColumnFamily family, Bytes key, Bytes value) {
                if (family != ColumnFamily.OMAP || kind == KeyValueBatch.BatchRecordType.DELETE) {
                    return;
                }
                if (kind == KeyValueBatch.BatchRecordType.DELETE_RANGE) {
                    gaps.add(key, value, 1 + db.unflushedKeys(family, key.toArray(), value.toArray()) / KEYS_PER_SPLIT);
                } else {
                    removeWritten(gaps, kind, key, value);
                    searches.forEach(search -> removeWritten(search.unwritten, kind, key, value));
                }
            }

            @Override
            public void visitParts(ColumnFamily family, Bytes key, Bytes head, Bytes tail) {
                visit(KeyValueBatch.BatchRecordType.PUT, family, key, head);
            }
        });
    }

    private static void removeWritten(EmptyKeyRanges from, KeyValueBatch.BatchRecordType kind, Bytes key, Bytes value) {
        if (kind != KeyValueBatch.BatchRecordType.PAIRS) {
            from.remove(key);
            return;
        }
        long number = PackedOmapDescriptor.numberOf(key);
        if (from.overlaps(key, Bytes.wrap(PackedOmapDescriptor.start(number + 1)))) {
            new OmapPairs(value).forEach((name, _) -> from.remove(Bytes.wrap(PackedOmapDescriptor.key(number, name))));
        }
    }
}
