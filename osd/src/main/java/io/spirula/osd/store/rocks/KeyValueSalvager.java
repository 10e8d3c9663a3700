package io.spirula.osd.store.rocks;

import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.extent.ObjectKeyCodec;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueDatabase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractRocksIterator;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/**
 * Salvages the key-value pairs of a column family whose newest value is readable although SST files are damaged. It
 * never returns an older value in place of an unreadable one. The database must be flushed, and must not change.
 */
final class KeyValueSalvager {
    /** The keys from {@code first} to {@code last} (both inclusive), some of which may be lost. */
    record LostKeyRange(byte[] first, byte[] last) {
        /** Returns whether the gap has a key from {@code start} (inclusive) to {@code end} (exclusive). */
        boolean overlaps(byte[] start, byte[] end) {
            return isBefore(first, end) && !isBefore(last, start);
        }

        private LostKeyRange with(byte[] key) {
            return new LostKeyRange(isBefore(key, first) ? key : first, isBefore(last, key) ? key : last);
        }
    }

    /**
     * The minimum length in bytes of the probe keys with which {@link #behindDamage} searches for the end of a damaged
     * range.
     */
    private static final int SEARCHED_BYTES = 16;

    private final RocksDatabase db;
    private final ColumnFamily family;
    private final BiConsumer<byte[], byte[]> receiver;
    private final ReadOptions options;
    private final List<LostKeyRange> gaps = new ArrayList<>();
    /** The keys in the current range whose value could not be read. */
    private @Nullable LostKeyRange unreadable;

    private KeyValueSalvager(
            RocksDatabase db, ColumnFamily family, BiConsumer<byte[], byte[]> receiver, ReadOptions options) {
        this.options = options;
        this.db = db;
        this.family = family;
        this.receiver = receiver;
    }

    /**
     * Passes all readable pairs to {@code receiver}, mostly in order, and some more than once. Returns the key ranges
     * in which pairs may have been lost.
     *
     * @throws StoreException for errors other than damage
     */
    static List<LostKeyRange> each(RocksDatabase db, ColumnFamily family, BiConsumer<byte[], byte[]> receiver) {
        try (ReadOptions options = new ReadOptions().setFillCache(false)) {
            KeyValueSalvager pairs = new KeyValueSalvager(db, family, receiver, options);
            pairs.scan();
            return pairs.gaps;
        }
    }

    private void scan() {
        for (byte[] from = ObjectKeyCodec.FIRST; isBefore(from, ObjectKeyCodec.END); ) {
            try (RocksIterator at = db.iterator(family, options)) {
                for (at.seek(from); at.isValid(); at.next()) {
                    byte[] key = at.key();
                    receiver.accept(key, at.value());
                    from = KeyValueDatabase.after(key);
                }
                if (isSound(at)) {
                    return;
                }
            }
            byte[] resume = behindDamage(from);
            byte[] end = resume;
            try (RocksIterator at = db.iterator(family, options)) {
                for (at.seekForPrev(resume); at.isValid() && !isBefore(at.key(), from); at.prev()) {
                    end = at.key();
                    receiver.accept(end, at.value());
                }
            }
            rescue(from, end);
            from = resume;
        }
    }

    /**
     * Returns a key past the damage that follows {@code from}, at which an iterator works again. Probes at
     * exponentially growing distances.
     */
    private byte[] behindDamage(byte[] from) {
        byte[] start = Arrays.copyOf(from, Math.max(from.length, SEARCHED_BYTES));
        for (int position = start.length - 1; position >= 0; position--) {
            byte[] key = Arrays.copyOf(start, position + 1);
            for (int step = 1, value = start[position] & 0xff; value < 0xff; step *= 2) {
                value = Math.min(0xff, value + step);
                key[position] = (byte) value;
                try (RocksIterator at = db.iterator(family, options)) {
                    at.seek(key);
                    if (isSound(at)) {
                        return key;
                    }
                }
            }
        }
        return ObjectKeyCodec.END;
    }

    /**
     * Salvages the pairs in a key range where iteration fails. An iterator needs all overlapping SST files to be
     * intact. A read of a single key may still succeed, because it stops at the file with the key's newest value.
     */
    private void rescue(byte[] first, byte[] end) {
        if (family == ColumnFamily.OBJECTS && rescueRecords(first, end)) {
            return;
        }
        for (LiveFileMetaData file : db.files(family)) {
            if (new LostKeyRange(file.smallestKey(), file.largestKey()).overlaps(first, end)) {
                byte[] from = isBefore(first, file.smallestKey()) ? file.smallestKey() : first;
                byte[] to = isBefore(file.largestKey(), end) ? file.largestKey() : end;
                rescue(Path.of(file.path(), file.fileName()), from, to);
            }
        }
        if (unreadable != null) {
            gaps.add(unreadable);
            unreadable = null;
        }
    }

    /**
     * Salvages the onodes of a damaged key range. Returns whether the damage is confined to values, so that all keys
     * are known.
     */
    private boolean rescueRecords(byte[] first, byte[] end) {
        return OnodeSalvager.each(db, first, end, (key, value) -> {
            receiver.accept(key, value);
            return true;
        });
    }

    /**
     * Salvages the keys of one SST file from {@code first} to {@code last} (both inclusive), by iterating towards the
     * damage from both ends. Records the unreadable middle as a gap.
     */
    private void rescue(Path file, byte[] first, byte[] last) {
        byte[] low = first;
        byte[] high = last;
        try (Options plain = new Options();
                SstFileReader reader = new SstFileReader(plain)) {
            reader.open(file.toString());
            try (SstFileReaderIterator at = reader.newIterator(options)) {
                for (at.seek(first); at.isValid() && !isBefore(last, at.key()); at.next()) {
                    low = at.key();
                    rescue(low);
                }
                if (isSound(at)) {
                    return;
                }
            }
            try (SstFileReaderIterator at = reader.newIterator(options)) {
                for (at.seekForPrev(last); at.isValid() && isBefore(low, at.key()); at.prev()) {
                    high = at.key();
                    rescue(high);
                }
            }
        } catch (RocksDBException e) {
            RocksDatabase.translate(e).requireDamage();
        }
        gaps.add(new LostKeyRange(low, high));
    }

    private void rescue(byte[] key) {
        try {
            byte[] value = db.findQuietly(family, key, options);
            if (value != null) {
                receiver.accept(key, value);
            }
        } catch (StoreException e) {
            e.requireDamage();
            // In a small database, RocksDB also searches files whose range does not have the key.
            unreadable = unreadable == null ? new LostKeyRange(key, key) : unreadable.with(key);
        }
    }

    /**
     * Returns whether an iterator is free of corruption errors.
     *
     * @throws StoreException if it has failed for another reason
     */
    static boolean isSound(AbstractRocksIterator<?> at) {
        try {
            at.status();
            return true;
        } catch (RocksDBException e) {
            RocksDatabase.translate(e).requireDamage();
            return false;
        }
    }

    private static boolean isBefore(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, other) < 0;
    }
}
