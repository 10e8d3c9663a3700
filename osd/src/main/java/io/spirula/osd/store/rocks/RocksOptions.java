package io.spirula.osd.store.rocks;

/**
 * The limits of a {@link RocksStore}.
 *
 * @param memtableBytes the size of all memtables together, which have recent writes until these are written to files
 * @param blockCacheBytes the size of the cache for records, omaps and indexes, and also of the one for small blocks of
 *     data
 * @param journalBytes the largest size of both files of the journal together, which limits the time of a restart
 * @param cachedObjects the number of decoded object records in memory
 * @param blockBytes the capacity of the store; Long.MAX_VALUE for the whole file system. Ceph: bluestore_block_size
 */
public record RocksOptions(
        long memtableBytes, long blockCacheBytes, long journalBytes, int cachedObjects, long blockBytes) {
    public static final RocksOptions DEFAULT =
            new RocksOptions(192L << 20, 64L << 20, 256L << 20, 16_384, Long.MAX_VALUE);

    public RocksOptions withBlockBytes(long bytes) {
        return new RocksOptions(memtableBytes, blockCacheBytes, journalBytes, cachedObjects, bytes);
    }
}
