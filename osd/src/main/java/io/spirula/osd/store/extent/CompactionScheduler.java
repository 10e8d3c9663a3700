package io.spirula.osd.store.extent;

import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.IoWorkers;
import io.spirula.osd.store.journal.JournalCommitter;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueDatabase;
import io.spirula.osd.store.kv.PackedOmapDescriptor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the database compactions that an administrator requests, and those that reclaim the space of deleted keys. The
 * latter are needed because the database compacts by itself only after many writes, and a full store or a pool at its
 * quota gets few writes. Only the reactor may call the methods.
 */
final class CompactionScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(CompactionScheduler.class);

    /** The pause after a compaction that reclaims deleted keys, as a multiple of the time that it took. */
    private static final int REST_RATIO = 9;

    /** The minimum number of seconds between compactions for pools at their quota. Each one flushes the database. */
    private static final int QUOTA_SECONDS = 10;

    private final KeyValueDatabase db;
    private final JournalCommitter committer;
    private final IoWorkers workers;
    private final Executor reactor;

    /**
     * The pools at their quota whose omaps have not changed since their last compaction, each identified by its first
     * object number.
     */
    private final Set<Long> compactedPools = new HashSet<>();

    LongPredicate isAtQuota = _ -> false;
    private int quotaRestSeconds;
    private boolean isCompacting;
    private boolean isCollecting;
    private boolean hasWarned;
    private long restEndNanos;
    private boolean stopped;

    CompactionScheduler(KeyValueDatabase db, JournalCommitter committer, IoWorkers workers, Executor reactor) {
        this.db = db;
        this.committer = committer;
        this.workers = workers;
        this.reactor = reactor;
        restEndNanos = workers.nanoTime();
    }

    /** Starts a compaction of the whole database, unless one is running. Implements {@link ObjectStore#compact}. */
    boolean compact(Consumer<@Nullable StoreException> done) {
        if (isCompacting) {
            return false;
        }
        isCompacting = true;
        run(db::compact, failure -> {
            isCompacting = false;
            done.accept(failure);
        });
        return true;
    }

    /**
     * Marks a pool's omaps as changed since their last compaction. Must be called with the key prefix of each client
     * omap that a transaction changes.
     */
    void omapChanges(long number) {
        if (!compactedPools.isEmpty()) {
            compactedPools.remove(number - Onode.serial(number));
        }
    }

    /** Starts the compactions that are due to reclaim the space of deleted keys. Must be called once a second. */
    void tick(boolean isNearlyFull, Set<Long> poolsWithOmaps) {
        long began = workers.nanoTime();
        quotaRestSeconds = Math.max(0, quotaRestSeconds - 1);
        if (isCollecting || isCompacting || began - restEndNanos < 0) {
            return;
        }
        isCollecting = true;
        List<Long> pools = quotaRestSeconds == 0 ? takeDue(poolsWithOmaps) : List.of();
        run(() -> collect(isNearlyFull, pools), failure -> {
            long ended = workers.nanoTime();
            isCollecting = false;
            restEndNanos = ended + (ended - began) * REST_RATIO;
            if (failure != null && !hasWarned) {
                LOG.warn("cannot compact the store's database: {}", failure.getMessage());
            }
            hasWarned = failure != null;
            if (failure != null) {
                compactedPools.clear();
            }
        });
    }

    /** Returns the pools at their quota whose omaps may contain deleted entries, and marks them as compacted. */
    private List<Long> takeDue(Set<Long> pools) {
        List<Long> due = new ArrayList<>();
        for (long pool : pools) {
            if (!isAtQuota.test(pool)) {
                compactedPools.remove(Onode.firstNumber(pool));
            } else if (compactedPools.add(Onode.firstNumber(pool))) {
                due.add(pool);
                quotaRestSeconds = QUOTA_SECONDS;
            }
        }
        return due;
    }

    private void collect(boolean isNearlyFull, List<Long> pools) {
        for (long pool : pools) {
            db.compact(
                    ColumnFamily.OMAP,
                    PackedOmapDescriptor.start(Onode.firstNumber(pool)),
                    PackedOmapDescriptor.start(Onode.endNumber(pool)));
        }
        db.collectGarbage(isNearlyFull);
    }

    /**
     * Runs a compaction on a worker thread, once all submitted transactions have been applied to the database.
     * {@code done} gets its error, or null, on the reactor.
     */
    private void run(Runnable task, Consumer<@Nullable StoreException> done) {
        long newest = committer.nextNumber() - 1;
        workers.read(() -> {
            StoreException failure = null;
            try {
                committer.awaitApplied(newest);
                task.run();
            } catch (StoreException e) {
                failure = e;
            }
            StoreException why = failure;
            reactor.execute(() -> {
                if (!stopped) {
                    done.accept(why);
                }
            });
        });
    }

    /** Cancels the running compactions before the database is closed. No data is lost. */
    void stop() {
        stopped = true;
        db.cancelCompactions();
    }
}
