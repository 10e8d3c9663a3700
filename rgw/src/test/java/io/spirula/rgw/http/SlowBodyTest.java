package io.spirula.rgw.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.IdleStateHandler;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.stream.ByteAccumulator;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlowBodyTest {
    @ParameterizedTest
    @CsvSource({"1, 400", "10000, 400", "30000, 200"})
    void aBodyMustArriveAtSomeHundredBytesASecond(int bytesPerMinute, int status) {
        IdleStateHandler idle = new IdleStateHandler(0, 0, 65);
        HttpHandler handler = request -> ByteAccumulator.all(request.body(), size -> {})
                .handle((body, error) -> Response.of(error == null ? 200 : 400));
        EmbeddedChannel channel = new EmbeddedChannel(idle, new HttpConnection(handler, idle, false));
        channel.freezeTime();
        channel.writeInbound(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.PUT, "/"));
        for (int minute = 0; minute < 10 && channel.isOpen(); minute++) {
            channel.advanceTimeBy(1, TimeUnit.MINUTES);
            channel.writeInbound(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[bytesPerMinute])));
        }
        assertThat(channel.isOpen()).isEqualTo(status == 200);
        if (channel.isOpen()) {
            channel.writeInbound(LastHttpContent.EMPTY_LAST_CONTENT);
        }
        assertThat(channel.<HttpResponse>readOutbound().status().code()).isEqualTo(status);
        channel.finishAndReleaseAll();
    }
}
