package io.spirula.host.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.Config;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.msgr.netty.NettyReactor;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class SupervisorTest {
    private static Supervisor start(String name, BlockingQueue<NettyReactor> runs) {
        return Supervisor.start(
                name, () -> new HostedDaemon("host", Set.of(IllegalStateException.class), 1 << 20), owner -> {
                    NettyReactor reactor = owner.startReactor("reactor");
                    runs.add(reactor);
                    owner.awaitStop(Config.defaults(), reactor);
                    DaemonOwner.on(reactor, () -> "stopped");
                });
    }

    @Test
    void aBrokenDaemonRunsNoFurtherTaskAndRestartsAlone() throws InterruptedException {
        BlockingQueue<NettyReactor> runs = new LinkedBlockingQueue<>();
        Supervisor other = start("osd.0", runs);
        NettyReactor ofOther = runs.take();
        Supervisor broken = start("osd.1", runs);
        NettyReactor first = runs.take();
        AtomicBoolean wentOn = new AtomicBoolean();
        first.execute(() -> {
            first.execute(() -> wentOn.set(true));
            throw new IllegalStateException("an invariant");
        });

        assertThat(DaemonOwner.on(runs.take(), Supervisor::currentDaemon)).isEqualTo("osd.1");
        assertThat(first.awaitTermination(Duration.ofMinutes(1))).isTrue();
        assertThat(wentOn).isFalse();
        assertThat(broken.lastFailure()).hasMessage("an invariant");
        assertThat(DaemonOwner.on(ofOther, Supervisor::currentDaemon)).isEqualTo("osd.0");
        assertThat(Supervisor.stop(List.of(other, broken), Duration.ofMinutes(1)))
                .isTrue();
        assertThat(other.failures()).isZero();
    }
}
