package io.spirula.common.admin.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.spirula.it.support.Tier;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag(Tier.CI)
class BlockingHttpPortTest {
    private final HttpClient client = HttpClient.newHttpClient();
    private final BlockingHttpPort server;

    BlockingHttpPortTest() throws IOException {
        server = BlockingHttpPort.listen(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, BlockingHttpPortTest::answer);
    }

    @AfterEach
    void stop() {
        server.close();
        client.close();
    }

    private static HttpServerResponse answer(HttpServerRequest request) {
        if (request.path().equals("/broken")) {
            throw new IllegalStateException("as the test wants it");
        }
        if (request.path().equals("/large")) {
            return HttpServerResponse.of(200, "text/plain", "x".repeat(6 << 20)); // more than the sockets' buffers take
        }
        String text = request.method() + " " + request.path() + " " + request.query() + " " + request.header("x-word")
                + " " + request.body().length;
        return HttpServerResponse.of(200, "text/plain", text).with("X-More", "yes");
    }

    private HttpResponse<String> send(String method, String target, byte[] body)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.address().getPort() + target))
                .method(method, BodyPublishers.ofByteArray(body))
                .header("X-Word", "hello")
                .build();
        return client.send(request, BodyHandlers.ofString());
    }

    @Test
    void passesTheRequestOnAndReturnsTheResponse() throws Exception {
        HttpResponse<String> response = send("POST", "/a%20b?c=%2F", new byte[5]);
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).isEqualTo("POST /a b c=%2F hello 5");
        assertThat(response.headers().firstValue("x-more")).contains("yes");
    }

    @Test
    void answersAHeadWithoutABody() throws Exception {
        HttpResponse<String> response = send("HEAD", "/", new byte[0]);
        assertThat(response.body()).isEmpty();
        assertThat(response.headers().firstValue("content-length")).contains("15");
    }

    @Test
    void refusesALargeBody() throws Exception {
        HttpResponse<String> response = send("POST", "/", new byte[(1 << 20) + 1]);
        assertThat(response.statusCode()).isEqualTo(413);
        assertThat(response.body()).startsWith("{\"status\":413,").contains("larger than 1048576 bytes");
    }

    @Test
    void clientsThatHangDelayNeitherOthersNorTheEnd() throws Exception {
        List<String> halves = List.of(
                "",
                "GET /met",
                "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nabc",
                "GET /large HTTP/1.1\r\nHost: a\r\n\r\n");
        List<Socket> hanging = new ArrayList<>();
        try {
            for (int i = 0; i < 40; i++) {
                hanging.add(new Socket(
                        server.address().getAddress(), server.address().getPort()));
                hanging.getLast().getOutputStream().write(halves.get(i % 4).getBytes(StandardCharsets.US_ASCII));
            }
            assertTimeoutPreemptively(
                    Duration.ofSeconds(25),
                    () -> { // The server drops such clients after 30 s.
                        assertThat(send("GET", "/", new byte[0]).statusCode()).isEqualTo(200);
                        server.close();
                    });
        } finally {
            for (Socket socket : hanging) {
                socket.close();
            }
        }
    }

    @Test
    void anExceptionEndsOneRequestOnly() throws Exception {
        assertThat(send("GET", "/broken", new byte[0]).statusCode()).isEqualTo(500);
        assertThat(send("GET", "/", new byte[0]).statusCode()).isEqualTo(200);
    }

    @Test
    void anAddressInUseCostsNoFileDescriptor() {
        String[] before = descriptors();
        for (int i = 0; i < 100; i++) {
            assertThatThrownBy(() -> BlockingHttpPort.listen(server.address(), null, BlockingHttpPortTest::answer))
                    .isInstanceOf(IOException.class);
        }
        assertThat(descriptors().length).isLessThan(before.length + 50);
    }

    private static String[] descriptors() {
        return Objects.requireNonNull(new File("/proc/self/fd").list());
    }

    private Socket connect(String from) throws IOException {
        Socket socket =
                new Socket(server.address().getAddress(), server.address().getPort(), InetAddress.getByName(from), 0);
        socket.setSoTimeout(25_000);
        return socket;
    }

    private String raw(String request) throws IOException {
        try (Socket socket = connect("127.0.0.1")) {
            socket.getOutputStream().write(request.replace("|", "\r\n").getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20, 250})
    void idleConnectionsOfAnyNumberOfAddressesKeepNobodyOut(int addresses) throws Exception {
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 400; i++) {
                idle.add(connect("127.0.0." + (1 + i % addresses)));
            }
            assertThat(idle.getFirst().getInputStream().read()).isEqualTo(-1);
            assertThat(send("GET", "/", new byte[0]).statusCode()).isEqualTo(200);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void readsChunksAndSeveralRequestsOfAConnection() throws Exception {
        assertThat(raw("PUT /a HTTP/1.1|Expect: 100-continue|Transfer-Encoding: chunked||2|ab|1;x|c|0||"
                        + "GET /b HTTP/1.0||"))
                .containsSubsequence("100 Continue", "PUT /a  null 3", "GET /b  null 0");
    }

    @Test
    void answersAClientThatHasClosedItsOutput() throws Exception {
        try (Socket socket = connect("127.0.0.1")) {
            socket.getOutputStream()
                    .write("GET /a HTTP/1.1\r\n\r\nGET /b HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            socket.shutdownOutput();
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .containsSubsequence("GET /a ", "GET /b ");
        }
    }

    @Test
    void thePortIsFreeAfterTheServerHasClosed() throws Exception {
        assertThat(send("GET", "/large", new byte[0]).body()).hasSize(6 << 20);
        server.close();
        for (int i = 0; i < 10; i++) {
            BlockingHttpPort.listen(server.address(), null, BlockingHttpPortTest::answer)
                    .close();
        }
    }

    @Test
    void refusesMalformedRequestLines() throws Exception {
        for (String line : List.of("GET", "get / HTTP/1.1", "GET / HTTP/2.0", "GET * HTTP/1.1", "GET /%x HTTP/1.1")) {
            assertThat(raw(line + "|Connection: close||")).as(line).startsWith("HTTP/1.1 400");
        }
    }

    @Test
    void refusesMalformedRequests() throws Exception {
        for (String headers : List.of(
                "no colon",
                "A : b",
                "Content-Length: -1",
                "Content-Length: 1|Content-Length: 2",
                "Content-Length: 1|Transfer-Encoding: chunked",
                "Transfer-Encoding: chunked||x",
                "Transfer-Encoding: gzip, chunked",
                "Sec-WebSocket-Key1: a|Sec-WebSocket-Key2: b",
                "A: b\nC: d",
                "A: b|".repeat(1000) + "A: b",
                "A: " + "b".repeat(70_000))) {
            assertThat(raw("PUT / HTTP/1.1|" + headers + "||"))
                    .startsWith("HTTP/1.1 400")
                    .contains("Connection: close");
        }
    }

    @Test
    void unfinishedBodiesOfManyAddressesKeepNobodyOut() throws Exception {
        List<Socket> strangers = new ArrayList<>();
        try {
            for (int i = 0; i < 256; i++) {
                strangers.add(connect("127.1." + i + ".1"));
                strangers
                        .getLast()
                        .getOutputStream()
                        .write("POST / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 9\r\n\r\n"
                                .getBytes(StandardCharsets.US_ASCII));
                assertThat(strangers.getLast().getInputStream().readNBytes(12))
                        .asString()
                        .isEqualTo("HTTP/1.1 100");
            }
            assertThat(send("GET", "/", new byte[0]).statusCode()).isEqualTo(200);
        } finally {
            for (Socket socket : strangers) {
                socket.close();
            }
        }
    }
}
