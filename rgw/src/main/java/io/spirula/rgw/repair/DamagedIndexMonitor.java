package io.spirula.rgw.repair;

import io.spirula.common.env.Reactor;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.gateway.GatewayStorageLayer;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the list of buckets with a damaged index, for the health check BUCKET_INDEX_DAMAGED. It learns of them from
 * failed requests, from a sweep over all buckets that reads the state of each shard, and from a daily one that compares
 * each index with its counters. Runs on the gateway's reactor.
 */
public final class DamagedIndexMonitor {
    /** The maximum number of buckets that are reported. Later sweeps find the others when these are repaired. */
    public static final int MAX_BUCKETS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(DamagedIndexMonitor.class);
    private static final Duration SWEEP_PAUSE = Duration.ofSeconds(20);
    private static final Duration RECHECK_PAUSE = Duration.ofSeconds(2);
    private static final Duration FIRST_COUNT = Duration.ofHours(1);
    private static final Duration COUNT_PAUSE = Duration.ofDays(1);

    /** The minimum ratio of the pause after a task to the task's duration, which bounds the load of large stores. */
    private static final int IDLE_FACTOR = 20;

    /**
     * A bucket to check.
     *
     * @param deep whether a request has found a shard unreadable, which may show only in some of its entries
     */
    private record Suspect(Bucket bucket, boolean deep) {}

    private final GatewayStorageLayer gateway;
    private final StoreRepair driver;
    private final Reactor reactor;
    private final Map<String, Suspect> suspects = new TreeMap<>();
    private final Map<String, Suspect> damaged = new TreeMap<>();

    public DamagedIndexMonitor(GatewayStorageLayer gateway, StoreRepair driver, Reactor reactor) {
        this.gateway = gateway;
        this.driver = driver;
        this.reactor = reactor;
    }

    /** Watches the buckets until the reactor is closed. */
    public void start() {
        gateway.observeStoreErrors(this::suspect);
        reactor.execute(() -> {
            repeat(
                    "look for damaged bucket indexes",
                    SWEEP_PAUSE,
                    () -> gateway.buckets()
                            .each(bucket -> damaged.containsKey(bucket.id())
                                    ? CompletableFuture.allOf()
                                    : check(new Suspect(bucket.withOnly(), false))));
            repeat("check damaged bucket indexes", RECHECK_PAUSE, this::recheck);
            // Gateways that have started together must not block a busy shard one right after the other.
            long spread = Math.floorMod(gateway.uniqueName().hashCode(), FIRST_COUNT.toSeconds());
            reactor.schedule(
                    FIRST_COUNT.plusSeconds(spread),
                    () -> repeat("count the entries of bucket indexes", COUNT_PAUSE, this::countAll));
        });
    }

    /** Reports each index that has lost entries to all gateways, whose next sweeps then find it. */
    public CompletableFuture<Void> countAll() {
        return gateway.buckets()
                .each(bucket -> damaged.containsKey(bucket.id())
                        ? CompletableFuture.completedFuture(false)
                        : repair(bucket)
                                .findLostEntries()
                                .thenCompose(found -> found
                                        ? repair(bucket).reportLostEntries()
                                        : CompletableFuture.completedFuture(false)));
    }

    private BucketIndexRepair repair(Bucket bucket) {
        return new BucketIndexRepair(gateway, bucket, new RepairProgress(gateway.clock(), line -> {}));
    }

    /** Returns the buckets whose index was damaged when it was last checked. */
    public List<Bucket> damaged() {
        return damaged.values().stream().map(Suspect::bucket).toList();
    }

    private void suspect(Bucket bucket, StoreException error) {
        if (suspects.size() < MAX_BUCKETS && !damaged.containsKey(bucket.id())) {
            suspects.put(bucket.id(), new Suspect(bucket.withOnly(), error instanceof StoreException.Damaged));
        }
    }

    private void repeat(String name, Duration pause, Supplier<CompletableFuture<Void>> task) {
        long start = reactor.clock().nanoTime();
        gateway.background().start(name, task, () -> {
            long idle = Math.max(pause.toNanos(), IDLE_FACTOR * (reactor.clock().nanoTime() - start));
            // A task that has waited for an unavailable PG must not delay the next one for long.
            long limit = pause.multipliedBy(IDLE_FACTOR).toNanos();
            reactor.schedule(Duration.ofNanos(Math.min(idle, limit)), () -> repeat(name, pause, task));
        });
    }

    private CompletableFuture<Void> recheck() {
        Map<String, Suspect> due = new TreeMap<>(suspects);
        due.putAll(damaged);
        suspects.clear();
        return AsyncLoop.each(
                due.values(), suspect -> gateway.background().run("check a bucket index", () -> check(suspect)));
    }

    private CompletableFuture<Void> check(Suspect suspect) {
        Bucket bucket = suspect.bucket;
        return driver.isDamaged(bucket.table(), false)
                .thenCompose(found -> found || !suspect.deep
                        ? CompletableFuture.completedFuture(found)
                        : driver.isDamaged(bucket.table(), true))
                .thenCompose(found -> found
                        ? CompletableFuture.completedFuture(true)
                        : repair(bucket).hasReportOfLostEntries())
                // The index of a bucket that was deleted meanwhile is missing, too.
                .thenCompose(found -> found
                        ? gateway.buckets().findAgain(bucket).thenApply(Objects::nonNull)
                        : CompletableFuture.completedFuture(false))
                .thenAccept(isDamaged -> {
                    if (!isDamaged) {
                        damaged.remove(bucket.id());
                    } else if (damaged.size() < MAX_BUCKETS && damaged.putIfAbsent(bucket.id(), suspect) == null) {
                        LOG.error("the index of bucket {} is damaged; see 'radosgw-admin bucket check'", bucket.name());
                    }
                });
    }
}
