package io.spirula.simulator.zones;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.rgw.store.AttributeChange;
import io.spirula.rgw.store.BlobAttributes;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.CacheInvalidationChannel;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Summarized;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.Table.Page;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.VersionPage;
import io.spirula.simulator.SimHost;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Wraps a zone's store to inject faults. Each call is delayed, and is lost if the gateway crashes first. While the
 * zone's store is flaky, some calls fail before or after they take effect.
 */
record FaultInjectingZoneStore(GatewayStore store, SimZone zone, SimHost host, RandomGenerator random)
        implements GatewayStore {
    private static final int MAX_DELAY_MICROS = 4_000;

    private <T> CompletableFuture<T> call(boolean needsSpace, Supplier<CompletableFuture<T>> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        later(() -> {
            if (needsSpace && zone.isFull) {
                result.completeExceptionally(new StoreException.Full("the pool is full"));
            } else if (fails()) {
                result.completeExceptionally(new StoreException("the store did not answer"));
            } else {
                Futures.whenDone(
                        call.get(),
                        (value, error) -> later(() -> {
                            if (error != null || fails()) {
                                result.completeExceptionally(
                                        error != null ? error : new StoreException("the store's answer was lost"));
                            } else {
                                result.complete(value);
                            }
                        }));
            }
        });
        return result;
    }

    private boolean fails() {
        return zone.isFlaky && random.nextInt(20) == 0;
    }

    private void later(Runnable task) {
        // Some calls are very slow while the store is flaky, so that others overtake them.
        int most = zone.isFlaky && random.nextInt(10) == 0 ? 100 * MAX_DELAY_MICROS : MAX_DELAY_MICROS;
        host.schedule(Duration.ofNanos(1000L * random.nextInt(most)), task);
    }

    @Override
    public CompletableFuture<Void> createTable(String name) {
        return call(true, () -> store.createTable(name));
    }

    @Override
    public CompletableFuture<Void> dropTable(String name) {
        return call(false, () -> store.dropTable(name));
    }

    @Override
    public Table table(String name) {
        Table table = store.table(name);
        return new Table() {
            @Override
            public CompletableFuture<Map<CellAddress, Bytes>> read(Bytes row, Collection<CellAddress> cells) {
                return call(false, () -> table.read(row, cells));
            }

            @Override
            public CompletableFuture<Page> scan(TableSection section, Bytes fromRow, Bytes fromColumn, int max) {
                return call(false, () -> table.scan(section, fromRow, fromColumn, Math.min(max, zone.pageEntries)));
            }

            @Override
            public CompletableFuture<Page> scanUpTo(
                    TableSection section, Bytes fromRow, Bytes fromColumn, Bytes lastRow, int max) {
                return call(false, () -> table.scanUpTo(section, fromRow, fromColumn, lastRow, max));
            }

            @Override
            public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
                return call(
                        change.putsValues(),
                        () -> table.commit(change).whenComplete((_, _) -> zone.afterCommit.accept(change)));
            }

            @Override
            public CompletableFuture<VersionPage> scanVersions(Bytes fromRow, Bytes fromColumn, int max) {
                return call(false, () -> table.scanVersions(fromRow, fromColumn, Math.min(max, zone.pageEntries)));
            }

            @Override
            public CompletableFuture<Boolean> seal(TableSection section) {
                return call(false, () -> table.seal(section));
            }

            @Override
            public CompletableFuture<Map<String, Long>> counters() {
                return call(false, table::counters);
            }

            @Override
            public CompletableFuture<Summarized<Map<String, Long>>> recentCounters() {
                return call(false, table::recentCounters);
            }

            @Override
            public CompletableFuture<Summarized<Page>> scanSparse(ScanPosition from, int max) {
                return call(false, () -> table.scanSparse(from, Math.min(max, zone.pageEntries)));
            }

            @Override
            public CompletableFuture<Void> flushSummary() {
                return call(false, table::flushSummary);
            }
        };
    }

    @Override
    public BlobStore blobs(String place) {
        BlobStore blobs = store.blobs(place);
        return new BlobStore() {
            @Override
            public CompletableFuture<Void> write(String id, long index, Bytes data) {
                return write(id, index, data, Map.of());
            }

            @Override
            public CompletableFuture<Void> write(String id, long index, Bytes data, Map<String, Bytes> attributes) {
                return call(true, () -> {
                    zone.blobs.computeIfAbsent(id, _ -> new TreeSet<>()).add(index);
                    return blobs.write(id, index, data, attributes);
                });
            }

            @Override
            public CompletableFuture<Bytes> read(String id, long index, int offset, int length) {
                return call(false, () -> blobs.read(id, index, offset, length));
            }

            @Override
            public CompletableFuture<Void> remove(String id, long first, long end) {
                return call(false, () -> blobs.remove(id, first, end).thenRun(() -> forget(id, first, end)));
            }
        };
    }

    private void forget(String id, long first, long end) {
        zone.blobs.computeIfPresent(id, (_, pieces) -> {
            pieces.subSet(first, Math.max(first, end)).clear();
            return pieces.isEmpty() ? null : pieces;
        });
    }

    @Override
    public BlobAttributes attributes() {
        if (store.repair().isEmpty()) {
            return GatewayStore.super.attributes();
        }
        BlobAttributes blobs = store.attributes();
        return new BlobAttributes() {
            @Override
            public CompletableFuture<Map<String, Bytes>> attributes(String place, String id) {
                return call(false, () -> blobs.attributes(place, id));
            }

            @Override
            public CompletableFuture<Boolean> changeAttributes(String place, String id, AttributeChange change) {
                return call(false, () -> blobs.changeAttributes(place, id, change));
            }

            @Override
            public CompletableFuture<Boolean> removeFirstPiece(String place, String id, Map<String, Bytes> expected) {
                return call(
                        false,
                        () -> blobs.removeFirstPiece(place, id, expected).thenApply(isGone -> {
                            forget(id, 0, isGone ? 1 : 0);
                            return isGone;
                        }));
            }
        };
    }

    @Override
    public Optional<StoreRepair> repair() {
        return store.repair(); // The heads of journals get no faults.
    }

    @Override
    public boolean keepsPacks() {
        return store.keepsPacks();
    }

    @Override
    public boolean isLocal() {
        return zone.isLocal;
    }

    @Override
    public boolean isSamePool(String place, String other) {
        return store.isSamePool(place, other);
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
    public void close() {
        store.close();
    }
}
