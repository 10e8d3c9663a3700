package io.spirula.common.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;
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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HttpConnectionTest implements HttpService {
    private final ConnectionAdmission admission = new ConnectionAdmission(
            HttpServer.Limits.DEFAULT, NettyReactor.SYSTEM_CLOCK, new ThrottleLedger(NettyReactor.SYSTEM_CLOCK));
    private final List<Object> receiveBuffers = new ArrayList<>();
    private ByteSource body = ByteSource.EMPTY;
    private CompletableFuture<Response> response = new CompletableFuture<>();

    @Override
    public CompletableFuture<Response> serve(IncomingRequest request) {
        body = request.body();
        response = new CompletableFuture<>();
        return response;
    }

    @Override
    public Response refusal(HttpFault fault) {
        return Response.of(400);
    }

    @Override
    public RuntimeException bodyFailure(HttpFault fault) {
        return new IllegalStateException(fault.name());
    }

    /** Opens a connection, and notes the receive buffers that are set for it. */
    private EmbeddedChannel connect() {
        EmbeddedChannel channel = new EmbeddedChannel() {
            private @Nullable ChannelConfig config;

            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
            }

            @Override
            public ChannelConfig config() {
                if (config == null) {
                    config = new DefaultChannelConfig(this) {
                        @Override
                        public <T> boolean setOption(ChannelOption<T> option, T value) {
                            return option.equals(ChannelOption.SO_RCVBUF)
                                    ? receiveBuffers.add(value)
                                    : super.setOption(option, value);
                        }
                    };
                }
                return config;
            }
        };
        HttpConnection.serve(channel, this, admission, false);
        return channel;
    }

    private void beginUpload(String framing) {
        connect().writeInbound(Unpooled.copiedBuffer("PUT / HTTP/1.1\r\nHost: a\r\n" + framing + "\r\n\r\n", US_ASCII));
    }

    @Test
    void onlySomeLargeUploadsAtATimeMayGrowTheirReceiveBuffers() {
        for (int i = 0; i < HttpServer.Limits.DEFAULT.maxAutotunedUploads(); i++) {
            beginUpload("Content-Length: 9000000");
        }
        CompletableFuture<Response> last = response;
        beginUpload("Content-Length: 9000");
        assertThat(receiveBuffers).isEmpty();

        beginUpload("Content-Length: 9000000");
        beginUpload("Transfer-Encoding: chunked");
        assertThat(receiveBuffers).hasSize(2).containsOnly(ConnectionAdmission.FIXED_RECEIVE_BYTES);

        last.complete(Response.of(503));
        beginUpload("Content-Length: 9000000");
        assertThat(receiveBuffers).hasSize(2);
    }

    @Test
    void aConnectionWithAFixedBufferEndsWhenTheLoadHasDropped() {
        List<CompletableFuture<Response>> uploads = new ArrayList<>();
        for (int i = 0; i < HttpServer.Limits.DEFAULT.maxAutotunedUploads(); i++) {
            beginUpload("Content-Length: 9000000");
            uploads.add(response);
        }
        EmbeddedChannel fixed = connect();
        admission.beginUpload(fixed, -1).run();
        assertThat(admission.isWorthRenewing(fixed)).isFalse();

        uploads.forEach(upload -> upload.complete(Response.of(503)));
        fixed.writeInbound(Unpooled.copiedBuffer("GET / HTTP/1.1\r\nHost: a\r\n\r\n", US_ASCII));
        response.complete(Response.of(200));
        fixed.runPendingTasks();

        StringBuilder sent = new StringBuilder();
        fixed.outboundMessages()
                .forEach(part -> sent.append(part instanceof ByteBuf bytes ? bytes.toString(US_ASCII) : part));
        assertThat(sent).containsIgnoringCase("connection: close");
    }

    @Test
    void theChunksThatHaveArrivedFillTheReadersSpaceAtOnce() {
        EmbeddedChannel channel = connect();
        String request = "PUT / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n"
                + ("800\r\n" + "ab".repeat(1024) + "\r\n").repeat(5) + "0\r\n\r\n";
        channel.writeInbound(Unpooled.copiedBuffer(request + request, US_ASCII));

        assertThat(body.nextInto(ByteBuffer.allocate(7000))).isCompletedWithValue(Bytes.of("ab".repeat(3500)));
        assertThat(body.nextInto(ByteBuffer.allocateDirect(7000))).isCompletedWithValue(Bytes.of("ab".repeat(1620)));
        assertThat(body.next()).isCompletedWithValue(Bytes.EMPTY);
        channel.finishAndReleaseAll();
    }
}
