package io.spirula.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.admin.http.BlockingHttpPort;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.admin.http.ServerCertificate;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.ManualReactor;
import io.spirula.common.http.client.ClientTls;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.console.forward.ActiveConsole;
import io.spirula.console.forward.ConsoleForwarder;
import io.spirula.console.forward.ForwardedRequests;
import io.spirula.console.s3.ProxyRoute;
import io.spirula.it.support.Tier;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a forwarder and the manager's side of it, with a client that has an address of its own. */
@Tag(Tier.CI)
class ConsoleForwarderTest {
    private static final Clock CLOCK = NettyReactor.SYSTEM_CLOCK;
    private static final Bytes SECRET = Bytes.of("secret");
    private static final ServerCertificate CERTIFICATE = certificate();

    private BlockingHttpPort manager;
    private InetSocketAddress address;
    private Certificate shown;
    private HttpClient client;

    /** Describes a request, or returns the body of an upload. */
    private static final class Echo implements BlockingHttpPort.Handler {
        @Override
        public boolean streamsBody(String method, String path) {
            return ProxyRoute.streamsBody(method, path);
        }

        @Override
        public HttpServerResponse handle(HttpServerRequest request) {
            ByteSource upload = request.stream();
            if (upload != null) {
                return new HttpServerResponse(
                        200,
                        Map.of(),
                        new byte[0],
                        ByteSource.of(ByteAccumulator.all(upload, size -> {}).join()));
            }
            String text = String.join(
                    " ",
                    request.client(),
                    request.header("Host"),
                    request.rawPath(),
                    request.query(),
                    request.cookie("token"),
                    new String(request.body(), UTF_8));
            return HttpServerResponse.of(201, "text/plain", text).with("Set-Cookie", "token=new");
        }
    }

    private static ServerCertificate certificate() {
        return ServerCertificate.selfSigned("console.example.org", List.of(), Instant.now(), BigInteger.ONE);
    }

    @BeforeEach
    void start() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        manager = BlockingHttpPort.listen(
                new InetSocketAddress(loopback, 0),
                CERTIFICATE.context(),
                new ForwardedRequests(new Echo(), () -> SECRET, CLOCK));
        try (ServerSocket free = new ServerSocket(0, 1, loopback)) {
            address = new InetSocketAddress(loopback, free.getLocalPort());
        }
        forward(manager.address(), SECRET, CERTIFICATE, CLOCK);
    }

    @AfterEach
    void stop() {
        client.shutdownNow();
        ConsoleForwarder.yieldPort(address);
        manager.close();
    }

    private void forward(InetSocketAddress target, Bytes secret, ServerCertificate certificate, Clock clock)
            throws IOException {
        ConsoleForwarder.yieldPort(address);
        ConsoleForwarder.forward(address, new ActiveConsole(url(target, "/"), secret, certificate), clock);
        shown = certificate.leaf();
        client = HttpClient.newBuilder()
                .localAddress(InetAddress.getByName("127.0.0.9"))
                .sslContext(ClientTls.unverified())
                .build();
    }

    private static URI url(InetSocketAddress server, String path) {
        return URI.create("https://127.0.0.1:" + server.getPort() + path);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> answer = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (answer.uri().getScheme().equals("https")) {
            assertThat(answer.sslSession().orElseThrow().getPeerCertificates()).containsExactly(shown);
        }
        return answer;
    }

    private String get() throws IOException, InterruptedException {
        HttpResponse<String> answer = send(HttpRequest.newBuilder(url(address, "/")));
        return answer.statusCode() + " " + answer.body();
    }

    @Test
    void theManagerSeesTheRequestOfTheClient() throws Exception {
        HttpResponse<String> answer = send(HttpRequest.newBuilder(url(address, "//a/../b%2Fc?d=%20"))
                .header("Cookie", "token=old")
                .POST(HttpRequest.BodyPublishers.ofString("body")));

        assertThat(answer.body())
                .isEqualTo("127.0.0.9 127.0.0.1:" + address.getPort() + " //a/../b%2Fc d=%20 old body");
        assertThat(answer.statusCode()).isEqualTo(201);
        assertThat(answer.headers().allValues("Set-Cookie")).containsExactly("token=new");
    }

    @Test
    void bodiesBeyondTheBuffersPassInBothDirections() throws Exception {
        String data = "0123456789".repeat(300_000);
        var upload = HttpRequest.newBuilder(url(address, "/api/rgw/s3")).PUT(HttpRequest.BodyPublishers.ofString(data));
        assertThat(send(upload).body().equals(data)).isTrue();
    }

    @Test
    void onlyAServerOfTheClusterCanNameAnotherAddress() throws Exception {
        String claim = "00 " + Instant.now().getEpochSecond() + " 10.0.0.1 host";
        for (InetSocketAddress server : List.of(manager.address(), address)) {
            var request = HttpRequest.newBuilder(url(server, "/")).header("X-Spirula-Forwarded", claim);
            assertThat(send(request).statusCode()).isIn(403, 503);
        }
        forward(manager.address(), Bytes.of("another"), CERTIFICATE, CLOCK);
        assertThat(get()).startsWith("403").contains("not from a server of this cluster");
        forward(manager.address(), SECRET, CERTIFICATE, new ManualReactor().clock());
        assertThat(get()).startsWith("403").contains("clocks");
    }

    @Test
    void nothingIsSentToAServerWithAnotherCertificate() throws Exception {
        forward(manager.address(), SECRET, certificate(), CLOCK);
        assertThat(get()).startsWith("502").contains("certificate with unknown fingerprint");
    }

    @Test
    void onePortServesBothProtocolsAndTheManagerDecidesWhoNeedsTls() throws Exception {
        URI plain = URI.create("http://127.0.0.1:" + address.getPort() + "/");
        assertThat(send(HttpRequest.newBuilder(plain)).statusCode()).isEqualTo(307);

        manager.close();
        var onlyFromOne = new TlsRedirect(new Echo(), InetAddress.getLoopbackAddress()::equals);
        manager = BlockingHttpPort.listenWithOptionalTls(
                new InetSocketAddress(address.getAddress(), 0),
                CERTIFICATE.context(),
                new ForwardedRequests(onlyFromOne, () -> SECRET, CLOCK));
        URI published = URI.create("http://127.0.0.1:" + manager.address().getPort() + "/");
        ConsoleForwarder.forward(address, new ActiveConsole(published, SECRET, CERTIFICATE), CLOCK);

        assertThat(get()).startsWith("201 127.0.0.9");
        try (HttpClient other = HttpClient.newBuilder()
                        .localAddress(InetAddress.getByName("127.0.0.9"))
                        .build();
                HttpClient exempt = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(plain).build();
            assertThat(other.send(request, HttpResponse.BodyHandlers.discarding())
                            .headers()
                            .firstValue("Location"))
                    .contains(url(address, "/").toString());
            assertThat(exempt.send(request, HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(201);
        }
    }

    @Test
    void aRequestIsForwardedOnlyOnce() throws Exception {
        forward(address, SECRET, CERTIFICATE, CLOCK);
        assertThat(get()).startsWith("503").contains("moving");
    }
}
