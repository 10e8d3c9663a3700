package io.spirula.rgw.store.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.VirtualReactor;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.Cache;
import org.rocksdb.CompactionJobInfo;
import org.rocksdb.FlushOptions;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteOptions;

class DatabaseOptionsTest {
    private static final int KEYS = 40_000;

    @Test
    void aFileWithManyDeletionsIsCompactedWithoutFurtherWrites(@TempDir Path directory) throws Exception {
        RocksDB.loadLibrary();
        CountDownLatch compacted = new CountDownLatch(1);
        try (Cache cache = new LRUCache(1 << 20);
                var files = new NewFileListener(directory, new DamageLog(directory, new VirtualReactor().clock()));
                var compactions =
                        new AbstractEventListener(AbstractEventListener.EnabledEventCallback.ON_COMPACTION_COMPLETED) {
                            @Override
                            public void onCompactionCompleted(RocksDB db, CompactionJobInfo job) {
                                compacted.countDown();
                            }
                        };
                Options options = DatabaseOptions.of(cache, files, false).setListeners(List.of(compactions));
                WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
                FlushOptions flush = new FlushOptions().setWaitForFlush(true);
                RocksDB db = RocksDB.open(options, directory.toString())) {
            for (int i = 0; i < KEYS; i++) {
                db.put(unlogged, key(i), key(i));
            }
            db.flush(flush);
            for (int i = 0; i < KEYS; i++) {
                db.delete(unlogged, key(i));
            }
            db.flush(flush);

            assertThat(compacted.await(30, TimeUnit.SECONDS)).isTrue();
            assertThat(db.getLiveFilesMetaData()).isEmpty();
        }
    }

    private static byte[] key(int number) {
        return Bytes.of("key " + number).toArray();
    }
}
