package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.kv.Batch;
import io.spirula.osd.store.kv.Family;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.LiveFileMetaData;

/**
 * Estimates the space that deleted keys take in each column family, and decides which families are worth compacting.
 * SST files count their tombstones, but not the size of deleted ranges, so this class records and measures those.
 */
final class RocksGarbage {
    /** The fraction of a column family that must be garbage for a compaction, in a store that is not nearly full. */
    private static final double WORTH = 0.25;

    private static final double WORTH_IF_TIGHT = 0.02;
    private static final long LEAST_BYTES = 256 << 10;

    /**
     * The number of consecutive checks without new deletions after which a store that is not nearly full is compacted.
     */
    private static final int QUIET_LOOKS = 10;

    /** The maximum number of deleted key ranges that one check measures. The size of the rest is extrapolated. */
    private static final int MAX_RANGES = 1024;

    private record Range(Bytes first, Bytes end) {}

    private final RocksDatabase db;
    private final List<Range> ranges = new ArrayList<>();
    private long rangeCount;
    private long deletions;

    // The other fields are used only by the thread that checks for garbage.
    private long seenDeletions = -1;
    private int quietLooks;
    private boolean wasTight;
    private long rangeBytes;

    /** Whether the files may have ranges that were deleted before the database was opened. */
    private boolean hasOldRanges = true;

    RocksGarbage(RocksDatabase db) {
        this.db = db;
    }

    /** Notes the deletions of a batch. */
    synchronized void note(Batch batch) {
        batch.forEachDeletion((kind, family, key, end) -> {
            deletions += family == Family.PGLOG || family == Family.SPACE ? 0 : 1;
            if (kind == Batch.Kind.DELETE_RANGE && family == Family.OMAP && rangeCount++ < MAX_RANGES) {
                ranges.add(new Range(Bytes.wrap(key.toArray()), Bytes.wrap(end.toArray())));
            }
        });
    }

    /** Returns the column families to compact now, and resets their garbage estimates. */
    List<Family> look(boolean isTight) {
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
            rangeBytes += db.bytes(Family.OMAP, range.first.toArray(), range.end.toArray()) * count / some.size();
        }
        quietLooks = hasNew ? 0 : quietLooks + 1;
        boolean isDue = isTight ? hasNew || !wasTight : quietLooks == QUIET_LOOKS;
        wasTight = isTight;
        List<Family> due = new ArrayList<>();
        for (Family family : isDue ? List.of(Family.values()) : List.<Family>of()) {
            if ((isTight || family != Family.PGLOG) && isWorthCompacting(family, isTight)) {
                due.add(family);
            }
        }
        if (due.contains(Family.OMAP)) {
            rangeBytes = 0;
            hasOldRanges = false;
        }
        return due;
    }

    /** Notes that a compaction has failed, so that it is tried again. */
    void failed() {
        hasOldRanges = true;
        wasTight = false;
        quietLooks = 0;
    }

    private boolean isWorthCompacting(Family family, boolean isTight) {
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
        if (family == Family.OMAP) {
            garbage += isTight && hasOldRanges && inFiles > 0 ? bytes : rangeBytes;
        }
        return bytes > LEAST_BYTES && garbage > (isTight ? WORTH_IF_TIGHT : WORTH) * bytes;
    }
}
