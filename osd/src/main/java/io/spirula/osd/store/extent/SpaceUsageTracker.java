package io.spirula.osd.store.extent;

import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.PoolUsage;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.disk.BlockRange;
import io.spirula.osd.store.disk.IoWorkers;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueDatabase;
import io.spirula.osd.store.kv.PackedOmapDescriptor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks a store's used and free space, and discards free blocks to return their space to the file system. The count of
 * data blocks is always exact. A worker thread measures the database and the file system once a second, and sooner
 * after heavy writes to a nearly full disk. Only the reactor may call the methods.
 */
final class SpaceUsageTracker {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceUsageTracker.class);
    private static final int BLOCK = BlockFile.BLOCK;

    /**
     * Limits the freed space that the data files keep instead of discarding it: at most the file system's free space
     * divided by this number. Kept blocks are cheaper to write again.
     */
    private static final int KEPT_DIVISOR = 8;

    /** The number of seconds without a large write after which all free blocks are discarded. */
    private static final int QUIET_SECONDS = 30;

    /** The factor by which new metadata is charged against the free space, because its compaction needs space too. */
    private static final int METADATA_FACTOR = 2;

    /** The fraction of free space below which the store counts as nearly full, and compacts more eagerly. */
    private static final double NEARLY_FULL_BELOW = 0.2;

    /**
     * The callbacks through which the space tracker reads the store, resumes delayed transactions and reports failures.
     */
    interface Listener {
        /** Runs reads of the reference counts, as {@link ObjectStore#lookUp} does. */
        <T> void lookUp(Supplier<T> reads, Consumer<? super T> done);

        void eased();

        void failed(StoreException why);
    }

    private record MeasuredSpaceUsage(StoreDevices.SpaceUsage space, long omapBytes, Map<Long, Long> omapsOfPools) {}

    private final StoreDevices devices;
    private final StoreComponents store;
    private final long limit;
    private final IoWorkers workers;
    private final Executor reactor;
    private final Listener listener;
    private MeasuredSpaceUsage measured;
    private boolean measuring;
    private boolean discarding;
    private long discardedBlocks;
    private boolean lacksDescriptors;
    private boolean stopped;
    private int quietSeconds;

    /** The bytes submitted to the store that the last measurement of free space may not include. */
    private long unmeasuredBytes;

    /** The part of {@link #unmeasuredBytes} that goes to the database. */
    private long unmeasuredMetadata;

    /**
     * Creates the tracker, and measures the store's space for the first time.
     *
     * @param limit {@link StoreOptions#blockBytes}
     */
    SpaceUsageTracker(
            StoreDevices devices,
            StoreComponents store,
            long limit,
            IoWorkers workers,
            Executor reactor,
            Listener listener) {
        this.devices = devices;
        this.store = store;
        this.limit = limit;
        this.workers = workers;
        this.reactor = reactor;
        this.listener = listener;
        measured = measure(devices, pools());
        StoreDevices.DataFileSpace files = measured.space.files();
        store.space().assumeUndiscarded(files == null ? 0 : files.length() / BLOCK);
    }

    ObjectStore.DiskSpaceUsage usage() {
        StoreDevices.SpaceUsage space = measured.space;
        long data = store.space().usedBlocks() * BLOCK;
        long promised = METADATA_FACTOR * unmeasuredMetadata;
        long available = Math.max(0, space.dataCapacity() - data - (space.metadataAvailable() < 0 ? promised : 0));
        long own = space.metadataAvailable() < 0 ? data + space.metadata() : data;
        long total = space.files() == null ? own + available : Math.clamp(limit, own, own + available);
        long withheld = (store.space().withheldBlocks() - discardedBlocks) * BLOCK;
        long free = Math.max(0, Math.min(total - own, available) - withheld);
        long databaseAvailable = Long.MAX_VALUE;
        if (space.metadataAvailable() >= 0) { // The store is as full as the fuller one of its two devices.
            long left = Math.max(0, space.metadataAvailable() - promised);
            double share = (double) left / Math.max(1, space.metadataAvailable() + space.metadata());
            free = Math.min(free, (long) (total * share));
            databaseAvailable = left / METADATA_FACTOR;
        }
        long omaps = Math.min(measured.omapBytes, space.metadata());
        PoolUsageTotals pools = store.pools();
        return new ObjectStore.DiskSpaceUsage(
                total,
                free,
                pools.allocatedBytes(),
                omaps,
                space.metadata() - omaps,
                databaseAvailable,
                pools.compressedBytes());
    }

    SortedMap<Long, PoolUsage> poolUsage() {
        SortedMap<Long, PoolUsage> all = new TreeMap<>(store.pools().all());
        measured.omapsOfPools.forEach((pool, bytes) -> all.merge(pool, PoolUsage.of(0, 0, bytes), PoolUsage::plus));
        return all;
    }

    Set<Long> poolsWithOmaps() {
        return measured.omapsOfPools.keySet();
    }

    boolean isNearlyFull() {
        ObjectStore.DiskSpaceUsage now = usage();
        return now.availableBytes() < NEARLY_FULL_BELOW * now.totalBytes();
    }

    private long usableBytes() {
        StoreDevices.SpaceUsage space = measured.space;
        long usable = space.files() == null ? Long.MAX_VALUE : space.files().usable();
        return space.metadataAvailable() < 0 ? usable : Math.min(usable, space.metadataAvailable());
    }

    /**
     * Charges a submitted transaction's bytes against the free space, and measures the free space again if much has
     * been written since the last measurement.
     */
    void submitted(long dataBytes, long metadataBytes, boolean isLarge) {
        unmeasuredBytes += dataBytes + metadataBytes;
        unmeasuredMetadata += metadataBytes;
        quietSeconds = isLarge ? 0 : quietSeconds;
        if (unmeasuredBytes > Math.max(1 << 20, usableBytes() / 8)) {
            measureAgain();
        }
    }

    /**
     * Returns whether a write of {@code bytes} bytes must wait, because the file system may lack the space until free
     * blocks have been discarded. The listener is called when it can be retried.
     */
    boolean delays(long bytes) {
        StoreDevices.DataFileSpace files = measured.space.files();
        if (files == null || unmeasuredBytes + bytes <= files.usable() || lacksDescriptors) {
            return false;
        }
        if (unmeasuredBytes > 0) {
            measureAgain();
        }
        return unmeasuredBytes > 0 || discarding;
    }

    boolean isDiscarding() {
        return discarding;
    }

    /** Starts a new measurement of the free space. Must be called once a second. */
    void tick() {
        quietSeconds = Math.min(QUIET_SECONDS, quietSeconds + 1);
        measureAgain();
    }

    void stop() {
        stopped = true;
    }

    private List<Long> pools() {
        return store.catalog().ranges().ids().stream()
                .map(CollectionId::pg)
                .filter(Objects::nonNull)
                .map(pg -> Objects.requireNonNull(pg).pg().pool())
                .distinct()
                .toList();
    }

    private static MeasuredSpaceUsage measure(StoreDevices devices, List<Long> pools) {
        KeyValueDatabase db = devices.database();
        Map<Long, Long> omaps = new HashMap<>();
        for (long pool : pools) {
            long bytes = db.bytes(
                    ColumnFamily.OMAP,
                    PackedOmapDescriptor.start(Onode.firstNumber(pool)),
                    PackedOmapDescriptor.start(Onode.endNumber(pool)));
            if (bytes > 0) {
                omaps.put(pool, bytes);
            }
        }
        return new MeasuredSpaceUsage(
                devices.measure(), db.bytes(ColumnFamily.OMAP) + db.bytes(ColumnFamily.PGLOG), omaps);
    }

    private void measureAgain() {
        if (measuring || stopped) {
            return;
        }
        measuring = true;
        long covered = Math.max(0, unmeasuredBytes - store.writeBack().largeBytes());
        long coveredMetadata = unmeasuredMetadata;
        List<Long> pools = pools();
        workers.read(() -> {
            try (var _ = store.io().operations.begin()) {
                MeasuredSpaceUsage now = measure(devices, pools);
                reactor.execute(() -> {
                    unmeasuredMetadata -= coveredMetadata;
                    measured(now, covered);
                });
            } catch (StoreException e) {
                reactor.execute(() -> failedToMeasure(e));
            }
        });
    }

    private void measured(MeasuredSpaceUsage now, long covered) {
        measured = now;
        store.space().growTo(devices.blocks());
        measuring = false;
        lacksDescriptors = false;
        unmeasuredBytes -= covered;
        StoreDevices.DataFileSpace files = now.space.files();
        if (files != null && !discarding && !stopped) {
            long used = store.space().usedBlocks() * BLOCK;
            long kept = quietSeconds < QUIET_SECONDS ? files.usable() / KEPT_DIVISOR : 0;
            // The file system also needs some space for its own records.
            if (files.allocated() - used > Math.max(kept, (256 << 10) + used / 256)) {
                discard();
            }
        }
        if (!stopped && (covered > 0 || store.writeBack().largeBytes() == 0)) {
            listener.eased();
        }
    }

    private void failedToMeasure(StoreException why) {
        measuring = false;
        if (why.kind() != StoreException.Kind.NO_DESCRIPTORS) {
            listener.failed(why);
        } else if (!lacksDescriptors) {
            lacksDescriptors = true;
            LOG.warn("the process has run out of file descriptors: {}", why.getMessage());
            listener.eased();
        }
    }

    private void discard() {
        discarding = true;
        listener.lookUp(() -> Optional.ofNullable(store.space().takeToDiscard()), ranges -> {
            discardedBlocks = ranges.orElse(List.of()).stream()
                    .mapToLong(BlockRange::blocks)
                    .sum();
            discarding = ranges.isPresent() && !stopped;
            if (discarding) {
                workers.read(() -> punch(ranges.get()));
            }
        });
    }

    private void punch(List<BlockRange> ranges) {
        for (int from = 0, to = 1; from < ranges.size(); from = to++) {
            while (to < ranges.size()
                    && ranges.get(to).address() == ranges.get(to - 1).end()) {
                to++;
            }
            try (var _ = store.io().operations.begin()) {
                long address = ranges.get(from).address();
                devices.data().discard(address * BLOCK, (ranges.get(to - 1).end() - address) * BLOCK);
            }
        }
        reactor.execute(() -> {
            ranges.forEach(store.space()::discarded);
            discardedBlocks = 0;
            discarding = false;
            unmeasuredBytes++; // Delayed transactions wait for the next measurement.
            measureAgain();
        });
    }
}
