package io.spirula.rgw.store.file;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.store.InlineReadPolicy;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreNameValidator;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.VersionPage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One table of a {@link FileStore}. */
record FileTable(String name, TableKeys keys, FileStore store) implements Table {
    static final Bytes SEALED = Bytes.of("sealed");

    FileTable(String name, FileStore store) {
        this(StoreNameValidator.check(name), new TableKeys(name), store);
    }

    CompletableFuture<Void> create() {
        return store.commit(batch -> {
            if (batch.find(keys.table()) == null) {
                store.space.require(0);
                batch.put(keys.table(), Bytes.EMPTY);
            }
            return null;
        });
    }

    CompletableFuture<Void> drop() {
        return store.commit(batch -> {
            if (batch.find(keys.table()) != null) {
                batch.removeRange(keys.table(), keys.end());
            }
            return null;
        });
    }

    /**
     * Checks that this table exists, given the value of its marker key in RocksDB.
     *
     * @param mark the value of the key {@link TableKeys#table}; null if that key is missing
     * @throws StoreException.TableOrBlobNotFound if the table does not exist
     */
    private void requireTable(@Nullable Bytes mark) {
        if (mark == null) {
            throw new StoreException.TableOrBlobNotFound("there is no table '" + name + "'");
        }
    }

    /** Returns whether the existing table is sealed. */
    private boolean isSealed(CommitBatch batch) {
        Bytes mark = batch.find(keys.table());
        requireTable(mark);
        return Objects.equals(mark, SEALED);
    }

    /**
     * Reads on the reactor if the values are in RocksDB's memory or likely in the page cache, else on a reader thread.
     */
    @Override
    public CompletableFuture<Map<CellAddress, Bytes>> read(Bytes row, Collection<CellAddress> cells) {
        if (!store.reactor.isCurrent()) {
            return store.readers.run(() -> Objects.requireNonNull(read(row, cells, store.db::findAll)));
        }
        InlineReadPolicy policy = store.inlineReads;
        try {
            Map<CellAddress, Bytes> found = policy.areAllowed()
                    ? policy.<@Nullable Map<CellAddress, Bytes>>time(
                            () -> read(row, cells, keys -> store.db.tryFindAll(keys, true)))
                    : read(row, cells, keys -> store.db.tryFindAll(keys, false));
            if (found != null) {
                return CompletableFuture.completedFuture(found);
            }
        } catch (StoreException e) {
            return CompletableFuture.failedFuture(e);
        }
        record TimedRead(Map<CellAddress, Bytes> found, long waitedNanos) {}
        return store.readers
                .run(() -> {
                    LongSupplier waited = policy.startElsewhere();
                    Map<CellAddress, Bytes> found = Objects.requireNonNull(read(row, cells, store.db::findAll));
                    return new TimedRead(found, waited.getAsLong());
                })
                .thenApply(read -> {
                    policy.waited(read.waitedNanos);
                    return read.found;
                });
    }

    /**
     * Reads cells of one row with {@code reader}, which looks keys up in RocksDB, and returns those that have a value.
     * Returns null if {@code reader} does, which means that the values are not in memory.
     */
    private @Nullable Map<CellAddress, Bytes> read(
            Bytes row, Collection<CellAddress> cells, Function<Collection<Bytes>, @Nullable Map<Bytes, Bytes>> reader) {
        Map<Bytes, CellAddress> wanted = new HashMap<>();
        cells.forEach(cell -> wanted.put(keys.entry(row, cell), cell));
        Map<Bytes, Bytes> values = reader.apply(wanted.keySet());
        if (values == null) {
            return null;
        }
        if (values.isEmpty()) {
            Map<Bytes, Bytes> mark = reader.apply(List.of(keys.table()));
            if (mark == null) {
                return null;
            }
            requireTable(mark.get(keys.table()));
        }
        Map<CellAddress, Bytes> found = new HashMap<>();
        values.forEach((key, value) -> found.put(Objects.requireNonNull(wanted.get(key)), value));
        return found;
    }

    @Override
    public CompletableFuture<Page> scan(TableSection section, Bytes fromRow, Bytes fromColumn, int max) {
        return scanKeys(keys.entry(fromRow, new CellAddress(section, fromColumn)), keys.sectionEnd(section), max);
    }

    @Override
    public CompletableFuture<Page> scanUpTo(
            TableSection section, Bytes fromRow, Bytes fromColumn, Bytes lastRow, int max) {
        Bytes nextRow = Bytes.concat(List.of(lastRow, Bytes.zeros(1)));
        return scanKeys(
                keys.entry(fromRow, new CellAddress(section, fromColumn)),
                keys.entry(nextRow, new CellAddress(section)),
                max);
    }

    private CompletableFuture<Page> scanKeys(Bytes first, Bytes end, int max) {
        return store.readers.run(() -> {
            PageBuilder page = new PageBuilder(max);
            store.db.scan(first, end, page::add);
            return page.page();
        });
    }

    /** Collects the entries of one page. */
    private final class PageBuilder {
        private final List<Entry> entries = new ArrayList<>();
        private final int max;
        private long bytes;
        private boolean more;

        PageBuilder(int max) {
            this.max = max;
        }

        Page page() {
            if (entries.isEmpty()) {
                requireTable(store.db.find(keys.table()));
            }
            return new Page(entries, more);
        }

        /** Adds an entry. Returns false if the page is full. */
        boolean add(Bytes key, Bytes value) {
            more = entries.size() == max || bytes >= PAGE_BYTES;
            if (!more) {
                entries.add(keys.decode(key, value));
                bytes += key.size() + value.size();
            }
            return !more;
        }
    }

    @Override
    public CompletableFuture<VersionPage> scanVersions(Bytes fromRow, Bytes fromColumn, int max) {
        return store.readers.run(() -> {
            PageBuilder current = new PageBuilder(max);
            PageBuilder noncurrent = new PageBuilder(max);
            store.db.scanAtomically(List.of(
                    new MetadataDatabase.RangeScan(
                            keys.entry(fromRow, new CellAddress(TableSection.CURRENT)),
                            keys.sectionEnd(TableSection.CURRENT),
                            current::add),
                    new MetadataDatabase.RangeScan(
                            keys.entry(fromRow, new CellAddress(TableSection.VERSION, fromColumn)),
                            keys.sectionEnd(TableSection.VERSION),
                            noncurrent::add)));
            return VersionPage.of(current.page(), noncurrent.page(), null);
        });
    }

    @Override
    public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        return store.commit(batch -> apply(change, batch));
    }

    private boolean apply(RowCompareAndSet change, CommitBatch batch) {
        if (isSealed(batch) && change.isRefusedIfSealed()) {
            throw new StoreException.TableSealed("table '" + name + "' is sealed");
        }
        for (Map.Entry<CellAddress, Optional<Bytes>> e : change.expected().entrySet()) {
            Bytes value = batch.find(keys.entry(change.row(), e.getKey()));
            if (!Objects.equals(value, e.getValue().orElse(null))) {
                return false;
            }
        }
        if (onlyAdds(change)) {
            store.space.require(0);
        }
        Map<Bytes, Bytes> counters = new HashMap<>();
        change.counters().forEach((counter, amount) -> {
            Bytes key = keys.counter(counter);
            counters.put(key, encode(decode(batch.find(key)) + amount));
        });
        counters.forEach(batch::put);
        change.values().forEach((cell, value) -> {
            Bytes key = keys.entry(change.row(), cell);
            value.ifPresentOrElse(v -> batch.put(key, v), () -> batch.remove(key));
        });
        return true;
    }

    /**
     * Returns whether a change only adds data to the table and removes nothing. On a full disk only such changes are
     * rejected, because deletions and garbage collection must continue. The latter adds fences, and attributes that
     * release shared blobs.
     */
    static boolean onlyAdds(RowCompareAndSet change) {
        long growth = 0;
        for (Map.Entry<CellAddress, Optional<Bytes>> e : change.values().entrySet()) {
            if (e.getValue().isEmpty()) {
                return false;
            }
            Optional<Bytes> old = change.expected().getOrDefault(e.getKey(), Optional.empty());
            growth += e.getValue().get().size() - old.map(Bytes::size).orElse(-1);
        }
        return growth > 0
                && !change.values().keySet().stream()
                        .allMatch(cell ->
                                cell.section() == TableSection.GARBAGE || cell.section() == TableSection.ATTRIBUTES);
    }

    @Override
    public CompletableFuture<Boolean> seal(TableSection section) {
        return store.commit(batch -> {
            if (isSealed(batch)) {
                return true;
            }
            if (batch.hasAny(keys.entry(Bytes.EMPTY, new CellAddress(section)), keys.sectionEnd(section))) {
                return false;
            }
            batch.put(keys.table(), SEALED);
            return true;
        });
    }

    @Override
    public CompletableFuture<Map<String, Long>> counters() {
        return store.readers.run(() -> {
            requireTable(store.db.find(keys.table()));
            Map<String, Long> counters = new TreeMap<>();
            store.db.scan(keys.counters(), keys.countersEnd(), (key, value) -> {
                counters.put(keys.counterName(key), decode(value));
                return true;
            });
            return counters;
        });
    }

    static Bytes encode(long number) {
        return new Encoder().u64(number).toBytes();
    }

    private static long decode(@Nullable Bytes value) {
        return value == null ? 0 : new Decoder(value).u64();
    }
}
