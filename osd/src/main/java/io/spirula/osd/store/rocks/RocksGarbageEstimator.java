package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueBatch;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.LiveFileMetaData;

/**
 * Estimates the space that deleted keys take in each column family, and decides which families are worth compacting.
 * SST files count their tombstones, but not the size of deleted ranges, so this class records and measures those.
 */
final class RocksGarbageEstimator {
    /** The fraction of a column family that must be garbage for a compaction, in a store that is not nearly full. */
    private static final double WORTH = 0.25;

    private static final double WORTH_IF_TIGHT = 0.02;
    private static final long LEAST_BYTES = 256 << 10;

    /**
     * The number of consecutive checks without new deletions after which a store that is not nearly full is compacted.
     */
    private static final int QUIET_CHECKS = 10;

    /** The maximum number of deleted key ranges that one check measures. The size of the rest is extrapolated. */
    private static final int MAX_RANGES = 1024;

    private record Range(Bytes first, Bytes end) {}

    private final RocksDatabase db;
    private final PoolOmapCompactor pools;
    private final List<Range> ranges = new ArrayList<>();
    private long rangeCount;
    private long deletions;

    // The other fields are used only by the thread that checks for garbage.
    private long seenDeletions = -1;
    private int quietChecks;
    private boolean wasTight;
    private long rangeBytes;

    /** Whether the files may have ranges that were deleted before the database was opened. */
    private boolean hasOldRanges = true;

    RocksGarbageEstimator(RocksDatabase db, PoolOmapCompactor pools) {
        this.pools = pools;
        this.db = db;
    }

    /** Notes the deletions of a batch. */
    synchronized void note(KeyValueBatch batch) {
        batch.forEach((kind, family, key, value) -> {
            if (family == ColumnFamily.OMAP && kind != KeyValueBatch.BatchRecordType.DELETE_RANGE) {
                pools.note(kind, key, value);
            }
            if (kind == KeyValueBatch.BatchRecordType.PUT) {
                return;
            }
            deletions += family == ColumnFamily.PGLOG || family == ColumnFamily.SPACE ? 0 : 1;
            if (kind == KeyValueBatch.BatchRecordType.DELETE_RANGE
                    && family == ColumnFamily.OMAP
                    && rangeCount++ < MAX_RANGES) {
                ranges.add(new Range(Bytes.wrap(key.toArray()), Bytes.wrap(value.toArray())));
            }
        });
    }

    /** Returns the column families to compact now, and resets their garbage estimates. */
    List<ColumnFamily> familiesToCompact(boolean isNearlyFull) {
        List<Range> some;
        long count;
        boolean hasNew;
        synchronized (this) {
            some = List.copyOf(ranges);
            count = rangeCount;
            hasNew = deletions != seenDeletions;
            seenDeletions = deletions;
            ranges.clear();
            rangeCount = 0;
        }
        for (Range range : some) {
            long bytes = db.bytes(ColumnFamily.OMAP, range.first.toArray(), range.end.toArray()) * count / some.size();
            rangeBytes += bytes;
            pools.noteRange(range.first, bytes);
        }
        quietChecks = hasNew ? 0 : quietChecks + 1;
        boolean isDue = isNearlyFull ? hasNew || !wasTight : quietChecks == QUIET_CHECKS;
        wasTight = isNearlyFull;
        List<ColumnFamily> due = new ArrayList<>();
        for (ColumnFamily family : isDue ? List.of(ColumnFamily.values()) : List.<ColumnFamily>of()) {
            if ((isNearlyFull || family != ColumnFamily.PGLOG) && isWorthCompacting(family, isNearlyFull)) {
                due.add(family);
            }
        }
        if (due.contains(ColumnFamily.OMAP)) {
            rangeBytes = 0;
            hasOldRanges = false;
        }
        return due;
    }

    /** Notes that a compaction has failed, so that it is tried again. */
    void failed() {
        hasOldRanges = true;
        wasTight = false;
        quietChecks = 0;
    }

    private boolean isWorthCompacting(ColumnFamily family, boolean isNearlyFull) {
        long bytes = 0;
        long entries = 0;
        long inFiles = 0;
        for (LiveFileMetaData file : db.files(family)) {
            bytes += file.size();
            entries += file.numEntries();
            inFiles += file.numDeletions();
        }
        long deleted = inFiles + db.deletionsInMemory(family);
        double garbage = (double) bytes * deleted / Math.max(1, entries - inFiles);
        if (family == ColumnFamily.OMAP) {
            garbage += isNearlyFull && hasOldRanges && inFiles > 0 ? bytes : rangeBytes;
        }
        return bytes > LEAST_BYTES && garbage > (isNearlyFull ? WORTH_IF_TIGHT : WORTH) * bytes;
    }
}
