package io.spirula.rgw.storage;

import io.spirula.common.env.Clock;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.storage.Quota.UsageAmount;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The cached usage of a bucket or a user for quota checks: the value that was last read, plus this gateway's uploads
 * since. Before an upload is rejected, the usage is read again. So space that earlier deletions have freed is always
 * taken into account.
 */
final class QuotaUsageCache {
    /** Together with the second by which the summary of a large bucket lags, this makes the documented 5 s. */
    private static final long PERIOD_NS = Duration.ofSeconds(4).toNanos();
    /**
     * Cached usage stays valid for this multiple of the time that reading it took. This bounds the load that users with
     * many buckets cause.
     */
    private static final int VALIDITY = 10;

    /**
     * The maximum number of usage reads for one upload. If concurrent uploads still leave it unclear whether it fits,
     * it is rejected.
     */
    private static final int MAX_READS = 3;

    private final Clock clock;
    private final Supplier<CompletableFuture<StorageUsage>> reader;
    /** The usage of the latest read and the uploads that ended since; null before the first read. */
    private @Nullable UsageAmount stored;

    private UsageAmount running = UsageAmount.ZERO;
    /** The sum of all uploads that have succeeded. */
    private UsageAmount ended = UsageAmount.ZERO;

    private long dueNs;

    /** The latest read of the stored usage, which may be in flight. */
    private @Nullable CompletableFuture<UsageSnapshot> reading;

    /**
     * The next read of the stored usage, which starts when the read in flight ends. All uploads that arrive in the
     * meantime share this next read.
     */
    private @Nullable CompletableFuture<UsageSnapshot> following;

    /**
     * The result of reading the stored usage.
     *
     * @param endedBefore the value of {@link #ended} when the read began
     */
    private record UsageSnapshot(UsageAmount usage, UsageAmount endedBefore) {}

    QuotaUsageCache(Clock clock, Supplier<CompletableFuture<StorageUsage>> reader) {
        this.clock = clock;
        this.reader = reader;
    }

    /** Reserves quota for an upload that is starting. Fails with QuotaExceeded if the upload would exceed the quota. */
    CompletableFuture<Void> begin(Quota quota, UsageAmount upload) {
        long start = clock.nanoTime();
        if (stored != null
                && start - dueNs < 0
                && quota.admits(stored.plus(running).plus(upload))) {
            running = running.plus(upload);
            return CompletableFuture.completedFuture(null);
        }
        return beginAfterRead(quota, upload, MAX_READS);
    }

    /**
     * Checks an upload against a fresh read. Reads again if the result depends on uploads that ended during the read.
     */
    private CompletableFuture<Void> beginAfterRead(Quota quota, UsageAmount upload, int readsLeft) {
        return nextRead().thenCompose(read -> {
            UsageAmount least = read.usage.plus(running).plus(upload);
            if (quota.admits(least.plus(ended.minus(read.endedBefore)))) {
                running = running.plus(upload);
                return CompletableFuture.completedFuture(null);
            }
            S3Error.QUOTA_EXCEEDED.throwIf(readsLeft == 1 || !quota.admits(least));
            return beginAfterRead(quota, upload, readsLeft - 1);
        });
    }

    /**
     * Returns a read of the stored usage that starts now or later. Only one is in flight at a time, however many
     * uploads wait.
     */
    private CompletableFuture<UsageSnapshot> nextRead() {
        if (following != null) {
            return following;
        }
        if (reading == null || reading.isDone()) {
            return read();
        }
        CompletableFuture<UsageSnapshot> next =
                reading.handle((x, error) -> true).thenCompose(x -> read());
        following = next;
        return next;
    }

    private CompletableFuture<UsageSnapshot> read() {
        long start = clock.nanoTime();
        UsageAmount endedBefore = ended;
        following = null;
        dueNs = start + PERIOD_NS; // Until the read ends, other uploads use the old value.
        CompletableFuture<UsageSnapshot> read = reader.get().thenApply(usage -> {
            stored = usage.amount().plus(ended.minus(endedBefore));
            dueNs = start + Math.max(PERIOD_NS, VALIDITY * (clock.nanoTime() - start));
            return new UsageSnapshot(usage.amount(), endedBefore);
        });
        reading = read;
        return read;
    }

    /** Releases an upload's reservation, and adds the upload to the cached usage if it has succeeded. */
    void end(UsageAmount upload, boolean successful) {
        running = running.minus(upload);
        if (successful) {
            ended = ended.plus(upload);
            stored = stored == null ? null : stored.plus(upload);
        }
    }
}
