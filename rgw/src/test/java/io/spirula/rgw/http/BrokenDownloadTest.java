package io.spirula.rgw.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.IdleStateHandler;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.ByteSource;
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
            IdleStateHandler idle = new IdleStateHandler(0, 0, 65);
            EmbeddedChannel channel = new EmbeddedChannel(idle, new HttpConnection(handler, idle, false));
            channel.writeInbound(
                    new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/bucket/key?Signature=secret"),
                    LastHttpContent.EMPTY_LAST_CONTENT);
            channel.runPendingTasks();
            assertThat(channel.isOpen()).isFalse();
            assertThat(log.messages()).contains("GET /bucket/key broke off: a piece is lost");
            channel.finishAndReleaseAll();
        }
    }
}
