package io.spirula.rgw.auth;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SigningKeyCacheTest {
    @Test
    void anotherSecretOrDayHasAnotherKey() {
        SigningKeyCache keys = new SigningKeyCache();
        CredentialScope today = new CredentialScope("KEY", "20130524", "us-east-1", "s3");
        CredentialScope tomorrow = new CredentialScope("KEY", "20130525", "us-east-1", "s3");
        assertThat(keys.derive(today, "old")).isSameAs(keys.derive(today, "old"));
        assertThat(keys.derive(today, "new")).isEqualTo(today.signingKey("new"));
        assertThat(keys.derive(tomorrow, "new")).isEqualTo(tomorrow.signingKey("new"));
    }
}
