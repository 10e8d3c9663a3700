package io.spirula.common.admin.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StreamedBodyTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void anUploadReachesItsHandlerWhileItArrivesAndFailsIfTheClientLeaves() throws Exception {
        CompletableFuture<ByteSource> body = new CompletableFuture<>();
        CompletableFuture<HttpServerResponse> response = new CompletableFuture<>();
        BlockingHttpPort.Handler handler = new BlockingHttpPort.Handler() {
            @Override
            public boolean streamsBody(String method, String path) {
                return true;
            }

            @Override
            public HttpServerResponse handle(HttpServerRequest request) {
                body.complete(Objects.requireNonNull(request.stream()));
                return response.join();
            }
        };
        try (BlockingHttpPort server = BlockingHttpPort.listen(new InetSocketAddress(LOOPBACK, 0), null, handler)) {
            try (Socket socket = new Socket(LOOPBACK, server.address().getPort())) {
                socket.getOutputStream()
                        .write("PUT / HTTP/1.1\r\nContent-Length: 9000000000\r\n\r\nabc".getBytes(UTF_8));
                assertThat(body.get(1, TimeUnit.MINUTES)
                                .next()
                                .get(1, TimeUnit.MINUTES)
                                .utf8())
                        .isEqualTo("abc");
            }
            assertThatThrownBy(() -> body.join().next().get(1, TimeUnit.MINUTES))
                    .hasMessageContaining("incomplete body");
        } finally {
            response.complete(HttpServerResponse.of(200, "text/plain", ""));
        }
    }

    @Test
    void anEndlessDownloadFollowsItsClientAndIsClosedWhenTheClientLeaves() throws Exception {
        CompletableFuture<Long> readUntilClosed = new CompletableFuture<>();
        ByteSource endless = new ByteSource() {
            private long total;

            @Override
            public CompletableFuture<Bytes> next() {
                total += 50_000;
                return CompletableFuture.completedFuture(Bytes.zeros(50_000));
            }

            @Override
            public void close() {
                readUntilClosed.complete(total);
            }
        };
        try (BlockingHttpPort server = serving(endless)) {
            try (Socket socket = get(server)) {
                socket.getInputStream().skipNBytes(4 << 20);
            }
            assertThat(readUntilClosed.get(1, TimeUnit.MINUTES)).isBetween(3L << 20, 64L << 20);
        }
    }

    @Test
    void aDownloadWhoseSourceFailsHasNoLastChunk() throws IOException {
        ByteSource broken = ByteSource.of(Bytes.of("a"))
                .through(next ->
                        next.join().isEmpty() ? CompletableFuture.failedFuture(new IOException("broken")) : next);
        try (BlockingHttpPort server = serving(broken);
                Socket socket = get(server)) {
            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .endsWith("\r\n\r\n1\r\na\r\n");
        }
    }

    @Test
    void aDownloadThatWaitsForItsSourceIsClosedWithThePort() throws Exception {
        CountDownLatch reading = new CountDownLatch(1);
        CountDownLatch closed = new CountDownLatch(1);
        ByteSource silent = new ByteSource() {
            @Override
            public CompletableFuture<Bytes> next() {
                reading.countDown();
                return new CompletableFuture<>();
            }

            @Override
            public void close() {
                closed.countDown();
            }
        };
        try (BlockingHttpPort server = serving(silent)) {
            get(server).close();
            assertThat(reading.await(1, TimeUnit.MINUTES)).isTrue();
        }
        assertThat(closed.await(1, TimeUnit.MINUTES)).isTrue();
    }

    private static BlockingHttpPort serving(ByteSource body) throws IOException {
        return BlockingHttpPort.listen(
                new InetSocketAddress(LOOPBACK, 0),
                null,
                request -> new HttpServerResponse(200, Map.of(), new byte[0], body));
    }

    private static Socket get(BlockingHttpPort server) throws IOException {
        Socket socket = new Socket(LOOPBACK, server.address().getPort());
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8));
        return socket;
    }
}
