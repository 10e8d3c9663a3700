package io.spirula.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests the annotation that provides an S3 gateway for JUnit tests. AwsSdkTest stores objects in it. */
class S3GatewayTest {
    @Test
    @S3Gateway
    void theGatewayAnswers(S3Endpoint s3) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response = client.send(
                    HttpRequest.newBuilder(s3.uri().resolve("/missing")).build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.body()).contains("<Code>NoSuchBucket</Code>");
        }
    }

    @Test
    @S3Gateway(provisioningResource = "provisioning.yaml")
    void aResourceProvisionsTheGateway(EmbeddedGateway gateway) {
        assertThat(gateway.endpoint("app").secretKey()).isEqualTo("from-the-resource");
    }

    @Test
    @S3Gateway(provisioning = "users: {app: {keys: [{access_key: a, secret_key: from-the-text}]}}")
    void aTextProvisionsTheGateway(EmbeddedGateway gateway) {
        assertThat(gateway.endpoint("app").secretKey()).isEqualTo("from-the-text");
    }

    @Test
    void aMistakeInTheProvisioningIsAnIllegalArgument() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> EmbeddedGateway.builder().provisioningResource("missing.yaml"))
                .withMessageContaining("no resource missing.yaml");
        assertThatIllegalArgumentException()
                .isThrownBy(EmbeddedGateway.builder().provisioning("buckets:\n  abc: {owner: nobody}")::start)
                .withMessageStartingWith("provisioning:2: ");
        assertThatIllegalArgumentException()
                .isThrownBy(EmbeddedGateway.builder().provisioning("").role("job", "")::start)
                .withMessageContaining("excludes");
    }

    @Nested
    @S3Gateway
    class Annotated {
        private final S3Endpoint outer;

        Annotated(S3Endpoint outer) {
            this.outer = outer;
        }

        @Nested
        class Inside {
            @Test
            void aNestedClassSharesTheGateway(S3Endpoint s3) {
                assertThat(s3).isEqualTo(outer);
            }
        }
    }
}
