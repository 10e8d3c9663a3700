package io.spirula.it.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.it.support.Tier;
import io.spirula.testing.S3Endpoint;
import io.spirula.testing.S3Gateway;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Uses the gateway with the AWS SDK for Java and its default settings. */
@S3Gateway
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag(Tier.CI)
class AwsSdkTest {
    private static final int PART = 5 << 20;

    private S3Client s3;

    @BeforeAll
    void connect(S3Endpoint endpoint) {
        s3 = S3Client.builder()
                .endpointOverride(endpoint.uri())
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .credentialsProvider(StaticCredentialsProvider.create(
                        AwsBasicCredentials.create(endpoint.accessKey(), endpoint.secretKey())))
                .build();
        s3.createBucket(b -> b.bucket("sdk"));
    }

    @AfterAll
    void close() {
        s3.close();
    }

    private static byte[] random(int size) {
        byte[] data = new byte[size];
        new Random(size).nextBytes(data);
        return data;
    }

    private byte[] read(String key) {
        return s3.getObjectAsBytes(b -> b.bucket("sdk").key(key)).asByteArray();
    }

    /** The sizes are those around the limits of inline data, of "Expect: 100-continue" and of a stored piece. */
    @Test
    void bodiesOfAnySizeComeBack() {
        for (int size : new int[] {0, 1, 16 << 10, (16 << 10) + 1, 1 << 20, (4 << 20) - 1, 4 << 20, (4 << 20) + 1}) {
            s3.putObject(b -> b.bucket("sdk").key("size-" + size), RequestBody.fromBytes(random(size)));
            assertThat(read("size-" + size)).as("%s bytes", size).isEqualTo(random(size));
        }
    }

    /** The client sends such a body in chunks and does not know its length. */
    @Test
    void aStreamOfUnknownLengthIsStored() {
        byte[] data = random(300_000);
        s3.putObject(
                b -> b.bucket("sdk").key("stream"),
                RequestBody.fromContentProvider(() -> new ByteArrayInputStream(data), "text/plain"));
        assertThat(read("stream")).isEqualTo(data);
    }

    @Test
    void partsBecomeOneObject() {
        String upload = s3.createMultipartUpload(
                        b -> b.bucket("sdk").key("parts").checksumAlgorithm(ChecksumAlgorithm.CRC32))
                .uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        for (int number = 1; number <= 3; number++) {
            int part = number;
            var answer = s3.uploadPart(
                    b -> b.bucket("sdk").key("parts").uploadId(upload).partNumber(part),
                    RequestBody.fromBytes(random(part == 3 ? 17 : PART)));
            parts.add(CompletedPart.builder()
                    .partNumber(part)
                    .eTag(answer.eTag())
                    .checksumCRC32(answer.checksumCRC32())
                    .build());
        }
        s3.completeMultipartUpload(
                b -> b.bucket("sdk").key("parts").uploadId(upload).multipartUpload(m -> m.parts(parts)));
        assertThat(read("parts"))
                .hasSize(2 * PART + 17)
                .startsWith(random(PART))
                .endsWith(random(17));
    }

    @Test
    void allPagesOfAListTogetherHaveEveryKeyOnce() {
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < 25; i++) {
            String key = "list/%02d ä+".formatted(i);
            keys.add(key);
            s3.putObject(b -> b.bucket("sdk").key(key), RequestBody.fromString("x"));
        }
        assertThat(s3
                        .listObjectsV2Paginator(ListObjectsV2Request.builder()
                                .bucket("sdk")
                                .prefix("list/")
                                .maxKeys(7)
                                .build())
                        .contents()
                        .stream()
                        .map(S3Object::key))
                .containsExactlyElementsOf(keys);
    }

    @Test
    void errorsHaveTheirTypes() {
        assertThatThrownBy(() -> read("missing")).isInstanceOf(NoSuchKeyException.class);
        s3.putObject(b -> b.bucket("sdk").key("once").ifNoneMatch("*"), RequestBody.fromString("first"));
        assertThatThrownBy(() -> s3.putObject(
                        b -> b.bucket("sdk").key("once").ifNoneMatch("*"), RequestBody.fromString("second")))
                .isInstanceOfSatisfying(
                        S3Exception.class, e -> assertThat(e.statusCode()).isEqualTo(412));
    }
}
