package io.spirula.rgw.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.sync.replica.SyncLogEntry;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.SyncBacklog;
import io.spirula.rgw.zone.SyncStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The background tasks with which a gateway replicates to one other zone. */
final class PeerZoneReplicator {
    /** The time between two probes of a link that is down. */
    private static final Duration PROBING = Duration.ofMillis(250);

    /**
     * The round-trip time of a {@link ZoneRpc#HELLO} call above which the sync status reports the peer zone as slow.
     */
    private static final Duration SLOW = Duration.ofSeconds(3);

    private final RealmView zones;
    private final String zone;
    private final ZoneRpcClient link;
    private final SyncOutbox outbox;
    private final FullSyncScanner repair;
    private final SyncTaskRunner tasks;
    private List<Bucket> behind = List.of();
    private SyncBacklog backlog = SyncBacklog.UNKNOWN;
    private long reportedMs;
    private long clockAheadMs;
    private Duration greetingTook = Duration.ZERO;
    private String periodProblem = "";

    /**
     * Creates the replication tasks of this gateway for one peer zone.
     *
     * @param isWorker returns whether this gateway is the one that runs its zone's full sync and retries. Other
     *     gateways only send their own changes.
     */
    PeerZoneReplicator(RealmView zones, String zone, SyncLimits limits, BooleanSupplier isWorker) {
        this.zones = zones;
        this.zone = zone;
        link = zones.link(zone);
        outbox = new SyncOutbox(zones, link, limits);
        repair = new FullSyncScanner(zones, zone);
        tasks = new SyncTaskRunner(zones.reactor(), zones.background());
        SyncLogReader feeder = new SyncLogReader(zones, zone, outbox);
        CompletableFuture<Duration> idle = completedFuture(Duration.ofSeconds(1));
        BooleanSupplier compares = () -> isWorker.getAsBoolean()
                && link.problem().isEmpty()
                && zones.neighbours().contains(zone);
        tasks.repeat(
                greeting(),
                Duration.ZERO,
                () -> isWorker.getAsBoolean() || !link.problem().isEmpty() ? greet(isWorker.getAsBoolean()) : idle);
        tasks.repeat("probe the link", PROBING, () -> {
            link.probe();
            return completedFuture(PROBING);
        });
        tasks.repeat("read the logs", Duration.ZERO, () -> isWorker.getAsBoolean() ? feeder.feed(behind) : idle);
        tasks.repeat(
                "compare with zone " + zones.nameOf(zone),
                FullSyncScanner.PAUSE,
                () -> compares.getAsBoolean() ? repair.run() : idle);
    }

    private String greeting() {
        return "reach zone " + zones.nameOf(zone);
    }

    void send(Bucket bucket, SyncLogEntry mark) {
        outbox.add(bucket, List.of(mark));
    }

    boolean awaitsFullSync(Bucket bucket) {
        return repair.awaitsFullSync(bucket);
    }

    /** Returns the last reason why a change of a bucket could not be sent, or an empty text. */
    String problem(Bucket bucket) {
        SyncOutbox.BucketFailure problem = outbox.problems().get(bucket.id());
        return problem == null || problem.isOver(zones.nanoTime()) ? "" : problem.text();
    }

    /**
     * Takes the result of a {@link SyncBacklogCounter} pass: the buckets with pending changes for this peer zone, and
     * its backlog.
     *
     * @param counted null if some buckets could not be counted
     */
    void counted(List<Bucket> buckets, @Nullable SyncBacklog counted) {
        behind = buckets;
        backlog = counted == null ? backlog : counted;
        outbox.problems().keySet().retainAll(buckets.stream().map(Bucket::id).collect(Collectors.toSet()));
        // The object key is omitted, so that repeated failures give the same log line.
        tasks.report(
                sending(),
                backlog.buckets().stream()
                        .filter(bucket -> !bucket.problem().isEmpty())
                        .map(bucket ->
                                "bucket " + bucket.bucket() + " has changes that fail; see 'radosgw-admin sync status'")
                        .findFirst()
                        .orElse(""));
    }

    private String sending() {
        return "send everything to zone " + zones.nameOf(zone);
    }

    /**
     * Sends the periodic {@link ZoneRpc#HELLO} call, with which two zones exchange their periods. If this gateway runs
     * its zone's background sync ({@code isWorker}), the call also carries any newly computed sync backlog.
     */
    private CompletableFuture<Duration> greet(boolean isWorker) {
        SyncBacklog reported = backlog;
        long start = zones.nanoTime();
        return link.call(
                        ZoneRpc.HELLO,
                        new ZoneRpc.HelloRequest(
                                zones.membership().period(),
                                !isWorker || reported.countedMs() == reportedMs ? null : reported))
                .thenCompose(answer -> {
                    reportedMs = reported.countedMs();
                    greetingTook = Duration.ofNanos(zones.nanoTime() - start);
                    clockAheadMs = answer.nowMs() - zones.nowMs();
                    return zones.adopt(answer.period()).thenApply(membership -> {
                        periodProblem = conflict(membership.period(), answer.period());
                        tasks.report(agreeing(), periodProblem);
                        return SyncTaskRunner.PAUSE;
                    });
                });
    }

    private String agreeing() {
        return "agree on a period with zone " + zones.nameOf(zone);
    }

    private static String conflict(Period own, Period other) {
        if (own.hasVersionOf(other) && !own.groups().equals(other.groups())) {
            return "it has another period with the same epoch. In the zones that are not the master, run"
                    + " 'radosgw-admin period pull'";
        }
        if (own.hasVersionOf(other) || own.follows(other)) {
            return "";
        }
        return "both sides have chosen a master while they were apart ("
                + own.nameOf(own.master()) + " here, "
                + other.nameOf(other.master())
                + " there). Objects are still replicated. On the side that is to give way, run"
                + " 'radosgw-admin period pull --url=URL --yes-i-really-mean-it'";
    }

    /**
     * Returns the status of the replication to this peer zone. Failures of background tasks that the status has no
     * field for are added to {@code problems}.
     */
    SyncStatus.PeerZoneSyncStatus status(Map<String, String> problems) {
        tasks.problems().forEach((task, problem) -> {
            if (!List.of(greeting(), sending(), agreeing()).contains(task)) {
                problems.put(task, problem);
            }
        });
        String problem = link.problem().isEmpty() ? tasks.problems().getOrDefault(greeting(), "") : link.problem();
        return new SyncStatus.PeerZoneSyncStatus(
                zone,
                problem,
                periodProblem,
                problem.isEmpty() ? delay() : "",
                clockAheadMs,
                repair.repaired(),
                backlog.withList(List.of()));
    }

    private String delay() {
        if (outbox.isThrottled()) {
            return "rgw_sync_max_bytes_per_sec holds the changes back";
        }
        return greetingTook.compareTo(SLOW) < 0
                ? ""
                : "a small call takes " + greetingTook.toSeconds() + " s: the link is full, or that zone is slow";
    }

    void close() {
        tasks.close();
        outbox.close();
    }
}
