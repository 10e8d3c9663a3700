package io.spirula.rgw.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.store.CacheCounters;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.store.CachedTable;
import io.spirula.rgw.store.LocalCacheInvalidationChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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
        assertThat(notices).hasSize(2);
    }

    enum NextStep {
        COLLECT_GARBAGE,
        CREATE_AGAIN,
        ACKNOWLEDGE
    }

    @ParameterizedTest
    @EnumSource
    void noGatewayKeepsABucketWhoseDeleterCrashedBeforeItsNotice(NextStep step) {
        S3Fixture stale = new S3Fixture();
        S3Fixture other = new S3Fixture(stale);
        stale.send("PUT", "/bucket");
        Bucket old = stale.gateway.buckets().find("", "bucket").join();
        deleteWithoutNotice(stale, old);

        switch (step) {
            case COLLECT_GARBAGE ->
                stale.gateway.storage().garbageCollector().collect(true).join();
            case CREATE_AGAIN -> other.send("PUT", "/bucket");
            case ACKNOWLEDGE -> other.gateway.buckets().removeSealed(old).join();
        }

        assertThat(stale.gateway.buckets().findAgain(old).join()).isNull();
        int status = step == NextStep.CREATE_AGAIN ? 200 : 404;
        assertThat(stale.sendAs("alice", "PUT", "/bucket/key", "data").status()).isEqualTo(status);
        assertThat(other.send("GET", "/bucket/key").status()).isEqualTo(status);
    }

    private static void deleteWithoutNotice(S3Fixture s3, Bucket bucket) {
        Clock clock = s3.reactor.clock();
        var root = new CachedTable(
                s3.store.table(GatewayMetadata.ROOT),
                new LocalCacheInvalidationChannel(),
                clock,
                new CacheCounters(),
                BucketRegistry::isOnlyListed);
        new BucketRegistry(s3.store, root, root, new IdGenerator(clock, new Random(7)), b -> CompletableFuture.allOf())
                .remove(bucket)
                .join();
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
            assertThat(s3.gateway.storage().objects(plain).delete(Bytes.of(key), null, "alice", version -> {}))
                    .isCompletedExceptionally();
            assertThat(s3.send("GET", "/bucket/" + key).body()).isEqualTo("data");
        }
    }
}
