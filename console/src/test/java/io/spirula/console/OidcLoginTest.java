package io.spirula.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.admin.http.BlockingHttpPort;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.env.Clock;
import io.spirula.common.http.message.Headers;
import io.spirula.common.oidc.AuthorizationCodeFlow;
import io.spirula.common.oidc.OidcClientSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks what a console behind a proxy sends to providers of several kinds. SingleSignOnTest has whole logins. */
class OidcLoginTest implements OidcLogin.Sessions, Clock {
    private static final String CALLBACK = "https://console.example/api/auth/oidc/callback";

    private final List<HttpServerRequest> grants = new CopyOnWriteArrayList<>();
    private @Nullable OidcClientSettings settings;

    @ParameterizedTest
    @CsvSource({
        "client_secret_basic, a&b, Basic aWQ6YSUyNmI=,",
        "client_secret_post, a&b,, a&b",
        "client_secret_basic, '',,"
    })
    void theSecretGoesWhereTheProviderTakesIt(String method, String secret, String inHeader, String inForm)
            throws IOException {
        try (BlockingHttpPort provider = BlockingHttpPort.listen(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, request -> answer(request, method))) {
            settings = new OidcClientSettings(
                    "http://127.0.0.1:" + provider.address().getPort(),
                    "id",
                    secret,
                    "",
                    "roles",
                    "https://console.example");
            OidcLogin login =
                    new OidcLogin(this, request -> HttpServerResponse.of(404, "text/plain", ""), this, new Random(1));

            Map<String, String> redirect = login.handle(get("login", "", "")).headers();
            Map<String, String> asked = HttpServerRequest.parameters(
                    URI.create(redirect.get("Location")).getRawQuery());
            login.handle(
                    get("callback", "code=c&state=" + asked.get("state"), redirect.getOrDefault("Set-Cookie", "")));

            assertThat(redirect.get("Set-Cookie")).endsWith("; Secure");
            assertThat(asked).containsEntry("redirect_uri", CALLBACK);
            assertThat(grants).hasSize(1);
            Map<String, String> form =
                    HttpServerRequest.parameters(new String(grants.getFirst().body(), StandardCharsets.UTF_8));
            assertThat(form).containsEntry("redirect_uri", CALLBACK);
            assertThat(form.get("client_id")).isEqualTo(inHeader == null ? "id" : null);
            assertThat(form.get("client_secret")).isEqualTo(inForm);
            assertThat(grants.getFirst().header("Authorization")).isEqualTo(inHeader);
        }
    }

    private static HttpServerRequest get(String path, String query, String cookie) {
        return new HttpServerRequest(
                "GET",
                OidcLogin.PATH + path,
                query,
                new Headers().add("Host", "inner").add("Cookie", cookie),
                new byte[0],
                "192.0.2.1");
    }

    /** Answers with one object, which is both the discovery document and an empty set of keys. */
    private HttpServerResponse answer(HttpServerRequest request, String method) {
        if (request.method().equals("POST")) {
            grants.add(request);
        }
        String json = """
                {"issuer": "%1$s", "jwks_uri": "%1$s", "authorization_endpoint": "%1$s", "token_endpoint": "%1$s",
                 "token_endpoint_auth_methods_supported": ["%2$s"], "keys": []}
                """.formatted("http://" + request.header("Host"), method);
        return HttpServerResponse.of(200, "application/json", json);
    }

    @Override
    public @Nullable OidcClientSettings provider() {
        return settings;
    }

    @Override
    public boolean isSecure(HttpServerRequest request) {
        return false;
    }

    @Override
    public String open(HttpServerRequest request, OidcClientSettings provider, AuthorizationCodeFlow.Login login) {
        throw new AssertionError("the provider has sent no token");
    }

    @Override
    public Instant now() {
        return Instant.EPOCH;
    }

    @Override
    public long nanoTime() {
        return 0;
    }
}
