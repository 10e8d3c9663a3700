package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.PgId;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests an OSD whose process runs, but whose disk does not answer. */
@Tag(Tier.CI)
class HangingDiskTest {
    /** osd_op_thread_timeout, osd_heartbeat_grace, and the time for heartbeats, checks and messages. */
    private static final Duration UNTIL_DOWN = Duration.ofSeconds(15 + 20 + 10);

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final Simulation simulation = new Simulation(7);
    private final SimCluster cluster = new SimCluster(simulation, 4, new TreeMap<>());
    private final CompletableFuture<Rados> connected =
            cluster.client(new SimHost(simulation, "client")).connectAsync();
    private AsyncIoCtx io;
    private SimOsd primary = cluster.osds().getFirst();

    @BeforeEach
    void makeAPool() {
        await("it is clean", cluster::isClean, PATIENCE);
        AsyncRados client = await(connected).async();
        await(client.monCommand("{\"prefix\":\"osd pool create\",\"pool\":\"p\",\"pg_num\":1}"))
                .orThrow();
        IoCtx pool = await(client.ioCtx("p"));
        io = pool.async();
        await("the pool is clean", cluster::isClean, PATIENCE);
        await(write("before"));
        simulation.runFor(Duration.ofSeconds(30)); // By now, all OSDs have received heartbeats from each other.
        await(write("awake")); // An idle disk would get more time.
        PgId pg = new PgId(pool.poolId(), 0);
        primary = cluster.osds().get(cluster.osdMap().pgToUpActing(pg).actingPrimary());
    }

    private void await(String what, BooleanSupplier condition, Duration most) {
        assertThat(simulation.runUntil(condition, most))
                .as(() -> what + ": " + cluster.state())
                .isTrue();
    }

    private <T> T await(CompletableFuture<T> future) {
        return simulation.await(future, PATIENCE);
    }

    private CompletableFuture<?> write(String data) {
        return io.writeFull(Bytes.of("o"), Bytes.of(data));
    }

    private boolean isUp() {
        return cluster.osdMap().isUp(primary.id());
    }

    @Test
    void theOsdIsDownUntilTheDiskAnswersAgain() {
        primary.disk().hang();
        CompletableFuture<?> written = write("after");
        await("it is down", () -> !isUp(), UNTIL_DOWN);
        await(written);
        simulation.runFor(Duration.ofSeconds(60));
        assertThat(isUp()).isFalse();
        primary.disk().answerAgain();
        await("it is back", () -> isUp() && cluster.isClean(), PATIENCE);
        assertThat(await(io.read(Bytes.of("o"), 0, 0)).utf8()).isEqualTo("after");
    }

    @Test
    void anOsdWhoseDiskAnswersInTimeStaysUp() {
        for (int round = 0; round < 5; round++) {
            primary.disk().hang();
            CompletableFuture<?> written = write("round " + round);
            simulation.runFor(Duration.ofSeconds(14));
            primary.disk().answerAgain();
            await(written);
            simulation.runFor(Duration.ofSeconds(1));
            assertThat(isUp()).as("round %d", round).isTrue();
        }
    }

    @Test
    void anOsdWhoseProcessWasStoppedDoesNotTakeThatForAHangingDisk() {
        primary.disk().hang();
        CompletableFuture<?> written = write("after");
        simulation.runFor(Duration.ofSeconds(1));
        primary.host().stall(Duration.ofSeconds(200));
        simulation.runFor(Duration.ofSeconds(200));
        primary.disk().answerAgain();
        await(written);
        await("it is back", () -> isUp() && cluster.isClean(), PATIENCE);
    }

    @Test
    void theOsdStopsIfTheDiskNeverAnswers() {
        primary.disk().hang();
        CompletableFuture<?> written = write("after");
        simulation.runFor(Duration.ofSeconds(149));
        assertThat(written).isCompleted();
        assertThatThrownBy(() -> simulation.runFor(Duration.ofSeconds(5)))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("osd." + primary.id())
                .hasMessageContaining("osd_op_thread_suicide_timeout");
    }
}
