package io.spirula.common.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the deadlines and limits of a connection in virtual time. */
class HttpServerConnectionTest {
    private static final String GET = "GET / HTTP/1.1||";

    private final PerAddressLimiter oneSlot = new PerAddressLimiter(1);
    private final Queue<Runnable> handlerCalls = new ArrayDeque<>();
    private final EmbeddedChannel channel = connect();

    private EmbeddedChannel connect() {
        EmbeddedChannel opened = new EmbeddedChannel();
        opened.freezeTime();
        HttpServerConnection.addTo(
                opened.pipeline(),
                InetAddress.getLoopbackAddress(),
                oneSlot,
                request -> HttpServerResponse.of(200, "text/plain", "hello").with("X-Echo", request.path()),
                handlerCalls::add);
        return opened;
    }

    private static void send(EmbeddedChannel to, String text) {
        to.writeInbound(Unpooled.copiedBuffer(text.replace("|", "\r\n"), StandardCharsets.US_ASCII));
    }

    private static String received(EmbeddedChannel from) {
        StringBuilder text = new StringBuilder();
        from.runPendingTasks();
        for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            text.append(bytes.toString(StandardCharsets.US_ASCII));
            bytes.release();
        }
        return text.toString();
    }

    private void runHandlers() {
        while (!handlerCalls.isEmpty()) {
            handlerCalls.remove().run();
            channel.runPendingTasks();
        }
    }

    private boolean isOpenAfter(int seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runPendingTasks();
        return channel.isOpen();
    }

    private String responseToAnotherConnection() {
        EmbeddedChannel other = connect();
        send(other, GET);
        runHandlers();
        return received(other);
    }

    @Test
    void aHeadHas30SecondsHoweverItsBytesArrive() {
        assertThat(isOpenAfter(29)).isTrue();
        send(channel, "GET / HTTP/1.1|");
        assertThat(isOpenAfter(1)).isFalse();
    }

    @Test
    void aBodyHasAnother30Seconds() {
        assertThat(isOpenAfter(29)).isTrue();
        send(channel, "PUT / HTTP/1.1|Content-Length: 3||a");
        assertThat(isOpenAfter(29)).isTrue();
        send(channel, "b");
        assertThat(responseToAnotherConnection()).startsWith("HTTP/1.1 503");
        assertThat(isOpenAfter(1)).isFalse();
        assertThat(responseToAnotherConnection()).startsWith("HTTP/1.1 200");
    }

    @Test
    void aHandlerMayTakeLongAndAnIdleConnectionEnds() {
        send(channel, GET);
        assertThat(channel.config().isAutoRead()).isFalse();
        assertThat(isOpenAfter(1000)).isTrue();
        runHandlers();
        assertThat(received(channel)).endsWith("hello");
        assertThat(isOpenAfter(29)).isTrue();
        assertThat(isOpenAfter(1)).isFalse();
    }

    @Test
    void aClientHas60SecondsToReadTheResponse() {
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {}
        });
        send(channel, GET);
        runHandlers();
        assertThat(isOpenAfter(59)).isTrue();
        assertThat(isOpenAfter(1)).isFalse();
        assertThat(responseToAnotherConnection()).startsWith("HTTP/1.1 200");
    }

    @Test
    void aRunningHandlerKeepsItsSlotAfterTheClientHasLeft() {
        send(channel, GET);
        channel.close().syncUninterruptibly();
        assertThat(responseToAnotherConnection()).startsWith("HTTP/1.1 503");
        assertThat(responseToAnotherConnection()).startsWith("HTTP/1.1 200");
    }

    @Test
    void tooManyPipelinedRequestsEndTheConnectionAfterAResponse() {
        send(channel, GET.repeat(100));
        runHandlers();
        assertThat(received(channel)).containsOnlyOnce("hello").contains("Connection: close");
        assertThat(isOpenAfter(30)).isFalse();
    }

    @Test
    void chunksCountTowardsTheLimitOfTheBodyAndTheRestIsDrainedUpToALimit() {
        String megabyte = "a".repeat(1 << 20);
        send(channel, "PUT / HTTP/1.1|Transfer-Encoding: chunked||100000|" + megabyte + "|");
        assertThat(received(channel)).isEmpty();
        send(channel, "1|a|");
        assertThat(received(channel)).startsWith("HTTP/1.1 413");
        for (int i = 0; i <= 16; i++) {
            assertThat(channel.isOpen()).isTrue();
            send(channel, megabyte);
        }
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void theValueOfAHeaderCannotBeginAnotherHeader() {
        send(channel, "GET /a%0d%0aB:c HTTP/1.1||");
        runHandlers();
        assertThat(received(channel)).contains("X-Echo: /a  B:c\r\n");
    }
}
