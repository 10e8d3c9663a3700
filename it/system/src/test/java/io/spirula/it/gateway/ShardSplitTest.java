package io.spirula.it.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.it.support.Tier;
import io.spirula.librados.Rados;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import io.spirula.testing.InProcessCluster;
import io.spirula.testing.SpirulaCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests tables whose shards are split and merged while several gateways change them. */
@SpirulaCluster
@Tag(Tier.CI)
class ShardSplitTest {
    private static final String TABLE = "bucket.split";
    private static final int PARALLEL = 16;
    private static final CellAddress CURRENT = new CellAddress(TableSection.CURRENT);
    private static final CellAddress BODY = new CellAddress(TableSection.BODY);
    private static final RadosStoreSettings SMALL_SHARDS =
            RadosStoreSettings.DEFAULT.withShardBytes(100 << 10).withTakeover(Duration.ofMillis(100));

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(1, TimeUnit.MINUTES);
    }

    /** Creates objects in a table, several at a time, until it is stopped or its client ends. */
    private static final class Writer {
        final Set<Bytes> confirmed = new ConcurrentSkipListSet<>();
        final Queue<String> failures = new ConcurrentLinkedQueue<>();
        private final Table table;
        private final Random random;
        private final Semaphore slots = new Semaphore(PARALLEL);

        Writer(Table table, long seed) {
            this.table = table;
            random = new Random(seed);
        }

        /** Starts a commit when fewer than {@link #PARALLEL} are in progress. */
        void create() throws Exception {
            Bytes row = Bytes.of("photos/" + Long.toHexString(random.nextLong()) + ".jpg");
            assertThat(slots.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
            RowCompareAndSet change = new RowCompareAndSet(row)
                    .expect(CURRENT, null)
                    .put(CURRENT, row)
                    .put(BODY, Bytes.zeros(random.nextInt(300)))
                    .add("objects", 1)
                    .add("bytes", row.size());
            Futures.whenDone(table.commit(change), (done, error) -> {
                if (error == null && done) {
                    confirmed.add(row);
                } else {
                    failures.add(error == null ? row + " existed" : error.toString());
                }
                slots.release();
            });
        }

        void remove(Bytes row) throws Exception {
            assertThat(slots.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
            RowCompareAndSet change = new RowCompareAndSet(row)
                    .expect(CURRENT, row)
                    .remove(CURRENT)
                    .remove(BODY)
                    .add("objects", -1)
                    .add("bytes", -row.size());
            Futures.whenDone(table.commit(change), (done, error) -> {
                if (error != null || !done) {
                    failures.add(error == null ? row + " was missing" : error.toString());
                }
                slots.release();
            });
        }

        void finish() throws Exception {
            assertThat(slots.tryAcquire(PARALLEL, 1, TimeUnit.MINUTES)).isTrue();
            slots.release(PARALLEL);
        }
    }

    private static List<Bytes> rows(Table table, TableSection section) throws Exception {
        List<Bytes> rows = new ArrayList<>();
        Bytes from = Bytes.EMPTY;
        while (true) {
            Table.Page page = get(table.scan(section, from, Bytes.EMPTY, 77));
            page.entries().forEach(e -> rows.add(e.row()));
            if (!page.more()) {
                return rows;
            }
            from = Bytes.concat(List.of(rows.getLast(), Bytes.zeros(1)));
        }
    }

    private static long shards(Rados rados) {
        return rados.ioCtx("default.rgw.buckets.index")
                .objects()
                .filter(object -> object.name().startsWith(Bytes.of("table." + TABLE)))
                .count();
    }

    @Test
    void gatewaysSplitATableWhileAllChangeItAndOneAfterTheOtherDies(InProcessCluster cluster) throws Exception {
        try (StoreClient client = new StoreClient(cluster.client());
                GatewayStore store = client.open(SMALL_SHARDS)) {
            get(store.createTable(TABLE));
            Table table = store.table(TABLE);
            Writer lasting = new Writer(table, 0);
            Set<Bytes> confirmed = new HashSet<>();
            for (int round = 1; round <= 3; round++) {
                Writer mortal;
                try (StoreClient victim = new StoreClient(cluster.client())) {
                    mortal = new Writer(victim.open(SMALL_SHARDS).table(TABLE), round);
                    for (int i = 0; i < 500; i++) {
                        mortal.create();
                        lasting.create();
                    }
                    assertThat(mortal.failures).isEmpty();
                }
                confirmed.addAll(mortal.confirmed);
            }
            lasting.finish();
            assertThat(lasting.failures).isEmpty();
            confirmed.addAll(lasting.confirmed);

            List<Bytes> found = rows(table, TableSection.CURRENT);
            assertThat(found).containsAll(confirmed).isSorted().doesNotHaveDuplicates();
            assertThat(found.size() - confirmed.size()).isBetween(0, 3 * PARALLEL);
            assertThat(rows(table, TableSection.BODY)).isEqualTo(found);
            assertThat(get(table.counters()))
                    .containsEntry("objects", (long) found.size())
                    .containsEntry(
                            "bytes", found.stream().mapToLong(Bytes::size).sum());
            long shards = shards(client.rados);
            assertThat(shards).isGreaterThan(10);

            for (Bytes row : found) {
                lasting.remove(row);
            }
            lasting.finish();
            assertThat(lasting.failures).isEmpty();
            assertThat(rows(table, TableSection.BODY)).isEmpty();
            assertThat(get(table.counters())).containsEntry("objects", 0L).containsEntry("bytes", 0L);
            assertThat(shards(client.rados)).isLessThan(shards / 2);

            get(store.dropTable(TABLE));
            assertThat(shards(client.rados)).isZero();
        }
    }
}
