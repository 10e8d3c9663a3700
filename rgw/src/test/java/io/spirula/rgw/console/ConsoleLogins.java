package io.spirula.rgw.console;

import static java.util.Objects.requireNonNull;

import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.http.message.Headers;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.rgw.s3.S3ServiceOptions;
import io.spirula.rgw.storage.GatewayStorageLayer;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Random;

/** The logins of a gateway's console, without sockets. */
public final class ConsoleLogins implements AutoCloseable {
    private final NettyReactor reactor = NettyReactor.start("console");
    private final GatewayConsole console;

    public ConsoleLogins(GatewayStorageLayer gateway, S3ServiceOptions options) {
        console = new GatewayConsole(
                gateway.metadata(),
                gateway.ids(),
                reactor,
                new Random(1),
                new ConsoleSettings(false, 1, null, URI.create("http://127.0.0.1:1"), "", options));
    }

    /** Logs in with a permanent key, or as single sign-on does with a temporary one. Returns the cookie. */
    public String logIn(AwsCredentials key) {
        String form = "{\"username\":\"%s\",\"password\":\"%s\"}".formatted(key.accessKey(), key.secretKey());
        HttpServerRequest request = request("POST", "/api/auth", "", form);
        String cookie = key.sessionToken() == null
                ? console.handle(request).headers().get("Set-Cookie")
                : console.openSession(request, "sso", null, key, Instant.MAX);
        return requireNonNull(cookie).replaceFirst(";.*", "");
    }

    public boolean isLoggedIn(String cookie) {
        return console.handle(request("GET", "/api/rgw/gateway", cookie, "")).status() == 200;
    }

    public void logOut(String cookie) {
        console.handle(request("POST", "/api/auth/logout", cookie, ""));
    }

    private static HttpServerRequest request(String method, String path, String cookie, String body) {
        return new HttpServerRequest(
                method,
                path,
                "",
                new Headers().add("Cookie", cookie).add("Host", "localhost"),
                body.getBytes(StandardCharsets.UTF_8),
                "192.0.2.7");
    }

    @Override
    public void close() {
        console.close();
        reactor.close();
    }
}
