package io.spirula.rgw.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.http.HttpServer;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.it.support.Tier;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag(Tier.CI)
class S3HttpServiceTest {
    private static final int PATIENCE_MS = 10_000;
    private static final HttpServer.Limits HASTY = limits(Duration.ofMillis(500), 10);
    private static final String LAST = " HTTP/1.1\r\nconnection: close\r\n\r\n";

    private final NettyReactor reactor = NettyReactor.start("http");
    private HttpServer frontend;

    @BeforeEach
    void listen() throws IOException {
        frontend = listenOn(0);
    }

    @AfterEach
    void close() {
        frontend.close();
        reactor.close();
    }

    private HttpServer listenOn(int port) throws IOException {
        return TestFrontend.listen(
                reactor,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                null,
                HttpServer.Limits.DEFAULT,
                request -> CompletableFuture.completedFuture(Response.of(200).with("x-path", request.path())));
    }

    private void listenWith(HttpServer.Limits limits, HttpHandler handler) throws IOException {
        frontend.close();
        frontend = TestFrontend.listen(
                reactor, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, limits, handler);
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), frontend.port());
        socket.setSoTimeout(PATIENCE_MS);
        return socket;
    }

    private String answer(String request) throws IOException {
        return answer(request.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Sends a request and returns what arrives until the gateway closes the connection. */
    private String answer(byte[] request) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(request);
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    @ParameterizedTest
    @CsvSource({"70000, 1", "1, 70000"})
    void aRequestThatIsTooLongGetsAnAnswer(int path, int header) throws IOException {
        String request =
                "GET /" + "a".repeat(path) + " HTTP/1.1\r\nhost: gateway\r\nx-a: " + "a".repeat(header) + "\r\n\r\n";

        assertThat(answer(request)).startsWith("HTTP/1.1 400").contains("<Code>RequestHeaderSectionTooLarge<");
    }

    /** A client that uses https:// with the port for HTTP would otherwise wait until its timeout. */
    @Test
    void aClientThatSpeaksTlsGetsAnAnswerAtOnce() throws IOException {
        byte[] hello = new byte[170];
        hello[0] = 22;
        hello[1] = 3;
        hello[2] = 1;
        hello[4] = (byte) 165;
        hello[5] = 1;
        hello[100] = '\n';

        assertThat(answer(hello)).startsWith("HTTP/1.1 400 Bad Request");
    }

    @Test
    void aDrainClosesIdleConnectionsAndAnswersTheRequestInFlight() throws Exception {
        CountDownLatch arrived = new CountDownLatch(1);
        CompletableFuture<Response> response = new CompletableFuture<>();
        listenWith(HttpServer.Limits.DEFAULT, _ -> {
            arrived.countDown();
            return response;
        });
        try (Socket idle = connect();
                Socket busy = connect()) {
            busy.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
            assertThat(arrived.await(PATIENCE_MS, TimeUnit.MILLISECONDS)).isTrue();

            CompletableFuture<Void> drained = frontend.drain();

            assertThat(idle.getInputStream().read()).isEqualTo(-1);
            assertThat(drained).isNotDone();
            reactor.execute(() -> response.complete(Response.of(200)));
            assertThat(new String(busy.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
                    .startsWith("HTTP/1.1 200")
                    .containsIgnoringCase("connection: close");
            drained.get(PATIENCE_MS, TimeUnit.MILLISECONDS);
        }
    }

    @Test
    void aLentBufferIsSentAndGivenBack() throws Exception {
        Bytes text = Bytes.of("0123456789".repeat(100_000));
        ByteBuffer buffer =
                ByteBuffer.allocateDirect(text.size()).put(text.toArray()).flip();
        CountDownLatch givenBack = new CountDownLatch(1);
        Bytes lent = PooledBuffer.wrap(buffer, text.sums(), givenBack::countDown);
        listenWith(
                HttpServer.Limits.DEFAULT,
                request -> CompletableFuture.completedFuture(
                        new Response(200, new Headers(), ByteSource.of(text, lent), 2L * text.size())));

        assertThat(answer("GET /" + LAST)).endsWith("\r\n\r\n" + text.utf8().repeat(2));
        assertThat(givenBack.await(PATIENCE_MS, TimeUnit.MILLISECONDS)).isTrue();
        assertThatThrownBy(lent::toArray).as("it was not copied").isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aTakenPortIsNamed() {
        assertThatThrownBy(() -> listenOn(frontend.port()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cannot listen on ")
                .hasMessageContaining(":" + frontend.port() + ": Address already in use: stop what runs there");
    }

    @ParameterizedTest
    @ValueSource(strings = {"%zz", "%FF", "\u00ff"})
    void aMalformedQueryGetsAnError(String value) throws IOException {
        assertThat(answer("GET /bucket?prefix=" + value + LAST))
                .startsWith("HTTP/1.1 400")
                .contains("InvalidURI");
    }

    @Test
    void bytesThatAClientDidNotEncodeMeanTheSameAsEncodedOnes() throws IOException {
        assertThat(answer("GET /\u00c3\u00a4" + LAST)).contains("x-path: /%C3%A4\r\n");
    }

    @Test
    void eachOfManyPipelinedRequestsGetsItsAnswer() throws IOException {
        String answers = answer("GET / HTTP/1.1\r\n\r\n".repeat(2000) + "GET /" + LAST);
        assertThat(answers.lines().filter(line -> line.startsWith("HTTP/1.1 200")))
                .hasSize(2001);
    }

    @Test
    void aSilentClientLosesItsConnection() throws IOException {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        listenWith(
                HASTY,
                request -> request.body().next().handle((data, error) -> {
                    failure.complete(error);
                    return Response.of(400);
                }));

        assertThat(answer("")).isEmpty();
        assertThat(answer("PUT / HTTP/1.1\r\ncontent-length: 1\r\n\r\n")).startsWith("HTTP/1.1 400");
        assertThat(failure.join()).hasMessage(S3Error.REQUEST_TIMEOUT.message());
    }

    @Test
    void aClientThatDoesNotReadLosesItsConnection() throws Exception {
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        ByteSource endless = new ByteSource() {
            @Override
            public CompletableFuture<Bytes> next() {
                return CompletableFuture.completedFuture(Bytes.zeros(1 << 20));
            }

            @Override
            public void close() {
                closed.complete(true);
            }
        };
        listenWith(HASTY, request -> CompletableFuture.completedFuture(new Response(200, new Headers(), endless, -1)));

        try (Socket socket = connect()) {
            socket.getOutputStream().write(("GET /" + LAST).getBytes(StandardCharsets.ISO_8859_1));
            assertThat(closed.get(PATIENCE_MS, TimeUnit.MILLISECONDS)).isTrue();
        }
    }

    @Test
    void theKernelTakesLittleOfAnAnswerThatItsClientDoesNotRead() throws Exception {
        assumeTrue(reactor.usesEpoll(), "Java's own sockets lack TCP_NOTSENT_LOWAT");
        AtomicLong readBytes = new AtomicLong();
        CompletableFuture<Long> readUntilTimeout = new CompletableFuture<>();
        ByteSource endless = new ByteSource() {
            @Override
            public CompletableFuture<Bytes> next() {
                readBytes.addAndGet(16 << 10);
                return CompletableFuture.completedFuture(Bytes.zeros(16 << 10));
            }

            @Override
            public void close() {
                readUntilTimeout.complete(readBytes.get());
            }
        };
        listenWith(
                limits(Duration.ofMillis(500), 10),
                _ -> CompletableFuture.completedFuture(new Response(200, new Headers(), endless, 1L << 40)));

        try (Socket socket = new Socket()) {
            socket.setReceiveBufferSize(64 << 10);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), frontend.port()));
            socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
            assertThat(readUntilTimeout.get(PATIENCE_MS, TimeUnit.MILLISECONDS)).isLessThan(1 << 20);
        }
    }

    @Test
    void aClientThatWaitsForTheGatewayKeepsItsConnection() throws IOException {
        listenWith(HASTY, request -> {
            CompletableFuture<Response> late = new CompletableFuture<>();
            reactor.schedule(HASTY.idleTimeout().multipliedBy(2), () -> late.complete(Response.of(200)));
            return late;
        });

        assertThat(answer("PUT /" + LAST)).startsWith("HTTP/1.1 200");
    }

    @Test
    void aConnectionAboveTheLimitGetsSlowDown() throws IOException {
        listenWith(limits(Duration.ofMinutes(1), 1), request -> CompletableFuture.completedFuture(Response.of(200)));

        try (Socket first = connect()) {
            first.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
            assertThat(first.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
            assertThat(answer("GET / HTTP/1.1\r\n\r\n"))
                    .startsWith("HTTP/1.1 503")
                    .contains("<Code>SlowDown</Code>");
        }
    }

    @Test
    void connectionsFarAboveTheLimitAreClosedAtOnce() throws IOException {
        listenWith(limits(Duration.ofMinutes(1), 1), request -> CompletableFuture.completedFuture(Response.of(200)));

        try (Socket first = connect()) {
            first.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
            assertThat(first.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
            try (Socket refused = connect()) {
                assertThat(answer("")).isEmpty();
                refused.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
                assertThat(refused.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 503");
            }
        }
    }

    @Test
    void thePortsShareOneLimitAndOnlyAnUnusedConnectionMakesRoom() throws Exception {
        var admission = TestFrontend.admission(HttpServer.Limits.of(1 << 30, 2));
        var handlers = List.of(new HttpServer.ReactorService(
                reactor, new S3HttpService(_ -> CompletableFuture.completedFuture(Response.of(200)))));
        var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        frontend.close();
        frontend = HttpServer.listen(handlers, anyPort, null, admission);

        try (HttpServer other = HttpServer.listen(handlers, anyPort, null, admission)) {
            long start = System.nanoTime();
            try (Socket silent = new Socket(anyPort.getAddress(), other.port())) {
                silent.setSoTimeout(PATIENCE_MS);
                while (admission.connections() == 0 || !servesANewConnection()) {
                    assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofMillis(PATIENCE_MS));
                }
                assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(1));
                assertThat(silent.getInputStream().read()).isEqualTo(-1);
            }
        }
        assertThat(admission.evictions()).isPositive();
    }

    private boolean servesANewConnection() throws IOException {
        try {
            return answer("GET /" + LAST).startsWith("HTTP/1.1 200");
        } catch (SocketException _) {
            return false; // The previous connection had not ended yet, so this one was closed at once.
        }
    }

    @Test
    void anEvictedConnectionFinishesItsRequestWithinADeadline() throws Exception {
        BlockingQueue<CompletableFuture<Response>> pending = new LinkedBlockingQueue<>();
        listenWith(limits(Duration.ofMinutes(1), 2), request -> {
            if (!request.path().equals("/slow")) {
                return CompletableFuture.completedFuture(Response.of(204));
            }
            request.headers().add(Request.SENDER, "busy");
            CompletableFuture<Response> response = new CompletableFuture<>();
            pending.add(response);
            return response;
        });

        try (Socket _ = startSlowRequest()) {
            pending.take();
            try (Socket finishing = startSlowRequest()) {
                CompletableFuture<Response> response = pending.take();
                assertThat(answer("GET /" + LAST)).startsWith("HTTP/1.1 204");
                reactor.execute(() -> response.complete(Response.of(200)));
                assertThat(finishing.getInputStream().readAllBytes())
                        .asString()
                        .startsWith("HTTP/1.1 200")
                        .containsIgnoringCase("connection: close");
            }
            try (Socket stuck = startSlowRequest()) {
                pending.take();
                assertThat(answer("GET /" + LAST)).startsWith("HTTP/1.1 204");
                assertThat(stuck.getInputStream().readAllBytes()).isEmpty();
            }
        }
    }

    private Socket startSlowRequest() throws IOException {
        Socket socket = connect();
        socket.getOutputStream().write("GET /slow HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    @Test
    void theConnectionLimitFollowsTheHeapAndTheFileDescriptors() {
        assertThat(HttpServer.Limits.of(256L << 20, 1 << 20).maxConnections()).isEqualTo(4096);
        assertThat(HttpServer.Limits.of(2L << 30, 1 << 20).maxConnections()).isEqualTo(16_384);
        assertThat(HttpServer.Limits.of(2L << 30, 6000).maxConnections()).isEqualTo(3000);
    }

    /** Proxies such as nginx speak this version unless they are told otherwise. */
    @Test
    void aBodyOfUnknownLengthEndsWithTheConnectionInHttp10() throws IOException {
        listenWith(
                HttpServer.Limits.DEFAULT,
                request -> CompletableFuture.completedFuture(
                        new Response(200, new Headers(), ByteSource.of(Bytes.of("body")), -1)));

        assertThat(answer("GET / HTTP/1.0\r\nconnection: keep-alive\r\n\r\n")).endsWith("\r\n\r\nbody");
    }

    @Test
    void tinyChunksArriveJoined() throws IOException {
        List<Bytes> pieces = new CopyOnWriteArrayList<>();
        listenWith(
                HttpServer.Limits.DEFAULT,
                request -> AsyncLoop.whileTrue(
                                () -> request.body().next().thenApply(p -> pieces.add(p) && !p.isEmpty()))
                        .thenApply(x -> Response.of(200)));

        assertThat(answer("PUT / HTTP/1.1\r\nconnection: close\r\ntransfer-encoding: chunked\r\n\r\n"
                        + "1\r\na\r\n1\r\nb\r\n".repeat(5000) + "0\r\n\r\n"))
                .startsWith("HTTP/1.1 200");
        assertThat(Bytes.concat(pieces).utf8()).isEqualTo("ab".repeat(5000));
        assertThat(pieces.size()).isLessThan(1000);
    }

    @Test
    void headersThatHttpDoesNotAllowAreRepaired() throws IOException {
        listenWith(
                HttpServer.Limits.DEFAULT,
                request -> CompletableFuture.completedFuture(Response.of(200)
                        .with("a", " 1\r\nb: 2\0")
                        .with("c d", "3")
                        .with("e", "\u20ac")
                        .with("f", "\u00c3\u00a0")));

        assertThat(answer("GET /" + LAST))
                .startsWith("HTTP/1.1 200 OK\r\na: 1  b: 2\r\ne: \u00e2\u0082\u00ac\r\nf: \u00c3\u00a0\r\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /", "PUT / HTTP/1.1\r\ncontent-length: 100000\r\n\r\n"})
    void aClientThatDripsHeadersOrAnUnwantedBodyLosesItsConnection(String start) throws IOException {
        listenWith(HASTY, request -> CompletableFuture.completedFuture(Response.of(403)));
        try (Socket socket = connect()) {
            socket.getOutputStream().write(start.getBytes(StandardCharsets.ISO_8859_1));
            socket.setSoTimeout(PATIENCE_MS / 100);
            int drops = 0;
            while (drops < 100 && drip(socket)) {
                drops++;
            }
            assertThat(drops).isLessThan(100);
        }
    }

    /** Sends a byte and waits for an answer. Returns whether the connection is still open. */
    private static boolean drip(Socket socket) {
        try {
            socket.getOutputStream().write('a');
            return socket.getInputStream().read(new byte[1000]) >= 0;
        } catch (IOException e) {
            return e instanceof SocketTimeoutException;
        }
    }

    @Test
    void headersHaveTheSpellingOfS3() throws IOException {
        listenWith(
                HttpServer.Limits.DEFAULT,
                request -> CompletableFuture.completedFuture(
                        Response.of(200).with("etag", "1").with("x-amz-meta-a", "2")));

        assertThat(answer("GET /" + LAST)).contains("\nETag: 1\r", "\nx-amz-meta-a: 2\r", "\nContent-Length: 0\r");
    }

    @Test
    void headersThatHttpForbidsDoNotPreventTheResponse() throws IOException {
        listenWith(
                HttpServer.Limits.DEFAULT,
                request -> CompletableFuture.completedFuture(Response.of(200)
                        .with("x-a", " two\r\nlines")
                        .with("x-b", "\u20ac")
                        .with("x c", "1")));

        assertThat(answer("GET /" + LAST))
                .startsWith("HTTP/1.1 200")
                .contains("\nx-a: two  lines\r", "\nx-b: \u00e2\u0082\u00ac\r")
                .doesNotContain("x c");
    }

    @Test
    void aClientThatSendsItsWholeBodyFirstGetsItsRefusal() throws IOException {
        listenWith(HttpServer.Limits.DEFAULT, request -> CompletableFuture.completedFuture(Response.of(403)));
        int length = 32 << 20;
        byte[] head = ("PUT / HTTP/1.1\r\ncontent-length: " + length + "\r\n\r\n").getBytes(StandardCharsets.UTF_8);

        assertThat(answer(Arrays.copyOf(head, head.length + length))).startsWith("HTTP/1.1 403");
        assertThat(answer("PUT / HTTP/1.1\r\ncontent-length: 1\r\nexpect: 100-continue\r\n\r\n"))
                .startsWith("HTTP/1.1 403")
                .doesNotContain("100");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Transfer-Encoding: gzip", "Content-Length: 1\r\nContent-Length: 2"})
    void aBodyOfUnclearLengthEndsTheConnection(String headers) throws IOException {
        assertThat(answer("PUT / HTTP/1.1\r\n" + headers + "\r\n\r\n"))
                .startsWith("HTTP/1.1 400")
                .contains("Connection: close");
    }

    private static HttpServer.Limits limits(Duration idleTimeout, int maxConnections) {
        return new HttpServer.Limits(idleTimeout, maxConnections, idleTimeout, 16 << 20);
    }
}
