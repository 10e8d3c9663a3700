package io.spirula.rgw.repair;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.StoreErrorReports;
import io.spirula.rgw.storage.WorkDivision.Role;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the list of buckets with a damaged index, for the health check BUCKET_INDEX_DAMAGED. It learns of them from
 * failed requests, from a sweep over this gateway's share of the buckets that checks some shards of each in turn, and
 * from a daily one that compares each index with its counters. Runs on the gateway's reactor.
 */
public final class DamagedIndexMonitor {
    /** The maximum number of buckets that are reported. Later sweeps find the others when these are repaired. */
    public static final int MAX_BUCKETS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(DamagedIndexMonitor.class);
    private static final Duration SWEEP_PAUSE = Duration.ofSeconds(20);
    private static final Duration RECHECK_PAUSE = Duration.ofSeconds(2);
    private static final Duration FIRST_COUNT = Duration.ofHours(1);
    private static final Duration COUNT_PAUSE = Duration.ofDays(1);

    /** The number of a bucket's shards that are counted without a pause. */
    private static final int BURST_SHARDS = 64;

    private static final Duration BURST_PAUSE = Duration.ofMinutes(10);

    /** The minimum ratio of the pause after a task to the task's duration, which bounds the load of large stores. */
    private static final int IDLE_FACTOR = 20;

    /**
     * A bucket to check.
     *
     * @param row a row of the shard to check
     * @param deep whether a request has found a shard unreadable, which may show only in some of its entries
     */
    private record Suspect(Bucket bucket, Bytes row, boolean deep) {}

    private final GatewayMetadata metadata;
    private final ObjectStorage storage;
    private final IdGenerator ids;
    private final BackgroundTasks background;
    private final StoreErrorReports storeErrors;
    private final StoreRepair driver;
    private final Reactor reactor;
    private final Map<String, Suspect> suspects = new TreeMap<>();
    private final Map<String, Suspect> damaged = new TreeMap<>();

    /** The ids of the buckets whose count is in progress. */
    private final Set<String> counting = new HashSet<>();

    public DamagedIndexMonitor(
            GatewayMetadata metadata,
            ObjectStorage storage,
            IdGenerator ids,
            BackgroundTasks background,
            StoreErrorReports storeErrors,
            StoreRepair driver,
            Reactor reactor) {
        this.metadata = metadata;
        this.storage = storage;
        this.ids = ids;
        this.background = background;
        this.storeErrors = storeErrors;
        this.driver = driver;
        this.reactor = reactor;
    }

    /** Watches the buckets until the reactor is closed. */
    public void start() {
        storeErrors.observe(this::suspect);
        reactor.execute(() -> {
            repeat(
                    "look for damaged bucket indexes",
                    SWEEP_PAUSE,
                    () -> metadata.division()
                            .each(
                                    Role.COMMON,
                                    bucket -> damaged.containsKey(bucket.id())
                                            ? CompletableFuture.allOf()
                                            : scrub(bucket.withOnly())));
            repeat("check damaged bucket indexes", RECHECK_PAUSE, this::recheck);
            // Gateways that have started together must not block a busy shard one right after the other.
            long spread = Math.floorMod(ids.unique().hashCode(), FIRST_COUNT.toSeconds());
            reactor.schedule(
                    FIRST_COUNT.plusSeconds(spread),
                    () -> repeat("count the entries of bucket indexes", COUNT_PAUSE, this::countAll));
        });
    }

    /** Counts this gateway's share of the indexes, and stores a report of lost entries for the next sweep. */
    public CompletableFuture<Void> countAll() {
        return metadata.division()
                .each(
                        Role.COMMON,
                        bucket -> damaged.containsKey(bucket.id()) || !counting.add(bucket.id())
                                ? CompletableFuture.allOf()
                                : count(bucket.withOnly()));
    }

    /** Counts an index. Completes at the end or at the first pause, so that a large bucket delays no other one. */
    private CompletableFuture<Boolean> count(Bucket bucket) {
        CompletableFuture<Boolean> yielded = new CompletableFuture<>();
        Iterator<Integer> counted = Stream.iterate(1, number -> number + 1).iterator();
        Supplier<CompletableFuture<?>> pace = () -> {
            if (counted.next() % BURST_SHARDS != 0) {
                return CompletableFuture.allOf();
            }
            yielded.complete(true);
            return AsyncLoop.pause(reactor, BURST_PAUSE);
        };
        background.start(
                "count the entries of the index of bucket " + bucket.name(),
                () -> repair(bucket)
                        .findLostEntries(pace)
                        .whenComplete((found, error) -> {
                            if (error != null && Futures.cause(error) instanceof StoreException.Damaged damage) {
                                suspect(bucket, damage);
                            }
                        })
                        .thenCompose(found ->
                                found ? repair(bucket).reportLostEntries() : CompletableFuture.completedFuture(false))
                        .exceptionally(BucketRegistry.ifRemoved(false)),
                () -> {
                    counting.remove(bucket.id());
                    yielded.complete(true);
                });
        return yielded;
    }

    private BucketIndexRepair repair(Bucket bucket) {
        return new BucketIndexRepair(
                metadata.multisite(), storage, ids, bucket, new RepairProgress(ids.clock(), line -> {}));
    }

    /** Returns the buckets whose index was damaged when it was last checked. */
    public List<Bucket> damaged() {
        return damaged.values().stream().map(Suspect::bucket).toList();
    }

    private void suspect(Bucket bucket, StoreException error) {
        if (suspects.size() < MAX_BUCKETS && !damaged.containsKey(bucket.id())) {
            Suspect suspect = error instanceof StoreException.Damaged damage
                    ? new Suspect(bucket.withOnly(), damage.row(), true)
                    : new Suspect(bucket.withOnly(), Bytes.EMPTY, false);
            suspects.merge(bucket.id(), suspect, (old, next) -> old.deep && next.row.isEmpty() ? old : next);
        }
    }

    private void repeat(String name, Duration pause, Supplier<CompletableFuture<Void>> task) {
        long start = reactor.clock().nanoTime();
        background.start(name, task, () -> {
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
        return AsyncLoop.each(due.values(), suspect -> background.run("check a bucket index", () -> check(suspect)));
    }

    private CompletableFuture<Void> scrub(Bucket bucket) {
        return driver.scrubNextShards(bucket.table())
                .thenCompose(row -> orLostEntries(bucket, row.isPresent())
                        .thenCompose(found -> found
                                ? report(new Suspect(bucket, row.orElse(Bytes.EMPTY), false), true)
                                : CompletableFuture.allOf()));
    }

    private CompletableFuture<Void> check(Suspect suspect) {
        Bucket bucket = suspect.bucket;
        return driver.isDamagedAt(bucket.table(), suspect.row, suspect.deep)
                .thenCompose(found -> orLostEntries(bucket, found))
                // The report ends only when the other shards are intact, too.
                .thenCompose(found -> found || !damaged.containsKey(bucket.id())
                        ? CompletableFuture.completedFuture(found)
                        : driver.isDamaged(bucket.table(), false))
                .thenCompose(found -> report(suspect, found));
    }

    private CompletableFuture<Boolean> orLostEntries(Bucket bucket, boolean hasDamagedShard) {
        return hasDamagedShard
                ? CompletableFuture.completedFuture(true)
                : repair(bucket)
                        .hasReportOfLostEntries()
                        // The shard that would hold the report may be damaged itself.
                        .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, true));
    }

    private CompletableFuture<Void> report(Suspect suspect, boolean found) {
        Bucket bucket = suspect.bucket;
        // The index of a bucket that was deleted meanwhile is missing, too.
        return (found
                        ? metadata.buckets().findAgain(bucket).thenApply(Objects::nonNull)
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
