package io.spirula.common.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.tenant.ThrottleLedger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HttpConnectionTest implements HttpService {
    private ByteSource body = ByteSource.EMPTY;

    @Override
    public CompletableFuture<Response> serve(IncomingRequest request) {
        body = request.body();
        return new CompletableFuture<>();
    }

    @Override
    public Response refusal(HttpFault fault) {
        return Response.of(400);
    }

    @Override
    public RuntimeException bodyFailure(HttpFault fault) {
        return new IllegalStateException(fault.name());
    }

    @Test
    void theChunksThatHaveArrivedFillTheReadersSpaceAtOnce() {
        EmbeddedChannel channel = new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
            }
        };
        var clock = NettyReactor.SYSTEM_CLOCK;
        HttpConnection.serve(
                channel,
                this,
                new ConnectionAdmission(HttpServer.Limits.DEFAULT, clock, new ThrottleLedger(clock)),
                false);
        String request = "PUT / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n"
                + ("800\r\n" + "ab".repeat(1024) + "\r\n").repeat(5) + "0\r\n\r\n";
        channel.writeInbound(Unpooled.copiedBuffer(request + request, US_ASCII));

        assertThat(body.nextInto(ByteBuffer.allocate(7000))).isCompletedWithValue(Bytes.of("ab".repeat(3500)));
        assertThat(body.nextInto(ByteBuffer.allocateDirect(7000))).isCompletedWithValue(Bytes.of("ab".repeat(1620)));
        assertThat(body.next()).isCompletedWithValue(Bytes.EMPTY);
        channel.finishAndReleaseAll();
    }
}
