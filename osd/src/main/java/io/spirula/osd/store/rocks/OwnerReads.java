package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.Attempt;
import io.spirula.osd.store.NotInMemory;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.DirectReads;
import io.spirula.osd.store.disk.LinuxFile;
import io.spirula.osd.store.disk.OmapPages;
import io.spirula.osd.store.disk.PageLookups;
import java.util.Arrays;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reads of a database on the reactor. Within an {@link Attempt}, they throw {@link NotInMemory} instead of waiting
 * for the disk. Outside of one, they wait.
 */
final class OwnerReads {
    /** The key of a record, or the first key of a range of records. */
    private record Where(int family, Bytes key) {}

    /** The number of bytes that are read at a time for a range. */
    private static final long READ_AHEAD = 256 << 10;

    private final RocksDatabase db;
    final DirectReads direct = new DirectReads(System::nanoTime, LinuxFile::diskReads);
    final PageLookups lookups = new PageLookups(pages());
    private @Nullable Attempt attempt;

    OwnerReads(RocksDatabase db) {
        this.db = db;
    }

    /**
     * Starts an attempt, or work that may wait for the disk if {@code now} is null. Returns the attempt that was
     * running, which the caller enters again afterwards.
     */
    @Nullable
    Attempt enter(@Nullable Attempt now) {
        Attempt before = attempt;
        attempt = now;
        return before;
    }

    /** Returns whether data was read from the disk for the current attempt. */
    boolean hasReadDisk() {
        return attempt != null && attempt != Attempt.FIRST;
    }

    /** Returns whether reads may wait for the disk. */
    boolean mayWait() {
        return attempt == null;
    }

    byte @Nullable [] find(int family, byte[] key) {
        Attempt now = attempt;
        if (now == null) {
            return db.find(family, key);
        }
        if (direct.areAllowed()) {
            return direct.time(() -> db.find(family, key));
        }
        byte[] value = db.findInMemory(family, key);
        if (value != RocksDatabase.ON_DISK) {
            return value;
        }
        requireLoaded(now, family, key, () -> db.find(family, key));
        return db.find(family, key);
    }

    /**
     * Returns a value that cannot change before the attempt ends, or null if there is none. The attempt keeps the value
     * after another thread has read it, because the database does not cache large values.
     */
    byte @Nullable [] findUnchanging(int family, byte[] key) {
        byte[] value = db.findInMemory(family, key);
        return value == RocksDatabase.ON_DISK
                ? (byte[]) fromDisk(new Where(family, Bytes.wrap(key)), () -> db.find(family, key))
                : value;
    }

    /**
     * Returns an object's record, or null if there is none. Throws StoreException if the record is damaged. If the
     * database reports a damaged block of a file, records in that block whose own checksum is right can still be read,
     * unless the block's keys are damaged.
     */
    @Nullable
    Bytes findRecord(byte[] key, Object what) {
        try {
            byte[] value = find(RocksDatabase.OBJECTS, key);
            return value == null ? null : RocksDatabase.checked(value, what);
        } catch (StoreException e) {
            Bytes beside = e.kind() == StoreException.Kind.DAMAGED ? DamagedRecords.find(db, key) : null;
            if (beside == null) {
                throw e;
            }
            return beside;
        }
    }

    /**
     * Passes objects' records from the key {@code first} (inclusive) to {@code last} (exclusive) to {@code visitor},
     * without verifying their checksums. Includes damaged ones, because a store must know which objects exist even if
     * some records cannot be read. {@link DamagedRecords} decides whether the keys in a damaged block can be trusted.
     * Throws StoreException of kind DAMAGED if it is uncertain which objects exist.
     */
    void eachRecord(byte[] first, byte[] last, BiPredicate<byte[], byte[]> visitor) {
        byte[][] shown = {null};
        try {
            each(RocksDatabase.OBJECTS, first, last, (key, value) -> {
                shown[0] = key;
                return visitor.test(key, value);
            });
        } catch (StoreException e) {
            e.requireDamage();
            byte[] rest = shown[0] == null ? first : after(shown[0]);
            if (!DamagedRecords.each(db, rest, last, visitor)) {
                throw e;
            }
        }
    }

    /**
     * Passes the pairs with keys from {@code first} (inclusive) to {@code last} (exclusive) to {@code visitor}, in the
     * order of keys.
     */
    void each(int family, byte[] first, byte[] last, BiPredicate<byte[], byte[]> visitor) {
        each(family, first, last, READ_AHEAD, visitor);
    }

    private void each(int family, byte[] first, byte[] last, long readAhead, BiPredicate<byte[], byte[]> visitor) {
        Attempt now = attempt;
        if (now == null) {
            db.each(family, first, last, visitor);
            return;
        }
        byte[] rest = db.eachInMemory(family, first, last, visitor);
        if (rest == null) {
            return;
        }
        requireLoaded(now, family, rest, () -> db.readAhead(family, rest, last, readAhead));
        db.each(family, rest, last, visitor);
    }

    /** Throws NotInMemory unless another thread has run {@code load}, which fills the database's cache. */
    private static void requireLoaded(Attempt now, int family, byte[] key, Runnable load) {
        Where where = new Where(family, Bytes.wrap(key));
        if (!now.hasRead(where)) {
            throw new NotInMemory(where, () -> {
                load.run();
                return null;
            });
        }
    }

    /** Returns a column family with omaps, which is read by {@link #each}. */
    OmapPages.Database omaps(int family) {
        return (first, end, visitor) -> each(family, first, end, visitor);
    }

    /** Returns the omaps for the look-up of single pages, which reads nothing ahead. */
    OmapPages.Database pages() {
        return (first, end, visitor) -> each(RocksDatabase.OMAP, first, end, 1, visitor);
    }

    /** Returns the result of {@code read}. Within an attempt, another thread runs {@code read}. */
    @Nullable
    Object fromDisk(Object key, Supplier<@Nullable Object> read) {
        return attempt == null ? read.get() : attempt.fromDisk(key, read);
    }

    /** Returns the smallest key that is greater than {@code key}. */
    static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }
}
