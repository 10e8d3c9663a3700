package io.spirula.it.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.spirula.it.interop.Await;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.tier.InstalledPrograms;
import io.spirula.testing.rados.FreePorts;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A real OpenID Connect provider: Debian's Glewlwyd, which {@code .ci/install} unpacks. */
final class Glewlwyd implements AutoCloseable {
    static final String CLIENT_SECRET = "s3cr3t-of-the-client";

    private final Path usr = InstalledPrograms.unpacked("glewlwyd");
    private final HttpClient http;
    private final int port = FreePorts.one();
    private final String api = "http://localhost:" + port + "/api/";
    private final CookieClient admin;
    private @Nullable Process process;

    Glewlwyd(HttpClient http) {
        Prerequisites.installed("sqlite3", "sqlite3");
        this.http = http;
        admin = new CookieClient(http);
    }

    String issuer() {
        return api + "oidc";
    }

    /** Starts the provider with the client {@code spirula}, which must use PKCE. */
    void start(Path directory, List<String> redirectUris) throws Exception {
        Path database = directory.resolve("glewlwyd.db");
        String schema = Files.readString(usr.resolve("share/dbconfig-common/data/glewlwyd/install/sqlite3")) + """
                UPDATE g_user_module_instance SET gumi_parameters = json_set(gumi_parameters, '$.pbkdf2-iterations', 1,
                  '$.data-format.roles', json('{"multiple": true, "read": true, "write": true}'));
                PRAGMA journal_mode = WAL;
                """;
        Path script = Files.writeString(directory.resolve("schema.sql"), "PRAGMA synchronous = OFF;\n" + schema);
        Process sqlite = new ProcessBuilder("sqlite3", database.toString())
                .redirectInput(script.toFile())
                .start();
        assertThat(sqlite.onExit().get(1, TimeUnit.MINUTES).exitValue()).isZero();
        Path conf = Files.writeString(
                directory.resolve("glewlwyd.conf"), """
                port = %1$s
                bind_address = "127.0.0.1"
                external_url = "http://localhost:%1$s"
                api_prefix = "api"
                login_url = "login.html"
                log_mode = "console"
                log_level = "DEBUG"
                cookie_secure = 0
                admin_scope = "g_admin"
                profile_scope = "g_profile"
                user_module_path = "%2$s/user"
                client_module_path = "%2$s/client"
                user_auth_scheme_module_path = "%2$s/scheme"
                plugin_module_path = "%2$s/plugin"
                database = { type = "sqlite3"; path = "%3$s"; }
                """.formatted(port, usr.resolve("lib/glewlwyd"), database));
        Path log = directory.resolve("glewlwyd.log");
        process = new ProcessBuilder(usr.resolve("bin/glewlwyd").toString(), "--config-file=" + conf)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Await.that("Glewlwyd's start", () -> contentOf(log.toFile()), text -> text.contains("Glewlwyd started"));
        call(admin, "POST", "auth/", "{'username': 'admin', 'password': 'password'}");
        configure(redirectUris);
    }

    private void configure(List<String> redirectUris) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        KeyPair keys = generator.generateKeyPair();
        call(admin, "POST", "mod/plugin/", """
                {'module': 'oidc', 'name': 'oidc', 'display_name': 'OIDC', 'parameters': {
                 'iss': '%s', 'jwt-type': 'rsa', 'jwt-key-size': '256', 'key': '%s', 'cert': '%s', 'jwks-show': true,
                 'access-token-duration': 3600, 'refresh-token-duration': 3600, 'code-duration': 600,
                 'auth-type-code-enabled': true, 'auth-type-id-token-enabled': true, 'subject-type': 'public',
                 'pkce-allowed': true, 'pkce-required': true, 'email-claim': 'mandatory', 'allowed-scope': ['openid'],
                 'claims': [{'name': 'roles', 'user-property': 'roles', 'type': 'string', 'mandatory': true},
                  {'name': 'preferred_username', 'user-property': 'name', 'type': 'string', 'mandatory': true}]}}
                """.formatted(
                        issuer(),
                        pem("PRIVATE", keys.getPrivate().getEncoded()),
                        pem("PUBLIC", keys.getPublic().getEncoded())));
        call(admin, "POST", "client/", """
                {'client_id': 'spirula', 'confidential': true, 'client_secret': '%s', 'enabled': true,
                 'scope': [], 'redirect_uri': ['%s'], 'authorization_type': ['code', 'id_token'],
                 'token_endpoint_auth_method': ['client_secret_basic']}
                """.formatted(CLIENT_SECRET, String.join("', '", redirectUris)));
    }

    private static String pem(String kind, byte[] key) {
        return "-----BEGIN %1$s KEY-----\\n%2$s\\n-----END %1$s KEY-----\\n"
                .formatted(kind, Base64.getEncoder().encodeToString(key));
    }

    /** Creates a user, and returns a browser in which the user has logged in and consented. */
    CookieClient newUser(String id, String preferredName, String... roles) {
        call(admin, "POST", "user/", """
                {'username': '%1$s', 'name': '%2$s', 'email': '%1$s@example.com', 'password': 'password',
                 'enabled': true, 'scope': ['openid', 'g_profile'], 'roles': ['%3$s']}
                """.formatted(id, preferredName, String.join("', '", roles)));
        CookieClient browser = new CookieClient(http);
        call(browser, "POST", "auth/", "{'username': '" + id + "', 'password': 'password'}");
        call(browser, "PUT", "auth/grant/spirula", "{'scope': 'openid'}");
        return browser;
    }

    /** Presses Continue on the provider's page, and returns the URL to which the provider sends the browser back. */
    static String authorize(CookieClient browser, String page) {
        return browser.navigate(page + "&g_continue");
    }

    private void call(CookieClient client, String method, String path, String json) {
        HttpResponse<String> response = client.send(method, api + path, json);
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(200);
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().orTimeout(1, TimeUnit.MINUTES).join();
        }
    }
}
