package io.spirula.rgw.store.file;

import io.spirula.common.store.repair.LogFileCorrection;
import io.spirula.common.store.repair.SecondChecksums;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.CompactionJobInfo;
import org.rocksdb.FlushJobInfo;
import org.rocksdb.RocksDB;
import org.rocksdb.Status;
import org.rocksdb.TableFileCreationInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the {@link SecondChecksums} of an SST file before RocksDB uses the file, and those of the MANIFEST after each
 * change. Runs on RocksDB's background threads. The Java binding has no event for blob files.
 */
final class NewFileListener extends AbstractEventListener {
    private static final Logger LOG = LoggerFactory.getLogger(NewFileListener.class);

    private final Path database;
    private final @Nullable DamageLog log;

    /** @param log null if the database is open only for reading; the listener then does nothing */
    NewFileListener(Path database, @Nullable DamageLog log) {
        super(
                EnabledEventCallback.ON_TABLE_FILE_CREATED,
                EnabledEventCallback.ON_FLUSH_COMPLETED,
                EnabledEventCallback.ON_COMPACTION_COMPLETED);
        this.database = database;
        this.log = log;
    }

    @Override
    public void onTableFileCreated(TableFileCreationInfo file) {
        if (log != null && file.getStatus().getCode() == Status.Code.Ok) {
            try {
                // A damaged file gets no checksums, so the DatabaseScrubber will scrub it again.
                DatabaseRecovery.scrub(Path.of(file.getFilePath()), log);
            } catch (IOException | RuntimeException e) {
                LOG.warn("cannot scrub {}: {}", file.getFilePath(), e.toString());
            }
        }
    }

    @Override
    public void onFlushCompleted(RocksDB db, FlushJobInfo flush) {
        onManifestChanged();
    }

    @Override
    public void onCompactionCompleted(RocksDB db, CompactionJobInfo compaction) {
        onManifestChanged();
    }

    /** Must also be called after RocksDB has been opened or closed, when it sends no events. */
    synchronized void onManifestChanged() {
        if (log == null) {
            return;
        }
        try {
            LogFileCorrection.storeManifestChecksums(database);
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot read the MANIFEST in '{}': {}", database, e.toString());
        }
    }
}
