package io.spirula.it.dashboard;

import static io.spirula.rgw.console.ConsoleClient.ok;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spirula.common.admin.http.ServerCertificate;
import io.spirula.common.json.Jackson;
import io.spirula.it.support.Tier;
import io.spirula.rgw.console.ConsoleClient;
import io.spirula.rgw.console.ConsoleGateway;
import io.spirula.rgw.http.TlsCertificate;
import java.io.File;
import java.math.BigInteger;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the manager's S3 proxy against a gateway with TLS. */
@Tag(Tier.CI)
class RgwProxyTest {
    private static final String KEYS = keys().toString();

    @Test
    void rolesApplyAndChangesAreAudited(@TempDir Path directory) throws Exception {
        var certificate = ServerCertificate.selfSigned("s3", List.of("127.0.0.1"), Instant.now(), BigInteger.ONE);
        File pem = Files.writeString(directory.resolve("s3.pem"), certificate.chain() + certificate.key())
                .toFile();
        try (HttpClient http = HttpClient.newHttpClient();
                ManagedCluster cluster = ManagedCluster.start(1);
                ConsoleGateway gateway = new ConsoleGateway(TlsCertificate.read(pem, pem))) {
            ConsoleClient admin =
                    new ConsoleClient(http, cluster.url(), "").logIn(ManagedCluster.ADMIN, ManagedCluster.PASSWORD);
            assertThatThrownBy(() -> connect(cluster, "http://host/path", KEYS)).hasMessageContaining("http://HOST");
            assertThatThrownBy(() -> connect(cluster, "http://host", "private"))
                    .hasMessageContaining("secret_key")
                    .hasMessageNotContaining("private");
            assertThatThrownBy(() -> connect(cluster, "http://host", "{\"keys\":[" + KEYS + "]}"))
                    .hasMessageContaining("--admin");
            connect(cluster, gateway.s3Url(), "{\"admin\":\"true\",\"keys\":[" + KEYS + "]}");
            assertThat(admin.s3("GET", "", "", "", "").body()).contains("bad_gateway", "certific");
            connect(
                    cluster,
                    gateway.s3Url(),
                    keys().put("ca_certificate", certificate.chain()).toString());

            String json = "application/json";
            ok(admin.send(
                    "PUT",
                    "api/rgw/gateway/key",
                    keys().put("access_key", "gone").toString(),
                    "Content-Type",
                    json));
            assertThat(admin.s3("GET", "", "", "", "").body()).contains("InvalidAccessKeyId");
            assertThat(ok(admin.send("GET", "api/rgw/gateway", "")))
                    .contains("connect-rgw " + gateway.s3Url() + " --public_url https://s3.example.org -i -")
                    .doesNotContain(ConsoleGateway.SECRET_KEY);
            ok(admin.send("PUT", "api/rgw/gateway/key", KEYS, "Content-Type", json));

            admin.createUser("anna");
            ok(admin.s3("PUT", "files", "", "", ""));
            ok(admin.s3("PUT", "files", "a\nb", "", "x".repeat(2 << 20)));
            assertThat(ok(admin.s3("GET", "files", "a\nb", "", "")).length()).isEqualTo(2 << 20);
            assertThat(ok(admin.send("POST", "api/rgw/share?bucket=files&key=k&seconds=9", "")))
                    .contains("https://s3.example.org/files/k?");
            assertThat(admin.s3("GET", "files", "", "", "", "Sec-Fetch-Site", "same-site")
                            .statusCode())
                    .isEqualTo(403);
            checkReadOnly(admin.logIn(ManagedCluster.READER, ManagedCluster.PASSWORD));
            ok(admin.s3(
                    "POST",
                    "files",
                    "",
                    "delete",
                    "<Delete><Object><Key>g&#111;<![CDATA[ne]]></Key></Object></Delete>"));
            assertThat(awaitAudit(cluster, "POST /files?delete of 1 keys [gone]: status 200"))
                    .contains(
                            "from='127.0.0.1' user='admin': dashboard rgw PUT /files/a%0Ab: status 200",
                            "PUT /admin/user?uid=anna",
                            "share /files/k",
                            "user='reader': dashboard rgw GET /files/a%0Ab: access denied")
                    .doesNotContain("anna-secret", ConsoleGateway.SECRET_KEY);

            cluster.run("{\"prefix\":\"dashboard disconnect-rgw\"}", "");
            assertThat(admin.s3("GET", "", "", "", "").body()).contains("not_connected");
        }
    }

    private static void checkReadOnly(ConsoleClient reader) {
        assertThat(ok(reader.s3("GET", "files", "", "", ""))).contains("<Size>2097152<");
        assertThat(ok(reader.admin("GET", "user", "uid=anna")))
                .contains("access_key")
                .doesNotContain("secret");
        ok(reader.send("GET", "api/rgw/iam?action=ListUserPolicies&query=UserName=anna", ""));
        assertThat(List.of(
                        reader.s3("GET", "files", "a\nb", "", ""),
                        reader.s3("PUT", "files", "new", "", ""),
                        reader.s3("DELETE", "files", "a\nb", "", ""),
                        reader.admin("PUT", "user", "key&uid=anna"),
                        reader.send("POST", "api/rgw/iam?action=GetSessionToken", ""),
                        reader.send("POST", "api/rgw/share?bucket=files&key=k&seconds=9", ""),
                        reader.send(
                                "POST",
                                "api/command",
                                "{\"prefix\":\"config-key dump\"}",
                                "Content-Type",
                                "application/json")))
                .allMatch(response -> response.statusCode() == 403);
        assertThat(reader.send("GET", "api/rgw/iam?action=GetSessionToken", "").statusCode())
                .isEqualTo(400);
    }

    private static ObjectNode keys() {
        return Jackson.mapper()
                .createObjectNode()
                .put("access_key", ConsoleGateway.ACCESS_KEY)
                .put("secret_key", ConsoleGateway.SECRET_KEY);
    }

    private static void connect(ManagedCluster cluster, String url, String input) {
        cluster.run(
                "{\"prefix\":\"dashboard connect-rgw\",\"url\":\"" + url
                        + "\",\"public_url\":\"https://s3.example.org\"}",
                input);
    }

    private static String awaitAudit(ManagedCluster cluster, String text) {
        long end = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        String log = "";
        while (!log.contains(text)) {
            assertThat(System.nanoTime()).as("%s", log).isLessThan(end);
            LockSupport.parkNanos(50_000_000);
            log = cluster.run("{\"prefix\":\"log last\",\"channel\":\"audit\",\"num\":100}", "");
        }
        return log;
    }
}
