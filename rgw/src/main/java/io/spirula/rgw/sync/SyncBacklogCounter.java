package io.spirula.rgw.sync;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Summarized;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.sync.replica.BucketReplica;
import io.spirula.rgw.sync.replica.SyncLogEntry;
import io.spirula.rgw.zone.SyncBacklog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * One pass over the sync logs of all buckets that computes the backlog of each zone. Removes the entries (marks) that
 * the sync policy no longer selects.
 */
final class SyncBacklogCounter {
    private static final int MAX_LISTED = 1000;
    private static final int MAX_BUCKETS = 20;
    private static final int PARALLEL = 32;

    /** Accumulates the sync backlog of one peer zone. */
    private static final class ZoneCounts {
        final PeerZoneReplicator peer;
        final List<Bucket> behind = new ArrayList<>();
        final List<SyncBacklog.BucketBacklog> buckets = new ArrayList<>();
        final List<SyncBacklog.PendingChange> listed = new ArrayList<>();
        long bytes;
        long uncompared;

        /** The number of sync log entries of the bucket that is being counted. */
        long changes;

        long oldestMs;

        ZoneCounts(PeerZoneReplicator peer) {
            this.peer = peer;
        }

        void add(Bucket bucket, SyncLogEntry mark) {
            long since = mark.since().toEpochMilli();
            oldestMs = changes++ == 0 ? since : Math.min(oldestMs, since);
            bytes += mark.size();
            if (listed.size() < MAX_LISTED) {
                String change = mark.change().name().toLowerCase(Locale.ROOT);
                String key = mark.key().utf8();
                listed.add(new SyncBacklog.PendingChange(
                        bucket.tenant(), bucket.name(), key, mark.id(), mark.order(), change, since));
            }
        }

        void end(Bucket bucket) {
            if (changes > 0) {
                behind.add(RealmView.brief(bucket));
                buckets.add(new SyncBacklog.BucketBacklog(
                        ZoneRpc.BucketName.of(bucket).toString(), changes, oldestMs, peer.problem(bucket)));
            }
            changes = 0;
        }

        /**
         * Passes the computed sync backlog, and the buckets that are behind, to the peer zone's
         * {@link PeerZoneReplicator}.
         *
         * @param complete false if a bucket's sync log could not be read. Then only the buckets are passed on.
         */
        void publish(long countedMs, boolean complete) {
            buckets.sort(Comparator.comparingLong(SyncBacklog.BucketBacklog::oldestMs));
            long total = buckets.stream()
                    .mapToLong(SyncBacklog.BucketBacklog::changes)
                    .sum();
            long sinceMs = buckets.isEmpty()
                    ? countedMs
                    : Math.min(countedMs, buckets.getFirst().oldestMs());
            List<SyncBacklog.BucketBacklog> first =
                    buckets.stream().limit(MAX_BUCKETS).toList();
            SyncBacklog backlog = new SyncBacklog(countedMs, total, bytes, sinceMs, uncompared, first, listed);
            peer.counted(behind, complete ? backlog : null);
        }
    }

    private final RealmView zones;
    private final Map<String, ZoneCounts> counts = new TreeMap<>();

    /** The time before which this pass sees all changes. */
    private long countedMs;

    /**
     * Creates one pass that computes the sync backlog of each peer zone.
     *
     * @param peers the replicators for the other zones, by zone id
     */
    SyncBacklogCounter(RealmView zones, Map<String, PeerZoneReplicator> peers) {
        this.zones = zones;
        peers.forEach((zone, peer) -> counts.put(zone, new ZoneCounts(peer)));
    }

    CompletableFuture<Void> run() {
        countedMs = zones.nowMs();
        return zones.buckets()
                .each(this::count)
                .whenComplete((x, error) -> counts.values().forEach(count -> count.publish(countedMs, error == null)));
    }

    private CompletableFuture<Void> count(Bucket bucket) {
        BucketReplica replica = zones.replica(bucket);
        counts.values().forEach(count -> count.uncompared += count.peer.awaitsFullSync(bucket) ? 1 : 0);
        ScanPosition start = ScanPosition.start(TableSection.PENDING);
        return AsyncLoop.follow(
                        start,
                        from -> replica.knownMarks(from)
                                .thenApply(this::noteLag)
                                .thenCompose(page ->
                                        count(bucket, page.entries()).thenApply(x -> Optional.ofNullable(page.next()))))
                .whenComplete((x, error) -> counts.values().forEach(count -> count.end(bucket)))
                .exceptionallyCompose(
                        FutureFailures.on(StoreException.TableOrBlobNotFound.class, () -> restoreTable(bucket)));
    }

    /**
     * Adds a page of a bucket's sync log entries to the backlog, and removes the entries that the sync policy no longer
     * selects. Reloads the bucket's sync policy first. With a stale policy, it could remove entries that a new full
     * sync has just added.
     */
    private CompletableFuture<Void> count(Bucket listed, List<SyncLogEntry> marks) {
        if (marks.isEmpty()) {
            return CompletableFuture.allOf();
        }
        return zones.buckets().findAgain(listed).thenCompose(found -> {
            Bucket bucket = found == null ? listed : found;
            Map<String, List<String>> prefixes = new TreeMap<>();
            zones.peers().forEach(zone -> prefixes.put(zone, zones.prefixes(bucket, zone)));
            List<SyncLogEntry> unwanted = new ArrayList<>();
            for (SyncLogEntry mark : marks) {
                ZoneCounts count = counts.get(mark.zone());
                if (!RealmView.includes(prefixes.getOrDefault(mark.zone(), List.of()), mark.key())) {
                    unwanted.add(mark);
                } else if (count != null) {
                    count.add(bucket, mark);
                }
            }
            return AsyncLoop.each(
                    unwanted, PARALLEL, mark -> zones.replica(bucket).unmark(List.of(mark)));
        });
    }

    /**
     * Recreates the missing index of a bucket that a new master zone has brought back while this zone was deleting it.
     * The other zones then replicate the objects again. Any other missing index is lost, and awaits its rebuild.
     */
    private CompletableFuture<Void> restoreTable(Bucket bucket) {
        return zones.buckets()
                .findAgain(bucket)
                .thenCompose(now -> now == null
                        ? CompletableFuture.completedFuture(false)
                        : zones.buckets().wasRevived(bucket))
                .thenCompose(revived ->
                        revived ? zones.storage().store().createTable(bucket.table()) : CompletableFuture.allOf());
    }

    private <T> T noteLag(Summarized<T> page) {
        if (!page.isExact()) {
            countedMs = Math.min(countedMs, page.completeUntil().toEpochMilli());
        }
        return page.value();
    }
}
