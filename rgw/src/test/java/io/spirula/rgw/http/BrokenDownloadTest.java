package io.spirula.rgw.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.HttpConnection;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.RecordedLog;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BrokenDownloadTest {
    private static final String REQUEST = "GET /bucket/key?Signature=secret HTTP/1.1\r\n\r\n";

    private final CompletableFuture<Bytes> piece = new CompletableFuture<>();

    /** Returns a connection whose downloads wait for {@link #piece} after their first bytes. */
    private EmbeddedChannel connect(String firstBytes) {
        return TestFrontend.connect(_ -> {
            ByteSource body = ByteSource.of(Bytes.of(firstBytes))
                    .through(read -> read.join().isEmpty() ? piece : read);
            Headers headers = new Headers()
                    .set("etag", "\"of-the-object\"")
                    .set("x-amz-request-id", "tx17")
                    .set("access-control-allow-origin", "https://example.com");
            return CompletableFuture.completedFuture(new Response(200, headers, body, 10));
        });
    }

    private String download(EmbeddedChannel channel) {
        channel.writeInbound(Unpooled.copiedBuffer(REQUEST, UTF_8));
        piece.completeExceptionally(new StoreException("a piece is lost"));
        channel.runPendingTasks();
        StringBuilder text = new StringBuilder();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            text.append(part.toString(UTF_8));
            part.release();
        }
        return text.toString();
    }

    @Test
    void aDownloadThatFailsHalfwayEndsItsConnectionAndIsLoggedWithoutItsQuery() {
        try (var log = new RecordedLog(HttpConnection.class)) {
            EmbeddedChannel channel = connect("half!");

            assertThat(download(channel)).startsWith("HTTP/1.1 200 ").endsWith("\r\n\r\nhalf!");
            assertThat(channel.isOpen()).isFalse();
            assertThat(log.messages()).contains("GET /bucket/key broke off: a piece is lost");
            channel.finishAndReleaseAll();
        }
    }

    @Test
    void aDownloadThatFailsBeforeItsFirstByteGetsAnErrorThatClientsRetry() {
        try (var log = new RecordedLog(HttpConnection.class)) {
            EmbeddedChannel channel = connect("");

            for (int request = 0; request < 2; request++) {
                assertThat(download(channel))
                        .startsWith("HTTP/1.1 503 ")
                        .contains("<Code>ServiceUnavailable</Code>", "<RequestId>tx17</RequestId>")
                        .containsIgnoringCase("x-amz-request-id: tx17")
                        .containsIgnoringCase("access-control-allow-origin: https://example.com")
                        .doesNotContain("of-the-object", "a piece is lost");
            }
            assertThat(log.messages()).contains("GET /bucket/key failed: a piece is lost");
            channel.finishAndReleaseAll();
        }
    }
}
