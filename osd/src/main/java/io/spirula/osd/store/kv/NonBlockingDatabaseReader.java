package io.spirula.osd.store.kv;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.CacheMissException;
import io.spirula.osd.store.NonBlockingStoreAttempt;
import io.spirula.osd.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the database on the reactor. Within a {@link NonBlockingStoreAttempt}, a cache miss throws
 * {@link CacheMissException} instead of blocking on the disk. Outside of an attempt, reads block.
 */
public final class NonBlockingDatabaseReader {
    /** Identifies a database read by its column family and its key, or the first key of its range. */
    private record ReadKey(ColumnFamily family, Bytes key) {}

    /** The number of bytes that a worker thread prefetches into the block cache for a range scan. */
    private static final long READ_AHEAD = 256 << 10;

    private final KeyValueDatabase db;
    private final InlineReadPolicy direct;
    public final OmapPageLookup lookups = new OmapPageLookup(pages());
    private @Nullable NonBlockingStoreAttempt attempt;

    public NonBlockingDatabaseReader(KeyValueDatabase db, InlineReadPolicy direct) {
        this.db = db;
        this.direct = direct;
    }

    /** Creates a reader for offline tools, whose reads always block. */
    public NonBlockingDatabaseReader(KeyValueDatabase db) {
        this(db, new InlineReadPolicy(() -> 0, () -> 0));
    }

    /** Returns the database, for reads on other threads. */
    public KeyValueDatabase database() {
        return db;
    }

    /**
     * Makes the following reads part of the given {@link NonBlockingStoreAttempt}, or lets them block if {@code now} is
     * null. Returns the previous attempt, which the caller restores afterwards.
     */
    public @Nullable NonBlockingStoreAttempt enter(@Nullable NonBlockingStoreAttempt now) {
        NonBlockingStoreAttempt before = attempt;
        attempt = now;
        return before;
    }

    /** Returns whether reads may wait for the disk. */
    public boolean mayWait() {
        return attempt == null;
    }

    public byte @Nullable [] find(ColumnFamily family, byte[] key) {
        NonBlockingStoreAttempt now = attempt;
        if (now == null) {
            return db.find(family, key);
        }
        if (direct.areAllowed()) {
            return direct.time(() -> db.find(family, key));
        }
        byte[] value = db.findInMemory(family, key);
        if (value != KeyValueDatabase.ON_DISK) {
            return value;
        }
        requireLoaded(now, family, key, () -> db.find(family, key));
        return db.find(family, key);
    }

    /**
     * Returns an object's encoded onode, or null if there is none. An onode in a damaged SST block is still returned if
     * its own checksum is correct and the block's keys are intact.
     *
     * @throws StoreException if the onode is damaged
     */
    public @Nullable Bytes findRecord(byte[] key, Object what) {
        try {
            byte[] value = find(ColumnFamily.OBJECTS, key);
            return value == null ? null : ChecksummedValues.checked(value, what);
        } catch (StoreException e) {
            e.requireDamage();
            List<byte[]> found = new ArrayList<>();
            if (!db.eachDamagedRecord(key, KeyValueDatabase.after(key), (_, value) -> found.add(value))
                    || found.isEmpty()
                    || !ChecksummedValues.hasRightChecksum(found.getFirst())) {
                throw e;
            }
            return ChecksummedValues.checked(found.getFirst(), what);
        }
    }

    /**
     * Passes the encoded onodes from the key {@code first} (inclusive) to {@code last} (exclusive) to {@code visitor},
     * without verifying their checksums. Includes damaged ones, because the store must know which objects exist.
     *
     * @throws StoreException of kind DAMAGED if the keys in a damaged block cannot be trusted
     */
    public void eachRecord(byte[] first, byte[] last, BiPredicate<byte[], byte[]> visitor) {
        byte[][] shown = {null};
        try {
            each(ColumnFamily.OBJECTS, first, last, (key, value) -> {
                shown[0] = key;
                return visitor.test(key, value);
            });
        } catch (StoreException e) {
            e.requireDamage();
            byte[] rest = shown[0] == null ? first : KeyValueDatabase.after(shown[0]);
            if (!db.eachDamagedRecord(rest, last, visitor)) {
                throw e;
            }
        }
    }

    /**
     * Passes the pairs with keys from {@code first} (inclusive) to {@code last} (exclusive) to {@code visitor}, in the
     * order of keys.
     */
    public void each(ColumnFamily family, byte[] first, byte[] last, BiPredicate<byte[], byte[]> visitor) {
        each(family, first, last, READ_AHEAD, visitor);
    }

    private void each(
            ColumnFamily family, byte[] first, byte[] last, long readAhead, BiPredicate<byte[], byte[]> visitor) {
        NonBlockingStoreAttempt now = attempt;
        if (now == null) {
            db.each(family, first, last, visitor);
            return;
        }
        byte[] rest = db.eachInMemory(family, first, last, visitor);
        if (rest == null) {
            return;
        }
        requireLoaded(now, family, rest, () -> {
            long[] left = {readAhead};
            db.each(family, rest, last, (key, value) -> {
                left[0] -= key.length + value.length;
                return left[0] > 0;
            });
        });
        db.each(family, rest, last, visitor);
    }

    /**
     * Has a worker thread run {@code load} to fill the database's cache, by throwing {@code CacheMissException}.
     * Returns normally when the operation is retried after that load.
     */
    private void requireLoaded(NonBlockingStoreAttempt now, ColumnFamily family, byte[] key, Runnable load) {
        ReadKey where = new ReadKey(family, Bytes.wrap(key));
        if (!now.hasRead(where)) {
            throw new CacheMissException(where, () -> {
                LongSupplier waited = direct.startElsewhere();
                load.run();
                return waited.getAsLong();
            });
        }
        if (now.take(where) instanceof Long nanos) {
            direct.waited(nanos);
        }
    }

    /** Returns a range scanner with read-ahead over a column family that stores omaps. */
    public PackedOmapDescriptor.OmapRangeScanner omaps(ColumnFamily family) {
        return (first, end, visitor) -> each(family, first, end, visitor);
    }

    /** Returns a range scanner without read-ahead, for the look-up of single omap pages. */
    public PackedOmapDescriptor.OmapRangeScanner pages() {
        return (first, end, visitor) -> each(ColumnFamily.OMAP, first, end, 1, visitor);
    }

    /**
     * Runs a slow read and returns its result. In a {@link NonBlockingStoreAttempt}, the first call throws
     * {@link CacheMissException} to move the read to a worker thread, and the retry gets the result.
     */
    public @Nullable Object fromDisk(Object key, Supplier<@Nullable Object> read) {
        return attempt == null ? read.get() : attempt.fromDisk(key, read);
    }
}
