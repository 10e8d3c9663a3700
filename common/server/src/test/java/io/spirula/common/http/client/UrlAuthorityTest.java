package io.spirula.common.http.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

class UrlAuthorityTest {
    @ParameterizedTest
    @CsvSource({"app_hook_1, , app_hook_1, -1", "u_1:p%40_@app_hook:80, u_1:p@_, app_hook, 80", "[::1]:9, , [::1], 9"})
    void aHostNameMayHaveUnderscores(String text, @Nullable String login, String host, int port) {
        assertThat(UrlAuthority.parse(text)).isEqualTo(new UrlAuthority(login, host, port));
    }

    @ParameterizedTest
    @NullAndEmptySource
    @ValueSource(strings = {"a b", "a:_", "a:65536", "a/b", "a?b", "u@", "u@v@a", "a/b@c", "[_]"})
    void aMalformedAuthorityIsRefused(@Nullable String text) {
        assertThat(UrlAuthority.parse(text)).isNull();
    }
}
