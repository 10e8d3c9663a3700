package io.spirula.osd.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.msgr.netty.NettyReactor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class OsdRunnerTest {
    @Test
    void noTaskRunsAfterTheStoreHasClosed() throws InterruptedException {
        List<String> events = new CopyOnWriteArrayList<>();
        NettyReactor reactor = NettyReactor.start("osd");

        reactor.execute(() -> {
            OsdRunner.closeLast(reactor, () -> events.add("closed"));
            reactor.execute(() -> events.add("a step of a recovery"));
        });

        assertThat(reactor.awaitTermination(Duration.ofMinutes(1))).isTrue();
        assertThat(events).containsExactly("closed");
    }
}
