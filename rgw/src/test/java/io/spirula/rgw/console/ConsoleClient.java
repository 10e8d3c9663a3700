package io.spirula.rgw.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.Json;
import io.spirula.common.http.message.UriEncoding;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Sends the requests of the console's pages without a browser. Bodies have one character for each byte. */
public record ConsoleClient(HttpClient http, String url, String cookie) {
    public HttpResponse<String> tryLogIn(String name, String password) {
        Json form = Json.object().put("username", name).put("password", password);
        return send("POST", "api/auth", Json.render(form, "json").utf8(), "Content-Type", "application/json");
    }

    /** Returns a client with a new session. */
    public ConsoleClient logIn(String name, String password) {
        return new ConsoleClient(
                http,
                url,
                tryLogIn(name, password)
                        .headers()
                        .firstValue("set-cookie")
                        .orElseThrow()
                        .replaceFirst(";.*", ""));
    }

    public HttpResponse<String> s3(
            String method, String bucket, String key, String query, String body, String... headers) {
        return send(
                method,
                "api/rgw/s3?bucket=" + encode(bucket) + "&key=" + encode(key) + "&query=" + encode(query),
                body,
                headers);
    }

    public HttpResponse<String> admin(String method, String resource, String query) {
        return send(method, "api/rgw/admin?resource=" + resource + "&query=" + encode(query), "");
    }

    /** Creates a user whose access key is its ID, and whose secret key is the ID followed by {@code -secret}. */
    public void createUser(String id) {
        ok(admin("PUT", "user", "uid=%1$s&display-name=%1$s&access-key=%1$s&secret-key=%1$s-secret".formatted(id)));
    }

    public HttpResponse<String> send(String method, String target, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url).resolve(target))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(Duration.ofMinutes(1))
                .header("Cookie", cookie)
                .method(method, HttpRequest.BodyPublishers.ofString(body, StandardCharsets.ISO_8859_1));
        try {
            return http.send(
                    (headers.length == 0 ? request : request.headers(headers)).build(),
                    HttpResponse.BodyHandlers.ofString(StandardCharsets.ISO_8859_1));
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the body of a response, which must be a success. */
    public static String ok(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response::body).isBetween(200, 299);
        return response.body();
    }

    public static String encode(String text) {
        return UriEncoding.encode(text);
    }
}
