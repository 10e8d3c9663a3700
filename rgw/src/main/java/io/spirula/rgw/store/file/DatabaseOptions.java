package io.spirula.rgw.store.file;

import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ChecksumType;
import org.rocksdb.CompressionType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WALRecoveryMode;

/** The RocksDB options of a {@link MetadataDatabase}. */
final class DatabaseOptions {
    /** A file is compacted if half of any so many adjacent keys in it are deletions. */
    private static final int DELETION_WINDOW = 32_768;

    private DatabaseOptions() {}

    /**
     * Returns new options.
     *
     * @param toleratesDamage whether to open damaged files, too. Nothing is compacted then, so that writes go on.
     */
    static Options of(Cache cache, NewFileListener listener, boolean toleratesDamage) {
        Options options = new Options()
                .setParanoidChecks(!toleratesDamage)
                .setDisableAutoCompactions(toleratesDamage)
                .setCreateIfMissing(true)
                .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
                // In a recycled log, an object that a client has uploaded earlier could pass for a further record.
                .setRecycleLogFileNum(0)
                .setListeners(List.of(listener))
                .setMaxManifestFileSize(4 << 20) // The listener reads the whole MANIFEST after each flush.
                .setAvoidFlushDuringRecovery(true)
                .setAvoidFlushDuringShutdown(true)
                .setWriteBufferSize(16 << 20)
                .setMaxWriteBufferNumber(4)
                // Each upload looks for a key that usually does not exist.
                .setMemtableWholeKeyFiltering(true)
                .setMemtablePrefixBloomSizeRatio(0.01)
                .setMaxBackgroundJobs(2)
                .setLevelCompactionDynamicLevelBytes(true)
                .setSkipStatsUpdateOnDbOpen(true)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                // The bodies of small objects go to blob files, so that compactions only move their keys.
                .setEnableBlobFiles(true)
                .setMinBlobSize(4096)
                .setEnableBlobGarbageCollection(true)
                .setBlobGarbageCollectionForceThreshold(0.5)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setBlockCache(cache)
                        // Fixed, so that an older release of RocksDB can open the store.
                        .setFormatVersion(5)
                        // With these two, TableFileScrub can correct a flipped bit.
                        .setChecksumType(ChecksumType.kCRC32c)
                        .setEnableIndexCompression(false)
                        .setFilterPolicy(new BloomFilter(10)));
        // A listing steps over each deleted key until a compaction has dropped it, so files with many get one at once.
        options.setTablePropertiesCollectorFactory(
                List.of(TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                        DELETION_WINDOW, DELETION_WINDOW / 2, 0)));
        return options;
    }
}
