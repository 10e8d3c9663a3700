package io.spirula.rgw.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.IpNetwork;
import io.spirula.rgw.crypt.EncryptAllRecord;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.store.MemoryStore;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatewaySettingsTest {
    private static Config config(String line) {
        return Config.of(EntityName.client("a"), CephConf.parse("[global]\n" + line + "\n", "test.conf"));
    }

    private static GatewaySettings settings(String line) {
        return GatewaySettings.of(config(line), true);
    }

    @ParameterizedTest
    @CsvSource({
        "s3, GET, /, localhost",
        "s3, POST, /bucket, localhost",
        "s3website, GET, /, bucket.web.example",
        "admin, GET, /admin/user, localhost",
        "iam, POST, /?Action=ListRoles, localhost",
        "sts, POST, /?Action=GetCallerIdentity, localhost",
        "notifications, POST, /?Action=ListTopics, localhost"
    })
    void onlyEnabledApisAnswer(String api, String method, String target, String host) {
        for (String enabled : List.of("s3", "s3website", "admin", "iam", "sts", "notifications")) {
            S3Fixture s3 = new S3Fixture(
                    settings("rgw_enable_apis = swift, " + enabled).service());
            assertThat(s3.send(method, target, "host", host).status() != 405)
                    .as(enabled)
                    .isEqualTo(enabled.equals(api));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "rgw_enable_gc_threads, collect garbage, apply lifecycle rules",
        "rgw_enable_lc_threads, apply lifecycle rules, collect garbage"
    })
    void backgroundTasksCanBeSwitchedOff(String option, String off, String on) {
        try (NettyReactor reactor = NettyReactor.start("test");
                GatewayServer gateway = GatewayServer.open(reactor, new MemoryStore(), settings(option + " = false"))
                        .join()) {
            assertThat(gateway.tasks()).contains(on).doesNotContain(off);
        }
    }

    @Test
    void noRequestStoresMoreThanTheLimit() {
        S3Fixture s3 = new S3Fixture();
        String data = "x".repeat(1025);
        s3.send("PUT", "/bucket");
        s3.sendAs("alice", "PUT", "/bucket/large", data);
        s3.gateway.storage().limitPuts(settings("rgw_max_put_size = 1K").maxPutBytes());
        String upload = s3.send("POST", "/bucket/a?uploads")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        for (String target : List.of("/bucket/a", "/bucket/a?partNumber=1&uploadId=" + upload)) {
            assertThat(s3.sendAs("alice", "PUT", target, data.substring(1)).status())
                    .isEqualTo(200);
            assertThat(List.of(
                            s3.sendAs("alice", "PUT", target, data),
                            s3.send("PUT", target, "x-amz-copy-source", "bucket/large"),
                            S3Fixture.read(s3.start("alice", "PUT", target, ByteSource.of(Bytes.of(data)))
                                    .join())))
                    .extracting(S3Fixture.Answer::code)
                    .containsOnly("EntityTooLarge");
        }
        assertThatThrownBy(() -> settings("rgw_max_put_size = 6G")).hasMessageContaining("up to 5G");
    }

    @Test
    void settingsOfTlsThatHaveNoEffectAreRefused() {
        assertThat(FrontendEndpoint.parse("beast port=80 tcp_nodelay=1")).hasSize(1);
        assertThatThrownBy(() -> FrontendEndpoint.parse("port=80 ssl_ciphers=HIGH"))
                .hasMessageContaining("ssl_ciphers");
        assertThatThrownBy(() -> FrontendEndpoint.parse("port=80 ssl_certificate=s3.pem"))
                .hasMessageContaining("would serve no TLS");
    }

    @Test
    void aMistypedEndpointDoesNotOpenAllAddresses() {
        for (String words :
                List.of("endpoint = 127.0.0.1:80", "endpoint= 127.0.0.1", "endpoint 127.0.0.1", "endpoint=")) {
            assertThatThrownBy(() -> FrontendEndpoint.parse(words)).hasMessageContaining("without spaces");
        }
        assertThatThrownBy(() -> FrontendEndpoint.parse("port=80 sslport=443")).hasMessageContaining("sslport");
        assertThat(FrontendEndpoint.parse("beast port=80 request_timeout_ms=65000"))
                .hasSize(1);
    }

    @Test
    void onlyLoopbackCountsAsAProxyUnlessOthersAreListed() {
        assertThat(proxies("")).hasSize(2).allMatch(network -> network.base().isLoopbackAddress());
        assertThat(proxies("rgw_trusted_proxies = 10.0.0.0/8")).containsExactly(IpNetwork.parse("10.0.0.0/8"));
    }

    /** In release 0.2, an empty list has stood for all peers. */
    @Test
    void anEmptyListOfProxiesIsNotComplete() {
        assertThat(Stream.of("", "10.0.0.0/8")
                        .map(list -> Config.defaults().with(Map.of("rgw_trusted_proxies", list)))
                        .map(options -> GatewaySettings.proxyHeaders(options).isComplete()))
                .containsExactly(false, true);
    }

    @Test
    void aStoreGoesOnEncryptingAllObjectsUntilTheOptionSaysNone() {
        MemoryStore store = new MemoryStore();
        store.createTable("root").join();
        var recorded = new EncryptAllRecord(store.table("root"));
        recorded.write("AES256").join();

        assertThat(Stream.of("", "rgw_crypt_encrypt_all = none")
                        .map(line -> recorded.asDefaultOf(config(line)).join()))
                .extracting(options -> EncryptionSettings.of(options).encryptAll())
                .containsExactly("AES256", null);
    }

    private static List<IpNetwork> proxies(String line) {
        return GatewaySettings.proxyHeaders(config(line)).proxies();
    }
}
