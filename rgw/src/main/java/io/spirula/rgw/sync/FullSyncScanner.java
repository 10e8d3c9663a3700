package io.spirula.rgw.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.sync.replica.BucketReplica;
import io.spirula.rgw.sync.replica.ReplicatedVersionState;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.SyncPolicy;
import io.spirula.rgw.zone.ZoneJson;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares all buckets with one other zone periodically, and adds a sync log entry for each version state that the zone
 * lacks. The first comparison of a bucket is its full sync. The pause between two comparisons doubles as long as they
 * find nothing. The progress is stored with the bucket after each page, so another gateway can continue.
 */
final class FullSyncScanner {
    private static final Logger LOG = LoggerFactory.getLogger(FullSyncScanner.class);

    /**
     * The interval between searches for buckets whose comparison is due. It also gives all gateways time to learn of a
     * new zone.
     */
    static final Duration PAUSE = Duration.ofSeconds(5);

    private static final String KIND = "sync";
    private static final Duration SHORTEST_INTERVAL = Duration.ofMinutes(1);
    private static final Duration LONGEST_INTERVAL = Duration.ofDays(1);

    /** The time for which the tombstone of a deleted version is kept after all zones have received it. */
    private static final Duration TOMBSTONE_RETENTION = Duration.ofDays(30);

    /** The pause after each page of a comparison that is not a full sync. */
    private static final Duration PACE = Duration.ofMillis(100);

    private static final int PAGES_PER_ROUND = 20;
    private static final int PARALLEL = 32;

    /**
     * The stored progress of comparing one bucket with the peer zone. Times are milliseconds since 1970.
     *
     * @param scope changes whenever objects may have been written without sync log entries, which starts a new full
     *     sync
     * @param at the next page of the running comparison; null if none is running
     * @param beganMs the beginning of the running comparison, or of the last one
     * @param completeMs the beginning of the last comparison that has ended; 0 during the full sync
     */
    record Progress(String scope, @Nullable ScanPosition at, long beganMs, long completeMs, long intervalMs) {}

    private final RealmView zones;
    private final String zone;

    /** The progress of the buckets by their ids, as far as it has been read. */
    private final Map<String, Progress> known = new HashMap<>();

    private boolean hasMore;
    private long repaired;

    FullSyncScanner(RealmView zones, String zone) {
        this.zones = zones;
        this.zone = zone;
    }

    long repaired() {
        return repaired;
    }

    boolean awaitsFullSync(Bucket bucket) {
        Progress progress = known.get(bucket.id());
        return !zones.prefixes(bucket, zone).isEmpty()
                && (progress == null || progress.completeMs == 0 || !progress.scope.equals(scope(bucket)));
    }

    /** Compares the next pages of each bucket that is due. Returns the pause before the next call. */
    CompletableFuture<Duration> run() {
        Set<String> seen = new HashSet<>();
        hasMore = false;
        return zones.buckets()
                .each(bucket -> {
                    seen.add(bucket.id());
                    Progress progress = known.get(bucket.id());
                    boolean isDue = progress == null || begin(bucket, progress).at != null;
                    return isDue && zones.link(zone).problem().isEmpty()
                            ? comparePages(bucket).exceptionallyCompose(error -> endDeletion(bucket, error))
                            : CompletableFuture.allOf();
                })
                .thenApply(x -> {
                    known.keySet().retainAll(seen);
                    return hasMore ? Duration.ZERO : PAUSE;
                });
    }

    /**
     * Handles an error from comparing a bucket. If the bucket index was sealed by an interrupted bucket deletion,
     * finishes that deletion. Otherwise fails with the error.
     */
    private CompletableFuture<Void> endDeletion(Bucket bucket, Throwable error) {
        return Futures.cause(error) instanceof StoreException.TableSealed
                ? zones.buckets().removeSealed(bucket)
                : failedFuture(error);
    }

    /**
     * Returns a fingerprint of the settings that decide which objects of a bucket are replicated. The bucket's full
     * sync restarts when the fingerprint changes. It covers the period, the revision of the bucket's sync policy, and
     * the bucket's name, because a zone group's policy may select buckets by name.
     */
    private String scope(Bucket bucket) {
        Period period = zones.membership().period();
        return period.id() + " " + period.epoch() + " " + bucket.document(SyncPolicy.REVISION) + " "
                + ZoneRpc.BucketName.of(bucket);
    }

    /**
     * Returns the progress from which to continue or restart a bucket's comparison. Its position is null if no
     * comparison is due.
     */
    private Progress begin(Bucket bucket, @Nullable Progress last) {
        long now = zones.nowMs();
        if (last == null || !last.scope.equals(scope(bucket))) {
            return new Progress(
                    scope(bucket), CrossZoneBucketComparison.START, now, 0, SHORTEST_INTERVAL.toMillis() / 2);
        }
        // The clock may have been set back.
        boolean isDue = last.at == null && Math.abs(now - last.beganMs) >= last.intervalMs;
        return isDue
                ? new Progress(last.scope, CrossZoneBucketComparison.START, now, last.completeMs, last.intervalMs)
                : last;
    }

    private CompletableFuture<Long> completeMs(Bucket bucket, String ofZone) {
        NamedDocumentStore settings = zones.storage().settings(bucket);
        return settings.find(KIND, ofZone)
                .thenApply(FullSyncScanner::parse)
                .thenApply(read -> read == null ? 0 : read.completeMs);
    }

    private static @Nullable Progress parse(@Nullable String stored) {
        return stored == null ? null : ZoneJson.read(Bytes.of(stored), Progress.class);
    }

    private CompletableFuture<Void> comparePages(Bucket bucket) {
        NamedDocumentStore settings = zones.storage().settings(bucket);
        return AsyncLoop.follow(
                0,
                pages -> settings.find(KIND, zone).thenCompose(stored -> {
                    Progress progress = begin(bucket, parse(stored));
                    known.put(bucket.id(), progress);
                    if (progress.at == null || pages == PAGES_PER_ROUND) {
                        hasMore |= progress.at != null;
                        return completedFuture(Optional.empty());
                    }
                    return step(bucket, progress, progress.at)
                            .thenCompose(next -> settings.replace(
                                            KIND,
                                            zone,
                                            stored,
                                            ZoneJson.write(next).utf8())
                                    .thenCompose(held -> {
                                        known.put(bucket.id(), next);
                                        return next.at == null
                                                ? trimTombstones(bucket).thenApply(x -> Optional.empty())
                                                : zones.after(next.completeMs == 0 ? Duration.ZERO : PACE)
                                                        .thenApply(x -> Optional.of(pages + 1));
                                    }));
                }));
    }

    private CompletableFuture<Progress> step(Bucket bucket, Progress progress, ScanPosition from) {
        List<String> prefixes = zones.prefixes(bucket, zone);
        if (prefixes.isEmpty()) {
            return completedFuture(advance(progress, null, false));
        }
        BucketReplica replica = zones.replica(bucket);
        CrossZoneBucketComparison comparison = new CrossZoneBucketComparison(zones, bucket, zone, prefixes);
        boolean isFullSync = progress.completeMs == 0;
        List<ReplicatedVersionState> unmarked = new ArrayList<>();
        return comparison
                .lackingThere(from)
                .thenCompose(step -> AsyncLoop.each(
                                step.lacking(),
                                PARALLEL,
                                item -> replica.isMarked(item, zone).thenApply(marked -> marked || unmarked.add(item)))
                        // A version may have been replicated since the comparison, which removed its sync log entry.
                        .thenCompose(
                                x -> isFullSync ? completedFuture(unmarked) : comparison.lackingThere(from, unmarked))
                        .thenCompose(missed -> {
                            boolean repairs = !isFullSync && !missed.isEmpty();
                            if (repairs) {
                                repaired += missed.size();
                                LOG.info(
                                        "zone {} lacks {} versions of bucket {} that are not in the log: they are sent now",
                                        zones.nameOf(zone),
                                        missed.size(),
                                        bucket.name());
                            }
                            return AsyncLoop.each(missed, PARALLEL, item -> replica.mark(item, zone))
                                    .thenApply(x -> advance(progress, step.next(), repairs));
                        }));
    }

    /**
     * Returns the progress of a bucket's comparison with the peer zone after one more page. At the end of the
     * comparison, also sets the pause before the next one: short after a repair, and otherwise at least doubled.
     *
     * @param next the next page; null at the end of the comparison
     */
    private Progress advance(Progress progress, @Nullable ScanPosition next, boolean hasRepaired) {
        long interval = hasRepaired ? SHORTEST_INTERVAL.toMillis() / 2 : progress.intervalMs;
        if (next != null) {
            return new Progress(progress.scope, next, progress.beganMs, progress.completeMs, interval);
        }
        long took = Math.abs(zones.nowMs() - progress.beganMs);
        return new Progress(
                progress.scope,
                null,
                progress.beganMs,
                progress.beganMs,
                Math.min(LONGEST_INTERVAL.toMillis(), Math.max(2 * interval, 10 * took)));
    }

    /** Removes old tombstones of deleted versions once all zones have been compared since the deletion. */
    private CompletableFuture<Void> trimTombstones(Bucket bucket) {
        long nowMs = zones.nowMs();
        return AsyncLoop.map(zones.neighbours(), peer -> completeMs(bucket, peer))
                .thenApply(times -> Instant.ofEpochMilli(times.stream().reduce(nowMs, Math::min)))
                .thenCompose(compared -> zones.replica(bucket).trimTombstones(compared.minus(TOMBSTONE_RETENTION)));
    }
}
