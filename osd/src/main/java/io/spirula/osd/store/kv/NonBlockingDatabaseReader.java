package io.spirula.osd.store.kv;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.InlineReadPolicy;
import io.spirula.osd.store.CacheMissException;
import io.spirula.osd.store.NonBlockingStoreAttempt;
import io.spirula.osd.store.StoreException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    /** The number of searches for one gap of an omap after which the reactor skips the tombstones itself. */
    private static final int MAX_GAP_SEARCHES = 4;

    /** The key that marks an attempt for which a worker thread has searched gaps. */
    private static final Object GAPS_SEARCHED = new Object();

    private final OmapGaps omapGaps = new OmapGaps();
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
        eachRecord(first, last, Object::new, visitor);
    }

    /**
     * Passes onodes to a visitor like {@link #eachRecord(byte[], byte[], BiPredicate)}, but lets a worker thread skip
     * long runs of tombstones. The scan may miss onodes that were written while {@code version} stayed equal.
     */
    public void eachRecord(byte[] first, byte[] last, Supplier<Object> version, BiPredicate<byte[], byte[]> visitor) {
        byte[][] shown = {null};
        try {
            each(ColumnFamily.OBJECTS, first, last, version, (key, value) -> {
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
        each(family, first, last, Object::new, visitor);
    }

    /**
     * Scans a range. In an attempt, a worker thread finds the ends of long runs of tombstones.
     *
     * @param version returns a value that stays equal while the range gets no key that the scan has to see. If it
     *     changes during the worker's search, the reactor skips the tombstones itself
     */
    private void each(
            ColumnFamily family,
            byte[] first,
            byte[] last,
            Supplier<Object> version,
            BiPredicate<byte[], byte[]> visitor) {
        NonBlockingStoreAttempt now = attempt;
        if (now == null) {
            db.each(family, first, last, visitor);
            return;
        }
        byte[] from = first;
        do {
            byte[] rest = db.eachInMemory(family, from, last, visitor);
            if (rest == null) {
                return;
            }
            Bytes end = now.hasRead(GAPS_SEARCHED) ? knownGapEnd(now, family, rest, version.get()) : null;
            if (end == null) {
                requireReadAhead(now, family, rest, last, READ_AHEAD);
                byte[] gap = db.eachBeforeGap(family, rest, last, visitor);
                if (gap == null) {
                    return;
                }
                end = gapEnd(now, new KeyGapSearch(family, Bytes.wrap(gap), Bytes.wrap(last)), version.get());
                if (end == null) {
                    db.each(family, gap, last, visitor);
                    return;
                }
            }
            from = end.toArray();
        } while (Arrays.compareUnsigned(from, last) < 0);
    }

    private static @Nullable Bytes knownGapEnd(
            NonBlockingStoreAttempt now, ColumnFamily family, byte[] start, Object version) {
        return (Bytes) now.peek(new KeyGapSearch.GapStart(family, Bytes.wrap(start), version));
    }

    /** Returns the end of a gap, which a worker thread finds. Returns null if the range has changed meanwhile. */
    private @Nullable Bytes gapEnd(NonBlockingStoreAttempt now, KeyGapSearch search, Object version) {
        byte[] start = search.first().toArray();
        if (knownGapEnd(now, search.family(), start, version) == null
                && now.fromDisk(search, () -> search.run(db, version, READ_AHEAD)) instanceof Map<?, ?> ends) {
            now.take(search);
            now.with(new HashMap<>(ends)).with(Collections.singletonMap(GAPS_SEARCHED, null));
        }
        return knownGapEnd(now, search.family(), start, version);
    }

    /** Scans a range of a client's omap, of which the database has all changes, and seeks past its gaps. */
    private void eachOfOmap(byte[] first, byte[] last, long readAhead, BiPredicate<byte[], byte[]> visitor) {
        EmptyKeyRanges gaps = omapGaps.known();
        boolean[] goesOn = {true};
        Bytes end = Bytes.wrap(last);
        for (Bytes from = gaps.skip(Bytes.wrap(first)); goesOn[0] && from.compareTo(end) < 0; ) {
            Bytes to = gaps.nextStart(from, end);
            eachBetweenGaps(from.toArray(), to.toArray(), last, readAhead, (key, value) -> {
                goesOn[0] = visitor.test(key, value);
                return goesOn[0];
            });
            from = gaps.skip(to);
        }
    }

    /** Scans a range of an omap that has no known gap. An attempt that meets one is repeated after a search. */
    private void eachBetweenGaps(
            byte[] first, byte[] last, byte[] readAheadEnd, long readAhead, BiPredicate<byte[], byte[]> visitor) {
        ColumnFamily family = ColumnFamily.OMAP;
        NonBlockingStoreAttempt now = attempt;
        if (now == null) {
            db.each(family, first, last, visitor);
            return;
        }
        byte[] rest = db.eachInMemory(family, first, last, visitor);
        if (rest == null) {
            return;
        }
        requireReadAhead(now, family, rest, readAheadEnd, readAhead);
        byte[] gap = db.eachBeforeGap(family, rest, last, visitor);
        if (gap == null) {
            return;
        }
        KeyGapSearch search = new KeyGapSearch(family, Bytes.wrap(gap), Bytes.wrap(last));
        for (int round = 0; round < MAX_GAP_SEARCHES; round++) {
            Object key = new KeyGapSearch.GapStart(family, search.first(), round);
            if (!now.hasRead(key)) {
                throw new CacheMissException(key, omapGaps.begin(search, db, readAhead));
            }
        }
        db.each(family, gap, last, visitor);
    }

    private void requireReadAhead(
            NonBlockingStoreAttempt now, ColumnFamily family, byte[] first, byte[] last, long bytes) {
        requireLoaded(now, family, first, () -> db.eachBeforeGap(family, first, last, KeyGapSearch.skipping(bytes)));
    }

    /** Updates the known gaps of omaps. Must be called with each submitted batch that changes a client's omap. */
    public void omapsChange(KeyValueBatch batch) {
        omapGaps.submitted(batch, db);
    }

    /**
     * Hands {@code load} to a worker thread to fill the database's cache, by throwing {@code CacheMissException}.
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
        return family == ColumnFamily.OMAP
                ? (first, end, visitor) -> eachOfOmap(first, end, READ_AHEAD, visitor)
                : (first, end, visitor) -> each(family, first, end, visitor);
    }

    /** Returns a range scanner without read-ahead, for the look-up of single omap pages. */
    public PackedOmapDescriptor.OmapRangeScanner pages() {
        return (first, end, visitor) -> eachOfOmap(first, end, 1, visitor);
    }

    /**
     * Runs a slow read and returns its result. In a {@link NonBlockingStoreAttempt}, the first call throws
     * {@link CacheMissException} to move the read to a worker thread, and the retry gets the result.
     */
    public @Nullable Object fromDisk(Object key, Supplier<@Nullable Object> read) {
        return attempt == null ? read.get() : attempt.fromDisk(key, read);
    }
}
