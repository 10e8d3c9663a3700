package io.spirula.rgw.store.file;

import io.spirula.common.env.Clock;
import io.spirula.common.store.repair.SecondChecksums;
import io.spirula.rgw.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scrubs and repairs the database of a {@link FileStore}: when the store is opened, once a day, and when RocksDB
 * reports an error. Flipped bits are corrected in place, and larger damage leads to a {@link DatabaseRebuild}. Each new
 * blob file is scrubbed soon after RocksDB has written it, which gives it {@link SecondChecksums}.
 */
final class DatabaseScrubber {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseScrubber.class);
    private static final Duration PERIOD = Duration.ofDays(1);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMinutes(5);

    /** The ratio of the pause after a failed repair to its duration, during which writes may have been refused. */
    private static final int REST_AFTER_FAILURE = 10;

    private static final Duration NEW_FILES_PERIOD = Duration.ofSeconds(5);

    /** The size up to which a database is scrubbed before the gateway serves requests. */
    private static final long SMALL_BYTES = 64 << 20;

    /**
     * The number of scrubs in a row that must find no cause for RocksDB's reports of corruption before a rebuild. One
     * such report may be about a bit that the scrub before has corrected.
     */
    private static final int MAX_UNEXPLAINED = 2;

    private final Path directory;
    private final MetadataDatabase db;
    private final RocksInstance rocks;
    private final DamageLog log;
    private final Clock clock;
    private final Thread thread = new Thread(this::run, "rgw-store-scrub");

    /** The signal for an urgent scrub: a permit is available while an error of the database waits for one. */
    private final Semaphore errors = new Semaphore(0);

    private final CountDownLatch stop = new CountDownLatch(1);

    /** The files that {@link #scrubNewFiles} has dealt with, even if it could not store their checksums. */
    private final Set<Path> known = new HashSet<>();

    private volatile long dueNanos;
    private volatile boolean hasFailed;
    private String lastFailure = "";
    private int unexplained;

    DatabaseScrubber(Path directory, MetadataDatabase db, DamageLog log, Clock clock) {
        this.directory = directory;
        this.db = db;
        rocks = db.instance();
        this.log = log;
        this.clock = clock;
        dueNanos = clock.nanoTime();
        thread.setDaemon(true);
        rocks.errors().onError(this::wake);
    }

    /** Scrubs in the calling thread if that is quick, or if the gateway could not start otherwise. */
    void scrubAtOpen() throws IOException {
        if (db.tableBytes() <= SMALL_BYTES) {
            scrub(false);
        } else {
            makeRootReadable();
        }
        if (unexplained > 0 && !hasFailed && !db.canReadRoot()) {
            scrub(false);
        }
    }

    /** Repairs the database if the gateway could not start otherwise. Reads only one file if that is enough. */
    void makeRootReadable() throws IOException {
        Path suspect = db.canReadRoot() ? null : rocks.errors().suspectFile();
        if (suspect != null) {
            DatabaseRecovery.scrub(suspect, log);
        }
        if (!db.canReadRoot()) {
            LOG.warn(
                    "users or buckets cannot be read: the start waits for the repair of {} MiB", db.tableBytes() >> 20);
            scrub(false);
        }
    }

    /** Scrubs in the calling thread, and throws {@link StoreException} if the database stays damaged. */
    void scrubNow() {
        wake(); // A scrub in the background makes no more pauses.
        synchronized (this) {
            scrub(false);
            if (hasFailed) {
                throw new StoreException(failure(lastFailure));
            }
        }
    }

    private String failure(String reason) {
        return "cannot repair the database in '" + directory + "': " + reason;
    }

    /** Starts the thread that scrubs from now on. */
    void start() {
        thread.start();
    }

    private void wake() {
        if (errors.availablePermits() == 0) {
            errors.release();
        }
    }

    private void run() {
        try {
            while (!stop.await((hasFailed ? PAUSE_AFTER_FAILURE : PAUSE).toMillis(), TimeUnit.MILLISECONDS)) {
                boolean isDue = clock.nanoTime() - dueNanos >= 0;
                boolean isUrgent = errors.tryAcquire(isDue ? 0 : NEW_FILES_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
                // After a failed repair, each read of the known damage reports an error again.
                boolean isNeeded = hasFailed ? !rocks.isOpen() || rocks.hasFailedWrite() : isUrgent;
                if ((isDue || isNeeded) && !isStopping()) {
                    scrub(!isUrgent && !rocks.toleratesDamage());
                } else {
                    scrubNewFiles();
                }
            }
            scrubNewFiles();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Scrubs the files that have no second checksums, for at most {@link #NEW_FILES_PERIOD}. */
    private synchronized void scrubNewFiles() {
        long endNanos = clock.nanoTime() + NEW_FILES_PERIOD.toNanos();
        try {
            SecondChecksums.deleteObsolete(MetadataDatabase.path(directory));
            List<Path> files = db.tableFiles();
            known.retainAll(Set.copyOf(files));
            for (Path file : files) {
                boolean isNew = clock.nanoTime() - endNanos < 0 && known.add(file) && !SecondChecksums.exist(file);
                if (isNew && !DatabaseRecovery.scrub(file, log) && Files.exists(file)) {
                    wake();
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot scrub the new files of the database in '{}': {}", directory, e.toString());
        }
        try {
            FreeSpaceReserve.restoreFile(directory);
        } catch (IOException e) {
            LOG.warn("cannot reserve space in '{}': {}", directory, e.toString());
        }
    }

    private boolean isStopping() {
        return stop.getCount() == 0;
    }

    /**
     * Scrubs all files, and repairs the database if it is damaged or refuses writes.
     *
     * @param isPaced whether to leave the disk idle half of the time, as long as RocksDB reports no error
     */
    private synchronized void scrub(boolean isPaced) {
        long startNanos = clock.nanoTime();
        try {
            errors.drainPermits();
            if (!rocks.isOpen()) {
                rocks.reopen(false);
            }
            long warnings = log.warnings();
            boolean isReported = rocks.errors().takeCorruptionReport();
            List<Path> damaged = damagedFiles(isPaced);
            if (isStopping()) {
                return;
            }
            if (unexplained < MAX_UNEXPLAINED) {
                unexplained = isReported && damaged.isEmpty() && log.warnings() == warnings ? unexplained + 1 : 0;
            }
            if (!damaged.isEmpty() || unexplained == MAX_UNEXPLAINED) {
                if (!hasFailed) {
                    log.warn(
                            damaged.isEmpty()
                                    ? "the database is corrupt although its checksums are right: test the memory"
                                    : "these files have damage that cannot be corrected: " + damaged);
                }
                if (!rocks.toleratesDamage() || rocks.hasFailedWrite()) { // On a full disk, RocksDB may not open again.
                    reopen(true);
                }
                new DatabaseRebuild(directory, db, log, clock.now()).run(thread.isAlive(), this::isStopping);
                errors.drainPermits();
                rocks.errors().takeCorruptionReport();
                unexplained = 0;
                known.clear(); // The copy uses the same file names again.
            } else if (rocks.toleratesDamage() || rocks.hasFailedWrite() || log.warnings() > warnings) {
                reopen(false); // A compaction may have met a bit before its correction.
            }
            hasFailed = false;
            lastFailure = "";
        } catch (IOException | RuntimeException e) {
            hasFailed = true;
            String reason = e instanceof StoreException ? String.valueOf(e.getMessage()) : e.toString();
            if (!reason.equals(lastFailure) && !isStopping()) {
                log.warn(failure(reason));
            }
            lastFailure = reason;
        }
        long endNanos = clock.nanoTime();
        long restNanos = hasFailed ? REST_AFTER_FAILURE * (endNanos - startNanos) : Long.MAX_VALUE;
        dueNanos = endNanos + Math.min(restNanos, PERIOD.toNanos());
    }

    /**
     * Scrubs all files, and returns those that stay damaged. Writes need not wait for its end: a file that RocksDB
     * names in an error comes first, and a database that refuses writes is opened again, once for each finding.
     */
    private List<Path> damagedFiles(boolean isPaced) throws IOException {
        List<Path> damaged = new ArrayList<>();
        SequencedSet<Path> left = new LinkedHashSet<>(db.tableFiles());
        long findingsAtReopen = -1;
        while (!left.isEmpty() && !isStopping()) {
            long start = clock.nanoTime();
            Path suspect = rocks.errors().suspectFile();
            Path file = suspect != null && left.remove(suspect) ? suspect : left.removeFirst();
            if (!DatabaseRecovery.scrub(file, log)) {
                damaged.add(file);
            }
            long findings = log.warnings() + damaged.size();
            if (rocks.hasFailedWrite() && findings > findingsAtReopen) {
                reopen(!damaged.isEmpty());
                findingsAtReopen = findings;
            }
            if (isPaced && errors.availablePermits() == 0) {
                pause(clock.nanoTime() - start);
            }
        }
        damaged.retainAll(db.tableFiles());
        return damaged;
    }

    /** Opens the database anew. Its memtables are saved first if possible, in case that its log is damaged, too. */
    private void reopen(boolean isDamaged) {
        try {
            db.flush();
        } catch (StoreException e) {
            LOG.debug("the database is opened again without a flush: {}", e.getMessage());
        }
        rocks.reopen(isDamaged);
    }

    private void pause(long nanos) {
        try {
            stop.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends the scrub or the rebuild, and waits up to {@code seconds} for that. */
    void close(int seconds) {
        stop.countDown();
        errors.release();
        try {
            thread.join(TimeUnit.SECONDS.toMillis(seconds));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
