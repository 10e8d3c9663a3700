package io.spirula.osd.store.rocks;

import io.spirula.common.store.rocks.RocksBackgroundThreads;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.kv.ColumnFamily;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.MutableColumnFamilyOptions;

/** Creates the RocksDB options of a {@link RocksDatabase}. */
final class RocksOptionsFactory {
    /**
     * The pending compaction bytes at which RocksDB slows down writes; it stops them at {@link #STOP_BYTES}. Both are
     * RocksDB's defaults.
     */
    private static final long SLOWDOWN_BYTES = 64L << 30;

    private static final long STOP_BYTES = 256L << 30;

    /** A number of level 0 files that is never reached, to disable write stalls. */
    private static final int ENDLESS_FILES = 1 << 24;

    private RocksOptionsFactory() {}

    static DBOptions database(StoreOptions options, boolean create) {
        return new DBOptions()
                .setCreateIfMissing(create)
                .setCreateMissingColumnFamilies(create)
                // A crash then leaves the state after some write, in all families alike.
                .setAtomicFlush(true)
                .setDbWriteBufferSize(options.memtableBytes())
                .setMaxBackgroundJobs(RocksBackgroundThreads.JOBS)
                .setAllowConcurrentMemtableWrite(false)
                .setAvoidUnnecessaryBlockingIO(true)
                .setAvoidFlushDuringShutdown(true)
                // A sync of the journal may have to wait for one such part of a flush.
                .setBytesPerSync(256 << 10)
                .setWritableFileMaxBufferSize(256 << 10)
                .setSkipStatsUpdateOnDbOpen(true)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(1 << 20)
                .setManifestPreallocationSize(64 << 10)
                .setMaxManifestFileSize(4 << 20)
                .setKeepLogFileNum(2);
    }

    static Cache cache(StoreOptions options) {
        return new LRUCache(options.blockCacheBytes(), 2);
    }

    /** Returns the size of table files in bytes. Small disks get small files, and so small compactions. */
    private static long fileBytes(long diskBytes) {
        return Math.clamp(diskBytes / 256, 1 << 20, 64 << 20);
    }

    /** Returns the approximate space in bytes that compactions need for the files of the last level. */
    static long lastLevelCompaction(long diskBytes) {
        return 16 * fileBytes(diskBytes);
    }

    /**
     * Returns the number of level 0 files that triggers a compaction. It is higher for onodes, extents and PG logs,
     * whose new files overlap all old ones, so that each compaction rewrites a whole level. More files cost little
     * there: bloom filters skip them, and PG logs are seldom read.
     */
    private static int compactionFiles(ColumnFamily family) {
        return family == ColumnFamily.OBJECTS || family == ColumnFamily.EXTENTS || family == ColumnFamily.PGLOG
                ? 16
                : 4;
    }

    /** Returns the number of files at level 0 from which writes are delayed. */
    static int slowdownFiles(ColumnFamily family) {
        return compactionFiles(family) + 16;
    }

    private static int stopFiles(ColumnFamily family) {
        return compactionFiles(family) + 32;
    }

    /** Returns the column family options that enable or disable RocksDB's write stalls. */
    static MutableColumnFamilyOptions stalls(ColumnFamily family, boolean writesWait) {
        return MutableColumnFamilyOptions.builder()
                .setLevel0SlowdownWritesTrigger(writesWait ? slowdownFiles(family) : ENDLESS_FILES)
                .setLevel0StopWritesTrigger(writesWait ? stopFiles(family) : ENDLESS_FILES)
                .setSoftPendingCompactionBytesLimit(writesWait ? SLOWDOWN_BYTES : 0)
                .setHardPendingCompactionBytesLimit(writesWait ? STOP_BYTES : 0)
                .build();
    }

    static ColumnFamilyOptions family(ColumnFamily family, Cache cache, StoreOptions options, long diskBytes) {
        BlockBasedTableConfig table = new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setCacheIndexAndFilterBlocks(true)
                .setPinL0FilterAndIndexBlocksInCache(true)
                // The indexes and filters of a large store exceed the whole cache, so they are read in small parts.
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setMetadataBlockSize(2048)
                // Fixed, so that an older release of RocksDB can open the store after an update has been undone.
                .setFormatVersion(5)
                .setChecksumType(ChecksumType.kXXH3);
        boolean hasPointReads = family != ColumnFamily.PGLOG && family != ColumnFamily.COLLECTIONS;
        if (hasPointReads) {
            table.setFilterPolicy(new BloomFilter(family == ColumnFamily.OBJECTS ? 16 : 10))
                    .setPartitionFilters(true);
        }
        ColumnFamilyOptions o = withNamedSettings(family)
                .setTableFormatConfig(table)
                // Logs are most of what small writes add to the files, and shrink to a fifth.
                .setCompressionType(
                        family == ColumnFamily.PGLOG ? CompressionType.LZ4_COMPRESSION : CompressionType.NO_COMPRESSION)
                .setDisableAutoCompactions(true) // until startCompactions
                .setMaxWriteBufferNumber(4)
                .setWriteBufferSize(Math.max(1 << 20, options.memtableBytes() / 3))
                .setArenaBlockSize(Math.min(1 << 20, options.memtableBytes() / 64))
                .setLevelCompactionDynamicLevelBytes(true)
                .setTargetFileSizeBase(fileBytes(diskBytes))
                .setMaxBytesForLevelBase(4 * fileBytes(diskBytes))
                .setMaxCompactionBytes(16 * fileBytes(diskBytes));
        o.setLevel0FileNumCompactionTrigger(compactionFiles(family))
                .setLevel0SlowdownWritesTrigger(slowdownFiles(family))
                .setLevel0StopWritesTrigger(stopFiles(family))
                .setSoftPendingCompactionBytesLimit(SLOWDOWN_BYTES)
                .setHardPendingCompactionBytesLimit(STOP_BYTES);
        if (family == ColumnFamily.OMAP) {
            // After each removal of a range, the next read cuts all of the memtable's ranges where they overlap.
            o.setMemtableMaxRangeDeletions(1000);
        }
        if (hasPointReads) {
            // The filter tells without a search that a memtable does not have a key.
            o.setMemtableWholeKeyFiltering(true).setMemtablePrefixBloomSizeRatio(0.003);
        }
        return o;
    }

    /** Returns a family's options with those settings for which RocksDB's Java API has no method. */
    private static ColumnFamilyOptions withNamedSettings(ColumnFamily family) {
        Properties settings = new Properties();
        if (family == ColumnFamily.PGLOG) {
            // The memtable remembers the last insert position for each key prefix (object number and first byte of the
            // name), so an append to a PG log or to rollback records needs no search.
            settings.setProperty(
                    "memtable_insert_with_hint_prefix_extractor", "rocksdb.CappedPrefix." + (Long.BYTES + 1));
        } else if (family == ColumnFamily.OMAP) {
            // Each scan of an omap that is used as a queue steps over the deleted keys, until a compaction drops them.
            // So a slow scan flushes the memtable, and a file with many deletions is compacted at once. Ceph has the
            // latter (rocksdb_cf_compact_on_deletion), with a window of 32768. But two of three keys that small S3
            // objects leave are deletions, so that each new file would be compacted down through all levels.
            settings.setProperty("memtable_op_scan_flush_trigger", "65536");
            settings.setProperty(
                    "table_properties_collectors",
                    "{{id=CompactOnDeletionCollector;window_size=18432;deletion_trigger=16384}}");
        } else {
            return new ColumnFamilyOptions();
        }
        return Objects.requireNonNull(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(settings));
    }
}
