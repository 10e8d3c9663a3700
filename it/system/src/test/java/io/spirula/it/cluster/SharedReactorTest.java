package io.spirula.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.librados.Watch;
import io.spirula.testing.InProcessCluster;
import io.spirula.testing.SpirulaCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests that a client completes futures and runs handlers on its application's event loop or on its executor. */
@SpirulaCluster(osds = 1)
class SharedReactorTest {
    private static <T> T await(CompletableFuture<T> future) throws Exception {
        return future.get(1, TimeUnit.MINUTES);
    }

    @Test
    void everythingHappensOnTheApplicationsReactorAndBlockingCallsAreRefusedThere(
            InProcessCluster cluster, Rados administrator) throws Exception {
        administrator.createPool("shared");
        try (NettyReactor reactor = NettyReactor.start("application")) {
            CompletableFuture<Rados> connected = new CompletableFuture<>();
            reactor.execute(() -> Futures.forward(
                    cluster.client().environment(RadosEnvironment.on(reactor)).connectAsync(), connected));
            Rados rados = await(connected);
            IoCtx io = rados.ioCtx("shared"); // this thread may wait
            CompletableFuture<Boolean> handled = new CompletableFuture<>();
            io.writeFull(Bytes.of("object"), Bytes.EMPTY);
            try (Watch watch = io.watch("object", notification -> handled.complete(reactor.isCurrent()))) {
                assertThat(io.notify(Bytes.of("object"), Bytes.EMPTY).replies()).hasSize(1);
                assertThat(watch.check()).isBetween(Duration.ZERO, Duration.ofMinutes(1));
            }
            assertThat(await(handled)).isTrue();
            CompletableFuture<byte[]> blocking = new CompletableFuture<>();
            reactor.execute(() -> blocking.completeAsync(() -> io.read("object"), reactor));
            assertThatThrownBy(() -> await(blocking))
                    .hasCauseInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("would wait for itself");
            rados.close();
            CompletableFuture<Boolean> stillRunning = new CompletableFuture<>();
            reactor.execute(() -> stillRunning.complete(true));
            assertThat(await(stillRunning)).isTrue();
        }
    }

    @Test
    void whatFollowsOnAnExecutorOfOneThreadMayBlock(InProcessCluster cluster, Rados administrator) throws Exception {
        administrator.createPool("blocking");
        try (ExecutorService executor = Executors.newSingleThreadExecutor();
                Rados rados = cluster.client().executor(executor).connect()) {
            IoCtx io = rados.ioCtx("blocking");
            CompletableFuture<String> read = io.async()
                    .writeFull(Bytes.of("object"), Bytes.of("data"))
                    .thenApply(v ->
                            Bytes.wrap(rados.ioCtx("blocking").read("object")).utf8());
            assertThat(await(read)).isEqualTo("data");
        }
    }
}
