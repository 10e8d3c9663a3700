package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.pg.OsdPgLog;
import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.message.pg.OsdRepOpReply;
import io.spirula.common.types.PgId;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.simulator.check.ReplicaComparison;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that OSDs recover from a lost session with a message on its way, although no map begins a new interval. */
class LostSessionTest {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final Simulation simulation = new Simulation(4);
    private final SimCluster cluster = new SimCluster(simulation, 3, new TreeMap<>());
    private final CompletableFuture<Rados> connected =
            cluster.client(new SimHost(simulation, "client")).connectAsync();
    private AsyncIoCtx io;
    private PgId pg = new PgId(0, 0);
    private int lost;

    @BeforeEach
    void makeAPool() {
        await("it is clean", cluster::isClean);
        command("{\"prefix\":\"osd pool create\",\"pool\":\"p\",\"pg_num\":1}");
        IoCtx pool = await(await(connected).async().ioCtx("p"));
        io = pool.async();
        pg = new PgId(pool.poolId(), 0);
        await("the pool is clean", cluster::isClean);
        await(write("o", "before"));
    }

    private void await(String what, BooleanSupplier condition) {
        assertThat(simulation.runUntil(condition, PATIENCE))
                .as(() -> what + ": " + cluster.state())
                .isTrue();
    }

    private <T> T await(CompletableFuture<T> future) {
        return simulation.await(future, PATIENCE);
    }

    private void command(String json) {
        await(await(connected).async().monCommand(json)).orThrow();
    }

    private CompletableFuture<?> write(String object, String data) {
        return io.writeFull(Bytes.of(object), Bytes.of(data));
    }

    private void lose(Predicate<Message> which) {
        lose(which, cluster.osds());
    }

    /** Loses the first message that matches {@code which}: the receivers end their sessions with its sender. */
    private void lose(Predicate<Message> which, List<SimOsd> receivers) {
        cluster.network().observe((from, message) -> {
            if (lost == 0 && which.test(message)) {
                lost++;
                for (SimOsd osd : receivers) {
                    if (osd.host() != from) {
                        simulation.after(0, osd.host(), () -> cluster.network().forgetSessions(osd.host(), from));
                    }
                }
            }
            return true;
        });
    }

    @Test
    void aWriteIsSentToTheReplicasAgain() {
        lose(OsdRepOp.class::isInstance);
        await(write("o", "after"));
        assertThat(lost).isEqualTo(1);
        await("it is clean", cluster::isClean);
    }

    @Test
    void aReplicaAcknowledgesTheWritesOfOneCommitWithOneMessage() {
        cluster.osds().forEach(osd -> osd.disk().hang()); // The writes become durable together.
        List<Integer> acknowledged = new ArrayList<>();
        cluster.network().observe((from, message) -> {
            if (message instanceof OsdRepOpReply reply) {
                acknowledged.add(1 + reply.further().size());
            }
            return true;
        });
        CompletableFuture<Void> written = CompletableFuture.allOf(
                IntStream.range(0, 20).mapToObj(i -> write("o" + i, "data")).toArray(CompletableFuture[]::new));
        simulation.runFor(Duration.ofSeconds(1));
        cluster.osds().forEach(osd -> osd.disk().answerAgain());
        await(written);

        assertThat(acknowledged.stream().mapToInt(count -> count).sum()).isEqualTo(2 * 20);
        assertThat(acknowledged).hasSizeLessThan(20);
    }

    @Test
    void theOsdsRecoverHoweverLongTheMonitorsMarkNoneDown() {
        command("{\"prefix\":\"osd set\",\"key\":\"nodown\"}");
        lose(OsdRepOp.class::isInstance);
        var _ = write("o", "meanwhile"); // It may time out. It only causes the message that is lost.

        simulation.runFor(Duration.ofMinutes(15));
        assertThat(lost).isEqualTo(1);
        command("{\"prefix\":\"osd unset\",\"key\":\"nodown\"}");
        await(write("o", "after"));
        await("it is clean", cluster::isClean);
    }

    @Test
    void aReplicaTakesNoWriteThatFollowsALostOne() {
        int replica = cluster.osdMap().pgToUpActing(pg).acting().getLast();
        lose(OsdRepOp.class::isInstance, List.of(cluster.osds().get(replica)));
        CompletableFuture<?> first = write("o", "first");
        await("it is lost", () -> lost == 1);
        simulation.runFor(Duration.ofMillis(50)); // there is a new session by now
        CompletableFuture<?> second = write("p", "second");
        await(first);
        await(second);
        await("it is clean", cluster::isClean);
        simulation.runFor(Duration.ofSeconds(10));
        ReplicaComparison.compare(cluster);
    }

    @Test
    void aPeeringQuestionWhoseAnswerIsLostIsAskedAgain() {
        int primary = cluster.osdMap().pgToUpActing(pg).actingPrimary();
        cluster.osds().get(primary).crash();
        await("it is down", () -> !cluster.osdMap().isUp(primary));
        await(write("o", "meanwhile"));
        lose(message -> message instanceof OsdPgLog && cluster.osdMap().isUp(primary));
        cluster.osds().get(primary).restart();
        await("the log that it lacks is lost", () -> lost == 1);
        await("it is clean", cluster::isClean);
        await(write("o", "after"));
    }
}
