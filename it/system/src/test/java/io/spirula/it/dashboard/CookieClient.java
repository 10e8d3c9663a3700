package io.spirula.it.dashboard;

import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** An HTTP client that keeps cookies as a browser does: by host and path, and with their SameSite attribute. */
final class CookieClient {
    private record Cookie(String host, HttpCookie value, boolean strict) {}

    private final HttpClient http;
    private final Map<String, Cookie> cookies = new TreeMap<>();

    CookieClient(HttpClient http) {
        this.http = http;
    }

    /** Returns a client that has stolen the cookies of this one. */
    CookieClient copy() {
        CookieClient copy = new CookieClient(http);
        copy.cookies.putAll(cookies);
        return copy;
    }

    /** Sends a request from a page of the same origin. Single quotes in the JSON body stand for double ones. */
    HttpResponse<String> send(String method, String url, String json) {
        return send(method, URI.create(url), json.replace('\'', '"'), false);
    }

    /** Navigates to a URL from another site, and returns the target of the redirect. */
    String navigate(String url) {
        HttpResponse<String> response = send("GET", URI.create(url), "", true);
        return response.headers()
                .firstValue("Location")
                .orElseThrow(() -> new AssertionError(response + response.body()));
    }

    private HttpResponse<String> send(String method, URI uri, String body, boolean crossSite) {
        String header = cookies.values().stream()
                .filter(cookie ->
                        cookie.host.equals(uri.getHost()) && uri.getPath().startsWith(cookie.value.getPath()))
                .filter(cookie ->
                        !cookie.value.hasExpired() && !cookie.value.getSecure() && !(cookie.strict && crossSite))
                .map(cookie -> cookie.value.getName() + "=" + cookie.value.getValue())
                .collect(Collectors.joining("; "));
        HttpRequest request = HttpRequest.newBuilder(uri)
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(Duration.ofMinutes(1))
                .header("Cookie", header)
                .header("Content-Type", "application/json")
                .header("Sec-Fetch-Site", crossSite ? "cross-site" : "same-origin")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response =
                http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
        for (String line : response.headers().allValues("Set-Cookie")) {
            HttpCookie cookie = HttpCookie.parse(line).getFirst();
            cookies.put(
                    uri.getHost() + " " + cookie.getName(),
                    new Cookie(uri.getHost(), cookie, line.contains("SameSite=Strict")));
        }
        return response;
    }
}
