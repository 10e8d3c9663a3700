package io.spirula.rgw.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.s3.S3Transport.Reply;
import io.spirula.rgw.admin.BucketAdmin;
import io.spirula.rgw.replication.send.BucketLink;
import io.spirula.rgw.replication.send.ReplicaVerifier;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.storage.Bucket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that neither a client nor a broken target makes the replication damage a copy or exhaust the gateway. */
class ReplicationSafetyTest {
    private static final String LOCK = "x-amz-object-lock-";

    private final InMemoryReplication link = new InMemoryReplication();
    private final S3Fixture s3 = link.source;
    private final List<String> requests = new ArrayList<>();

    private String status(String key) {
        return s3.send("HEAD", "/bkt/" + key).headers().get("x-amz-replication-status", "");
    }

    private Bucket bucket() {
        return Objects.requireNonNull(s3.gateway.buckets().find("", "bkt").join());
    }

    @Test
    void aKeyThatLeadsOutOfTheBucketIsNeverSent() {
        link.enable("");
        List<String> keys = List.of("../other/a", "a//./../../other/a", "a/../b", "..a");
        keys.forEach(key -> s3.sendAs("alice", "PUT", "/bkt/" + key, "data"));
        link.quirk = call -> {
            requests.add(call.target());
            return null;
        };
        link.start(s3);
        link.pass(10);

        assertThat(keys.stream().map(this::status)).containsExactly("FAILED", "FAILED", "COMPLETED", "COMPLETED");
        assertThat(requests).noneMatch(request -> request.contains("/other/"));
    }

    @Test
    void aPurgeOfTheBucketLeavesTheCopy() {
        link.enable("");
        s3.sendAs("alice", "PUT", "/bkt/a", "data");
        link.start(s3);
        link.pass(10);

        new BucketAdmin(s3.gateway.metadata(), s3.gateway.storage(), s3.gateway.ids())
                .purge(bucket(), line -> {})
                .join();
        link.pass(10);

        assertThat(s3.send("HEAD", "/bkt/a").status()).isEqualTo(404);
        assertThat(link.target.send("GET", "/copy/a").body()).isEqualTo("data");
    }

    @Test
    void aListingThatNeverEndsFailsItsKey() {
        link.keepVersions();
        link.enable("");
        link.start(s3);
        link.pass(10);
        link.target.sendAs("alice", "PUT", "/copy/a", "foreign");
        s3.sendAs("alice", "PUT", "/bkt/a", "data");
        link.quirk = call -> {
            if (!call.target().contains("prefix=a") || requests.size() > 1000) {
                return null;
            }
            requests.add(call.target());
            String page = "<ListVersionsResult><IsTruncated>true</IsTruncated><NextKeyMarker>a</NextKeyMarker>"
                    + "<NextVersionIdMarker>" + requests.size() + "</NextVersionIdMarker></ListVersionsResult>";
            return CompletableFuture.completedFuture(new Reply(200, new Headers(), Bytes.of(page)));
        };
        link.pass(4);

        assertThat(status("a")).isEqualTo("FAILED");
    }

    /** The answer is that of Ceph 16.2.15 for an object whose tags came with the start of a multipart upload. */
    @Test
    void aCopyWhoseTagsTheTargetAnswersWithAnEmptyBodyGetsThemAgain() {
        link.enable("");
        var agent = link.start(s3);
        link.pass(10);
        // The upload has arrived at the target, but its answer was lost.
        link.target.sendAs("alice", "PUT", "/copy/a", "data", "content-type", "text/plain");
        s3.sendAs("alice", "PUT", "/bkt/a", "data", "content-type", "text/plain", "x-amz-tagging", "team=blue");
        link.quirk = call -> {
            requests.add(call.method() + " " + call.target());
            return requests.getLast().equals("GET /copy/a?tagging")
                    ? CompletableFuture.completedFuture(new Reply(200, new Headers(), Bytes.EMPTY))
                    : null;
        };
        link.pass(20);

        assertThat(agent.statuses()).extracting(ReplicationStatus::summary).containsExactly("current");
        assertThat(requests).containsOnlyOnce("GET /copy/a?tagging").doesNotContain("PUT /copy/a");
        assertThat(link.target.send("GET", "/copy/a?tagging").body()).contains("<Value>blue</Value>");
    }

    @Test
    void bucketsTakeTurnsToBeCompared() {
        for (int i = 0; i < 12; i++) {
            s3.send("PUT", "/bkt" + i);
            s3.sendAs("alice", "PUT", "/bkt" + i + "/" + i + "/key", "data");
            link.enable("bkt" + i, i + "/");
        }
        List<CompletableFuture<Reply>> listings = new ArrayList<>();
        link.quirk = call -> call.target().contains("max-keys") && listings.add(new CompletableFuture<>())
                ? listings.getLast()
                : null;
        var agent = link.start(s3);
        link.pass(5);
        assertThat(listings).hasSizeBetween(1, 4);

        link.quirk = call -> null;
        listings.forEach(listing -> listing.complete(new Reply(500, new Headers(), Bytes.EMPTY)));
        link.pass(20);
        assertThat(agent.statuses())
                .hasSize(12)
                .extracting(ReplicationStatus::summary)
                .containsOnly("current");
    }

    private void replicateRetainedObject() {
        link.keepVersions();
        String lock =
                "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>";
        s3.sendAs("alice", "PUT", "/bkt?object-lock", lock);
        link.target.sendAs("alice", "PUT", "/copy?object-lock", lock);
        link.enable("");
        s3.sendAs(
                "alice",
                "PUT",
                "/bkt/a",
                "data",
                LOCK + "mode",
                "GOVERNANCE",
                LOCK + "retain-until-date",
                "2040-01-01T00:00:00Z");
        link.start(s3);
        link.pass(10);
    }

    private void retain(S3Fixture gateway, String path, int year) {
        String xml = "<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>" + year
                + "-01-01T00:00:00Z</RetainUntilDate></Retention>";
        assertThat(gateway.sendAs("alice", "PUT", path + "?retention", xml, "x-amz-bypass-governance-retention", "true")
                        .body())
                .isEmpty();
        link.pass(5);
    }

    @Test
    void theVerificationFindsAShortenedRetention() {
        replicateRetainedObject();
        assertThat(verify()).isEmpty();

        retain(link.target, "/copy/a", 2030);
        assertThat(verify()).containsExactly("the copy differs in its lock");
    }

    @Test
    void aRetentionThatGrowsAgainDoesNotShortenThatOfTheCopy() {
        replicateRetainedObject();
        retain(s3, "/bkt/a", 2030);
        retain(s3, "/bkt/a", 2035);

        assertThat(status("a")).isEqualTo("COMPLETED");
        assertThat(link.target.send("GET", "/copy/a?retention").body()).contains("2040");
    }

    private List<String> verify() {
        List<String> found = new ArrayList<>();
        CompletableFuture<Long> done = BucketLink.open(
                        s3.gateway.metadata(),
                        s3.gateway.storage(),
                        s3.gateway.ids(),
                        s3.gateway.background(),
                        bucket(),
                        link::send,
                        (source, version) -> ServerSideEncryption.ofStored(s3.gateway.keys(), source, version))
                .thenCompose(opened -> ReplicaVerifier.run(
                        opened, "", ReplicaVerifier.Depth.METADATA, finding -> found.add(finding.detail())));
        s3.reactor.runUntil(Duration.ZERO, done::isDone);
        assertThat(done).isCompletedWithValue(1L);
        return found;
    }
}
