package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.LruMap;
import io.spirula.osd.store.extent.Onode;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueBatch;
import io.spirula.osd.store.kv.PackedOmapDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Compacts the omaps of a pool once a burst of deletions has ended, so that the pool's usage shows its live pairs.
 * RocksDB would leave the deleted values in its memtables and upper levels until further writes push them down.
 *
 * <p>The size of these levels does not depend on that of the store. So a large pool is never worth a compaction here,
 * and only has its deletions flushed, after which RocksDB drops long runs of them.
 */
final class PoolOmapCompactor {
    /** The most bytes that a compaction rewrites for each byte of estimated garbage. */
    private static final int MAX_REWRITE_RATIO = 16;

    /** The garbage in bytes beyond which RocksDB compacts by itself. */
    private static final long MAX_GARBAGE_BYTES = 256 << 20;

    private static final long MIN_GARBAGE_BYTES = 64 << 10;
    private static final int MIN_PAIR_BYTES = 64;
    private static final int MAX_PAIR_BYTES = 64 << 10;
    private static final int QUIET_CHECKS = 3;

    /** A check is quiet if it finds at most the garbage so far, divided by this number, as new garbage. */
    private static final int QUIET_DIVISOR = 1000;

    /** The average number of checks between two runs. Each run flushes all families, which causes their compaction. */
    private static final int CHECKS_PER_RUN = 60;

    private static final int BURST_RUNS = 8;
    private static final int FLUSH_DELETIONS = 16_384;
    private static final long FLUSH_RANGE_BYTES = 1 << 20;
    private static final int MAX_POOLS = 1024;

    /** The deletions in a pool since its last run. */
    private static final class PoolGarbage {
        /** The size of the largest recent pair. It stands for those of deleted pairs, which would need a read. */
        private int pairBytes = MIN_PAIR_BYTES;

        private long deletions;
        private long rangeBytes;
        private long checkedBytes;
        private int quietChecks;

        /** Counts a check, and returns the estimated garbage in bytes if it has stopped growing, or else 0. */
        long settledBytes() {
            long all = deletions * pairBytes + rangeBytes;
            long lasting = Math.min(all, MAX_GARBAGE_BYTES);
            boolean isQuiet = all - checkedBytes <= lasting / QUIET_DIVISOR;
            quietChecks = isQuiet ? Math.min(QUIET_CHECKS, quietChecks + 1) : 0;
            checkedBytes = all;
            return quietChecks == QUIET_CHECKS ? lasting : 0;
        }
    }

    private record Candidate(long pool, long garbageBytes, long deletions, long rangeBytes) {}

    private final RocksDatabase db;
    private final Map<Long, PoolGarbage> pools = new LruMap<>(MAX_POOLS);
    private int creditChecks = BURST_RUNS * CHECKS_PER_RUN;

    PoolOmapCompactor(RocksDatabase db) {
        this.db = db;
    }

    private PoolGarbage of(long pool) {
        return pools.computeIfAbsent(pool, _ -> new PoolGarbage());
    }

    private PoolGarbage of(Bytes key) {
        return of(Onode.poolOf(PackedOmapDescriptor.numberOf(key)));
    }

    /** Notes a put or the deletion of a single key. */
    synchronized void note(KeyValueBatch.BatchRecordType kind, Bytes key, Bytes value) {
        PoolGarbage garbage = of(key);
        garbage.deletions += kind == KeyValueBatch.BatchRecordType.DELETE ? 1 : 0;
        garbage.pairBytes = Math.clamp((long) key.size() + value.size(), garbage.pairBytes, MAX_PAIR_BYTES);
    }

    synchronized void noteRange(Bytes first, long bytes) {
        of(first).rangeBytes += bytes;
    }

    /** Runs the compactions that are due. One thread at a time may call this, about once a second. */
    void check() {
        creditChecks = Math.min(BURST_RUNS * CHECKS_PER_RUN, creditChecks + 1);
        for (Candidate candidate : candidates()) {
            if (creditChecks >= CHECKS_PER_RUN) {
                run(candidate);
            }
        }
    }

    private synchronized List<Candidate> candidates() {
        List<Candidate> found = new ArrayList<>();
        pools.forEach((pool, garbage) -> {
            long bytes = garbage.settledBytes();
            if (bytes >= MIN_GARBAGE_BYTES) {
                found.add(new Candidate(pool, bytes, garbage.deletions, garbage.rangeBytes));
            }
        });
        return found;
    }

    private void run(Candidate candidate) {
        byte[] first = PackedOmapDescriptor.start(Onode.firstNumber(candidate.pool));
        byte[] end = PackedOmapDescriptor.start(Onode.endNumber(candidate.pool));
        long before = db.bytes(ColumnFamily.OMAP, first, end);
        if (before <= MAX_REWRITE_RATIO * candidate.garbageBytes) {
            creditChecks -= CHECKS_PER_RUN;
            db.compact(ColumnFamily.OMAP, first, end);
            long freed = before - db.bytes(ColumnFamily.OMAP, first, end);
            ended(candidate, freed < before / (2 * MAX_REWRITE_RATIO));
        } else if (candidate.deletions >= FLUSH_DELETIONS || candidate.rangeBytes >= FLUSH_RANGE_BYTES) {
            creditChecks -= CHECKS_PER_RUN;
            db.flush(true);
            ended(candidate, false);
        }
    }

    private synchronized void ended(Candidate candidate, boolean wasOverestimated) {
        PoolGarbage garbage = of(candidate.pool);
        garbage.deletions = Math.max(0, garbage.deletions - candidate.deletions);
        garbage.rangeBytes = Math.max(0, garbage.rangeBytes - candidate.rangeBytes);
        garbage.checkedBytes = 0;
        if (wasOverestimated) {
            garbage.pairBytes = MIN_PAIR_BYTES;
        }
    }
}
