package io.spirula.rgw.store.rados;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.omap.ShardState;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which loads split a shard that is too small to be split for its size. */
class ShardLoadTrackerTest extends TableSimulation {
    private static final int SHARD_BYTES = 8 << 20;

    private final Random random = new Random(1);
    private Gateway gateway = new Gateway(random, SETTINGS.withShardBytes(SHARD_BYTES));

    private static Bytes row(int number) {
        return Bytes.of(HexFormat.of().toHexDigits(number));
    }

    private CompletableFuture<Boolean> put(int number) {
        return gateway.table.commit(new RowCompareAndSet(row(number)).put(CURRENT, Bytes.of("value")));
    }

    /** Creates a table with an entry of the given size. */
    private void create(int bytes) {
        get(new RadosTableLifecycle(gateway.access, TABLE).create());
        get(gateway.table.commit(new RowCompareAndSet(Bytes.of("large")).put(BODY, Bytes.zeros(bytes))));
    }

    /** Makes 12,000 changes, which take several periods, and returns the first rows of all shards but the first one. */
    private List<Bytes> load(int clients, IntSupplier rows) {
        Set<Bytes> written = new TreeSet<>();
        long start = reactor.clock().nanoTime();
        get(AsyncLoop.each(Collections.nCopies(12_000, 0), clients, x -> {
            int number = rows.getAsInt();
            written.add(row(number));
            return put(number);
        }));
        assertThat(Duration.ofNanos(reactor.clock().nanoTime() - start))
                .isGreaterThan(SETTINGS.loadPeriod().multipliedBy(3));
        settle();
        assertThat(rows(gateway.table, TableSection.CURRENT)).isEqualTo(List.copyOf(written));
        return objects.values().stream()
                .flatMap(omap -> Stream.ofNullable(state(omap).next()))
                .map(ShardState.ShardRef::row)
                .toList();
    }

    @Test
    void aBusyShardIsSplitInTheMiddleOfItsChanges() {
        create(SHARD_BYTES / 4);

        assertThat(load(96, () -> random.nextInt(1000)))
                .isNotEmpty()
                .anyMatch(row -> row.compareTo(row(250)) > 0 && row.compareTo(row(750)) < 0);
    }

    @Test
    void fewClientsSplitNothing() {
        create(SHARD_BYTES / 4);

        assertThat(load(16, () -> random.nextInt(1000))).isEmpty();
    }

    @Test
    void fewClientsOnEachOfManyReactorsSplitAShard() {
        gateway = new Gateway(random, SETTINGS.withShardBytes(SHARD_BYTES).withReactors(8));
        create(SHARD_BYTES / 4);

        assertThat(load(16, () -> random.nextInt(1000))).isNotEmpty();
    }

    @Test
    void ascendingKeysSplitNothing() {
        create(SHARD_BYTES / 4);
        int[] next = {0};

        assertThat(load(96, () -> next[0]++)).isEmpty();
    }
}
