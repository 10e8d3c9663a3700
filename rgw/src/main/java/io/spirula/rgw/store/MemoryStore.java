package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.Table.Entry;
import io.spirula.rgw.store.Table.Page;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A store in the memory of this process, for tests. All futures are complete when they are returned. It has no lock:
 * only one thread may use it.
 */
public final class MemoryStore implements GatewayStore {
    private record EntryKey(TableSection section, Bytes row, Bytes column) {
        static final Comparator<EntryKey> ORDER = Comparator.comparing(EntryKey::section)
                .thenComparing(EntryKey::row)
                .thenComparing(EntryKey::column);
    }

    private static final class TableData {
        final NavigableMap<EntryKey, Bytes> entries = new TreeMap<>(EntryKey.ORDER);
        final Map<String, Long> counters = new TreeMap<>();
        boolean sealed;
        long changes;
    }

    private record ChangeCountRevision(TableData table, long changes) implements TableRevision {
        @Override
        public CompletableFuture<Boolean> isCurrent() {
            return CompletableFuture.completedFuture(table.changes == changes);
        }
    }

    private record BlobPieceKey(String id, long index) {}

    private final Map<String, TableData> tables = new HashMap<>();
    private final Map<String, Map<BlobPieceKey, Bytes>> places = new HashMap<>();
    private final Map<String, Integer> blobsInRemoval = new HashMap<>();
    private final CacheInvalidationChannel notices = new LocalCacheInvalidationChannel();

    /** Returns an independent store with the same contents. */
    public MemoryStore copy() {
        MemoryStore copy = new MemoryStore();
        tables.forEach((name, table) -> {
            TableData same = copy.tables.computeIfAbsent(name, unused -> new TableData());
            same.entries.putAll(table.entries);
            same.counters.putAll(table.counters);
            same.sealed = table.sealed;
        });
        places.forEach((place, pieces) -> copy.places.put(place, new HashMap<>(pieces)));
        return copy;
    }

    @Override
    public CompletableFuture<Void> createTable(String name) {
        tables.computeIfAbsent(StoreNameValidator.check(name), unused -> new TableData());
        return CompletableFuture.allOf();
    }

    @Override
    public CompletableFuture<Void> dropTable(String name) {
        TableData dropped = tables.remove(name);
        if (dropped != null) {
            dropped.changes++;
        }
        return CompletableFuture.allOf();
    }

    @Override
    public Table table(String name) {
        return new MemoryTable(tables, StoreNameValidator.check(name));
    }

    @Override
    public BlobStore blobs(String place) {
        return new MemoryBlobs(places.computeIfAbsent(StoreNameValidator.check(place), unused -> new HashMap<>()));
    }

    @Override
    public Map<String, Integer> blobsInRemoval() {
        return blobsInRemoval;
    }

    @Override
    public CacheInvalidationChannel notices() {
        return notices;
    }

    @Override
    public void close() {}

    /** Discards all tables and blobs. */
    public void clear() {
        tables.clear();
        places.values().forEach(Map::clear);
    }

    private record MemoryTable(Map<String, TableData> tables, String name) implements Table {

        @Override
        public CompletableFuture<Map<CellAddress, Bytes>> read(Bytes row, Collection<CellAddress> cells) {
            return contents().thenApply(table -> {
                Map<CellAddress, Bytes> found = new HashMap<>();
                cells.forEach(cell -> found.computeIfAbsent(cell, unused -> table.entries.get(key(row, cell))));
                return found;
            });
        }

        @Override
        public CompletableFuture<Page> scan(TableSection section, Bytes fromRow, Bytes fromColumn, int max) {
            return contents().thenApply(table -> {
                Set<TableRevision> revisions = Set.of(new ChangeCountRevision(table, table.changes));
                List<Entry> page = new ArrayList<>();
                long bytes = 0;
                EntryKey first = new EntryKey(section, fromRow, fromColumn);
                for (Map.Entry<EntryKey, Bytes> e : table.entries.tailMap(first).entrySet()) {
                    EntryKey key = e.getKey();
                    if (key.section() != section) {
                        break;
                    }
                    if (page.size() == max || bytes >= PAGE_BYTES) {
                        return new Page(page, true, revisions);
                    }
                    page.add(new Entry(key.row(), key.column(), e.getValue()));
                    bytes += page.getLast().size();
                }
                return new Page(page, false, revisions);
            });
        }

        @Override
        public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
            return contents().thenApply(table -> {
                if (table.sealed && change.isRefusedIfSealed()) {
                    throw new StoreException.TableSealed("table '" + name + "' is sealed");
                }
                for (Map.Entry<CellAddress, Optional<Bytes>> e :
                        change.expected().entrySet()) {
                    Optional<Bytes> value = Optional.ofNullable(table.entries.get(key(change.row(), e.getKey())));
                    if (!value.equals(e.getValue())) {
                        return false;
                    }
                }
                table.changes++;
                change.values().forEach((cell, value) -> {
                    EntryKey key = key(change.row(), cell);
                    value.ifPresentOrElse(v -> table.entries.put(key, v), () -> table.entries.remove(key));
                });
                change.counters().forEach((counter, amount) -> table.counters.merge(counter, amount, Long::sum));
                return true;
            });
        }

        @Override
        public CompletableFuture<VersionPage> scanVersions(Bytes fromRow, Bytes fromColumn, int max) {
            return scan(TableSection.CURRENT, fromRow, Bytes.EMPTY, max)
                    .thenCombine(
                            scan(TableSection.VERSION, fromRow, fromColumn, max),
                            (current, noncurrent) -> VersionPage.of(current, noncurrent, null));
        }

        @Override
        public CompletableFuture<Boolean> seal(TableSection section) {
            return contents().thenApply(table -> {
                EntryKey next = table.entries.ceilingKey(new EntryKey(section, Bytes.EMPTY, Bytes.EMPTY));
                table.sealed |= next == null || next.section() != section;
                return table.sealed;
            });
        }

        @Override
        public CompletableFuture<Map<String, Long>> counters() {
            return contents().thenApply(table -> Map.copyOf(table.counters));
        }

        private static EntryKey key(Bytes row, CellAddress cell) {
            return new EntryKey(cell.section(), row, cell.column());
        }

        private CompletableFuture<TableData> contents() {
            TableData table = tables.get(name);
            return table == null
                    ? CompletableFuture.failedFuture(
                            new StoreException.TableOrBlobNotFound("there is no table '" + name + "'"))
                    : CompletableFuture.completedFuture(table);
        }
    }

    private record MemoryBlobs(Map<BlobPieceKey, Bytes> pieces) implements BlobStore {
        @Override
        public CompletableFuture<Void> write(String id, long index, Bytes data) {
            pieces.put(new BlobPieceKey(StoreNameValidator.check(id), index), data.compact());
            return CompletableFuture.allOf();
        }

        @Override
        public CompletableFuture<Bytes> read(String id, long index, int offset, int length) {
            @Nullable Bytes piece = pieces.get(new BlobPieceKey(id, index));
            if (piece == null) {
                return CompletableFuture.failedFuture(
                        new StoreException.TableOrBlobNotFound("blob " + id + " has no piece " + index));
            }
            int from = Math.min(offset, piece.size());
            return CompletableFuture.completedFuture(piece.slice(from, Math.min(length, piece.size() - from)));
        }

        @Override
        public CompletableFuture<Void> remove(String id, long first, long end) {
            for (long index = first; index < end; index++) {
                pieces.remove(new BlobPieceKey(id, index));
            }
            return CompletableFuture.allOf();
        }
    }
}
