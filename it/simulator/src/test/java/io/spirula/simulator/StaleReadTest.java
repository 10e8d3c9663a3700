package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.UpActing;
import io.spirula.common.types.PgId;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.IoCtx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Disconnects a primary from everything except one client. The other OSDs continue without it, and the client must not
 * read stale data.
 */
class StaleReadTest {
    private static final Bytes OBJECT = Bytes.of("object");

    private final Simulation simulation = new Simulation(5);
    private final SimCluster cluster = new SimCluster(simulation, 4, new TreeMap<>());
    private final SimHost readerHost = new SimHost(simulation, "reader");
    private final SimHost writerHost = new SimHost(simulation, "writer");
    private AsyncIoCtx reader;
    private AsyncIoCtx writer;
    private long pool;
    /** The results of reads that began after the second write had been acknowledged. */
    private final List<String> late = new ArrayList<>();

    private int reads;
    private boolean overwritten;
    private boolean stopped;

    @BeforeEach
    void boot() {
        assertThat(simulation.runUntil(cluster::isClean, Duration.ofMinutes(2))).isTrue();
        AsyncRados administrator = connect(writerHost);
        await(administrator.monCommand("{\"prefix\":\"osd pool create\",\"pool\":\"data\",\"pg_num\":1}"));
        IoCtx io = await(administrator.ioCtx("data"));
        pool = io.poolId();
        writer = io.async();
        reader = await(connect(readerHost).ioCtx("data")).async();
        assertThat(simulation.runUntil(cluster::isClean, Duration.ofMinutes(2))).isTrue();
        write("old");
    }

    private AsyncRados connect(SimHost host) {
        return await(cluster.client(host).connectAsync()).async();
    }

    private <T> T await(CompletableFuture<T> future) {
        return simulation.await(future, Duration.ofMinutes(3));
    }

    private void write(String data) {
        await(writer.writeFull(OBJECT, Bytes.of(data)));
    }

    private void readOn() {
        if (stopped) {
            return;
        }
        boolean isLate = overwritten;
        simulation.expect("a read", reader.read(OBJECT, 0, 0), data -> {
            reads++;
            if (isLate) {
                late.add(data.utf8());
            }
            readerHost.schedule(Duration.ofMillis(100), this::readOn);
        });
    }

    private SimOsd primary() {
        UpActing members = cluster.osdMap().pgToUpActing(new PgId(pool, 0));
        return cluster.osds().get(members.actingPrimary());
    }

    /** Disconnects the primary and the reading client from all other hosts. */
    private void cutOff(SimOsd primary) {
        cluster.isolate(primary, true);
        // A write that began at the old primary would lock the object there and so prevent stale reads.
        cluster.network().isolate(primary.host(), List.of(writerHost));
        List<SimHost> others = new ArrayList<>();
        cluster.osds().stream().filter(o -> o != primary).forEach(o -> others.add(o.host()));
        cluster.monitors().forEach(m -> others.add(m.host()));
        cluster.network().isolate(readerHost, others);
    }

    @Test
    void aDisconnectedPrimaryReturnsNoStaleDataAfterANewWrite() {
        SimOsd before = primary();
        readOn();
        assertThat(simulation.runUntil(() -> reads > 3, Duration.ofSeconds(5))).isTrue();
        cutOff(before);
        int untilThen = reads;
        simulation.runFor(Duration.ofSeconds(5));
        assertThat(reads).as("a lease outlives a short break").isGreaterThan(untilThen);
        write("new");
        assertThat(primary()).isNotEqualTo(before);
        overwritten = true;
        simulation.runFor(Duration.ofMinutes(1));
        assertThat(late).isEmpty();
        cluster.network().heal();
        assertThat(simulation.runUntil(() -> !late.isEmpty(), Duration.ofMinutes(2)))
                .as(() -> "the reader reads again: " + cluster.state())
                .isTrue();
        stopped = true;
        assertThat(late).containsOnly("new");
    }

    @Test
    void theNextPrimaryDoesNotWaitForAKilledOne() {
        SimOsd before = primary();
        before.crash();
        long killed = simulation.nowNanos();
        write("new");
        assertThat(Duration.ofNanos(simulation.nowNanos() - killed)).isLessThan(Duration.ofSeconds(5));
    }

    @Test
    void aDisconnectedReplicaDelaysWritesOnlyUntilItIsMarkedDown() {
        int primary = primary().id();
        int replica = cluster.osdMap().pgToUpActing(new PgId(pool, 0)).acting().get(1);
        cluster.isolate(cluster.osds().get(replica), true);
        assertThat(simulation.runUntil(() -> !cluster.osdMap().isUp(replica), Duration.ofMinutes(1)))
                .isTrue();
        long down = simulation.nowNanos();
        write("new");
        assertThat(Duration.ofNanos(simulation.nowNanos() - down)).isLessThan(Duration.ofSeconds(5));
        assertThat(primary().id()).isEqualTo(primary);
    }
}
