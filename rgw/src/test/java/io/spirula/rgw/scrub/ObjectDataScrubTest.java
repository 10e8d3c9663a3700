package io.spirula.rgw.scrub;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ObjectDataScrubTest {
    private final S3Fixture s3 = new S3Fixture();
    private final List<String> reported = new ArrayList<>();

    /** Stores intact objects, and one whose noncurrent version lacks the end of its second piece. */
    @BeforeEach
    void store() {
        s3.send("PUT", "/bucket");
        s3.sendAs("alice", "PUT", "/bucket/large", "x".repeat(StoredDataReader.RANGE_BYTES + 10));
        BlobRef blob = requireNonNull(requireNonNull(s3.gateway
                        .storage()
                        .objects(bucket())
                        .find(Bytes.of("large"), null)
                        .join())
                .content()
                .blob());
        s3.store
                .blobs(blob.place())
                .write(blob.id(), blob.pieces() - 1, Bytes.of("x"))
                .join();
        s3.sendAs(
                "alice",
                "PUT",
                "/bucket?versioning",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        s3.send("DELETE", "/bucket/large");
        s3.sendAs("alice", "PUT", "/bucket/medium", "x".repeat(20_000));
        s3.sendAs("alice", "PUT", "/bucket/small", "x");
    }

    private Bucket bucket() {
        return requireNonNull(s3.gateway.buckets().find("", "bucket").join());
    }

    private void runAfter(int days) {
        s3.now = s3.now.plus(Duration.ofDays(days));
        var scrub = new ObjectDataScrub(
                s3.gateway.buckets(),
                s3.gateway.storage(),
                s3.gateway.clock(),
                s3.reactor,
                line -> CompletableFuture.completedFuture(reported.add(line)));
        CompletableFuture<Void> done = scrub.runIfDue();
        s3.reactor.runUntil(Duration.ofMinutes(1), done::isDone);
        assertThat(done).isCompleted();
    }

    @Test
    void aScrubNamesTheDamagedVersions() {
        ObjectDataScrub.now(s3.gateway.storage(), bucket(), reported::add).join();
        assertThat(reported)
                .singleElement()
                .asString()
                .startsWith("bucket bucket: the data of 'large' (version null) cannot be read");
    }

    @Test
    void aBucketIsScrubbedOnceAWeekAcrossRestarts() {
        runAfter(6);
        assertThat(reported).isEmpty();
        runAfter(1);
        runAfter(6);
        assertThat(reported).hasSize(1);
        runAfter(1);
        assertThat(reported).hasSize(2);
    }
}
