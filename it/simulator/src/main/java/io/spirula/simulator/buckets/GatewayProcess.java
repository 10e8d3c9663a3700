package io.spirula.simulator.buckets;

import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.packer.PackMaintenance;
import io.spirula.rgw.packer.PackSettings;
import io.spirula.rgw.packer.Packer;
import io.spirula.rgw.repair.BucketIndexRepair;
import io.spirula.rgw.repair.JournalScrub;
import io.spirula.rgw.repair.RepairProgress;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.CacheInvalidationChannel;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.LocalCacheInvalidationChannel;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.rados.BlobPool;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import io.spirula.rgw.store.rados.ShardedTables;
import io.spirula.simulator.SimHost;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One process of a gateway or a tool: its driver, and its storage layer. At each call to the pools, the process may
 * crash or stall, and the request or its reply may be lost.
 */
final class GatewayProcess implements GatewayStore, MemoryPools.Link {
    /** The time after which a request that was sent has been executed, or never will be. */
    static final Duration LATEST = Duration.ofSeconds(5);

    /** A stall that outlasts the time for which an upload can commit. A fence outlasts it, too. */
    static final Duration LONGEST_STALL = Duration.ofHours(47);

    /**
     * What all processes of a run share.
     *
     * @param poolHost executes the requests, and never fails
     * @param counts the number of events of each kind
     */
    record Site(
            MemoryPools pools,
            SimHost poolHost,
            RandomGenerator random,
            RadosStoreSettings store,
            PackSettings packs,
            Duration garbageDelay,
            SortedMap<String, Integer> counts) {
        void count(String event) {
            counts.merge(event, 1, Integer::sum);
        }

        /** Returns a time of up to {@code most}, whose order of magnitude is random. */
        Duration upTo(Duration most) {
            return Duration.ofNanos(random.nextLong(most.toNanos() >> random.nextInt(8)));
        }
    }

    final SimHost host;

    /** Completes with the end of the process. */
    final CompletableFuture<Boolean> crashed = new CompletableFuture<>();

    /** One in this many calls meets a fault, or none for 0. */
    int callsPerFault;

    boolean mayStallForADay;

    private final Site site;
    private final RandomGenerator random;
    private final ShardedTables tables;
    private final BlobPool blobs;
    private final Optional<StoreRepair> repair;
    private final CacheInvalidationChannel notices = new LocalCacheInvalidationChannel();
    private @Nullable GatewayStorageLayer layer;
    private @Nullable Packer packer;

    GatewayProcess(Site site, String name) {
        this.site = site;
        random = site.random;
        host = new SimHost(site.poolHost.simulation(), name);
        var shards = new MemoryPools.Shards(site.pools, this);
        tables = new ShardedTables(host, random, site.store, _ -> shards);
        blobs = new MemoryPools.Blobs(site.pools.pieces, this);
        repair = Optional.of(tables.repair(_ -> blobs, Set::of));
    }

    CompletableFuture<GatewayProcess> open() {
        return GatewayStorageLayer.open(this, host, random, site.garbageDelay, EncryptionSettings.DEFAULT)
                .thenApply(opened -> {
                    opened.enableCache();
                    layer = opened;
                    packer = Packer.start(opened.storage(), opened.ids(), opened.background(), host, site.packs);
                    return this;
                });
    }

    GatewayStorageLayer layer() {
        return Objects.requireNonNull(layer, "the process is open");
    }

    /** Returns whether all changes that this process has made are packed and journaled. */
    boolean isIdle() {
        return packer != null
                && packer.backlogVersions() == 0
                && layer().storage().backlog().orElseThrow().isIdle();
    }

    PackMaintenance packs() {
        return new PackMaintenance(layer().buckets(), layer().storage(), layer().ids(), site.packs);
    }

    JournalScrub scrub() {
        return new JournalScrub(layer().metadata(), layer().storage(), layer().ids());
    }

    BucketIndexRepair repair(Bucket bucket) {
        return new BucketIndexRepair(
                layer().metadata().multisite(),
                layer().storage(),
                layer().ids(),
                bucket,
                new RepairProgress(host, _ -> {}));
    }

    void crash() {
        host.crash();
        crashed.complete(true);
    }

    @Override
    public <T> CompletableFuture<T> call(Supplier<T> operation) {
        CompletableFuture<T> reply = new CompletableFuture<>();
        if (!host.isUp()) {
            return reply;
        }
        int fault = callsPerFault > 0 && random.nextInt(callsPerFault) == 0 ? random.nextInt(8) : -1;
        if (fault == 0) {
            site.count("crashes");
            crash();
        } else if (fault >= 1 && fault <= 3) {
            boolean isLong = mayStallForADay && random.nextInt(6) == 0;
            mayStallForADay &= !isLong;
            site.count(isLong ? "stalls for a day" : "stalls");
            host.stall(isLong ? LONGEST_STALL : site.upTo(Duration.ofMinutes(4)));
        } else if (fault == 4 || fault == 5) {
            site.count("lost replies");
            host.schedule(site.upTo(LATEST), () -> reply.completeExceptionally(new StoreException("no reply in time")));
        }
        boolean isLost = fault == 0 || fault == 4 || fault == 5;
        Runnable send = () -> site.poolHost.schedule(
                fault < 0 ? delay() : site.upTo(LATEST),
                () -> execute(operation, isLost ? new CompletableFuture<>() : reply));
        if (host.isStalled() && random.nextBoolean()) {
            host.execute(send);
        } else if (!isLost || random.nextBoolean()) {
            send.run();
        }
        return reply;
    }

    private <T> void execute(Supplier<T> operation, CompletableFuture<T> reply) {
        try {
            T result = operation.get();
            host.schedule(delay(), () -> reply.complete(result));
        } catch (StoreException e) {
            host.schedule(delay(), () -> reply.completeExceptionally(e));
        }
    }

    private Duration delay() {
        return Duration.ofNanos(random.nextLong(random.nextInt(16) == 0 ? 100_000_000 : 5_000_000));
    }

    @Override
    public CompletableFuture<Void> createTable(String name) {
        return tables.create(name);
    }

    @Override
    public CompletableFuture<Void> dropTable(String name) {
        return tables.drop(name);
    }

    @Override
    public Table table(String name) {
        return tables.table(name);
    }

    @Override
    public boolean keepsPacks() {
        return true;
    }

    @Override
    public boolean isSamePool(String place, String other) {
        return true;
    }

    @Override
    public BlobStore blobs(String place) {
        return blobs;
    }

    @Override
    public Optional<StoreRepair> repair() {
        return repair;
    }

    @Override
    public CacheInvalidationChannel notices() {
        return notices;
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return host + " at " + host.nanoTime() / 1_000_000 + " ms";
    }
}
