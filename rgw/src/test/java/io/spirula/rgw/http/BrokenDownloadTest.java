package io.spirula.rgw.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.spirula.common.http.HttpConnection;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.RecordedLog;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BrokenDownloadTest {
    @Test
    void aDownloadWhoseDataCannotBeReadIsLoggedWithoutItsQuery() {
        try (var log = new RecordedLog(HttpConnection.class)) {
            ByteSource lost = () -> CompletableFuture.failedFuture(new StoreException("a piece is lost"));
            HttpHandler handler = _ -> CompletableFuture.completedFuture(
                    new Response(200, Response.of(200).headers(), lost, 10));
            EmbeddedChannel channel = TestFrontend.connect(handler);
            channel.writeInbound(Unpooled.copiedBuffer("GET /bucket/key?Signature=secret HTTP/1.1\r\n\r\n", UTF_8));
            channel.runPendingTasks();
            assertThat(channel.isOpen()).isFalse();
            assertThat(log.messages()).contains("GET /bucket/key broke off: a piece is lost");
            channel.finishAndReleaseAll();
        }
    }
}
