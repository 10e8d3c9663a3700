package io.spirula.rgw.imports.bucket;

import io.spirula.common.env.Clock;
import io.spirula.common.env.RetryBackoff;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.NamedDocumentStore;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Admits one import of a bucket at a time, among all processes that share the store. The lock is a document among the
 * bucket's settings, which its holder keeps changing. Another import takes over a lock that it has seen unchanged for a
 * while, so the clocks of the hosts need not agree. An import that has lost its lock stops.
 */
final class ImportLock implements AutoCloseable {
    private static final String NAME = "lock";
    private static final int RENEWAL_SECONDS = 3;
    private static final Duration ABANDONED = Duration.ofSeconds(20);
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);
    private static final RetryBackoff RETRY = RetryBackoff.constant(Duration.ofMillis(250));

    /** The lock's document as this import has last written it. */
    private record Held(NamedDocumentStore settings, String token) {}

    private final ImportContext context;
    private final ImportReport report;

    /** The renewals have their own thread, because the one that prints the progress may block. */
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(S3Import.THREADS);

    private @Nullable Held held;

    ImportLock(ImportContext context, ImportReport report) {
        this.context = context;
        this.report = report;
    }

    /**
     * Waits for the bucket's other imports, and takes the lock.
     *
     * @throws CancellationException if another import does not end in time
     */
    synchronized void acquire(Bucket bucket) {
        NamedDocumentStore settings = context.storage().settings(bucket);
        Clock clock = context.ids().clock();
        RetryBackoff.Retries retries = RETRY.start(clock, ThreadLocalRandom.current(), WAIT_MAX);
        long changedNanos = clock.nanoTime();
        String seen = null;
        while (true) {
            long nowNanos = clock.nanoTime();
            String token = context.await(() -> settings.find(ConfigurationImport.KIND, NAME));
            if (!Objects.equals(token, seen)) {
                seen = token;
                changedNanos = clock.nanoTime();
            }
            if ((token == null || nowNanos - changedNanos > ABANDONED.toNanos()) && take(settings, token)) {
                break;
            }
            if (retries.isExpired()) {
                throw new CancellationException("another import of the bucket is running");
            }
            if (retries.count() == 0) {
                report.note("waiting for another import of the bucket to end");
            }
            LockSupport.parkNanos(retries.next().toNanos());
            report.requireRunning();
        }
        // A renewal reports its own failure, and the timer's shutdown ends the renewals.
        var unusedFuture =
                timer.scheduleWithFixedDelay(this::renew, RENEWAL_SECONDS, RENEWAL_SECONDS, TimeUnit.SECONDS);
    }

    private boolean take(NamedDocumentStore settings, @Nullable String before) {
        String token = context.ids().unique();
        boolean taken = context.await(() -> settings.replace(ConfigurationImport.KIND, NAME, before, token));
        held = taken ? new Held(settings, token) : null;
        return taken;
    }

    /** Renews the lock. Returns false, and {@linkplain ImportReport#stop stops the import}, if that fails. */
    synchronized boolean renew() {
        try {
            if (held != null && take(held.settings, held.token)) {
                return true;
            }
            report.stop(new CancellationException("another import has taken over the bucket"));
        } catch (RuntimeException e) {
            report.stop(e);
        }
        return false;
    }

    @Override
    public synchronized void close() {
        timer.shutdown();
        Held last = held;
        held = null;
        if (last != null) {
            context.await(() -> last.settings.replace(ConfigurationImport.KIND, NAME, last.token, null));
        }
    }
}
