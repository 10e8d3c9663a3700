package io.spirula.rgw.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SignedRequestTimeCheckTest {
    @Test
    void theFormOfSignaturesIsRead() {
        assertThat(SignedRequestTimeCheck.parse("20240229T235958Z")).isEqualTo(Instant.parse("2024-02-29T23:59:58Z"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "20240229T235958",
                "20230229T000000Z",
                "2024+229T000000Z",
                "20240229T236000Z",
                "19691231T235959Z"
            })
    void otherTextsAreNoTime(String text) {
        assertThat(SignedRequestTimeCheck.parse(text)).isNull();
    }
}
