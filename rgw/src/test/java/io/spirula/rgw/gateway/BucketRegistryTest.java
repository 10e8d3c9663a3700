package io.spirula.rgw.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.s3.S3Fixture;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BucketRegistryTest {
    /** Each notice waits for all gateways, and for up to 10 s if one has died. */
    @Test
    void aNewBucketConcernsNoOtherGateway() {
        S3Fixture s3 = new S3Fixture();
        List<Bytes> notices = new ArrayList<>();
        s3.store.notices().subscribe(notices::add);
        notices.clear();

        s3.send("PUT", "/bucket");
        assertThat(notices).isEmpty();

        s3.send("DELETE", "/bucket");
        assertThat(notices).hasSize(1);
    }

    /** The request was allowed by the old bucket, and its client can delay the body. */
    @Test
    void aRequestForARemovedBucketDoesNotChangeANewOneOfTheSameName() {
        S3Fixture s3 = new S3Fixture();
        s3.send("PUT", "/bucket");
        Bucket old = s3.gateway.buckets().find("", "bucket").join();
        s3.send("DELETE", "/bucket");
        s3.sendAs("bob", "PUT", "/bucket", "");
        assertThat(s3.gateway.buckets().update(old, b -> b.withDocument("policy", "{}")))
                .isCompletedExceptionally();
        assertThat(s3.gateway.buckets().find("", "bucket").join().documents()).doesNotContainKey("policy");
    }

    @Test
    void aDeletionThatBeganBeforeTheBucketHadVersionsRemovesNone() {
        S3Fixture s3 = new S3Fixture();
        s3.send("PUT", "/bucket");
        Bucket plain = s3.gateway.buckets().find("", "bucket").join();
        s3.sendAs("alice", "PUT", "/bucket/old", "data");
        s3.gateway
                .buckets()
                .update(plain, b -> b.withVersioning(Versioning.ENABLED).withObjectLock())
                .join();
        s3.sendAs("alice", "PUT", "/bucket/old?legal-hold", "<LegalHold><Status>ON</Status></LegalHold>");
        s3.sendAs("alice", "PUT", "/bucket/new", "data");
        for (String key : List.of("old", "new")) {
            assertThat(s3.gateway.objects(plain).delete(Bytes.of(key), null, "alice", version -> {}))
                    .isCompletedExceptionally();
            assertThat(s3.send("GET", "/bucket/" + key).body()).isEqualTo("data");
        }
    }
}
