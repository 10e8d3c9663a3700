package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.admin.UserAdmin.UserDefaults;
import io.spirula.rgw.iam.WebIdentitySettings;
import io.spirula.rgw.operation.GatewayApi;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class DefaultCorsRuleTest {
    private final S3Fixture s3 = new S3Fixture(new S3ServiceOptions(
            false,
            Duration.ofSeconds(30),
            "admin",
            UserDefaults.NONE,
            TrustedProxyHeaders.NONE,
            GatewayApi.ALL,
            List.of("https://*.example.org"),
            null,
            WebIdentitySettings.DEFAULT));

    private int preflight(String target, String origin) {
        return s3.sendAs(
                        "",
                        "OPTIONS",
                        target,
                        "",
                        "origin",
                        origin,
                        "access-control-request-method",
                        "PUT",
                        "access-control-request-headers",
                        "x-amz-date")
                .status();
    }

    @Test
    void theRuleAppliesUntilABucketHasItsOwn() {
        String origin = "https://app.example.org";
        assertThat(preflight("/", origin)).isEqualTo(200);
        assertThat(preflight("/photos", origin)).isEqualTo(200);
        assertThat(s3.send("PUT", "/photos", "origin", origin).headers().get("access-control-expose-headers"))
                .contains("ETag");
        assertThat(preflight("/photos/cat", origin)).isEqualTo(200);
        assertThat(preflight("/photos/cat", "https://example.net")).isEqualTo(403);

        String rule = "<AllowedOrigin>https://example.net</AllowedOrigin><AllowedMethod>GET</AllowedMethod>";
        s3.sendAs(
                "alice",
                "PUT",
                "/photos?cors",
                "<CORSConfiguration><CORSRule>" + rule + "</CORSRule></CORSConfiguration>");
        assertThat(preflight("/photos/cat", origin)).isEqualTo(403);
    }
}
