package io.spirula.rgw.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.store.CacheCounters;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CachedTableTest {
    private static final Bytes ROW = Bytes.of("buckets");
    private static final CellAddress PHOTOS = new CellAddress(TableSection.BUCKET, Bytes.of("photos"));
    private static final Bytes OLD = Bytes.of("private");
    private static final Bytes NEW = Bytes.of("public");

    private final MemoryStore store = new MemoryStore();
    private final LocalCacheInvalidationChannel notices = new LocalCacheInvalidationChannel();
    private final CacheCounters counters = new CacheCounters();
    private long seconds;
    private boolean isCurrent = true;
    private int reads;
    /** Completes reads that a test delays; they have seen the values of their beginning. */
    private CompletableFuture<Boolean> delay = CompletableFuture.completedFuture(true);

    private final CachedTable table = table();
    private final CachedTable ofOtherGateway = table();

    @BeforeEach
    void prepare() {
        store.createTable("root").join();
        table.enableCache(32 << 20);
        ofOtherGateway.enableCache(32 << 20);
        table.commit(new RowCompareAndSet(ROW).expect(PHOTOS, null).put(PHOTOS, OLD))
                .join();
    }

    private CachedTable table() {
        CacheInvalidationChannel unreliable = new CacheInvalidationChannel() {
            @Override
            public Subscription subscribe(Consumer<Bytes> receiver) {
                notices.subscribe(receiver);
                return () -> isCurrent;
            }

            @Override
            public CompletableFuture<Void> send(Bytes notice) {
                return notices.send(notice);
            }
        };
        Clock clock = new Clock() {
            @Override
            public Instant now() {
                return Instant.ofEpochSecond(seconds);
            }

            @Override
            public long nanoTime() {
                return seconds * 1_000_000_000;
            }
        };
        return new CachedTable(new Stored(store.table("root")), unreliable, clock, counters, (row, cell) -> false);
    }

    private final class Stored implements Table {
        private final Table table;

        Stored(Table table) {
            this.table = table;
        }

        @Override
        public CompletableFuture<Map<CellAddress, Bytes>> read(Bytes row, Collection<CellAddress> cells) {
            reads++;
            Map<CellAddress, Bytes> found = table.read(row, cells).join();
            return delay.thenApply(x -> found);
        }

        @Override
        public CompletableFuture<Page> scan(TableSection section, Bytes fromRow, Bytes fromColumn, int max) {
            return table.scan(section, fromRow, fromColumn, max);
        }

        @Override
        public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
            return table.commit(change);
        }

        @Override
        public CompletableFuture<VersionPage> scanVersions(Bytes fromRow, Bytes fromColumn, int max) {
            return table.scanVersions(fromRow, fromColumn, max);
        }

        @Override
        public CompletableFuture<Boolean> seal(TableSection section) {
            return table.seal(section);
        }

        @Override
        public CompletableFuture<Map<String, Long>> counters() {
            return table.counters();
        }
    }

    private static Bytes read(Table from) {
        return from.read(ROW, List.of(PHOTOS)).join().getOrDefault(PHOTOS, Bytes.EMPTY);
    }

    @Test
    void readsTheStoreOnceInAMinute() {
        assertThat(read(table)).isEqualTo(OLD);
        assertThat(read(table)).isEqualTo(OLD);
        assertThat(reads).isEqualTo(1);

        seconds = 61;
        assertThat(read(table)).isEqualTo(OLD);
        assertThat(reads).isEqualTo(2);
    }

    @Test
    void seesTheChangesOfOtherGateways() {
        read(table);
        ofOtherGateway.commit(new RowCompareAndSet(ROW).put(PHOTOS, NEW)).join();
        assertThat(read(table)).isEqualTo(NEW);

        ofOtherGateway.commit(new RowCompareAndSet(ROW).remove(PHOTOS)).join();
        assertThat(read(table)).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void aBucketDisappearsForAllGatewaysAtOnce() {
        List<Bytes> seen = new ArrayList<>(List.of(read(table)));
        Table observed = new WriteForwardingTable(store.table("root"), change -> {
            seen.add(read(table));
            return store.table("root").commit(change).whenComplete((held, error) -> seen.add(read(table)));
        });

        new CachedTable(observed, notices, new VirtualReactor().clock(), counters, (row, cell) -> false)
                .commit(new RowCompareAndSet(ROW).remove(PHOTOS, OLD))
                .join();

        assertThat(seen).containsExactly(OLD, OLD, Bytes.EMPTY);
    }

    @Test
    void doesNotRememberWhatWasReadDuringAChange() {
        delay = new CompletableFuture<>();
        CompletableFuture<Map<CellAddress, Bytes>> reading = table.read(ROW, List.of(PHOTOS));
        ofOtherGateway.commit(new RowCompareAndSet(ROW).put(PHOTOS, NEW)).join();
        delay.complete(true);

        assertThat(reading.join()).containsEntry(PHOTOS, OLD);
        assertThat(read(table)).isEqualTo(NEW);
    }

    @Test
    void readsAgainWhatWasNotAsExpected() {
        read(table);
        store.table("root").commit(new RowCompareAndSet(ROW).put(PHOTOS, NEW)).join(); // without a notice

        assertThat(table.commit(new RowCompareAndSet(ROW).expect(PHOTOS, OLD).remove(PHOTOS))
                        .join())
                .isFalse();
        assertThat(read(table)).isEqualTo(NEW);
    }

    @Test
    void readsTheStoreWhileNoticesMayBeMissing() {
        read(table);
        store.table("root").commit(new RowCompareAndSet(ROW).put(PHOTOS, NEW)).join();

        isCurrent = false;
        assertThat(read(table)).isEqualTo(NEW);

        notices.send(Bytes.EMPTY).join();
        isCurrent = true;
        assertThat(read(table)).isEqualTo(NEW);
    }

    @Test
    void anExpiredValueCountsAsAMiss() {
        table.read(ROW, List.of(PHOTOS)).join();
        table.read(ROW, List.of(PHOTOS)).join();
        seconds += 61;
        table.read(ROW, List.of(PHOTOS)).join();

        assertThat(List.of(counters.hits(), counters.misses())).containsExactly(1L, 2L);
    }
}
