package io.spirula.rgw.store.file;

import io.spirula.common.store.repair.KeyValueSalvager;
import io.spirula.common.store.repair.KeyValueSalvager.LostKeyRange;
import io.spirula.rgw.store.StoreException;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** A damaged database from which a {@link DatabaseRebuild} reads the intact entries. */
record SalvageSource(RocksDB db) implements KeyValueSalvager.Source {
    /**
     * Passes all readable pairs to {@code receiver}, and returns the lost ranges; see {@link KeyValueSalvager#each}.
     */
    static List<LostKeyRange> salvage(RocksInstance from, BiConsumer<byte[], byte[]> receiver) {
        return from.access(db -> KeyValueSalvager.each(new SalvageSource(db), receiver));
    }

    @Override
    public RocksIterator iterator(ReadOptions options) {
        return db.newIterator(options);
    }

    @Override
    public List<LiveFileMetaData> files() {
        return db.getLiveFilesMetaData();
    }

    @Override
    public byte @Nullable [] find(byte[] key, ReadOptions options) throws RocksDBException {
        return db.get(options, key);
    }

    @Override
    public void requireDamage(RocksDBException error) {
        if (!DatabaseErrors.isDamage(error)) {
            throw new StoreException(String.valueOf(error.getMessage()), error);
        }
    }
}
