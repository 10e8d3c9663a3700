package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.kms.WrappingKeyException;
import io.spirula.common.types.EntityName;
import io.spirula.it.interop.Await;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.InstalledPrograms;
import io.spirula.it.tier.SystemTest;
import io.spirula.testing.rados.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Executes docs/operate/encryption.md with a real Vault, which demands a client certificate. */
@SystemTest
class S3EncryptionGuideTest {
    private static final String MARKER = "contents-of-the-payroll";
    private static final String ENVIRONMENT = """
            cd /tmp/
            export PATH=/tmp/bin:$PATH VAULT_ADDR=https://127.0.0.1:$((P + 2)) VAULT_TOKEN=root
            export VAULT_CACERT=/tmp/tls.crt VAULT_CLIENT_CERT=/tmp/tls.crt VAULT_CLIENT_KEY=/tmp/tls.key
            export RGW_ACCESS_KEY=root RGW_SECRET_KEY=root-secret
            export SPIRULA_JAVA_OPTS="${SPIRULA_JAVA_OPTS:-} -XX:TieredStopAtLevel=1"
            east=127.0.0.1:$((P + 4)) west=127.0.0.1:$((P + 5))
            start() { : > $1.log; "${@:2}" > $1.log 2>&1 & echo $! > $1.pid; }
            s3() {
              curl -s --aws-sigv4 aws:amz:us-east-1:s3 -u root:root-secret -H 'Content-Type: text/plain' \\
                -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' -w ' %{http_code}' -X "$@" || true
            }
            """;
    private static final String START_VAULT = """
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.crt \\
              -subj /CN=vault -addext subjectAltName=IP:127.0.0.1
            cat > vault.hcl << END
            listener "tcp" {
              address = "127.0.0.1:$((P + 2))"
              tls_cert_file = "tls.crt"
              tls_key_file = "tls.key"
              tls_client_ca_file = "tls.crt"
              tls_require_and_verify_client_cert = true
            }
            END
            start vault vault server -dev -dev-no-store-token -dev-root-token-id=root \\
              -dev-listen-address=127.0.0.1:$P -config vault.hcl
            """;
    private static final String MORE_OPTIONS = """
            cat >> s3.conf << END
            rgw_crypt_vault_ssl_clientcert = /tmp/tls.crt
            rgw_crypt_vault_ssl_clientkey = /tmp/tls.key
            rgw_crypt_s3_kms_cache_ttl = 0
            END
            """;
    private static final String CONNECT_ZONES = """
            keys='--access-key=SYNC --secret=SYNCSECRET'
            east() { radosgw-admin --standalone /tmp/east "$@"; }
            west() { radosgw-admin --standalone /tmp/west "$@"; }
            east user create --uid=sync --display-name=Sync --system $keys
            east realm create --rgw-realm=earth
            east zonegroup create --rgw-zonegroup=world --master
            east zone create --rgw-zone=east --master --endpoints=http://$east $keys
            east period update --commit
            west realm pull --url=http://$east $keys
            west zone create --rgw-zone=west --endpoints=http://$west $keys
            west period update --commit
            """;

    private final int ports = FreePorts.row(16);
    private final Path temp;
    private final GuidePage guide;

    S3EncryptionGuideTest(@TempDir Path temp) throws IOException {
        this.temp = temp;
        guide = new GuidePage("operate/encryption.md", temp);
    }

    @BeforeEach
    void setUpVault() throws IOException {
        Prerequisites.installed("curl openssl", "curl", "openssl");
        Files.createSymbolicLink(
                Files.createDirectory(temp.resolve("bin")).resolve("vault"), InstalledPrograms.fromConda("vault"));
        Files.writeString(temp.resolve("environment"), "P=" + ports + "\n" + ENVIRONMENT.replace("/tmp/", temp + "/"));
        Files.writeString(temp.resolve("small"), MARKER);
        Files.writeString(temp.resolve("large"), MARKER.repeat(10_000));
        run(START_VAULT);
        await("cat vault.log", "Root Token");
        run(guide.blocks("Set up Vault").getFirst() + MORE_OPTIONS);
    }

    @AfterEach
    void stop() {
        for (String pid : run("cat *.pid || true").lines().toList()) {
            ProcessHandle.of(Long.parseLong(pid)).ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    private String run(String commands) {
        return guide.run(". /tmp/environment\n" + commands).ok().out();
    }

    private void await(String commands, String text) {
        try {
            Await.that(text, Duration.ofMinutes(3), () -> run(commands), said -> said.contains(text));
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + run("tail -n 8 *.log"), e);
        }
    }

    private String startGateway(String zone, String options) {
        return "start %s radosgw -c s3.conf --standalone /tmp/%s --rgw-frontends endpoint=$%s %s\n"
                .formatted(zone, zone, zone, options);
    }

    private void storeMarkers() {
        await("s3 PUT $east/bucket", " 200");
        for (String name : List.of("small", "large")) {
            assertThat(run("s3 PUT $east/bucket/" + name + " -i -T " + name)).contains("key-id: s3-default");
            assertThat(run("s3 GET $east/bucket/" + name)).endsWith(MARKER + " 200");
        }
    }

    private void assertNoMarkerIn(String directories) {
        assertThat(run("grep -rlF s3-default " + directories + " || true"))
                .as("names are in plain text")
                .isNotEmpty();
        assertThat(run("grep -rlF -e " + MARKER + " -f vault-token *.log " + directories + " || true"))
                .isBlank();
    }

    private String putWith(String key) {
        return run("s3 PUT $east/bucket/keyed -T small -H x-amz-server-side-encryption:aws:kms"
                + " -H x-amz-server-side-encryption-aws-kms-key-id:" + key);
    }

    @Test
    @Tag(Tier.CI)
    void aGatewayFollowsWhatHappensInVault() {
        run(startGateway("east", "--rgw-crypt-encrypt-all aws:kms --wrapping-key vault:s3-ring"));
        storeMarkers();
        assertThat(run("""
                AWS_ACCESS_KEY_ID=root AWS_SECRET_ACCESS_KEY=root-secret radosgw-admin --standalone /tmp/east \\
                  bucket import --url http://$east --uid admin --source-bucket bucket --bucket imported
                s3 GET $east/imported/small -i
                """)).contains("key-id: s3-default", MARKER);
        assertThat(List.of(putWith("s3-unknown"), putWith("s3-ring")))
                .allMatch(said -> said.contains("does not exist"));
        assertThat(putWith("outside-the-policy")).endsWith(" 403");
        assertThat(putWith("s3-payroll")).endsWith(" 200");

        String read = "; s3 GET $east/bucket/keyed";
        assertThat(run("vault write -f transit/keys/s3-payroll/rotate" + read)).endsWith(" 200");
        assertThat(run("vault write transit/keys/s3-payroll/config min_decryption_version=2" + read))
                .endsWith(" 400");
        assertThat(putWith("s3-payroll")).endsWith(" 200");
        assertThat(run("vault token revoke $(cat vault-token)" + read)).endsWith(" 503");
        run("vault token create -field=token > vault-token");
        await("true" + read, MARKER);
        assertThat(putWith("s3-unknown"))
                .as("with a token that may create keys")
                .endsWith(" 400");

        assertThat(run("vault operator seal" + read)).endsWith(" 503");
        assertThat(run("s3 PUT $east/bucket/refused -T small")).endsWith(" 503");
        assertThat(run("s3 PUT $east/bucket/other -T small -H x-amz-server-side-encryption:AES256"))
                .endsWith(" 200");
        assertThat(run("s3 GET $east/bucket")).contains("keyed").doesNotContain("refused");
        assertNoMarkerIn("east");
    }

    @Test
    @Tag(Tier.Nightly.GUIDES)
    void anotherZoneReadsTheObjects() {
        run(startGateway("east", "--rgw-crypt-encrypt-all aws:kms") + startGateway("west", ""));
        storeMarkers();
        await("s3 GET $west/", " 200");
        run(CONNECT_ZONES);
        await("s3 GET $west/bucket/small", MARKER);
        await("s3 GET $west/bucket/large", MARKER);
        assertNoMarkerIn("east west");
    }

    @Test
    @Tag(Tier.CI)
    void theDisksOfAServerHoldNoContents() {
        String start = """
                start server spirula server -c s3.conf --rgw-crypt-encrypt-all aws:kms --memory 768M /tmp/disk \\
                  --public-addr 127.0.0.1 --rgw-frontends endpoint=$east --console-port $((P + 6)) \\
                  --mon-port $((P + 7)) --wrapping-key vault:s3-ring
                """;
        run("mkdir disk; " + start);
        storeMarkers();
        assertNoMarkerIn("disk");
        run("radosgw-admin -c disk/ceph.conf keyring status | grep 'Vault key s3-ring'");
        run("ceph-monstore-tool backup backup -c disk/ceph.conf");

        String stop =
                "kill $(cat server.pid); while grep -qs java /proc/$(cat server.pid)/cmdline; do sleep 0.1; done\n";
        run("vault write -f transit/keys/s3-ring/rotate; " + stop + start);
        await("s3 GET $east/bucket/small", MARKER);
        run("vault write transit/keys/s3-ring/config min_decryption_version=2; " + stop + start);
        await("s3 GET $east/bucket/small", MARKER);
        assertThat(run("radosgw-admin -c disk/ceph.conf keyring status")).contains("\"wrapping_key_version\": 2");
    }

    @Test
    @Tag(Tier.CI)
    void aWrappingKeyInVaultNeedsATrustedCertificate() {
        Config config = Config.of(EntityName.client("rgw"), CephConf.load(temp.resolve("s3.conf")))
                .with(Map.of("wrapping_key", "vault:s3-ring"));
        Bytes key = Bytes.ofHex("5e".repeat(32));
        String wrapped = WrappingKey.of(config).wrap(key).join();
        Config distrusting = config.with(Map.of("rgw_crypt_vault_ssl_cacert", ""));
        assertThatThrownBy(WrappingKey.of(distrusting).unwrap(wrapped)::join)
                .hasCauseInstanceOf(WrappingKeyException.class)
                .hasMessageContaining("certificate is not accepted");
        assertThat(WrappingKey.of(distrusting.with(Map.of("rgw_crypt_vault_verify_ssl", "false")))
                        .unwrap(wrapped)
                        .join())
                .isEqualTo(key);
    }
}
