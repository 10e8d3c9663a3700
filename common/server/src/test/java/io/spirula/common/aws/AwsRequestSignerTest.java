package io.spirula.common.aws;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks the signer with the examples in the API reference of Amazon S3. */
class AwsRequestSignerTest {
    private static final Instant NOW = Instant.parse("2013-05-24T00:00:00Z");
    private static final String BUCKET = "https://examplebucket.s3.amazonaws.com";

    private final AwsRequestSigner signer = new AwsRequestSigner(
            new AwsCredentials("AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"), "us-east-1", "s3");

    @Test
    void headersAndParametersAreSignedInTheirCanonicalForm() {
        assertThat(get("/test.txt", Map.of("Range", "bytes=0-9")))
                .contains("f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
        assertThat(get("?lifecycle", Map.of()))
                .contains("fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543");
        assertThat(get(":443/?prefix=%4a&max-keys=2", Map.of()))
                .contains("34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
    }

    @Test
    void aPresignedUrlHasItsSignatureInTheQuery() {
        assertThat(signer.presign("GET", URI.create(BUCKET + "/test.txt"), Duration.ofDays(1), NOW))
                .hasParameter("X-Amz-Signature", "aeeed9bbccd4d02ee5c0109b86d86835f995330da4c265957d157751f604d404");
    }

    private String get(String target, Map<String, String> headers) {
        return signer.sign("GET", URI.create(BUCKET + target), headers, Hmac.hash(""), NOW)
                .toString();
    }
}
