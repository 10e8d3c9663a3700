package io.spirula.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.http.message.Headers;
import io.spirula.common.types.IpNetwork;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsRedirectTest {
    private final TlsRedirect console = TlsRedirect.exceptFrom(
            List.of(IpNetwork.parse("10.1.0.0/16")), request -> HttpServerResponse.of(200, "text/plain", "served"));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            127.0.0.1 | false | POST | localhost:7481 | Accept: */*              | 200 | served
            10.1.2.3  | false | POST | s3.example     | Accept: */*              | 200 | served
            192.0.2.7 | true  | POST | s3.example:81  | Accept: */*              | 200 | served
            192.0.2.7 | false | GET  | s3.example:81  | Accept: */*              | 307 | https://s3.example:81/a%20b?c
            192.0.2.7 | false | GET  | [fd00::1]      | Accept: */*              | 307 | https://[fd00::1]:80/a%20b?c
            192.0.2.7 | false | POST | s3.example:81  | Accept: */*              | 403 | use https://s3.example:81
            192.0.2.7 | false | GET  | s3.example:81  | Authorization: Bearer t  | 403 | use https://s3.example:81
            192.0.2.7 | false | GET  | a.example/@b   | Accept: */*              | 403 | on the same port
            192.0.2.7 | false | GET  | s3.example     | X-Forwarded-Proto: https | 403 | 192.0.2.7 to rgw_trusted_proxies
            """)
    void onlyLoopbackAndProxiesAreServedWithoutTls(
            String client, boolean secure, String method, String host, String header, int status, String answer) {
        String[] field = header.split(": ");
        Headers headers = new Headers().add("Host", host).add(field[0], field[1]);

        HttpServerResponse response = console.handle(
                new HttpServerRequest(method, "/a%20b", "c", headers, new byte[0], client, secure, null));

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.headers().getOrDefault("Location", new String(response.body(), UTF_8)))
                .contains(answer);
    }
}
