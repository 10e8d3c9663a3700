package io.spirula.common.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.http.message.Response;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResponseWriterTest {
    @ParameterizedTest
    @CsvSource({"false, 1", "true, 4"})
    void aPooledBufferIsWrittenInStepsOnlyOverTls(boolean secure, int writes) {
        DataBufferPool pool = DataBufferPool.of(1 << 20);
        EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        var request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
        var writer = new ResponseWriter(channel.pipeline().firstContext(), request, secure);

        assertThat(writer.send(Response.of(200, "text/plain", requireNonNull(pool.acquire(1 << 20))), true))
                .isCompleted();

        assertThat(channel.outboundMessages())
                .as("the head, the body and its end")
                .hasSize(1 + writes + 1);
        assertThat(pool.usedBytes()).isPositive();
        channel.finishAndReleaseAll();
        assertThat(pool.usedBytes()).isZero();
    }
}
