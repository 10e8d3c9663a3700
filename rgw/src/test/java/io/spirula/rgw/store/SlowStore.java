package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Uuid;
import io.spirula.rgw.store.Table.Page;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A store in memory whose calls wait while a test holds them. */
public final class SlowStore implements GatewayStore {

    private final GatewayStore store;
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    /** True while reads and writes of blobs wait. */
    public boolean holdsBlobs;
    /** True while removals of pieces wait. */
    public boolean holdsRemovals;

    /** True while changes of rows wait. */
    public boolean holdsChanges;

    /** The rows whose changes fail for lack of space. */
    public Predicate<Bytes> isFullFor = row -> false;

    /** The changes that are applied and then sent again, as after a lost reply that the store has forgotten. */
    public Predicate<RowCompareAndSet> isRepeated = change -> false;

    /** The rows whose reads wait. */
    public Predicate<Bytes> holdsReads = row -> false;

    /** The rows whose reads fail. */
    public Predicate<Bytes> failsReads = row -> false;

    /** True while pages that have been read wait. */
    public boolean holdsPages;
    /** True while scans fail. */
    public boolean failsPages;
    /** The number of scans so far. */
    public int scans;
    /** The places to which blobs were written, in order. */
    public final List<String> places = new ArrayList<>();

    /** The blobs that cannot be read or removed. */
    public Predicate<String> isDamaged = id -> false;

    /** True while the answers about counters wait. They are as old as the question. */
    public boolean holdsCounters;

    /** Runs before each access to an entry or a blob. The argument is true if the call changes a table. */
    public Consumer<Boolean> beforeCall = commits -> {};

    /** Runs before each scan of a table. */
    public Consumer<TableSection> beforeScan = section -> {};

    /** The cluster that this store claims to be in. */
    public Optional<Uuid> cluster = Optional.empty();

    public boolean isWritable = true;

    /** Whether the store claims to be the directory of a standalone gateway. */
    public boolean isLocal;

    public SlowStore(GatewayStore store) {
        this.store = store;
    }

    /** Returns the number of calls that wait. */
    public int waiting() {
        return waiting.size();
    }

    /** Carries out the call that has waited longest. */
    public void releaseOne() {
        waiting.remove().run();
    }

    /** Carries out all calls, and holds none from now on. */
    public void release() {
        holdsBlobs = false;
        holdsRemovals = false;
        holdsChanges = false;
        holdsCounters = false;
        holdsPages = false;
        holdsReads = row -> false;
        while (!waiting.isEmpty()) {
            releaseOne();
        }
    }

    private static <T> CompletableFuture<T> damaged() {
        return CompletableFuture.failedFuture(new StoreException("the blob is damaged"));
    }

    private <T> CompletableFuture<T> scanned(TableSection section, Supplier<CompletableFuture<T>> scan) {
        beforeCall.accept(false);
        beforeScan.accept(section);
        scans++;
        CompletableFuture<T> page = scan.get();
        return call(
                holdsPages, () -> failsPages ? CompletableFuture.failedFuture(new StoreException("no reply")) : page);
    }

    private <T> CompletableFuture<T> call(boolean held, Supplier<CompletableFuture<T>> call) {
        if (!held) {
            return call.get();
        }
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        waiting.add(() -> turn.complete(true));
        return turn.thenCompose(x -> call.get());
    }

    @Override
    public CompletableFuture<Void> createTable(String name) {
        return store.createTable(name);
    }

    @Override
    public CompletableFuture<Void> dropTable(String name) {
        return store.dropTable(name);
    }

    @Override
    public Table table(String name) {
        Table table = store.table(name);
        return new Table() {
            @Override
            public CompletableFuture<Map<CellAddress, Bytes>> read(Bytes row, Collection<CellAddress> cells) {
                beforeCall.accept(false);
                return failsReads.test(row)
                        ? CompletableFuture.failedFuture(new StoreException("no reply"))
                        : call(holdsReads.test(row), () -> table.read(row, cells));
            }

            @Override
            public CompletableFuture<Page> scan(TableSection section, Bytes fromRow, Bytes fromColumn, int max) {
                return scanned(section, () -> table.scan(section, fromRow, fromColumn, max));
            }

            @Override
            public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
                beforeCall.accept(true);
                if (isRepeated.test(change)) {
                    return table.commit(change).thenCompose(_ -> table.commit(change));
                }
                return isFullFor.test(change.row())
                        ? CompletableFuture.failedFuture(new StoreException.Full("the pool is full"))
                        : call(holdsChanges, () -> table.commit(change));
            }

            @Override
            public CompletableFuture<VersionPage> scanVersions(Bytes fromRow, Bytes fromColumn, int max) {
                scans++; // It reads two sections.
                return scanned(TableSection.VERSION, () -> table.scanVersions(fromRow, fromColumn, max));
            }

            @Override
            public CompletableFuture<Boolean> seal(TableSection section) {
                beforeCall.accept(true);
                return table.seal(section);
            }

            @Override
            public CompletableFuture<Map<String, Long>> counters() {
                CompletableFuture<Map<String, Long>> answer = table.counters();
                return call(holdsCounters, () -> answer);
            }
        };
    }

    @Override
    public BlobStore blobs(String place) {
        BlobStore blobs = store.blobs(place);
        return new BlobStore() {
            @Override
            public CompletableFuture<Void> write(String id, long index, Bytes data) {
                beforeCall.accept(false);
                places.add(place);
                return call(holdsBlobs, () -> blobs.write(id, index, data));
            }

            @Override
            public CompletableFuture<Bytes> read(String id, long index, int offset, int length) {
                beforeCall.accept(false);
                return isDamaged.test(id) ? damaged() : call(holdsBlobs, () -> blobs.read(id, index, offset, length));
            }

            @Override
            public CompletableFuture<Void> remove(String id, long first, long end) {
                beforeCall.accept(false);
                return isDamaged.test(id) ? damaged() : call(holdsRemovals, () -> blobs.remove(id, first, end));
            }
        };
    }

    @Override
    public CompletableFuture<Void> checkWritable() {
        return isWritable ? store.checkWritable() : CompletableFuture.failedFuture(new StoreException("read-only"));
    }

    @Override
    public Map<String, Integer> blobsInRemoval() {
        return store.blobsInRemoval();
    }

    @Override
    public CacheInvalidationChannel notices() {
        return store.notices();
    }

    @Override
    public boolean isLocal() {
        return isLocal;
    }

    @Override
    public Optional<Uuid> cluster() {
        return cluster;
    }

    @Override
    public void close() {
        store.close();
    }
}
