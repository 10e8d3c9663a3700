package io.spirula.common.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.DefaultChannelId;
import io.netty.channel.embedded.EmbeddedChannel;
import io.spirula.common.http.ConnectionAdmission;
import io.spirula.common.http.HttpConnection;
import io.spirula.common.http.HttpService;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.tenant.ThrottleLedger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the deadlines and limits of a connection in virtual time. */
class BlockingHttpServiceTest {
    private static final String GET = "GET / HTTP/1.1||";

    private final ThrottleLedger ledger = new ThrottleLedger(NettyReactor.SYSTEM_CLOCK);
    private final Queue<Runnable> handlerCalls = new ArrayDeque<>();
    private final ConnectionAdmission admission =
            new ConnectionAdmission(BlockingHttpPort.LIMITS, NettyReactor.SYSTEM_CLOCK, ledger);
    private final HttpService service = new BlockingHttpService(
            request -> HttpServerResponse.of(200, "text/plain", "hello").with("X-Echo", request.path()),
            Runnable::run,
            handlerCalls::add,
            ledger);
    private final EmbeddedChannel channel = connect();

    private EmbeddedChannel connect() {
        return new EmbeddedChannel(DefaultChannelId.newInstance(), new ChannelInitializer<EmbeddedChannel>() {
            @Override
            protected void initChannel(EmbeddedChannel opened) {
                opened.freezeTime();
                HttpConnection.serve(opened, service, admission, false);
            }
        });
    }

    private List<EmbeddedChannel> sendOnNewConnections(int count, String text) {
        List<EmbeddedChannel> opened = new ArrayList<>();
        while (opened.size() < count) {
            opened.add(connect());
            send(opened.getLast(), text);
        }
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
    void aHeadHasAMinuteHoweverItsBytesArrive() {
        for (String part : List.of("GET ", "/ ", "HTTP")) {
            assertThat(isOpenAfter(21)).isTrue();
            send(channel, part);
        }
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aBodyHasAnother30Seconds() {
        assertThat(isOpenAfter(29)).isTrue();
        send(channel, "PUT / HTTP/1.1|Content-Length: 3||a");
        assertThat(isOpenAfter(29)).isTrue();
        send(channel, "b");
        assertThat(isOpenAfter(1)).isFalse();
    }

    @Test
    void unfinishedBodiesKeepNobodyOut() {
        sendOnNewConnections(300, "PUT / HTTP/1.1|Content-Length: 3||a");
        assertThat(responseToAnotherConnection()).startsWith("HTTP/1.1 200");
    }

    @Test
    void theOldestUnfinishedBodiesGiveWay() {
        var all = sendOnNewConnections(18, "PUT / HTTP/1.1|Content-Length: 1000001||" + "a".repeat(1_000_000));
        assertThat(all).filteredOn(one -> !one.isOpen()).isEqualTo(all.subList(0, 2));
    }

    @Test
    void theOldestLargeHeadsGiveWay() {
        send(channel, "GET /short");
        var all = sendOnNewConnections(12, "GET /" + "a".repeat(50_000));
        assertThat(all).filteredOn(one -> !one.isOpen()).isEqualTo(all.subList(0, 2));
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void aHandlerMayTakeLongAndAnIdleConnectionEnds() {
        send(channel, GET);
        assertThat(isOpenAfter(1000)).isTrue();
        runHandlers();
        assertThat(received(channel)).endsWith("hello");
        assertThat(isOpenAfter(29)).isTrue();
        assertThat(isOpenAfter(1)).isFalse();
    }

    @Test
    void aClientHas30SecondsToReadTheResponse() {
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {}
        });
        send(channel, GET);
        runHandlers();
        assertThat(isOpenAfter(29)).isTrue();
        assertThat(isOpenAfter(1)).isFalse();
        assertThat(responseToAnotherConnection()).startsWith("HTTP/1.1 200");
    }

    @Test
    void aRunningHandlerKeepsItsSlotAfterTheClientHasLeft() {
        sendOnNewConnections(32, GET).forEach(EmbeddedChannel::finishAndReleaseAll);
        assertThat(responseToAnotherConnection()).startsWith("HTTP/1.1 503");
        assertThat(responseToAnotherConnection()).startsWith("HTTP/1.1 200");
    }

    @Test
    void tooManyPipelinedRequestsEndTheConnection() {
        send(channel, GET.repeat(600));
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void chunksCountTowardsTheLimitOfTheBodyAndTheRestIsDrainedForAWhile() {
        String megabyte = "a".repeat(1 << 20);
        send(channel, "PUT / HTTP/1.1|Transfer-Encoding: chunked||100000|" + megabyte + "|");
        assertThat(received(channel)).isEmpty();
        send(channel, "1|a|");
        assertThat(received(channel)).startsWith("HTTP/1.1 413");
        assertThat(isOpenAfter(29)).isTrue();
        send(channel, "1|a|");
        assertThat(isOpenAfter(1)).isFalse();
    }

    @Test
    void theValueOfAHeaderCannotBeginAnotherHeader() {
        send(channel, "GET /a%0d%0aB:c HTTP/1.1||");
        runHandlers();
        assertThat(received(channel)).contains("x-echo: /a  B:c\r\n");
    }
}
