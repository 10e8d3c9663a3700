package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GarbageCollector.Result;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.xml.XmlElement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectsTest {
    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void createBucket() {
        assertThat(s3.send("PUT", "/bucket").status()).isEqualTo(200);
    }

    private Answer put(String key, String body, String... headers) {
        return s3.sendAs("alice", "PUT", "/bucket/" + key, body, headers);
    }

    @Test
    void anObjectIsReturnedWithItsHeaders() {
        Answer stored = put("a", "hello", "content-type", "text/plain", "x-amz-meta-colour", "red");
        assertThat(stored.headers().get("etag")).isEqualTo("\"5d41402abc4b2a76b9719d911017c592\"");

        Answer read = s3.send("GET", "/bucket/a");
        assertThat(read.status()).isEqualTo(200);
        assertThat(read.body()).isEqualTo("hello");
        assertThat(read.headers().get("content-type")).isEqualTo("text/plain");
        assertThat(read.headers().get("x-amz-meta-colour")).isEqualTo("red");
        assertThat(read.headers().get("x-rgw-object-type")).isEqualTo("Normal");
    }

    /** These paths are ordinary keys, and each is an object of its own. */
    @Test
    void oddKeysAreKeptAsTheyAre() {
        List<String> keys = List.of("a/../b", "x//y", "/lead", "+", "%2B", "%252F", "a%20b", "%C3%A4", "..", "a/./b");
        keys.forEach(key -> assertThat(put(key, key).status()).as(key).isEqualTo(200));
        keys.forEach(key -> assertThat(s3.send("GET", "/bucket/" + key).body())
                .as(key)
                .isEqualTo(key.equals("+") || key.equals("%2B") ? "%2B" : key));
    }

    /** Upstream Ceph 16.2.15 answers in the same way, for an object of 5 bytes. */
    @ParameterizedTest
    @CsvSource({
        "bytes=0-1, 206, he",
        "bytes=3-, 206, lo",
        "bytes=-2, 206, lo",
        "bytes=1-99, 206, ello",
        "bytes=10-, 416, ",
        "bytes=5-2, 416, ",
        "nonsense, 200, hello",
        "Bytes=1-18446744073709551615, 206, ello",
        "bytes=-18446744073709551615, 206, hello",
        "bytes=18446744073709551615-, 416, ",
        "bytes=-, 200, hello",
    })
    void rangesSelectBytes(String range, int status, String body) {
        put("a", "hello");
        Answer read = s3.send("GET", "/bucket/a", "range", range);
        assertThat(read.status()).isEqualTo(status);
        if (body != null) {
            assertThat(read.body()).isEqualTo(body);
        }
    }

    /** With the size, a client that resumes a download knows that it has everything. */
    @Test
    void anUnsatisfiableRangeTellsTheSize() {
        put("a", "hello");
        put("empty", "");

        assertThat(s3.send("GET", "/bucket/a", "range", "bytes=5-").headers().get("content-range"))
                .isEqualTo("bytes */5");
        assertThat(s3.send("HEAD", "/bucket/a", "range", "bytes=5-").headers().get("content-range"))
                .isEqualTo("bytes */5");
        assertThat(s3.send("GET", "/bucket/empty", "range", "bytes=0-")
                        .headers()
                        .get("content-range"))
                .isEqualTo("bytes */0");
    }

    /** Terraform fails on any other answer. */
    @Test
    void aBucketIsNotReplicated() {
        Answer answer = s3.send("GET", "/bucket?replication");
        assertThat(answer.status()).isEqualTo(404);
        assertThat(answer.code()).isEqualTo("ReplicationConfigurationNotFoundError");
    }

    @Test
    void anObjectHasNoTorrent() {
        put("a", "hello");
        assertThat(s3.send("GET", "/bucket/a?torrent").code()).isEqualTo("NotImplemented");
    }

    @Test
    void theLastBytesOfAnEmptyObjectAreTheWholeObject() {
        put("empty", "");

        assertThat(s3.send("GET", "/bucket/empty", "range", "bytes=-8").status())
                .isEqualTo(200);
        assertThat(s3.send("GET", "/bucket/empty", "range", "bytes=-0").status())
                .isEqualTo(416);
    }

    @ParameterizedTest
    @CsvSource({
        "content-md5, AAAA, InvalidDigest",
        "content-md5, XUFAKrxLKna5cZ2REBfFkg==, BadDigest",
        "x-amz-checksum-crc32, AAAAAA==, BadDigest"
    })
    void aDocumentWithAnotherChecksumChangesNothing(String header, String value, String code) {
        put("a", "hello");
        String deletion = "<Delete><Object><Key>a</Key></Object></Delete>";

        assertThat(s3.sendAs("alice", "POST", "/bucket?delete", deletion, header, value)
                        .code())
                .isEqualTo(code);
        assertThat(s3.sendAs("alice", "PUT", "/bucket?tagging", "<Tagging><TagSet/></Tagging>", header, value)
                        .code())
                .isEqualTo(code);
        assertThat(s3.send("GET", "/bucket/a").body()).isEqualTo("hello");
    }

    @Test
    void dataWithAnotherMd5IsNotStored() {
        String[] other = {"content-md5", "XUFAKrxLKna5cZ2REBfFkg=="};
        assertThat(s3.sendAs("alice", "PUT", "/bucket/b", "other data", other).code())
                .isEqualTo("BadDigest");
        assertThat(s3.send("GET", "/bucket/b").status()).isEqualTo(404);

        String id = s3.send("POST", "/bucket/b?uploads")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        String part = "/bucket/b?partNumber=1&uploadId=" + id;
        assertThat(s3.sendAs("alice", "PUT", part, "other data", other).code()).isEqualTo("BadDigest");
        assertThat(s3.sendAs("alice", "PUT", part, "hello", other).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "if-match, \"5d41402abc4b2a76b9719d911017c592\", 200",
        "if-match, other, 412",
        "if-none-match, 5d41402abc4b2a76b9719d911017c592, 304",
        "if-none-match, other, 200",
    })
    void readsObeyConditions(String header, String tag, int status) {
        put("a", "hello");
        assertThat(s3.send("GET", "/bucket/a", header, tag).status()).isEqualTo(status);
    }

    @Test
    void onlyOneOfTwoWritersCreatesAnObject() {
        assertThat(put("lock", "first", "if-none-match", "*").status()).isEqualTo(200);
        Answer second = put("lock", "second", "if-none-match", "*");
        assertThat(second.status()).isEqualTo(412);
        assertThat(second.code()).isEqualTo("PreconditionFailed");
        assertThat(s3.send("GET", "/bucket/lock").body()).isEqualTo("first");
    }

    @Test
    void theDataOfARefusedUploadIsRemovedAtOnce() {
        String data = "x".repeat(100_000);
        put("lock", data);
        assertThat(put("lock", "y".repeat(100_000), "if-none-match", "*").status())
                .isEqualTo(412);

        assertThat(s3.gateway.storage().garbageCollector().collect(false).join())
                .isEqualTo(new Result(0, 0));
        assertThat(s3.send("GET", "/bucket/lock").body()).isEqualTo(data);
    }

    @Test
    void aListHasCommonPrefixesAndContinues() {
        for (String key : List.of("a/1", "a/2", "b", "c/1", "d")) {
            put(key, key);
        }
        XmlElement first =
                s3.send("GET", "/bucket?list-type=2&delimiter=%2F&max-keys=2").xml("ListBucketResult");
        assertThat(first.required("KeyCount")).isEqualTo("2");
        assertThat(first.required("IsTruncated")).isEqualTo("true");
        String token = first.required("NextContinuationToken");
        XmlElement rest = s3.send("GET", "/bucket?list-type=2&delimiter=%2F&continuation-token=" + token)
                .xml("ListBucketResult");
        assertThat(rest.all("Contents").stream().map(e -> e.required("Key"))).containsExactly("d");
        assertThat(rest.all("CommonPrefixes").stream().map(e -> e.required("Prefix")))
                .containsExactly("c/");
        assertThat(rest.required("IsTruncated")).isEqualTo("false");
    }

    @Test
    void deletedVersionsCanBeReadAgain() {
        s3.sendAs(
                "alice",
                "PUT",
                "/bucket?versioning",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        String first = put("a", "one").headers().get("x-amz-version-id");
        put("a", "two");
        Answer deleted = s3.send("DELETE", "/bucket/a");
        assertThat(deleted.headers().get("x-amz-delete-marker")).isEqualTo("true");
        assertThat(s3.send("GET", "/bucket/a").status()).isEqualTo(404);
        assertThat(s3.send("GET", "/bucket/a?versionId=" + first).body()).isEqualTo("one");

        String marker = deleted.headers().get("x-amz-version-id");
        assertThat(s3.send("DELETE", "/bucket/a?versionId=" + marker).status()).isEqualTo(204);
        assertThat(s3.send("GET", "/bucket/a").body()).isEqualTo("two");
        XmlElement versions = s3.send("GET", "/bucket?versions").xml("ListVersionsResult");
        assertThat(versions.all("Version").stream().map(e -> e.required("IsLatest")))
                .containsExactly("true", "false");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tagging", "select", "inventory&id=1"})
    void aBucketWithAnUnknownSubresourceIsNeverListed(String subresource) {
        Answer answer = s3.send("GET", "/bucket?" + subresource + "&x=1");
        assertThat(answer.body()).doesNotContain("ListBucketResult");
    }

    /** RenameObject, PutObjectAnnotation, Ceph's append, and an operation that nobody knows yet. */
    @ParameterizedTest
    @CsvSource({
        "PUT, renameObject",
        "PUT, annotation&annotationName=note",
        "DELETE, annotation=&annotationName=note",
        "PUT, append&position=5",
        "POST, future&x-id=Future",
        "DELETE, future",
    })
    void anUnknownOperationNeverChangesAnObject(String method, String query) {
        put("a", "hello");
        assertThat(s3.sendAs("alice", method, "/bucket/a?" + query, "").code()).isEqualTo("NotImplemented");
        assertThat(s3.send("GET", "/bucket/a").body()).isEqualTo("hello");
    }

    @Test
    void parametersThatNameNoOperationAreIgnored() {
        assertThat(put("a?x-id=PutObject&X-Amz-Tagging=&x-custom=1", "hello").status())
                .isEqualTo(200);
        assertThat(s3.send("DELETE", "/bucket/a?x-id=DeleteObject").status()).isEqualTo(204);
    }

    /** Applications keep this URL, as that of an object which was sent in one piece. */
    @Test
    void aCompletedUploadTellsTheWholeUrl() {
        String id = s3.send("POST", "/bucket/a%20b/%C3%A4?uploads")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        String upload = "a%20b/%C3%A4?uploadId=" + id;
        String etag = put(upload + "&partNumber=1", "hello").headers().get("etag");
        String parts = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                + "</ETag></Part></CompleteMultipartUpload>";
        s3.secure = true;
        assertThat(s3.sendAs("alice", "POST", "/" + upload, parts, "host", "bucket.s3.example:8443")
                        .xml("CompleteMultipartUploadResult")
                        .required("Location"))
                .isEqualTo("https://bucket.s3.example:8443/a%20b/%C3%A4");
    }

    /** minio-js lists a part twice when it continues an upload in which two parts have equal bytes. */
    @Test
    void anUploadThatListsAPartTwiceStoresNothing() {
        String id = s3.send("POST", "/bucket/a?uploads")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        String etag = put("a?partNumber=2&uploadId=" + id, "hello").headers().get("etag");
        String part = "<Part><PartNumber>2</PartNumber><ETag>%s</ETag></Part>";
        String twice = "<CompleteMultipartUpload>" + part + part + "</CompleteMultipartUpload>";
        Answer same = s3.sendAs("alice", "POST", "/bucket/a?uploadId=" + id, twice.formatted(etag, etag));
        assertThat(same.code()).isEqualTo("InvalidPartOrder");
        assertThat(s3.send("GET", "/bucket/a").code()).isEqualTo("NoSuchKey");

        Answer replaced = s3.sendAs("alice", "POST", "/bucket/a?uploadId=" + id, twice.formatted("older", etag));
        assertThat(replaced.status()).isEqualTo(200);
        assertThat(s3.send("GET", "/bucket/a").body()).isEqualTo("hello");
    }

    @Test
    void othersGetNothing() {
        put("a", "hello");
        assertThat(s3.sendAs("bob", "GET", "/bucket/a", "").code()).isEqualTo("AccessDenied");
        assertThat(s3.sendAs("", "GET", "/bucket/a", "").code()).isEqualTo("AccessDenied");
        assertThat(s3.sendAs("bob", "PUT", "/bucket", "").code()).isEqualTo("BucketAlreadyExists");
    }

    @Test
    void bucketsWithAPrefixAreFoundBehindMoreOthersThanAPageHas() {
        for (String name : List.of("xaa", "xab", "xac", "xya", "xyb")) {
            s3.send("PUT", "/" + name);
        }
        XmlElement first = s3.send("GET", "/?prefix=xy&max-buckets=1").xml("ListAllMyBucketsResult");
        assertThat(names(first)).containsExactly("xya");
        XmlElement second = s3.send(
                        "GET", "/?prefix=xy&max-buckets=1&continuation-token=" + first.required("ContinuationToken"))
                .xml("ListAllMyBucketsResult");
        assertThat(names(second)).containsExactly("xyb");
        assertThat(second.child("ContinuationToken")).isNull();
    }

    private static List<String> names(XmlElement list) {
        return list.all("Buckets").getFirst().all("Bucket").stream()
                .map(b -> b.required("Name"))
                .toList();
    }

    @Test
    void aConditionalDeletionOfWhatIsMissingLeavesNoDeleteMarker() {
        s3.send("PUT", "/photos");
        s3.sendAs(
                "alice",
                "PUT",
                "/photos?versioning",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");

        Answer deleted = s3.send("DELETE", "/photos/a", "if-match", "*");
        assertThat(deleted.status()).isEqualTo(404);
        assertThat(deleted.headers().has("x-amz-delete-marker")).isFalse();
        assertThat(s3.send("GET", "/photos?versions").body()).doesNotContain("DeleteMarker");
    }

    /** A gateway died after it had sealed the bucket's table, and before it removed the bucket. */
    @Test
    void theNextWriteCompletesAnInterruptedDeletionOfABucket() {
        assertThat(s3.send("PUT", "/doomed").status()).isEqualTo(200);
        Bucket bucket = s3.gateway.buckets().find("", "doomed").join();
        assertThat(s3.store
                        .table("bucket." + bucket.id())
                        .seal(TableSection.CURRENT)
                        .join())
                .isTrue();

        assertThat(s3.sendAs("alice", "PUT", "/doomed/key", "data").code()).isEqualTo("NoSuchBucket");
        assertThat(s3.send("GET", "/doomed").code()).isEqualTo("NoSuchBucket");
        assertThat(s3.send("PUT", "/doomed").status()).isEqualTo(200);
        assertThat(s3.sendAs("alice", "PUT", "/doomed/key", "data").status()).isEqualTo(200);
    }

    @Test
    void sixteenObjectsAreDeletedAtATimeAndThoseOfOneKeyInOrder() {
        List<String> keys = IntStream.range(0, 40).mapToObj(i -> "k" + i).toList();
        keys.forEach(key -> put(key, "hello"));
        String objects = keys.stream()
                .map(key -> "<Object><Key>" + key + "</Key></Object>")
                .collect(Collectors.joining());
        // The condition of the second deletion of k0 would fail if the object still existed.
        String again = objects.replaceFirst("</Object>", "</Object><Object><Key>k0</Key><Size>1</Size></Object>");
        s3.slow.holdsChanges = true;

        CompletableFuture<Response> answer =
                s3.start("alice", "POST", "/bucket?delete", "<Delete>" + again + "</Delete>");

        assertThat(s3.slow.waiting()).isEqualTo(16);
        s3.slow.release();
        assertThat(S3Fixture.read(answer.join()).xml("DeleteResult").all("Deleted"))
                .map(deleted -> deleted.required("Key"))
                .isEqualTo(Stream.concat(Stream.of("k0"), keys.stream()).toList());
        assertThat(s3.send("GET", "/bucket").body()).doesNotContain("<Key>");
    }

    @Test
    void aDeletionHonorsIfNoneMatch() {
        put("a", "hello");
        assertThat(s3.send("DELETE", "/bucket/a", "if-none-match", "*").status())
                .isEqualTo(412);
        assertThat(s3.send("DELETE", "/bucket/a", "if-none-match", "\"other\"").status())
                .isEqualTo(204);
    }

    @Test
    void aClientMaySignAnIdOfItsOwn() {
        assertThat(s3.send("GET", "/bucket", "x-request-id", "7").status()).isEqualTo(200);
    }

    @Test
    void aStoreThatFailsOneOfSeveralDeletionsIsReported() {
        put("a", "hello");
        put("b", "hello");
        s3.slow.failsReads = row -> row.utf8().equals("a");
        String deletion = "<Delete><Object><Key>a</Key></Object><Object><Key>b</Key></Object></Delete>";

        assertThat(s3.sendAs("alice", "POST", "/bucket?delete", deletion).body())
                .contains("<Error><Key>a</Key><Code>InternalError", "<Deleted><Key>b</Key>");
        assertThat(s3.gateway.background().failures()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"false, NoSuchKey", "true, PreconditionFailed"})
    void aConditionalDeletionHasOneWinner(boolean isVersioned, String error) {
        s3.send("PUT", "/jobs");
        if (isVersioned) {
            s3.sendAs("alice", "PUT", "/jobs?versioning", RacedBucket.versioning("Enabled"));
        }
        for (String condition : List.of("*", RacedBucket.md5("job"))) {
            s3.sendAs("alice", "PUT", "/jobs/k", "job");
            assertThat(s3.send("DELETE", "/jobs/k", "if-match", condition).status())
                    .isEqualTo(204);
            assertThat(s3.send("DELETE", "/jobs/k", "if-match", condition).code())
                    .isEqualTo(error);
        }
    }
}
