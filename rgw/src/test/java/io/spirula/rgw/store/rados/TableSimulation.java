package io.spirula.rgw.store.rados;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.VirtualReactor;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/**
 * Gateways that change one table in virtual time, and what is known of its contents. Each change is made by a random
 * client, so a test with another seed is another course of events.
 */
abstract class TableSimulation {
    private static final int RUNS = 100;
    static final String TABLE = "bucket.1";
    static final CellAddress CURRENT = new CellAddress(TableSection.CURRENT);
    static final CellAddress BODY = new CellAddress(TableSection.BODY);
    static final RadosStoreSettings SETTINGS =
            new RadosStoreSettings(Duration.ofSeconds(60), 20 << 10, Duration.ofMillis(200), Duration.ofMillis(100));

    static LongStream seeds() {
        Long only = Long.getLong("spirula.seed");
        return only == null ? LongStream.range(0, Long.getLong("spirula.runs", RUNS)) : LongStream.of(only);
    }

    final VirtualReactor reactor = new VirtualReactor();
    final Map<Bytes, NavigableMap<Bytes, Bytes>> objects = new HashMap<>();
    /** Rows that exist, and that no client removes at the moment. */
    final List<Bytes> confirmed = new ArrayList<>();

    final Set<Bytes> removed = new HashSet<>();
    /** The highest number that is known to have been in each of some rows that all clients increment. */
    final long[] numbers = new long[8];

    /** Ignores a call's result. A failure that is not the store's fails the test. */
    void inBackground(CompletableFuture<?> call) {
        Futures.whenDone(call, reactor, (_, error) -> {
            if (error != null && !(Futures.cause(error) instanceof StoreException)) {
                throw new AssertionError(error);
            }
        });
    }

    /** A gateway with several clients that create objects, remove them, and increment numbers. */
    final class Gateway {
        final SimulatedShardOmapStore access;
        final Resharder resharder;
        final Table table;
        final StoreRepair repair;
        final Random random;
        int clients;

        Gateway(Random random) {
            this(random, SETTINGS);
        }

        Gateway(Random random, RadosStoreSettings settings) {
            this.random = random;
            access = new SimulatedShardOmapStore(objects, reactor, random);
            resharder = new Resharder(reactor, random, settings);
            ShardMap map = new ShardMap(TABLE, access, random, settings.shardBytes());
            RadosStoreContext context = new RadosStoreContext(reactor, random, settings, resharder);
            table = new RadosTable(context, () -> map);
            repair = new RadosStoreRepair(
                    context,
                    name -> new ShardMap(TABLE, access, random, settings.shardBytes()),
                    name -> map,
                    place -> {
                        throw new AssertionError("a table needs no blobs");
                    },
                    () -> {
                        throw new AssertionError("a table needs no OSD map");
                    });
        }

        /** @param removals the share of changes that remove an object, in percent */
        void work(int changes, int removals) {
            if (changes == 0) {
                clients--;
                return;
            }
            CompletableFuture<?> change;
            if (random.nextInt(10) == 0) {
                change = increment(random.nextInt(numbers.length));
            } else if (random.nextInt(100) < removals && !confirmed.isEmpty()) {
                change = remove(confirmed.remove(random.nextInt(confirmed.size())));
            } else {
                change = create();
            }
            Futures.whenDone(change, reactor, (v, error) -> {
                // Whether a change was made is unknown after an error of the store.
                if (error != null && !(Futures.cause(error) instanceof StoreException)) {
                    throw new AssertionError("a client's change has failed", error);
                }
                work(changes - 1, removals);
            });
        }

        private Bytes value(Bytes row) {
            return Bytes.of("object " + row);
        }

        CompletableFuture<?> create() {
            Bytes row = Bytes.of(Integer.toHexString(random.nextInt()));
            RowCompareAndSet change = new RowCompareAndSet(row)
                    .expect(CURRENT, null)
                    .put(CURRENT, value(row))
                    .put(BODY, Bytes.zeros(random.nextInt(200)))
                    .add("objects", 1)
                    .add("bytes", row.size());
            return table.commit(change).thenAccept(done -> {
                assertThat(done).isTrue();
                confirmed.add(row);
            });
        }

        private CompletableFuture<?> remove(Bytes row) {
            return table.read(row, List.of(CURRENT))
                    .thenCompose(found -> {
                        assertThat(found).containsEntry(CURRENT, value(row));
                        return table.commit(new RowCompareAndSet(row)
                                .expect(CURRENT, value(row))
                                .remove(CURRENT)
                                .remove(BODY)
                                .add("objects", -1)
                                .add("bytes", -row.size()));
                    })
                    .thenAccept(done -> {
                        assertThat(done).isTrue();
                        removed.add(row);
                    });
        }

        private CompletableFuture<?> increment(int index) {
            Bytes row = Bytes.of(2 * index + " number");
            long before = numbers[index];
            return table.read(row, List.of(BODY)).thenCompose(found -> {
                Bytes old = found.get(BODY);
                long number = old == null ? 0 : Long.parseLong(old.utf8());
                assertThat(number).isGreaterThanOrEqualTo(before);
                return table.commit(new RowCompareAndSet(row)
                                .expect(BODY, old)
                                .put(BODY, Bytes.of(Long.toString(number + 1)))
                                .add("numbers", 1))
                        .thenAccept(done -> numbers[index] = Math.max(numbers[index], done ? number + 1 : 0));
            });
        }

        void start(int changes, int removals) {
            clients = 4;
            for (int i = 0; i < 4; i++) {
                work(changes, removals);
            }
        }

        void die() {
            access.die();
            resharder.close();
        }
    }

    <T> T get(CompletableFuture<T> future) {
        reactor.runUntil(Duration.ofMinutes(2), future::isDone);
        return future.join();
    }

    List<Bytes> rows(Table table, TableSection section) {
        List<Bytes> rows = new ArrayList<>();
        Bytes from = Bytes.EMPTY;
        while (true) {
            Table.Page page = get(table.scan(section, from, Bytes.EMPTY, 50));
            page.entries().forEach(e -> rows.add(e.row()));
            if (!page.more()) {
                return rows;
            }
            from = Bytes.concat(List.of(rows.getLast(), Bytes.zeros(1)));
        }
    }

    ShardState state(Bytes object) {
        return state(Objects.requireNonNull(objects.get(object)));
    }

    static ShardState state(Map<Bytes, Bytes> omap) {
        return ShardState.decode(omap.getOrDefault(OmapKeys.STATE, Bytes.EMPTY));
    }

    boolean isAnyIn(Set<ShardState.Phase> phases) {
        return objects.values().stream()
                .anyMatch(omap -> phases.contains(state(omap).phase()));
    }

    /** Compares the table, as one gateway sees it, with what is known of it. */
    void check(Gateway gateway) {
        List<Bytes> found = rows(gateway.table, TableSection.CURRENT);
        assertThat(found).isSorted().doesNotHaveDuplicates().containsAll(confirmed);
        assertThat(found).doesNotContainAnyElementsOf(removed);
        List<Bytes> bodies = rows(gateway.table, TableSection.BODY);
        bodies.removeIf(row -> row.utf8().endsWith("number"));
        assertThat(bodies).isEqualTo(found);
        assertThat(get(gateway.table.counters()))
                .containsEntry("objects", (long) found.size())
                .containsEntry("bytes", found.stream().mapToLong(Bytes::size).sum())
                .containsEntry("numbers", sumOfNumbers(gateway.table));
    }

    /** Waits until all requests that have failed are carried out. */
    void settle() {
        reactor.advance(SimulatedShardOmapStore.LATEST);
    }

    private long sumOfNumbers(Table table) {
        long sum = 0;
        for (int i = 0; i < numbers.length; i++) {
            Bytes stored =
                    get(table.read(Bytes.of(2 * i + " number"), List.of(BODY))).get(BODY);
            long number = stored == null ? 0 : Long.parseLong(stored.utf8());
            assertThat(number).isGreaterThanOrEqualTo(numbers[i]);
            sum += number;
        }
        return sum;
    }
}
