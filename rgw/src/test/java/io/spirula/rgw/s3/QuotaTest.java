package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.storage.User;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class QuotaTest {
    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void createBuckets() {
        s3.send("PUT", "/one");
        s3.send("PUT", "/two");
    }

    private void setUserQuota(long size, long objects) {
        User alice = s3.gateway.users().find("alice").join();
        s3.gateway
                .users()
                .replace(alice, alice.withSetting(Quota.OF_USER, new Quota(true, size, objects).text()))
                .join();
    }

    private void setBucketQuota(long size, long objects) {
        Bucket one = s3.gateway.buckets().find("", "one").join();
        s3.gateway
                .buckets()
                .update(one, b -> b.withDocument(Quota.OF_BUCKET, new Quota(true, size, objects).text()))
                .join();
    }

    private Answer put(String path, int size) {
        return s3.sendAs("alice", "PUT", path, "x".repeat(size));
    }

    private static void assertRefused(Answer answer) {
        assertThat(answer.status()).isEqualTo(403);
        assertThat(answer.code()).isEqualTo("QuotaExceeded");
    }

    /** Upstream Ceph 16.2.15 refuses the overwrite, too. */
    @Test
    void anOverwriteAtTheLimitIsRefused() {
        setBucketQuota(-1, 1);
        assertThat(put("/one/a", 1).status()).isEqualTo(200);
        assertRefused(put("/one/b", 1));
        assertRefused(put("/one/a", 1));
        assertThat(put("/two/a", 1).status()).isEqualTo(200);
    }

    @Test
    void deletedObjectsMakeSpaceAtOnce() {
        setBucketQuota(-1, 2);
        put("/one/a", 1);
        put("/one/b", 1);
        assertRefused(put("/one/c", 1));
        s3.send("DELETE", "/one/a");
        assertThat(put("/one/c", 1).status()).isEqualTo(200);
    }

    @Test
    void theQuotaOfAUserCountsAllBuckets() {
        setUserQuota(12_288, -1);
        assertThat(put("/one/a", 4096).status()).isEqualTo(200);
        assertThat(put("/two/a", 4097).status()).isEqualTo(200); // counts as 8 KiB
        assertRefused(put("/one/b", 1));
    }

    @Test
    void anUploadCountsAsAnObjectFromItsStart() {
        setUserQuota(-1, 2);
        String id = s3.send("POST", "/one/a?uploads")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        assertThat(s3.send("POST", "/two/a?uploads").status()).isEqualTo(200);
        assertRefused(s3.send("POST", "/one/a?uploads"));
        assertRefused(put("/one/b", 1));

        s3.send("DELETE", "/one/a?uploadId=" + id);

        assertThat(put("/one/b", 1).status()).isEqualTo(200);
        assertRefused(put("/one/c", 1));
    }

    @Test
    void aDeletionAtTheLimitRemovesAHiddenNullVersionWhileVersioningIsSuspended() {
        setBucketQuota(-1, 1);
        put("/one/a", 1);
        for (String status : List.of("Enabled", "Suspended")) {
            String setting = "<VersioningConfiguration><Status>" + status + "</Status></VersioningConfiguration>";
            s3.sendAs("alice", "PUT", "/one?versioning", setting);
            assertThat(s3.send("DELETE", "/one/a").status()).isEqualTo(204);
        }

        assertThat(s3.send("GET", "/one?versions").xml("ListVersionsResult").all("Version"))
                .isEmpty();
    }

    @Test
    void aDeletionAtTheLimitAddsAMarkerOnlyIfThatHidesAnObject() {
        setBucketQuota(-1, 2);
        s3.sendAs(
                "alice",
                "PUT",
                "/one?versioning",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        String version = put("/one/a", 1).headers().get("x-amz-version-id");
        String marker = s3.send("DELETE", "/one/missing").headers().get("x-amz-version-id");

        for (String key : List.of("a", "a", "missing", "other")) {
            assertThat(s3.send("DELETE", "/one/" + key).status()).isEqualTo(204);
        }

        assertThat(s3.send("GET", "/one/a").status()).isEqualTo(404);
        assertThat(s3.send("GET", "/one?versions").xml("ListVersionsResult").all("DeleteMarker"))
                .hasSize(2);
        s3.send("DELETE", "/one/a?versionId=" + version);
        assertRefused(put("/one/b", 1));
        s3.send("DELETE", "/one/missing?versionId=" + marker);
        assertThat(put("/one/b", 1).status()).isEqualTo(200);
    }

    @Test
    void copiesAndUploadsOfOthersCountForTheBucketsOwner() {
        put("/two/source", 10);
        setUserQuota(-1, 2);
        assertThat(s3.send("PUT", "/one/copy", "x-amz-copy-source", "/two/source")
                        .status())
                .isEqualTo(200);
        assertRefused(s3.send("PUT", "/one/again", "x-amz-copy-source", "/two/source"));
        s3.send("PUT", "/one?acl", "x-amz-acl", "public-read-write");
        assertRefused(s3.sendAs("bob", "PUT", "/one/bobs", "x"));
    }

    /** Parts take space before their upload is complete. */
    @Test
    void partsCountUntilTheirUploadEnds() {
        setBucketQuota(8192, 1);
        String id = s3.sendAs("alice", "POST", "/one/big?uploads", "")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        Answer part = put("/one/big?partNumber=1&uploadId=" + id, 8192);
        assertThat(part.status()).isEqualTo(200);
        assertRefused(put("/one/big?partNumber=2&uploadId=" + id, 1));
        assertRefused(put("/one/other", 1));
        String parts = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"
                + part.headers().get("etag") + "</ETag></Part></CompleteMultipartUpload>";
        assertThat(s3.sendAs("alice", "POST", "/one/big?uploadId=" + id, parts).status())
                .isEqualTo(200);
        assertThat(s3.gateway.buckets().find("", "one").thenCompose(s3.gateway.buckets()::usage))
                .isCompletedWithValueMatching(usage -> usage.parts() == 0 && usage.rounded() == 8192);
        s3.send("DELETE", "/one/big");
        assertThat(put("/one/other", 1).status()).isEqualTo(200);
    }

    /** The usage that a gateway knows is at most five seconds old, so another one's uploads count after this time. */
    @Test
    void uploadsOfOtherGatewaysCountAfterFiveSeconds() {
        setBucketQuota(-1, 3);
        put("/one/a", 1);
        S3Fixture other = new S3Fixture(s3);
        other.sendAs("alice", "PUT", "/one/b", "x");
        other.sendAs("alice", "PUT", "/one/c", "x");
        assertThat(put("/one/d", 1).status()).isEqualTo(200); // not yet known
        s3.now = s3.now.plusSeconds(5);
        assertRefused(put("/one/e", 1));
    }

    @Test
    void anUploadOfUnknownLengthEndsWhenItReachesTheQuota() {
        setBucketQuota(6 << 20, -1);
        String id = s3.send("POST", "/one/a?uploads")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        for (String target : List.of("/one/a", "/one/a?partNumber=1&uploadId=" + id)) {
            CountedBody body = CountedBody.of(1 << 20, 30);
            assertRefused(S3Fixture.read(s3.start("alice", "PUT", target, body).join()));
            assertThat(body.read).isLessThan(10);
        }
        assertThat(put("/one/b", 6 << 20).status()).isEqualTo(200);
    }

    @Test
    void uploadsThatEndWhileTheUsageIsReadCount() {
        setBucketQuota(-1, 3);
        s3.slow.holdsCounters = true;
        List<CompletableFuture<Response>> puts = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            puts.add(s3.start("alice", "PUT", "/one/" + i, "x"));
        }
        assertThat(s3.slow.waiting()).as("the reads of the usage").isOne();
        s3.slow.release();
        assertThat(puts).filteredOn(put -> put.join().status() == 200).hasSize(3);
    }

    @Test
    void neitherTheCacheOfQuotasNorAnUnreadAnswerKeepsABucket() {
        setBucketQuota(-1, 10);
        setUserQuota(-1, 10);
        List<WeakReference<Bucket>> seen = new ArrayList<>();
        s3.gateway.storage().observe((bucket, cause, kind, key, version, change) -> {
            seen.add(new WeakReference<>(bucket));
            return () -> {};
        });
        put("/one/a", 1);
        var unread = s3.start("alice", "PUT", "/two/a", "x").join();

        System.gc();
        assertThat(seen).hasSize(2).allMatch(bucket -> bucket.refersTo(null));
        assertThat(S3Fixture.read(unread).status()).isEqualTo(200);
    }
}
