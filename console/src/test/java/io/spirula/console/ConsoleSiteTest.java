package io.spirula.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.http.message.Headers;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleSiteTest {
    private static HttpServerResponse get(String path, String knownTag) {
        return new ConsoleSite(ConsoleSite.Server.GATEWAY, () -> false)
                .handle(new HttpServerRequest(
                        "GET", path, "", new Headers().add("If-None-Match", knownTag), new byte[0], ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/ui/table.js", "/lib/preact.js", "/lib/fonts/bootstrap-icons.woff2"})
    void aFileIsSentWithItsPolicyUnlessTheBrowserHasIt(String path) {
        HttpServerResponse first = get(path, "\"old\"");
        assertThat(first.status()).isEqualTo(200);
        assertThat(first.headers().get("Content-Security-Policy"))
                .contains("default-src 'self'")
                .doesNotContain("unsafe");
        assertThat(get(path, first.headers().getOrDefault("ETag", "")).status()).isEqualTo(304);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/../ConsoleSite.class", "/../site/app.js", "//app.js", "/ui", "/lib/none.js"})
    void nothingElseOfTheClassPathIsServed(String path) {
        assertThat(get(path, "").status()).isEqualTo(404);
    }
}
