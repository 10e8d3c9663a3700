package io.spirula.osd.store.kv;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.StoreException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A database that keeps all writes in memory, over another one that it only reads. A store that is opened read-only
 * replays its journal into it.
 */
public final class OverlayDatabase implements KeyValueDatabase {
    /** The in-memory changes of one column family. */
    private static final class ColumnFamilyOverlay {
        /** The values by key; null for a deleted key. */
        final TreeMap<Bytes, @Nullable Bytes> pairs = new TreeMap<>();

        /** The end of each deleted range by its first key. The ranges do not overlap. */
        final TreeMap<Bytes, Bytes> deleted = new TreeMap<>();

        void deleteRange(Bytes first, Bytes end) {
            pairs.subMap(first, end).clear();
            Bytes from = first;
            Bytes to = end;
            for (var other = deleted.floorEntry(end);
                    other != null && other.getValue().compareTo(first) >= 0;
                    other = deleted.floorEntry(end)) {
                from = Collections.min(List.of(from, other.getKey()));
                to = Collections.max(List.of(to, other.getValue()));
                deleted.remove(other.getKey());
            }
            deleted.put(from, to);
        }

        /**
         * Returns whether the overlay has overwritten or deleted a key, so that the underlying database's value is
         * stale.
         */
        boolean replace(Bytes key) {
            Map.Entry<Bytes, Bytes> range = deleted.floorEntry(key);
            return pairs.containsKey(key) || range != null && key.compareTo(range.getValue()) < 0;
        }
    }

    private final KeyValueDatabase below;
    private final List<ColumnFamilyOverlay> families =
            Stream.of(ColumnFamily.values()).map(_ -> new ColumnFamilyOverlay()).toList();

    public OverlayDatabase(KeyValueDatabase below) {
        this.below = below;
    }

    private ColumnFamilyOverlay changes(ColumnFamily family) {
        return families.get(family.number());
    }

    @Override
    public synchronized void write(KeyValueBatch batch) {
        batch.forEach((kind, family, key, value) -> {
            switch (kind) {
                case PUT -> changes(family).pairs.put(copy(key), copy(value));
                case DELETE -> delete(family, key);
                case DELETE_RANGE -> changes(family).deleteRange(copy(key), copy(value));
                case PATCH, APPEND, PAIRS -> throw new IllegalArgumentException("no database accepts " + kind);
            }
        });
    }

    /** Keeps no tombstone for a key that only the overlay has had, so that a rolling log does not fill the memory. */
    private void delete(ColumnFamily family, Bytes key) {
        if (changes(family).pairs.get(key) != null && below.find(family, key.toArray()) == null) {
            changes(family).pairs.remove(key);
        } else {
            changes(family).pairs.put(copy(key), null);
        }
    }

    private static Bytes copy(Bytes bytes) {
        return Bytes.wrap(bytes.toArray());
    }

    @Override
    public synchronized byte @Nullable [] find(ColumnFamily family, byte[] key) {
        if (!changes(family).replace(Bytes.wrap(key))) {
            return below.find(family, key);
        }
        Bytes value = changes(family).pairs.get(Bytes.wrap(key));
        return value == null ? null : value.toArray();
    }

    @Override
    public byte @Nullable [] findInMemory(ColumnFamily family, byte[] key) {
        return find(family, key);
    }

    @Override
    public byte @Nullable [] findFlushed(ColumnFamily family, byte[] key) {
        return find(family, key);
    }

    @Override
    public synchronized void each(ColumnFamily family, byte[] first, byte[] end, BiPredicate<byte[], byte[]> visitor) {
        MergingVisitor merge = new MergingVisitor(changes(family), first, visitor);
        below.each(family, first, end, merge);
        merge.visitBefore(Bytes.wrap(end));
    }

    @Override
    public byte @Nullable [] eachInMemory(
            ColumnFamily family, byte[] first, byte[] end, BiPredicate<byte[], byte[]> visitor) {
        each(family, first, end, visitor);
        return null;
    }

    @Override
    public synchronized boolean eachDamagedRecord(byte[] first, byte[] end, BiPredicate<byte[], byte[]> visitor) {
        MergingVisitor merge = new MergingVisitor(changes(ColumnFamily.OBJECTS), first, visitor);
        boolean isCertain = below.eachDamagedRecord(first, end, merge);
        if (isCertain) {
            merge.visitBefore(Bytes.wrap(end));
        }
        return isCertain;
    }

    /** Merges the overlay's changes into an iteration over the underlying database. */
    private static final class MergingVisitor implements BiPredicate<byte[], byte[]> {
        private final ColumnFamilyOverlay changes;
        private final BiPredicate<byte[], byte[]> visitor;
        private Map.@Nullable Entry<Bytes, @Nullable Bytes> next;
        private boolean goesOn = true;

        MergingVisitor(ColumnFamilyOverlay changes, byte[] first, BiPredicate<byte[], byte[]> visitor) {
            this.changes = changes;
            this.visitor = visitor;
            next = changes.pairs.ceilingEntry(Bytes.wrap(first));
        }

        @Override
        public boolean test(byte[] key, byte[] value) {
            visitBefore(Bytes.wrap(key));
            goesOn = goesOn && (changes.replace(Bytes.wrap(key)) || visitor.test(key, value));
            return goesOn;
        }

        void visitBefore(Bytes end) {
            while (goesOn && next != null && next.getKey().compareTo(end) < 0) {
                Bytes key = next.getKey();
                Bytes value = next.getValue();
                goesOn = value == null || visitor.test(key.toArray(), value.toArray());
                next = changes.pairs.higherEntry(key);
            }
        }
    }

    @Override
    public void flush(boolean wait) {}

    @Override
    public long bytes(ColumnFamily family) {
        return below.bytes(family);
    }

    @Override
    public long bytes(ColumnFamily family, byte[] first, byte[] end) {
        return below.bytes(family, first, end);
    }

    @Override
    public void compact() {
        throw StoreException.io("the database is read-only");
    }

    @Override
    public void compact(ColumnFamily family, byte[] first, byte[] end) {}

    @Override
    public void collectGarbage(boolean isNearlyFull) {}

    @Override
    public void cancelCompactions() {}

    @Override
    public void startCompactions(Consumer<StoreException> onError) {}
}
