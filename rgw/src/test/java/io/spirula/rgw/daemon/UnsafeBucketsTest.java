package io.spirula.rgw.daemon;

import static io.spirula.common.mgrlink.GatewayStatusKeys.ANONYMOUS_DENIALS;
import static io.spirula.common.mgrlink.GatewayStatusKeys.UPLOADERS_OWN_OBJECTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.operation.AccessRules;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.DefaultOwnership;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class UnsafeBucketsTest {
    private static final String POLICY = """
            {"Statement": [{"Effect": "%s", "Principal": "*", "Action": "s3:GetObject",
            "Resource": "arn:aws:s3:::%s/*"}]}""";

    private final S3Fixture s3 = new S3Fixture();
    private final UnsafeBuckets unsafe =
            new UnsafeBuckets(s3.gateway.metadata(), s3.gateway.store(), s3.gateway.background(), s3.reactor);

    private void edit(String name, UnaryOperator<Bucket> change) {
        BucketRegistry buckets = s3.gateway.buckets();
        buckets.update(Objects.requireNonNull(buckets.find("", name).join()), change)
                .join();
    }

    private void createAsOlderRelease(String name, String... headers) {
        s3.send("PUT", "/" + name, headers);
        edit(name, DefaultOwnership.UPLOADER::storedIn);
    }

    private Map<String, String> reportSoon() {
        s3.reactor.advance(Duration.ofSeconds(6));
        return unsafe.report();
    }

    @Test
    void onlyBucketsWhoseUploadersOwnObjectsByNobodysChoiceAreReported() {
        s3.send("PUT", "/new");
        createAsOlderRelease("old");
        createAsOlderRelease("controlled", "x-amz-object-ownership", "ObjectWriter");
        createAsOlderRelease("imported");
        edit("imported", AccessRules.MINIO::storedIn);
        unsafe.start();
        assertThat(reportSoon().get(UPLOADERS_OWN_OBJECTS))
                .startsWith("1\n")
                .contains("ownership set --object-owner=bucket-owner", "--bucket=old");

        edit("old", DefaultOwnership.UPLOADER::chosenFor);
        assertThat(reportSoon()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aChoiceForAllBucketsEndsTheWarning(DefaultOwnership choice) {
        for (int i = 0; i < 25; i++) {
            createAsOlderRelease("old" + i);
        }
        unsafe.start();
        assertThat(reportSoon().get(UPLOADERS_OWN_OBJECTS)).startsWith("25\n").hasLineCount(21);

        choice.storeEverywhere(s3.gateway.buckets(), s3.gateway.settings()).join();
        assertThat(reportSoon()).isEmpty();
    }

    @Test
    void aTranslatedDenyIsReportedUntilItIsSentAgainOrConfirmed() {
        Map.of("open", "Allow", "sent", "Deny", "kept", "Deny").forEach((name, effect) -> {
            s3.send("PUT", "/" + name);
            edit(
                    name,
                    bucket -> AccessRules.MINIO
                            .storedIn(bucket)
                            .withDocument(Authorizer.POLICY, POLICY.formatted(effect, name)));
        });
        unsafe.start();
        assertThat(reportSoon().get(ANONYMOUS_DENIALS)).startsWith("2\n").contains("--bucket=sent", "--bucket=kept");

        s3.sendAs("alice", "PUT", "/sent?policy", POLICY.formatted("Deny", "sent"));
        edit("kept", AccessRules.MINIO::storedIn);
        assertThat(reportSoon()).isEmpty();
    }
}
