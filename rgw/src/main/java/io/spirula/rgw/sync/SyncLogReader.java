package io.spirula.rgw.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.sync.replica.SyncLogEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Reads the buckets' sync logs and passes their entries (marks) to a {@link SyncOutbox}. This retries changes that were
 * made while the link was down, whose gateway has died, or whose transfer has failed. It takes a page from each bucket
 * in turn, so no bucket waits for another one.
 */
final class SyncLogReader {
    /** Sync log entries younger than this are skipped, because the gateway that wrote them is still sending them. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private static final int MAX_MARKS_OF_A_VERSION = 100;

    private final RealmView zones;
    private final String zone;
    private final SyncOutbox outbox;

    /** The scan positions in partly read sync logs, by bucket id. */
    private final Map<String, ScanPosition> positions = new HashMap<>();

    /**
     * The time at which the backoff began, by bucket id, for buckets whose sync log is skipped after a replication
     * failure.
     */
    private final Map<String, Long> backoffSinceNanos = new HashMap<>();

    private final Deque<Bucket> round = new ArrayDeque<>();

    SyncLogReader(RealmView zones, String zone, SyncOutbox outbox) {
        this.zones = zones;
        this.zone = zone;
        this.outbox = outbox;
    }

    /**
     * Reads pages of sync logs into the outbox until it is full. Returns the delay before the next call.
     *
     * @param behind the buckets that had sync log entries for the zone at the last count
     */
    CompletableFuture<Duration> feed(List<Bucket> behind) {
        if (round.isEmpty()) {
            positions.keySet().retainAll(behind.stream().map(Bucket::id).collect(Collectors.toSet()));
            backoffSinceNanos.keySet().retainAll(outbox.problems().keySet());
            round.addAll(behind);
        }
        return AsyncLoop.whileTrue(() ->
                        round.isEmpty() || !outbox.wantsMore() ? completedFuture(false) : feed(round.removeFirst()))
                .thenApply(x -> Duration.ofMillis(round.isEmpty() && positions.isEmpty() ? 1000 : 50));
    }

    private CompletableFuture<Boolean> feed(Bucket bucket) {
        ScanPosition from = positions.remove(bucket.id());
        if (from == null && isInBackoff(bucket)) {
            return completedFuture(true);
        }
        backoffSinceNanos.remove(bucket.id());
        return outbox.read(bucket, from == null ? ScanPosition.start(TableSection.PENDING) : from)
                .thenApply(page -> {
                    add(bucket, page.entries());
                    if (page.next() != null) {
                        positions.put(bucket.id(), page.next());
                    }
                    return true;
                })
                .exceptionally(error -> true); // SyncBacklogCounter reports an unreadable log.
    }

    /**
     * Returns whether a bucket's sync log is in backoff after a failure. The backoff ends even if new changes keep
     * failing.
     */
    private boolean isInBackoff(Bucket bucket) {
        long now = zones.nanoTime();
        SyncOutbox.BucketFailure problem = outbox.problems().get(bucket.id());
        return problem != null
                && !problem.isDue(now)
                && now - backoffSinceNanos.computeIfAbsent(bucket.id(), id -> now) < SyncOutbox.RETRY.toNanos();
    }

    /** Passes sync log entries to the outbox, grouped by object version, so that each version is sent once. */
    private void add(Bucket bucket, List<SyncLogEntry> marks) {
        Instant now = zones.ids().clock().now();
        List<SyncLogEntry> same = new ArrayList<>();
        for (SyncLogEntry mark : marks) {
            if (!mark.zone().equals(zone)
                    || Duration.between(mark.since(), now).abs().compareTo(GRACE) < 0) {
                continue;
            }
            if (same.size() == MAX_MARKS_OF_A_VERSION
                    || !same.isEmpty()
                            && !(same.getLast().key().equals(mark.key())
                                    && same.getLast().id().equals(mark.id()))) {
                outbox.add(bucket, same);
                same.clear();
            }
            same.add(mark);
        }
        outbox.add(bucket, same);
    }
}
