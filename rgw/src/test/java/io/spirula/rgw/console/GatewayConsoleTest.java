package io.spirula.rgw.console;

import static io.spirula.rgw.console.ConsoleClient.encode;
import static io.spirula.rgw.console.ConsoleClient.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.admin.http.CallEffect;
import io.spirula.common.admin.http.ServerCertificate;
import io.spirula.common.http.client.ClientTls;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.json.Jackson;
import io.spirula.common.stream.ByteSource;
import io.spirula.it.support.Tier;
import io.spirula.rgw.http.TestCertificate;
import io.spirula.rgw.http.TlsCertificate;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.stream.RecordedLog;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GatewayConsoleTest {
    private final ConsoleGateway gateway = new ConsoleGateway(null);
    private final HttpClient http = HttpClient.newHttpClient();
    private final ConsoleClient anonymous = new ConsoleClient(http, gateway.url(), "");
    private final ConsoleClient root = anonymous.logIn(ConsoleGateway.ACCESS_KEY, ConsoleGateway.SECRET_KEY);

    GatewayConsoleTest() throws Exception {
        ok(root.s3("PUT", "files", "", "", ""));
    }

    @AfterAll
    void stop() {
        http.shutdownNow();
        gateway.close();
    }

    @Test
    void aRootSecretThatCanBeGuessedWorksOnlyForALocalBrowser() {
        gateway.storage()
                .users()
                .update(User.FIRST, user -> user.withKey(new User.AccessKey("old", "short", "", true)))
                .join();
        String[] proxied = {"X-Forwarded-For", "192.0.2.7"};
        String form = "{\"username\": \"old\", \"password\": \"short\"}";
        assertThat(anonymous.send("POST", "api/auth", form, proxied).body()).contains("only from loopback");

        ConsoleClient local = anonymous.logIn("old", "short");
        ok(local.s3("GET", "files", "", "", ""));
        assertThat(local.s3("GET", "files", "", "", "", proxied).body()).contains("only from loopback");
    }

    @Test
    void theSelfSignedCertificateIsStoredAndServedOnTheSamePort() throws Exception {
        GatewayStorageLayer layer = gateway.storage();
        ServerCertificate stored = new ConsoleCertificate(layer.settings(), layer.clock(), layer.background())
                .find("other", new Random(1))
                .join();
        try (HttpClient pinned = HttpClient.newBuilder()
                .sslContext(ClientTls.pinned(stored.leaf()).context())
                .build()) {
            var secure = new ConsoleClient(pinned, gateway.url().replace("http:", "https:"), "");
            assertThat(secure.tryLogIn(ConsoleGateway.ACCESS_KEY, ConsoleGateway.SECRET_KEY)
                            .headers()
                            .firstValue("set-cookie"))
                    .get()
                    .asString()
                    .endsWith("; Secure");
        }
    }

    private ConsoleClient newUser(String id) {
        root.createUser(id);
        return anonymous.logIn(id, id + "-secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/../b", "../admin/user", "/c//d/", "./e", "%2F%", "f+g h", "?acl#&=*", "ü\n😀"})
    void aKeySurvivesTheProxyAndASharedLink(String key) throws IOException {
        ok(root.s3("PUT", "files", key, "", encode(key)));
        assertThat(ok(root.s3("GET", "files", "", "encoding-type=url", ""))).contains("<Key>" + encode(key) + "</Key>");
        assertThat(ok(root.s3("GET", "files", key, "", ""))).isEqualTo(encode(key));
        String shared = ok(root.send("POST", "api/rgw/share?bucket=files&seconds=600&key=" + encode(key), ""));
        String link = URI.create(Jackson.mapper().readTree(shared).path("url").asText())
                .normalize()
                .toString();
        assertThat(link).startsWith(gateway.s3Url() + "/files/");
        assertThat(ok(anonymous.send("GET", link, ""))).isEqualTo(encode(key));
    }

    @Test
    void largeBodiesAndRangesPassAndARefusalOfThemArrives() throws IOException {
        byte[] bytes = new byte[5_000_001];
        new Random(1).nextBytes(bytes);
        String data = new String(bytes, StandardCharsets.ISO_8859_1);
        ok(root.s3("PUT", "files", "large", "", data));
        assertThat(ok(root.s3("GET", "files", "large", "", "")).equals(data)).isTrue();
        assertThat(root.s3("HEAD", "files", "large", "", "").headers().firstValue("content-length"))
                .contains("5000001");
        HttpResponse<String> range = root.s3("GET", "files", "large", "", "", "Range", "bytes=-3");
        assertThat(range.headers().firstValue("content-range")).contains("bytes 4999998-5000000/5000001");
        assertThat(range.body()).isEqualTo(data.substring(4_999_998));
        assertThat(uploadBeforeReading(newUser("stranger"), bytes)).contains("AccessDenied");
        assertThat(uploadBeforeReading(anonymous, bytes)).startsWith("HTTP/1.1 401");
    }

    /** Sends a whole body before it reads the response, as browsers do. */
    private static String uploadBeforeReading(ConsoleClient client, byte[] body) throws IOException {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), URI.create(client.url()).getPort())) {
            socket.setSoTimeout(60_000);
            String head = "PUT /api/rgw/s3?bucket=files&key=large HTTP/1.1\r\nCookie: " + client.cookie()
                    + "\r\nContent-Length: " + body.length + "\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
            socket.getOutputStream().write(body);
            socket.shutdownOutput(); // Otherwise the server waits for the next request.
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void changesAreAuditedWithoutSecrets() {
        var log = new RecordedLog(GatewayConsole.class);
        try (log) {
            ok(newUser("eve").s3("GET", "", "", "", ""));
        }
        assertThat(log.messages())
                .containsExactly(
                        "audit from='127.0.0.1' user='admin': console rgw PUT /admin/user"
                                + "?uid=eve&display-name=eve&access-key=eve&secret-key=*: status 200",
                        "audit from='127.0.0.1' user='eve': console login");
    }

    @ParameterizedTest
    @ValueSource(strings = {"text/html", "image/svg+xml", "text/javascript", "image/png,text/html", "application/pdf"})
    void anObjectIsNeverServedAsAnActiveType(String type) {
        ok(root.s3("PUT", "files", "page", "", "x", "Content-Type", type, "x-object-content-disposition", "inline"));
        assertThat(root.s3("GET", "files", "page", "", "").headers().map())
                .containsEntry("x-object-content-type", List.of(type))
                .containsEntry("content-type", List.of("application/octet-stream"))
                .containsEntry("content-disposition", List.of("attachment; filename*=UTF-8''page"))
                .containsEntry("x-content-type-options", List.of("nosniff"))
                .hasEntrySatisfying(
                        "content-security-policy",
                        values -> assertThat(values.getFirst()).startsWith("sandbox;"));
    }

    @ParameterizedTest
    @CsvSource({
        "GET, s3, 400",
        "GET, s3?bucket=files&other=1, 400",
        "GET, s3?bucket=admin&key=user, 400",
        "GET, s3?bucket=admin/user, 400",
        "GET, s3?bucket=..&key=a, 400",
        "GET, s3?bucket=files&query=%25, 400",
        "POST, s3?bucket=, 400",
        "GET, admin?resource=metadata, 400",
        "GET, admin?resource=bucket&query=index%26fix, 400",
        "GET, admin?resource=user&query=format=xml, 400",
        "GET, iam?action=DeleteUserPolicy, 400",
        "GET, iam?action=ListPolicies&query=Action=CreateUser, 400",
        "POST, share?bucket=files&key=a&seconds=604801, 400",
        "GET, share, 405",
        "GET, other, 404"
    })
    void theProxyItselfRefusesAWrongRequest(String method, String target, int status) {
        assertThat(root.send(method, "api/rgw/" + target, "").body()).startsWith("{\"status\":" + status);
    }

    @Test
    void capabilitiesToReadChangeNothingThroughTheConsole() {
        assertThat(ConsoleCall.values())
                .extracting(call -> call.effect)
                .isSubsetOf(CallEffect.READ, CallEffect.OWN_LOGIN);
        ConsoleClient reader = newUser("monitoring");
        ok(root.admin("PUT", "user", "caps&uid=monitoring&user-caps=" + encode("users=read;buckets=read")));
        ok(reader.admin("GET", "bucket", "bucket=files"));
        assertThat(reader.admin("GET", "bucket", "index&bucket=files&fix=true").statusCode())
                .isEqualTo(400);
        assertThat(reader.admin("DELETE", "bucket", "bucket=files").statusCode())
                .isEqualTo(403);
        assertThat(reader.admin("POST", "user", "uid=monitoring&max-buckets=5").statusCode())
                .isEqualTo(403);
        assertThat(reader.admin("PUT", "user", "caps&uid=monitoring&user-caps=" + encode("users=*"))
                        .statusCode())
                .isEqualTo(403);
    }

    @Test
    void aPageOfAnotherPortCanNeitherUseNorReplaceTheSession() {
        assertThat(root.s3("PUT", "files", "k", "", "", "Origin", gateway.s3Url())
                        .statusCode())
                .isEqualTo(403);
        assertThat(root.s3("GET", "files", "", "", "", "Sec-Fetch-Site", "same-site")
                        .statusCode())
                .isEqualTo(403);
        var planted = new ConsoleClient(http, gateway.url(), newUser("mallory").cookie() + "; " + root.cookie());
        assertThat(planted.s3("GET", "", "", "", "").statusCode()).isEqualTo(401);
    }

    @ParameterizedTest
    @CsvSource({
        "removed, DELETE, key&access-key=removed",
        "rotated, PUT, key&access-key=rotated&secret-key=new-secret",
        "suspended, POST, suspended=true",
        "deleted, DELETE, purge-data=false"
    })
    void aSessionEndsWithItsKey(String id, String method, String change) {
        ConsoleClient user = newUser(id);
        ok(user.s3("GET", "", "", "", ""));
        ok(root.admin(method, "user", change + "&uid=" + id));
        assertThat(user.s3("GET", "", "", "", "").statusCode()).isEqualTo(401);
    }

    @Test
    void aSessionEndsAtLogoutAndWhenItsUserOpensTooMany() {
        ConsoleClient first = newUser("busy");
        ConsoleClient last = first;
        for (int i = 0; i < ConsoleSessions.SESSIONS_PER_USER_MAX; i++) {
            last = anonymous.logIn("busy", "busy-secret");
        }
        assertThat(ok(first.send("POST", "api/auth/check", ""))).doesNotContain("busy");
        assertThat(ok(last.send("POST", "api/auth/check", ""))).contains("busy").doesNotContain("rgw-users");
        ok(last.send("POST", "api/auth/logout", ""));
        assertThat(ok(last.send("POST", "api/auth/check", ""))).doesNotContain("busy");
    }

    @Test
    void failedLoginsAreLimited() {
        root.createUser("guessed");
        for (int i = 0; i < 10; i++) {
            assertThat(anonymous.tryLogIn("guessed", "wrong").statusCode()).isEqualTo(400);
        }
        assertThat(anonymous.tryLogIn("guessed", "guessed-secret").statusCode()).isEqualTo(429);
        assertThat(anonymous.tryLogIn("\0".repeat(200), "wrong").statusCode()).isEqualTo(400);
    }

    @Test
    @Tag(Tier.CI)
    void policiesSeeTheAddressAndTheTransportOfTheBrowser(@TempDir Path directory) throws Exception {
        TestCertificate certificate = TestCertificate.create(directory, "EC");
        File pem = directory.resolve("s3.pem").toFile();
        HttpClient.Builder builder = HttpClient.newBuilder().sslContext(certificate.forClient());
        try (ConsoleGateway secure = new ConsoleGateway(TlsCertificate.read(pem, pem));
                HttpClient elsewhere = builder.build();
                HttpClient office =
                        builder.localAddress(InetAddress.getByName("127.0.0.7")).build()) {
            assertThat(statusOfListing(office, secure)).isEqualTo(200);
            assertThat(statusOfListing(elsewhere, secure)).isEqualTo(403);
            assertThat(statusOfListing(office, gateway)).isEqualTo(403);
        }
    }

    /** Lists a bucket that needs TLS and the address 127.0.0.7, with forged headers that claim both. */
    private static int statusOfListing(HttpClient client, ConsoleGateway server) {
        ConsoleClient admin =
                new ConsoleClient(client, server.url(), "").logIn(ConsoleGateway.ACCESS_KEY, ConsoleGateway.SECRET_KEY);
        if (admin.s3("HEAD", "office", "", "", "").statusCode() == 404) {
            admin.createUser("clerk");
            ok(admin.s3("PUT", "office", "", "", ""));
            ok(admin.s3("PUT", "office", "", "policy", """
        {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": "*",
          "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::office", "Condition": {
            "IpAddress": {"aws:SourceIp": "127.0.0.7/32"}, "Bool": {"aws:SecureTransport": "true"}}}]}
        """));
        }
        return admin.logIn("clerk", "clerk-secret")
                .s3("GET", "office", "", "", "", "X-Forwarded-For", "127.0.0.7", "X-Forwarded-Proto", "https")
                .statusCode();
    }

    @Test
    void theEntranceNeedsTheSecret() {
        var entrance = new ConsoleEntrance("secret", request -> CompletableFuture.completedFuture(Response.of(200)));
        var request = new Request("GET", "/", "", new Headers(), ByteSource.EMPTY, "127.0.0.1", false);
        assertThat(entrance.handle(request).join().status()).isEqualTo(403);
    }
}
