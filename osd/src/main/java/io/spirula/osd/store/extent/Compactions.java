package io.spirula.osd.store.extent;

import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.Workers;
import io.spirula.osd.store.journal.Committer;
import io.spirula.osd.store.kv.KeyValueDatabase;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the compactions that an administrator requests, and those that return the space of deleted pairs. A database
 * compacts by itself only after many writes, which a full store does not get. Only the reactor may call the methods.
 */
final class Compactions {
    private static final Logger LOG = LoggerFactory.getLogger(Compactions.class);

    /** The length of the pause after a collection of garbage, as a multiple of the time that it took. */
    private static final int REST_RATIO = 9;

    private final KeyValueDatabase db;
    private final Committer committer;
    private final Workers workers;
    private final Executor reactor;
    private boolean isCompacting;
    private boolean isCollecting;
    private boolean hasWarned;
    private long restEndNanos;
    private boolean stopped;

    Compactions(KeyValueDatabase db, Committer committer, Workers workers, Executor reactor) {
        this.db = db;
        this.committer = committer;
        this.workers = workers;
        this.reactor = reactor;
        restEndNanos = workers.nanoTime();
    }

    /** Implements {@link ObjectStore#compact}. */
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

    /** Must be called once a second. */
    void tick(boolean isTight) {
        long began = workers.nanoTime();
        if (isCollecting || isCompacting || began - restEndNanos < 0) {
            return;
        }
        isCollecting = true;
        run(() -> db.collectGarbage(isTight), failure -> {
            long ended = workers.nanoTime();
            isCollecting = false;
            restEndNanos = ended + (ended - began) * REST_RATIO;
            if (failure != null && !hasWarned) {
                LOG.warn("cannot compact the store's database: {}", failure.getMessage());
            }
            hasWarned = failure != null;
        });
    }

    /** Runs a task on another thread, once the database has all transactions that were submitted. */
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
