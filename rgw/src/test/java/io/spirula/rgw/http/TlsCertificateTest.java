package io.spirula.rgw.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.OpenSslContext;
import io.spirula.common.http.HttpServer;
import io.spirula.common.http.message.Response;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.it.support.Tier;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag(Tier.CI)
class TlsCertificateTest {
    @ParameterizedTest
    @CsvSource({"RSA -keysize 2048, true", "EC, true", "EC -groupname secp521r1, true", "Ed25519, false"})
    void boringSslServesTheKeysThatItTakesAndTheJdkTheOthers(String key, boolean isNative, @TempDir Path directory)
            throws Exception {
        TestCertificate files = TestCertificate.create(directory, key);
        TlsCertificate certificate = files.forServer();
        assertThat(certificate.context() instanceof OpenSslContext).isEqualTo(isNative && OS.LINUX.isCurrentOs());

        try (NettyReactor reactor = NettyReactor.start("test");
                HttpServer server = TestFrontend.listen(
                        reactor,
                        new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
                        certificate,
                        HttpServer.Limits.DEFAULT,
                        received -> CompletableFuture.completedFuture(
                                Response.of(202).with("tls", "TLSv" + received.tlsVersion())))) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + server.port()))
                    .timeout(Duration.ofMinutes(2))
                    .build();
            for (String protocol : List.of("TLSv1.2", "TLSv1.3")) {
                try (HttpClient client = HttpClient.newBuilder()
                        .sslContext(files.forClient())
                        .sslParameters(new SSLParameters(null, new String[] {protocol}))
                        .build()) {
                    HttpResponse<Void> response = client.send(request, HttpResponse.BodyHandlers.discarding());
                    assertThat(response.statusCode()).isEqualTo(202);
                    assertThat(response.headers().firstValue("tls")).contains(protocol);
                    assertThat(response.sslSession().orElseThrow().getProtocol())
                            .isEqualTo(protocol);
                }
            }
        }
    }

    @Test
    void aRenewedCertificateIsLoadedAndABrokenOneIsNot(@TempDir Path first, @TempDir Path second) throws Exception {
        TestCertificate files = TestCertificate.create(first, "EC");
        TlsCertificate certificate = files.forServer();
        Object before = certificate.context();
        assertThat(certificate.reload()).isFalse();

        Files.writeString(files.pem(), "half written");
        assertThatThrownBy(certificate::reload).hasMessageStartingWith("cannot use the certificate");
        assertThat(certificate.context()).isSameAs(before);

        Files.write(
                files.pem(),
                Files.readAllBytes(TestCertificate.create(second, "EC").pem()));
        assertThat(certificate.reload()).isTrue();
        assertThat(certificate.context()).isNotSameAs(before);
    }
}
