package io.spirula.tools.s3import;

import io.spirula.rgw.gateway.Bucket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Lets a process run one import of a bucket at a time. Inside a gateway, an import outlives its killed command by some
 * seconds, in which it would compete with the next run for the same versions and uploads.
 */
final class ImportLock implements AutoCloseable {
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);
    /** The held locks by the ids of their buckets. */
    private static final Map<String, ImportLock> HELD = new ConcurrentHashMap<>();

    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    /** Waits for the bucket's other imports. Throws {@link CancellationException} if one does not end in time. */
    void acquire(Bucket bucket, ImportReport report) {
        for (ImportLock other = HELD.putIfAbsent(bucket.id(), this);
                other != null;
                other = HELD.putIfAbsent(bucket.id(), this)) {
            report.note("waiting for another import of the bucket to end");
            if (!other.released
                    .copy()
                    .completeOnTimeout(false, WAIT_MAX.toSeconds(), TimeUnit.SECONDS)
                    .join()) {
                throw new CancellationException("another import of the bucket is running");
            }
            report.requireRunning();
        }
    }

    @Override
    public void close() {
        HELD.values().remove(this);
        released.complete(true);
    }
}
