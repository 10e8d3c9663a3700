package io.spirula.simulator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.HeldLock;
import io.spirula.librados.IoCtx;
import io.spirula.librados.LockRequest;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.librados.striper.StripeLayout;
import io.spirula.librados.striper.Striper;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.SubmissionPublisher;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the deadlines of calls and locks while OSDs do not answer. The client's throttle admits one write. */
class ClientDeadlinesTest {
    private static final Bytes OBJECT = Bytes.of("object");
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Simulation simulation = new Simulation(7);
    private final SimCluster cluster = new SimCluster(simulation, 3, new TreeMap<>());
    private final SimHost host = new SimHost(simulation, "client");
    private final Rados rados =
            await(cluster.client(host).option("objecter_inflight_ops", "1").connectAsync());
    private final IoCtx io;

    ClientDeadlinesTest() {
        await(rados.async().createPool("data"));
        io = await(rados.async().ioCtx("data"));
    }

    @Test
    void theRenewalsOfALockOvertakeWritesThatWaitForTheThrottle() {
        AsyncIoCtx patient = io.withTimeout(Duration.ofMinutes(2)).async();
        HeldLock lock =
                await(patient.holdExclusive(OBJECT, LockRequest.of("lock").withDuration(TIMEOUT)));
        Bytes unreachable = IntStream.range(0, 100)
                .mapToObj(number -> Bytes.of("other" + number))
                .filter(name -> primaryOf(name) != primaryOf(OBJECT))
                .findFirst()
                .orElseThrow();
        cluster.network().cut(host, cluster.osds().get(primaryOf(unreachable)).host());
        var _ = patient.create(unreachable, false);
        CompletableFuture<?> throttled = patient.create(OBJECT, false);

        simulation.runFor(TIMEOUT.multipliedBy(3));

        assertThat(throttled).isNotDone();
        assertThat(lock.lost()).isNotDone();
        assertThat(lock.check()).isPositive();
    }

    @Test
    void theWaitForTheThrottleCountsTowardsTheTimeout() {
        cluster.osds().forEach(SimOsd::crash);
        var _ = io.withTimeout(TIMEOUT.minusSeconds(1)).async().create(Bytes.of("earlier"), false);

        assertTimesOut(io.withTimeout(TIMEOUT).async().create(OBJECT, false));
    }

    @Test
    void anUploadWaitsForItsLockNoLongerThanItsTimeout() {
        cluster.osds().forEach(SimOsd::crash);
        CompletableFuture<Long> upload;
        try (var source = new SubmissionPublisher<ByteBuffer>(host, 1)) {
            upload = Striper.of(io.withTimeout(TIMEOUT))
                    .withLayout(new StripeLayout(1 << 16, 2, 1 << 16))
                    .object(OBJECT)
                    .upload(source);
            source.submit(ByteBuffer.allocate(70_000)); // An object with only one part would need no lock.
        }

        assertTimesOut(upload);
    }

    private void assertTimesOut(CompletableFuture<?> call) {
        long startNanos = simulation.nowNanos();
        assertThatThrownBy(() -> await(call)).isInstanceOf(RadosException.TimedOut.class);
        assertThat(Duration.ofNanos(simulation.nowNanos() - startNanos))
                .isBetween(TIMEOUT.minusSeconds(1), TIMEOUT.plusSeconds(1));
    }

    private int primaryOf(Bytes object) {
        OsdMap map = ClusterAccess.osdMap(rados);
        return map.pgToUpActing(map.objectToPg(io.poolId(), Bytes.EMPTY, Bytes.EMPTY, object))
                .actingPrimary();
    }

    private <T> T await(CompletableFuture<T> call) {
        return simulation.await(call, Duration.ofMinutes(5));
    }
}
