package io.spirula.osd.store.rocks;

import io.spirula.osd.store.StoreException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.CompactionJobInfo;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Listens for compactions that fail. After such an error, the database accepts writes for a while and then none, so the
 * store has to report it immediately. A flush that fails makes the next write fail, and the journal keeps its data.
 *
 * <p>RocksDB's callback for all background errors is of no use: for a failed flush, the Java binding throws instead of
 * calling it.
 */
final class CompactionErrorListener extends AbstractEventListener {
    private @Nullable StoreException first;
    private @Nullable Consumer<StoreException> handler;

    CompactionErrorListener() {
        super(EnabledEventCallback.ON_COMPACTION_COMPLETED);
    }

    /** Sets the handler that gets the first error. If there has been one already, the handler is called immediately. */
    synchronized void handle(Consumer<StoreException> errorHandler) {
        handler = errorHandler;
        if (first != null) {
            errorHandler.accept(first);
        }
    }

    @Override
    public synchronized void onCompactionCompleted(RocksDB db, CompactionJobInfo compaction) {
        Status status = compaction.status();
        if (status.getCode() != Status.Code.Corruption && status.getCode() != Status.Code.IOError) {
            return; // the compaction has succeeded, or was cancelled
        }
        String message = String.valueOf(status.getState());
        StoreException why = RocksDatabase.translate(new RocksDBException(message + " (compaction)", status));
        if (first == null) {
            first = why;
            if (handler != null) {
                handler.accept(why);
            }
        }
    }
}
