package io.spirula.rgw.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.ByteAccumulator;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlowBodyTest {
    @ParameterizedTest
    @CsvSource({"1, 400", "10000, 400", "30000, 200"})
    void aBodyMustArriveAtSomeHundredBytesASecond(int bytesPerMinute, int status) {
        HttpHandler handler = request -> ByteAccumulator.all(request.body(), size -> {})
                .handle((body, error) -> Response.of(error == null ? 200 : 400));
        EmbeddedChannel channel = TestFrontend.connect(handler);
        channel.writeInbound(
                Unpooled.copiedBuffer("PUT / HTTP/1.1\r\nContent-Length: " + 10 * bytesPerMinute + "\r\n\r\n", UTF_8));
        for (int minute = 0; minute < 10 && channel.isOpen(); minute++) {
            channel.advanceTimeBy(1, TimeUnit.MINUTES);
            channel.writeInbound(Unpooled.wrappedBuffer(new byte[bytesPerMinute]));
        }
        assertThat(channel.isOpen()).isEqualTo(status == 200);
        ByteBuf head = channel.readOutbound();
        assertThat(head.toString(UTF_8)).startsWith("HTTP/1.1 " + status);
        head.release();
        channel.finishAndReleaseAll();
    }
}
