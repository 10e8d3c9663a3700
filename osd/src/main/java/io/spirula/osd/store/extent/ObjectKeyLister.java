package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.CacheMissException;
import io.spirula.osd.store.CollectionHashRange;
import io.spirula.osd.store.NonBlockingStoreAttempt;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.extent.OnodeCatalog.OnodeKey;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueBatch;
import io.spirula.osd.store.kv.KeyValueDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists the database keys of a collection's onodes or {@link SnapToObjectIndex} entries without stalling the reactor.
 * Millions of tombstones, or leftovers of a removed collection, may lie between two live keys. So the reactor lists
 * only what it finds quickly in memory, and a worker thread scans the rest, one key range (a window) at a time. Changes
 * from later transactions are recorded in the window, so that its result stays current.
 */
final class ObjectKeyLister {
    /** The number of removed objects' keys after which the reactor leaves a listing to another thread. */
    private static final int MAX_SKIPPED = 256;

    /**
     * The maximum number of keys that a worker thread scans in one task. A longer scan would be mistaken for a hanging
     * disk.
     */
    private static final int MAX_SCANNED = 50_000;

    /** Selects the keys of a family that belong to existing objects. Any thread may use it. */
    private record LiveKeyFilter(KeyValueDatabase db, ColumnFamily family, RemovedCollectionRanges removed) {
        boolean accepts(byte[] key, byte[] value) {
            if (removed.isEmpty()) {
                return true;
            }
            byte[] object = family == ColumnFamily.OBJECTS ? key : SnapToObjectIndex.objectKey(key);
            byte[] record = family == ColumnFamily.OBJECTS ? value : db.find(ColumnFamily.OBJECTS, object);
            return record != null && !removed.contain(OnodeKey.of(object), record);
        }

        boolean needsReads() {
            return family != ColumnFamily.OBJECTS && !removed.isEmpty();
        }
    }

    /** The result of a scan: the keys of existing objects before {@code end}, or null keys if the scan failed. */
    private record ScanResult(@Nullable List<Bytes> keys, Bytes end) {}

    /** A key range, from {@code first} to at most {@code limit}, that a worker thread scans for a listing. */
    private static final class ScanWindow {
        final LiveKeyFilter filter;
        final Bytes first;
        final Bytes limit;

        /** The keys that transactions have changed since the window was opened, and whether they exist. */
        final TreeMap<Bytes, Boolean> changes = new TreeMap<>();

        volatile @Nullable ScanResult scan;

        ScanWindow(LiveKeyFilter filter, Bytes first, Bytes limit) {
            this.filter = filter;
            this.first = first;
            this.limit = limit;
        }

        boolean covers(Bytes key) {
            ScanResult done = scan;
            return first.compareTo(key) <= 0 && key.compareTo(done == null ? limit : done.end) < 0;
        }
    }

    private final StoreComponents store;
    private final KeyValueDatabase db;
    private final List<ScanWindow> open = new ArrayList<>();

    ObjectKeyLister(StoreComponents store) {
        this.store = store;
        db = store.reads().database();
    }

    /**
     * Returns up to {@code max} keys from {@code first} (inclusive) to {@code end} (exclusive), in their order. They
     * may lack the changes that the database does not have yet.
     *
     * @throws CacheMissException within an attempt
     * @throws StoreException if it is uncertain which keys exist
     */
    List<Bytes> keys(CollectionHashRange range, ColumnFamily family, byte[] first, byte[] end, long max) {
        LiveKeyFilter filter =
                new LiveKeyFilter(db, family, store.catalog().removed().overlapping(range));
        List<Bytes> keys = new ArrayList<>();
        Bytes limit = Bytes.wrap(end);
        for (Bytes from = Bytes.wrap(first); keys.size() < max && from.compareTo(limit) < 0; ) {
            ScanResult next = store.reads().mayWait()
                    ? new ScanResult(null, limit)
                    : next(filter, from, limit, max - keys.size());
            keys.addAll(next.keys != null ? next.keys : readHere(filter, from, limit, max - keys.size()));
            from = next.end;
        }
        return keys;
    }

    private ScanResult next(LiveKeyFilter filter, Bytes from, Bytes limit, long max) {
        for (ScanWindow window : open) {
            ScanResult scan = window.scan;
            if (scan != null && window.covers(from) && window.filter.equals(filter)) {
                return scan.keys == null
                        ? new ScanResult(null, limit)
                        : current(window, scan.keys, scan.end, from, limit, max);
            }
        }
        ScanResult quick = filter.needsReads() ? null : scanMemory(filter, from, limit, max);
        if (quick != null) {
            return quick;
        }
        ScanWindow window = new ScanWindow(filter, from, limit);
        open.add(window);
        long newest = store.committer().nextNumber() - 1;
        throw new CacheMissException(window, () -> window.scan = scanDisk(window, newest, max));
    }

    /**
     * Returns up to {@code max} of the keys that a worker thread has scanned, corrected for the keys that transactions
     * have created or deleted since the scan began.
     */
    private static ScanResult current(
            ScanWindow window, List<Bytes> scanned, Bytes reached, Bytes from, Bytes limit, long max) {
        Bytes end = reached.compareTo(limit) < 0 ? reached : limit;
        TreeMap<Bytes, Boolean> all = new TreeMap<>(window.changes);
        scanned.forEach(key -> all.putIfAbsent(key, true));
        all.values().removeIf(exists -> !exists);
        return new ScanResult(all.subMap(from, end).keySet().stream().limit(max).toList(), end);
    }

    /**
     * Lists keys from the database's memtables and cache. Returns null if that needs the disk, or skips too many
     * removed objects.
     */
    private @Nullable ScanResult scanMemory(LiveKeyFilter filter, Bytes from, Bytes limit, long max) {
        List<Bytes> keys = new ArrayList<>();
        int[] skipped = {0};
        try {
            byte[] rest = db.eachInMemory(filter.family, from.toArray(), limit.toArray(), (key, value) -> {
                if (!filter.accepts(key, value)) {
                    return ++skipped[0] < MAX_SKIPPED;
                }
                keys.add(Bytes.wrap(key));
                return keys.size() < max;
            });
            return rest == null && skipped[0] < MAX_SKIPPED ? new ScanResult(keys, limit) : null;
        } catch (StoreException e) {
            return new ScanResult(null, limit);
        }
    }

    /**
     * Scans a key range for existing objects on a worker thread, once the given transaction has been applied to the
     * database.
     */
    private ScanResult scanDisk(ScanWindow window, long transaction, long max) {
        List<Bytes> keys = new ArrayList<>();
        int[] scanned = {0};
        Bytes[] reached = {window.limit};
        try {
            store.committer().awaitApplied(transaction);
            db.each(window.filter.family, window.first.toArray(), window.limit.toArray(), (key, value) -> {
                if (window.filter.accepts(key, value)) {
                    keys.add(Bytes.wrap(key));
                }
                boolean goesOn = keys.size() < max && ++scanned[0] < MAX_SCANNED;
                if (!goesOn) {
                    reached[0] = Bytes.wrap(KeyValueDatabase.after(key));
                }
                return goesOn;
            });
            return new ScanResult(keys, reached[0]);
        } catch (StoreException e) {
            return new ScanResult(null, window.limit); // The reactor meets the error again, and may get past damage.
        }
    }

    /** Lists keys on the reactor, including those of damaged onodes. */
    private List<Bytes> readHere(LiveKeyFilter filter, Bytes from, Bytes limit, long max) {
        List<Bytes> keys = new ArrayList<>();
        BiPredicate<byte[], byte[]> visitor = (key, value) -> {
            if (filter.accepts(key, value)) {
                keys.add(Bytes.wrap(key));
            }
            return keys.size() < max;
        };
        if (filter.family == ColumnFamily.OBJECTS) {
            store.reads().eachRecord(from.toArray(), limit.toArray(), visitor);
        } else {
            store.reads().each(filter.family, from.toArray(), limit.toArray(), visitor);
        }
        return keys;
    }

    /** Applies a transaction's key changes to the scans in progress. Must be called for each submitted batch. */
    void submitted(KeyValueBatch batch) {
        if (open.isEmpty()) {
            return;
        }
        batch.forEach((kind, family, key, _) -> {
            if (family == ColumnFamily.OBJECTS || family == ColumnFamily.COLLECTIONS) {
                for (ScanWindow window : open) {
                    if (window.filter.family == family && window.covers(key)) {
                        window.changes.put(Bytes.wrap(key.toArray()), kind == KeyValueBatch.BatchRecordType.PUT);
                    }
                }
            }
        });
    }

    /**
     * Stops tracking changes for the key ranges that were scanned for an
     * {@link io.spirula.osd.store.ObjectStore#lookUp}. Must be called with the last attempt of each look-up.
     */
    void ended(NonBlockingStoreAttempt attempt) {
        if (attempt != NonBlockingStoreAttempt.FIRST) {
            open.removeIf(attempt::hasRead);
        }
    }
}
