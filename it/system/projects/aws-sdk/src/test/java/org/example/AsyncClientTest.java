package org.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.spirula.testing.EmbeddedGateway;
import io.spirula.testing.S3Endpoint;
import io.spirula.testing.S3Gateway;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.http.nio.netty.NettyNioAsyncHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;

class AsyncClientTest {
    private static final String POLICY = """
            {"Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": "*"}]}""";

    @Test
    @S3Gateway(buckets = "data", tls = true, users = @S3Gateway.User(name = "app", policy = POLICY))
    void anObjectIsStoredAndRead(EmbeddedGateway gateway) {
        S3Endpoint s3 = gateway.endpoint("app");
        String text = "text".repeat(100_000);
        try (S3AsyncClient client = S3AsyncClient.builder()
                .endpointOverride(s3.uri())
                .region(Region.of(s3.region()))
                .credentialsProvider(() -> AwsBasicCredentials.create(s3.accessKey(), s3.secretKey()))
                .httpClientBuilder(NettyNioAsyncHttpClient.builder().tlsTrustManagersProvider(gateway::trustManagers))
                .build()) {
            client.putObject(b -> b.bucket("data").key("k"), AsyncRequestBody.fromString(text))
                    .join();
            var read = client.getObject(b -> b.bucket("data").key("k"), AsyncResponseTransformer.toBytes());
            assertEquals(text, read.join().asUtf8String());
        }
    }
}
