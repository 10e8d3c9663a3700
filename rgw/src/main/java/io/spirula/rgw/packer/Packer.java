package io.spirula.rgw.packer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.PackIntake;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Packs the small versions that this gateway writes, on its main reactor, and makes uploads wait while too many are
 * left. Each pool has its own backlog, so one that is unavailable does not hold up the others.
 */
public final class Packer implements PackIntake, AutoCloseable {
    private static final String TASK = "pack small objects";
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

    /** The time beyond the delay after which a waiting version is reported. */
    private static final Duration OVERDUE = Duration.ofSeconds(30);

    private record WaitingUpload(String storageClass, long sinceNanos, CompletableFuture<Boolean> admitted) {}

    private final ObjectStorage storage;
    private final IdGenerator ids;
    private final BackgroundTasks background;
    private final Reactor reactor;
    private final PackSettings settings;

    /** The backlogs that are not empty, by a placement target of their pools. */
    private final Map<String, PoolBacklog> backlogs = new TreeMap<>();

    /** The waiting uploads, which the requests in flight bound. Only the reactor uses the list. */
    private final List<WaitingUpload> waiting = new ArrayList<>();

    private boolean isTicking;
    private boolean isClosed;

    private Packer(
            ObjectStorage storage,
            IdGenerator ids,
            BackgroundTasks background,
            Reactor reactor,
            PackSettings settings) {
        this.storage = storage;
        this.ids = ids;
        this.background = background;
        this.reactor = reactor;
        this.settings = settings;
    }

    /** Packs a gateway's new small versions from now on. */
    public static Packer start(
            ObjectStorage storage,
            IdGenerator ids,
            BackgroundTasks background,
            Reactor reactor,
            PackSettings settings) {
        Packer packer = new Packer(storage, ids, background, reactor, settings);
        storage.packAdmission().packThrough(packer);
        return packer;
    }

    @Override
    public synchronized void add(String bucketId, PackIntake.Unpacked version) {
        backlogs.computeIfAbsent(placeOf(version.storageClass()), unused -> new PoolBacklog(settings, reactor.clock()))
                .add(bucketId, version);
        if (!isTicking) {
            isTicking = true;
            reactor.execute(this::tick);
        }
    }

    @Override
    public synchronized void removed(String bucketId, String storageClass) {
        PoolBacklog backlog = backlogs.get(placeOf(storageClass));
        if (backlog != null) {
            backlog.countRemoval(bucketId);
        }
    }

    private String placeOf(String storageClass) {
        String place = storage.pools().placement().place(storageClass);
        return backlogs.containsKey(place)
                ? place
                : backlogs.keySet().stream()
                        .filter(known -> storage.store().isSamePool(known, place))
                        .findFirst()
                        .orElse(place);
    }

    @Override
    public synchronized boolean hasRoom(String storageClass) {
        PoolBacklog backlog = backlogs.get(placeOf(storageClass));
        return isClosed || backlog == null || backlog.hasRoom();
    }

    @Override
    public CompletableFuture<Boolean> awaitRoom(String storageClass) {
        if (hasRoom(storageClass)) {
            return completedFuture(true);
        }
        waiting.add(new WaitingUpload(storageClass, reactor.clock().nanoTime(), new CompletableFuture<>()));
        return waiting.getLast().admitted;
    }

    private void tick() {
        advance();
        synchronized (this) {
            backlogs.values().removeIf(backlog -> backlog.versions() == 0);
            isTicking = !isClosed && !backlogs.isEmpty() || !waiting.isEmpty();
            if (isTicking) {
                reactor.schedule(TICK, this::tick);
            }
        }
    }

    /** Starts the batches that are ready, and answers the uploads that have room or have waited too long. */
    private void advance() {
        takeBatches()
                .forEach((batch, backlog) ->
                        background.start(TASK, () -> pack(backlog, batch), () -> reactor.execute(this::advance)));
        for (WaitingUpload upload : List.copyOf(waiting)) {
            boolean hasRoom = hasRoom(upload.storageClass);
            if (hasRoom || reactor.clock().nanoTime() - upload.sinceNanos > LONGEST_WAIT.toNanos()) {
                upload.admitted.complete(hasRoom);
            }
        }
        waiting.removeIf(upload -> upload.admitted.isDone());
    }

    private synchronized Map<PoolBacklog.Batch, PoolBacklog> takeBatches() {
        Map<PoolBacklog.Batch, PoolBacklog> taken = new LinkedHashMap<>();
        if (!isClosed) {
            backlogs.values()
                    .forEach(backlog -> Stream.generate(backlog::take)
                            .takeWhile(Objects::nonNull)
                            .forEach(batch -> taken.put(batch, backlog)));
        }
        return taken;
    }

    private CompletableFuture<Boolean> pack(PoolBacklog backlog, PoolBacklog.Batch batch) {
        return new PackMover(new BucketPacks(storage, ids, batch.bucketId, settings))
                .pack(List.copyOf(batch.versions))
                .thenApply(unused -> true)
                .exceptionally(BucketRegistry.ifRemoved(false))
                .whenComplete((packed, error) -> end(backlog, batch, error));
    }

    /** The versions of a damaged index keep their marks, but must not hold up the uploads to other buckets. */
    private synchronized void end(PoolBacklog backlog, PoolBacklog.Batch batch, @Nullable Throwable error) {
        if (error == null || Futures.cause(error) instanceof StoreException.Damaged) {
            backlog.done(batch);
        } else {
            backlog.retry(batch, RETRY);
        }
    }

    /** Returns the number of versions that wait or are being packed. */
    public synchronized long backlogVersions() {
        return backlogs.values().stream().mapToLong(PoolBacklog::versions).sum();
    }

    /** Returns the {@linkplain PackEntry#weight weight} of these versions in bytes. */
    public synchronized long backlogBytes() {
        return backlogs.values().stream().mapToLong(PoolBacklog::weight).sum();
    }

    /** Returns a line for each pool whose backlog is overdue, given the pool of classes that name none. */
    public synchronized List<String> overdueBacklogs(String usualPool) {
        return backlogs.entrySet().stream()
                .filter(backlog ->
                        backlog.getValue().age().compareTo(settings.delay().plus(OVERDUE)) > 0)
                .map(backlog -> backlog.getValue().versions() + " small object(s) wait in the index for the pool "
                        + StorageClassPlacement.poolOfPlace(backlog.getKey(), usualPool)
                        + (backlog.getValue().hasRoom() ? "" : ", and further uploads are held back"))
                .toList();
    }

    /** Starts no further packs. The versions that are left keep their marks. */
    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
