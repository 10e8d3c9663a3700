package io.spirula.rgw.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.timeout.IdleStateHandler;
import io.spirula.common.encoding.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HeaderMemoryBudgetTest {
    @Test
    void theOldestIncompleteHeadGivesWay() {
        HeaderMemoryBudget memory = new HeaderMemoryBudget(150_000);
        List<EmbeddedChannel> channels = new ArrayList<>();
        for (int length : List.of(10, 2000, 2000, 2000)) {
            var connection =
                    new HttpConnection(request -> new CompletableFuture<>(), new IdleStateHandler(0, 0, 600), false);
            channels.add(new EmbeddedChannel(memory.meter(connection), new HttpServerCodec(), connection));
            channels.getLast()
                    .writeInbound(Unpooled.wrappedBuffer(
                            Bytes.of("GET /" + "a".repeat(length)).toArray()));
        }

        assertThat(channels).map(EmbeddedChannel::isOpen).containsExactly(true, false, true, true);
        channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    }
}
