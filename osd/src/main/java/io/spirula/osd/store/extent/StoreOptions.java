package io.spirula.osd.store.extent;

import static io.spirula.common.config.OsdConf.OSD_COMMIT_DELAY_MAX;

import io.spirula.osd.store.disk.BlockIo;
import io.spirula.osd.store.disk.OsdMemoryBudget;

/**
 * The limits of an {@link ExtentStore}.
 *
 * @param memtableBytes the size of all memtables together, which have recent writes until these are written to files
 * @param blockCacheBytes the size of the database's cache for onodes, omaps and indexes
 * @param journalBytes the size of both files of the journal together, which limits the time of a restart
 * @param cachedObjects the number of decoded onodes in memory
 * @param blockBytes the capacity of the store; Long.MAX_VALUE for its whole device or file system. Ceph:
 *     bluestore_block_size
 * @param commitDelayNanos the longest time for which a commit waits for more transactions: osd_commit_delay_max
 * @param readBuffers the number of large reads that can copy their data at a time
 */
public record StoreOptions(
        long memtableBytes,
        long blockCacheBytes,
        long journalBytes,
        int cachedObjects,
        long blockBytes,
        long commitDelayNanos,
        int readBuffers) {
    private static final long COMMIT_DELAY_NANOS = Math.round(OSD_COMMIT_DELAY_MAX.defaultValue() * 1e9);

    public static final StoreOptions DEFAULT = of(new OsdMemoryBudget(0));

    /** Creates limits with the default delay of commits. */
    public StoreOptions(
            long memtableBytes, long blockCacheBytes, long journalBytes, int cachedObjects, long blockBytes) {
        this(
                memtableBytes,
                blockCacheBytes,
                journalBytes,
                cachedObjects,
                blockBytes,
                COMMIT_DELAY_NANOS,
                BlockIo.READ_BUFFERS);
    }

    /** Returns the limits of a store that may fill its device. */
    public static StoreOptions of(OsdMemoryBudget memory) {
        int objects = (int) Math.min(1 << 17, memory.cacheBytes() / 4096);
        return new StoreOptions(
                memory.journalBytes() / 4 * 3, memory.cacheBytes(), memory.journalBytes(), objects, Long.MAX_VALUE);
    }

    /** Returns the default limits, scaled down if they need more than {@code bytes} outside of the heap. */
    public static StoreOptions within(long bytes) {
        long usual = DEFAULT.memtableBytes + DEFAULT.blockCacheBytes + 3L * DEFAULT.readBuffers * BlockIo.LARGE_BUFFER;
        int sixteenths = Math.clamp(bytes / (usual / 16), 1, 16);
        return new StoreOptions(
                DEFAULT.memtableBytes / 16 * sixteenths,
                DEFAULT.blockCacheBytes / 16 * sixteenths,
                DEFAULT.journalBytes / 16 * sixteenths,
                DEFAULT.cachedObjects / 16 * sixteenths,
                Long.MAX_VALUE,
                COMMIT_DELAY_NANOS,
                Math.ceilDiv(DEFAULT.readBuffers * sixteenths, 16));
    }

    /** Returns the memory in bytes for decoded shards of extent maps. */
    long shardCacheBytes() {
        return 1024L * cachedObjects;
    }

    /** Returns the memory in bytes for decoded reference counts. */
    long countCacheBytes() {
        return 256L * cachedObjects;
    }

    /** Returns the memory limit in bytes for deferred writes that have not reached the data device yet. */
    long writeBackBytes() {
        return Math.min(journalBytes / 8, 16 << 20);
    }

    /** Returns how many bytes of journaled metadata accumulate before the database gets a checkpoint. */
    long unappliedBytes() {
        return Math.min(memtableBytes / 16, 1 << 20);
    }

    public StoreOptions withBlockBytes(long bytes) {
        return new StoreOptions(
                memtableBytes, blockCacheBytes, journalBytes, cachedObjects, bytes, commitDelayNanos, readBuffers);
    }

    public StoreOptions withCommitDelayNanos(long nanos) {
        return new StoreOptions(
                memtableBytes, blockCacheBytes, journalBytes, cachedObjects, blockBytes, nanos, readBuffers);
    }

    /**
     * Returns these options with journal and memtables scaled down for a disk of {@code diskBytes} bytes. The journal
     * takes at most 1/32 of it, and above 32 MiB at most 1/256, because the store reserves almost three times as much.
     */
    public StoreOptions fittedTo(long diskBytes) {
        long journal = Math.min(journalBytes, Math.max(Math.clamp(diskBytes / 32, 2 << 20, 32 << 20), diskBytes / 256));
        long memtables = Math.min(memtableBytes, Math.max(4 << 20, journal / 4 * 3));
        return new StoreOptions(
                memtables, blockCacheBytes, journal, cachedObjects, blockBytes, commitDelayNanos, readBuffers);
    }
}
