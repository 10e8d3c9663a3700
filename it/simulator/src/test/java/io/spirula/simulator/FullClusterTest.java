package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.clusterstats.PoolSpaceUsage;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.pg.PgState;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.RadosException;
import io.spirula.librados.RawOperations;
import io.spirula.librados.WriteOperation;
import io.spirula.osd.store.ObjectStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a cluster in which one OSD is much smaller than the others. */
@SuppressWarnings("NullAway.Init") // start sets the fields
class FullClusterTest extends ClusterScenario {
    private static final int MIB = 1 << 20;
    private static final long SMALL_DISK_BYTES = 20 * MIB;
    private static final Bytes DATA = Bytes.zeros(MIB / 4);

    private final SimCluster cluster = new SimCluster(simulation, 3, new TreeMap<>());
    private final SimOsd small = cluster.osds().get(2);
    private AsyncRados client;
    private AsyncIoCtx io;
    private long pool;
    private long mostUsedBytes;

    FullClusterTest() {
        super(7);
    }

    @Override
    SimCluster cluster() {
        return cluster;
    }

    private void start(String type) {
        small.contents().resize(SMALL_DISK_BYTES);
        small.aroundWrites(() -> {}, () -> {
            ObjectStore.DiskSpaceUsage usage = small.store().usage();
            mostUsedBytes = Math.max(mostUsedBytes, usage.dataBytes() + usage.omapBytes());
        });
        var connected =
                cluster.clientWithoutTimeouts(new SimHost(simulation, "client")).connectAsync();
        await("it is clean", cluster::isClean);
        client = await(connected).async();
        command("'osd erasure-code-profile set','name':'e','profile':['k=2','m=1','crush-failure-domain=osd']");
        String profile = type.equals("erasure") ? ",'erasure_code_profile':'e'" : "";
        command("'osd pool create','pool':'p','pg_num':8,'pool_type':'" + type + "'" + profile);
        var opened = await(client.ioCtx("p"));
        io = opened.async();
        pool = opened.poolId();
        await("the pool is clean", cluster::isClean);
    }

    private void command(String members) {
        await(client.monCommand("{\"prefix\":" + members.replace('\'', '"') + "}"))
                .orThrow();
    }

    private boolean has(PoolFlag flag) {
        return Objects.requireNonNull(cluster.osdMap().pool(pool)).has(flag);
    }

    private static Bytes name(int number) {
        return Bytes.of("o" + number);
    }

    /** Returns the errno of a write with FULL_TRY, or 0. */
    private CompletableFuture<Integer> attempt(int object, WriteOperation operation) {
        return RawOperations.operate(io, name(object), operation, OsdOp.FLAG_FULL_TRY)
                .handle((_, error) -> error == null
                        ? 0
                        : RadosException.of(error.getCause() == null ? error : error.getCause())
                                .errno());
    }

    private List<CompletableFuture<Void>> writeAtOnce(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> io.writeFull(name(i), DATA))
                .toList();
    }

    private static CompletableFuture<Void> all(List<CompletableFuture<Void>> writes) {
        return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new));
    }

    @ParameterizedTest
    @ValueSource(strings = {"replicated", "erasure"})
    @Tag(Tier.CI)
    void primariesWithSpaceDoNotOverrunAMemberAndWaitingWritesFollowDeletions(String type) {
        start(type);
        int count = type.equals("erasure") ? 200 : 100;
        List<CompletableFuture<Void>> writes = writeAtOnce(0, count);
        await("the pool is full", () -> has(PoolFlag.FULL));
        simulation.runFor(Duration.ofSeconds(5));
        assertThat(all(writes)).isNotDone();

        List<Integer> stored = IntStream.range(0, count)
                .filter(i -> writes.get(i).isDone())
                .boxed()
                .toList();
        stored.forEach(i ->
                assertThat(await(attempt(i, new WriteOperation().remove()))).isZero());

        await(all(writes));
        assertThat(mostUsedBytes).isBetween(SMALL_DISK_BYTES * 95 / 100, SMALL_DISK_BYTES);
    }

    /** Large pushes stop fitting before the OSD is full. Small ones are many at a time. */
    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    @Tag(Tier.CI)
    void recoveryStopsAtAFullOsdAndContinuesWhenItHasSpace(int objectsInAPush) {
        start("replicated");
        command("'config set','who':'osd','name':'osd_max_push_objects','value':'" + objectsInAPush + "'");
        command("'osd set','key':'noout'");
        small.crash();
        await("it is down", () -> cluster.osdMap().isDown(small.id()));
        await(all(writeAtOnce(0, 120)));

        small.restart();
        await("recovery stops", () -> cluster.pgMap().count(state -> (state & PgState.RECOVERY_TOOFULL) != 0) > 0);
        simulation.runFor(Duration.ofMinutes(1));
        assertThat(mostUsedBytes).isLessThan(SMALL_DISK_BYTES);

        small.contents().resize(SimOsd.DISK_BYTES);
        await("it is clean", cluster::isClean);
    }

    private PoolSpaceUsage space() {
        return PoolSpaceUsage.of(
                cluster.osdMap(),
                Objects.requireNonNull(cluster.osdMap().pool(pool)),
                cluster.pgMap().pool(pool),
                cluster.pgMap().poolSpace(pool),
                cluster.pgMap().osds());
    }

    @Test
    void aSparseObjectCountsWithWhatWasWritten() {
        start("replicated");
        await(attempt(
                0,
                new WriteOperation()
                        .write(64 * MIB, Bytes.zeros(1000))
                        .setOmap(Map.of(Bytes.of("k"), Bytes.zeros(99)))));
        simulation.runFor(Duration.ofSeconds(15));

        assertThat(space().storedData()).isEqualTo(1000);
        assertThat(space().storedOmap()).isEqualTo(100);
        assertThat(space().used()).isEqualTo(3 * (4096 + 100));
    }

    @Test
    void omapsReachAQuotaAndCanBeRemovedThen() {
        start("replicated");
        command("'osd pool set-quota','pool':'p','field':'max_bytes','val':'1M'");
        List<Bytes> keys = new ArrayList<>();
        int errno = 0;
        while (errno == 0 && keys.size() < 40) {
            keys.add(name(keys.size()));
            errno = await(attempt(0, new WriteOperation().setOmap(Map.of(keys.getLast(), DATA))));
            simulation.runFor(Duration.ofSeconds(2));
        }
        assertThat(errno).isEqualTo(Errno.EDQUOT);

        assertThat(await(attempt(0, new WriteOperation().removeOmap(keys)))).isZero();
        await("the pool has space", () -> !has(PoolFlag.FULL));
    }

    @ParameterizedTest
    @ValueSource(strings = {"replicated", "erasure"})
    @Tag(Tier.CI)
    void objectsCanBeReplacedByShorterOnesWithoutLimitInAFullPool(String type) {
        start(type);
        await(io.writeFull(name(0), Bytes.zeros(MIB)));
        command("'osd pool set-quota','pool':'p','field':'max_bytes','val':'1000'");
        await("the pool is full", () -> has(PoolFlag.FULL));
        simulation.runFor(Duration.ofSeconds(5));

        for (int i = 1; i <= 8; i++) {
            assertThat(await(attempt(0, new WriteOperation().writeFull(Bytes.zeros(MIB - 10_000 * i)))))
                    .as("write %d", i)
                    .isZero();
        }
        assertThat(await(attempt(0, new WriteOperation().writeFull(Bytes.zeros(MIB)))))
                .isNotZero();
    }
}
