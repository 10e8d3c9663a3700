package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.CollectionRanges;
import io.spirula.osd.store.disk.DirectFile;
import io.spirula.osd.store.disk.RocksBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Converts a store back to format 2, in which each collection has a number, and objects' keys begin with it. */
final class OldFormat {
    private OldFormat() {}

    /** @param renamed new ids of some collections; their ranges may overlap those of other collections */
    static void convert(Path directory, RocksOptions options, java.util.Map<CollectionId, CollectionId> renamed) {
        RocksBatch batch = new RocksBatch(1 << 20);
        try (RocksDatabase db = RocksDatabase.open(directory, options)) {
            CollectionRanges ranges = new RocksCatalog(db, new Pending(), 1).ranges();
            List<CollectionId> ids = ranges.ids();
            db.each(RocksDatabase.OBJECTS, ObjectKeys.FIRST, ObjectKeys.END, (key, value) -> {
                RocksCatalog.Ref ref = RocksCatalog.Ref.of(key);
                int number = 1;
                while (!RemovedRanges.has(ranges.range(ids.get(number - 1)), ref)) {
                    number++;
                }
                byte[] withoutShardAndGeneration = Arrays.copyOfRange(key, 1, key.length - 1);
                byte[] old = Bytes.concat(List.of(Bytes.wrap(number(number)), Bytes.wrap(withoutShardAndGeneration)))
                        .toArray();
                batch.put(RocksDatabase.OBJECTS, old, Bytes.wrap(value));
                batch.delete(RocksDatabase.OBJECTS, key);
                return true;
            });
            db.each(RocksDatabase.COLLECTIONS, new byte[] {'r'}, new byte[] {'s'}, (key, value) -> {
                batch.delete(RocksDatabase.COLLECTIONS, key);
                return true;
            });
            for (CollectionId id : ids) {
                byte[] key = RocksCatalog.key('c', renamed.getOrDefault(id, id))
                        .toBytes()
                        .toArray();
                batch.put(RocksDatabase.COLLECTIONS, key, Bytes.wrap(number(ids.indexOf(id) + 1)));
            }
            db.write(batch);
        }
        dropJournal(directory, options, 2);
    }

    /** Moves the journal's batches to the database's files, and marks the store as one of an earlier format. */
    static void dropJournal(Path directory, RocksOptions options, int format) {
        RocksDatabase.openUnconverted(directory, options, DirectFile::open).close();
        try {
            for (String name : RocksJournal.FILES) {
                Files.delete(directory.resolve(name));
            }
            Files.writeString(directory.resolve("format"), "spirula-object-store " + format + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes as a store of format 3 did: to RocksDB's own log, and to no table file. */
    static void replaceFirstOmapValueInLog(Path directory, Bytes value) throws RocksDBException {
        String folder = RocksDatabase.folder(directory).toString();
        List<ColumnFamilyHandle> families = new ArrayList<>();
        try (Options plain = new Options();
                DBOptions options = new DBOptions().setRecycleLogFileNum(4).setAvoidFlushDuringShutdown(true);
                RocksDB db = RocksDB.open(
                        options,
                        folder,
                        RocksDB.listColumnFamilies(plain, folder).stream()
                                .map(ColumnFamilyDescriptor::new)
                                .toList(),
                        families);
                RocksIterator pairs = db.newIterator(families.get(RocksDatabase.OMAP))) {
            pairs.seekToFirst();
            db.put(families.get(RocksDatabase.OMAP), pairs.key(), value.toArray());
        }
    }

    private static byte[] number(int collection) {
        return ByteBuffer.allocate(4).putInt(collection).array();
    }
}
