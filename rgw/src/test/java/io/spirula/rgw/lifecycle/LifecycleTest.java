package io.spirula.rgw.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.xml.XmlElement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LifecycleTest {
    private final S3Fixture s3 = new S3Fixture();
    private final LifecycleWorker worker = new LifecycleWorker(
            s3.gateway.metadata(), s3.gateway.storage(), s3.gateway.ids(), s3.gateway.background(), Duration.ofDays(1));

    @BeforeEach
    void createBucket() {
        s3.send("PUT", "/bkt");
    }

    private static String rule(String content) {
        return "<Rule><ID>r</ID><Status>Enabled</Status>" + content + "</Rule>";
    }

    private Answer configure(String rules) {
        return s3.sendAs(
                "alice", "PUT", "/bkt?lifecycle", "<LifecycleConfiguration>" + rules + "</LifecycleConfiguration>");
    }

    private void apply(String content) {
        assertThat(configure(rule(content)).body()).isEmpty();
    }

    private void keepVersions() {
        s3.sendAs(
                "alice",
                "PUT",
                "/bkt?versioning",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
    }

    private String put(String key, String... headers) {
        return s3.sendAs("alice", "PUT", "/bkt/" + key, "data", headers)
                .headers()
                .get("x-amz-version-id", "null");
    }

    private void passDays(int days) {
        s3.now = s3.now.plus(Duration.ofDays(days));
        worker.run().join();
    }

    private List<String> keys() {
        return s3.send("GET", "/bkt").xml("ListBucketResult").all("Contents").stream()
                .map(c -> c.required("Key"))
                .toList();
    }

    private List<String> versions(String element) {
        return s3.send("GET", "/bkt?versions").xml("ListVersionsResult").all(element).stream()
                .map(v -> v.required("VersionId"))
                .toList();
    }

    @Test
    void nothingExpiresByAClockThatIsAhead() {
        put("a");
        s3.send("POST", "/bkt/b?uploads");
        apply("<Filter/><Expiration><Days>7</Days></Expiration><AbortIncompleteMultipartUpload>"
                + "<DaysAfterInitiation>7</DaysAfterInitiation></AbortIncompleteMultipartUpload>");
        s3.clockError = Duration.ofDays(30);

        passDays(1);

        assertThat(worker.processAll())
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("clock");
        assertThat(keys()).containsExactly("a");
        assertThat(s3.send("GET", "/bkt?uploads").body()).contains("<Key>b</Key>");
        s3.clockError = Duration.ZERO;
        passDays(7);
        assertThat(keys()).isEmpty();
    }

    @Test
    void anObjectThatIsWrittenWhileTheClockIsBehindGetsAllItsDays() {
        apply("<Filter/><Expiration><Days>7</Days></Expiration>");
        s3.clockError = Duration.ofDays(-30);
        put("a");
        s3.clockError = Duration.ZERO;

        passDays(6);

        assertThat(keys()).containsExactly("a");
    }

    @Test
    void garbageThatAWrongClockHasPutOffIsCollected() {
        Instant right = s3.now;
        s3.now = right.plus(Duration.ofDays(365));
        s3.sendAs("alice", "PUT", "/bkt/a", "x".repeat(1 << 20));
        s3.send("DELETE", "/bkt/a");
        s3.now = right;

        assertThat(s3.gateway.storage().garbageCollector().collect(false).join().waiting())
                .isEqualTo(1);

        assertThat(s3.gateway.storage().garbageCollector().collect(false).join().removed())
                .isEqualTo(1);
    }

    @Test
    void objectsExpireAtTheMidnightAfterTheirDays() {
        put("old/a");
        put("new/a");
        apply("<Filter><Prefix>old/</Prefix></Filter><Expiration><Days>1</Days></Expiration>");
        assertThat(s3.send("HEAD", "/bkt/old/a").headers().get("x-amz-expiration"))
                .isEqualTo("expiry-date=\"Tue, 03 Mar 2026 00:00:00 GMT\", rule-id=\"r\"");
        assertThat(s3.send("HEAD", "/bkt/new/a").headers().get("x-amz-expiration"))
                .isNull();
        s3.now = s3.now.plus(Duration.ofHours(35));
        worker.run().join();
        assertThat(keys()).containsExactly("new/a", "old/a");
        s3.now = s3.now.plus(Duration.ofHours(1));
        worker.run().join();
        assertThat(keys()).containsExactly("new/a");
    }

    @ParameterizedTest
    @CsvSource({
        "<Tag><Key>k</Key><Value>v</Value></Tag>, small",
        "<And><Prefix>t</Prefix><Tag><Key>k</Key><Value>v</Value></Tag></And>, 'large,small'",
        "<ObjectSizeGreaterThan>4</ObjectSizeGreaterThan>, 'small,tagged'",
        "<ObjectSizeLessThan>5</ObjectSizeLessThan>, large",
    })
    void aFilterSelectsByTagsAndSize(String filter, String left) {
        put("small", "x-amz-tagging", "k=w");
        put("tagged", "x-amz-tagging", "k=v&l=w");
        s3.sendAs("alice", "PUT", "/bkt/large", "five!", "x-amz-tagging", "k=v");
        apply("<Filter>" + filter + "</Filter><Expiration><Date>2020-01-01T00:00:00Z</Date></Expiration>");
        passDays(0);
        assertThat(String.join(",", keys())).isEqualTo(left);
    }

    @Test
    void aBucketWithVersionsGetsDeleteMarkersWhichExpireAlone() {
        keepVersions();
        put("a");
        apply("<Prefix></Prefix><Expiration><Days>1</Days></Expiration>"
                + "<NoncurrentVersionExpiration><NoncurrentDays>3</NoncurrentDays></NoncurrentVersionExpiration>");
        passDays(2);
        assertThat(keys()).isEmpty();
        assertThat(versions("Version")).hasSize(1);
        passDays(2);
        assertThat(versions("DeleteMarker"))
                .as("a marker stays as long as there are older versions")
                .hasSize(1);
        passDays(2);
        assertThat(versions("Version")).isEmpty();
        passDays(1);
        assertThat(versions("DeleteMarker")).isEmpty();
    }

    @Test
    void theNewestOlderVersionsAreKept() {
        keepVersions();
        for (int i = 0; i < 5; i++) {
            put("a");
        }
        List<String> before = versions("Version");
        apply("<Prefix></Prefix><NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>"
                + "<NewerNoncurrentVersions>2</NewerNoncurrentVersions></NoncurrentVersionExpiration>");
        passDays(3);
        assertThat(versions("Version")).isEqualTo(before.subList(0, 3));
    }

    @Test
    void lockedVersionsStay() {
        s3.send("PUT", "/locked", "x-amz-bucket-object-lock-enabled", "true");
        s3.sendAs("alice", "PUT", "/locked/a", "1", "x-amz-object-lock-legal-hold", "ON");
        s3.sendAs("alice", "PUT", "/locked/a", "2");
        s3.sendAs("alice", "PUT", "/locked/a", "3");
        s3.sendAs(
                "alice",
                "PUT",
                "/locked?lifecycle",
                "<LifecycleConfiguration>"
                        + rule("<Prefix></Prefix><NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>"
                                + "</NoncurrentVersionExpiration>")
                        + "</LifecycleConfiguration>");
        passDays(3);
        assertThat(s3.send("GET", "/locked?versions").xml("ListVersionsResult").all("Version"))
                .hasSize(2);
    }

    @Test
    void uploadsAreAborted() {
        apply("<Prefix>u</Prefix><AbortIncompleteMultipartUpload><DaysAfterInitiation>2</DaysAfterInitiation>"
                + "</AbortIncompleteMultipartUpload>");
        Answer started = s3.send("POST", "/bkt/u1?uploads");
        assertThat(started.headers().get("x-amz-abort-date")).isEqualTo("Wed, 04 Mar 2026 00:00:00 GMT");
        s3.send("POST", "/bkt/v1?uploads");
        passDays(3);
        assertThat(s3.send("GET", "/bkt?uploads")
                        .xml("ListMultipartUploadsResult")
                        .all("Upload"))
                .extracting(u -> u.required("Key"))
                .containsExactly("v1");
    }

    @Test
    void aTransitionMovesTheDataOfObjectsAndParts() {
        String large = "0123456789".repeat(600_000);
        s3.sendAs("alice", "PUT", "/bkt/blob", large);
        put("inline");
        String id = s3.send("POST", "/bkt/parts?uploads")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        StringBuilder parts = new StringBuilder();
        for (int part = 1; part <= 2; part++) {
            String etag = s3.sendAs("alice", "PUT", "/bkt/parts?partNumber=" + part + "&uploadId=" + id, large)
                    .headers()
                    .get("etag", "");
            parts.append("<Part><PartNumber>" + part + "</PartNumber><ETag>" + etag + "</ETag></Part>");
        }
        s3.sendAs(
                "alice",
                "POST",
                "/bkt/parts?uploadId=" + id,
                "<CompleteMultipartUpload>" + parts + "</CompleteMultipartUpload>");
        apply("<Prefix></Prefix><Transition><Days>1</Days><StorageClass>STANDARD_IA</StorageClass></Transition>"
                + "<Transition><Days>30</Days><StorageClass>GLACIER</StorageClass></Transition>");
        for (String storageClass : List.of("STANDARD_IA", "GLACIER")) {
            passDays(storageClass.equals("GLACIER") ? 31 : 2);
            s3.gateway.storage().garbageCollector().collect(true).join(); // removes the data of the old class
            for (String key : List.of("blob", "inline", "parts")) {
                Answer read = s3.send("GET", "/bkt/" + key);
                assertThat(read.headers().get("x-amz-storage-class")).isEqualTo(storageClass);
                assertThat(read.body())
                        .isEqualTo(key.equals("inline") ? "data" : key.equals("blob") ? large : large + large);
            }
        }
    }

    @Test
    void aPassReadsLargeBucketsPageByPageAndRunsOnceADay() {
        keepVersions();
        for (int i = 0; i < 700; i++) {
            put("a%03d".formatted(i));
            put("a%03d".formatted(i));
        }
        apply("<Prefix></Prefix><NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>"
                + "</NoncurrentVersionExpiration>");
        passDays(2);
        Bucket bucket = s3.gateway.buckets().find("", "bkt").join();
        assertThat(s3.gateway.storage().objects(bucket).usage().join().objects())
                .isEqualTo(700);
        LifecycleProgress progress = worker.progress(bucket).join();
        assertThat(progress.status()).isEqualTo(LifecycleProgress.Status.COMPLETE);
        s3.now = s3.now.plusSeconds(60);
        worker.run().join();
        assertThat(worker.progress(bucket).join()).isEqualTo(progress);
        worker.process(bucket).join();
        assertThat(worker.progress(bucket).join().started()).isEqualTo(s3.now);
    }

    @Test
    void anotherGatewayContinuesAfterTheCursorOfADeadOne() {
        put("a");
        put("b");
        put("c");
        apply("<Prefix></Prefix><Expiration><Days>1</Days></Expiration>");
        s3.now = s3.now.plus(Duration.ofDays(2));
        Bucket bucket = s3.gateway.buckets().find("", "bkt").join();
        LifecycleProgress dead =
                new LifecycleProgress(LifecycleProgress.Status.PROCESSING, s3.now, s3.now, Bytes.of("b"));
        s3.gateway
                .storage()
                .settings(bucket)
                .replace("lifecycle", "progress", null, dead.toDocument())
                .join();
        worker.run().join();
        assertThat(keys()).as("the other gateway may be alive").hasSize(3);
        s3.now = s3.now.plus(Duration.ofMinutes(11));
        worker.run().join();
        assertThat(keys()).containsExactly("a", "b");
    }

    @Test
    void rulesWithoutIdsGetThem() {
        configure("<Rule><Status>Disabled</Status><Filter/><Expiration><Days>1</Days></Expiration></Rule>");
        XmlElement rule =
                s3.send("GET", "/bkt?lifecycle").xml("LifecycleConfiguration").child("Rule");
        assertThat(rule).isNotNull();
        assertThat(rule.required("ID")).hasSize(32);
        passDays(3);
        assertThat(s3.send("DELETE", "/bkt?lifecycle").status()).isEqualTo(204);
        assertThat(s3.send("GET", "/bkt?lifecycle").code()).isEqualTo("NoSuchLifecycleConfiguration");
    }

    @ParameterizedTest
    @CsvSource({
        "<Prefix/>, InvalidRequest",
        "<Filter>tmp/</Filter><Expiration><Days>1</Days></Expiration>, MalformedXML",
        "<Filter><And><Tag><Key>k</Key><Value>a</Value></Tag><Tag><Key>k</Key><Value>b</Value></Tag></And></Filter>"
                + "<Expiration><Days>1</Days></Expiration>, InvalidRequest",
        "<Expiration><Days>1</Days></Expiration>, MalformedXML",
        "<Prefix/><Expiration><Days>0</Days></Expiration>, InvalidArgument",
        "<Prefix/><Expiration><Days>x</Days></Expiration>, MalformedXML",
        "<Prefix/><Expiration><Date>2030-01-01T10:00:00Z</Date></Expiration>, InvalidArgument",
        "<Prefix/><Expiration><Date>2030</Date></Expiration>, MalformedXML",
        "<Prefix/><Expiration><Days>1</Days><Date>2030-01-01</Date></Expiration>, MalformedXML",
        "<Prefix/><Transition><Days>1</Days><StorageClass>TAPE</StorageClass></Transition>, InvalidStorageClass",
    })
    void invalidRulesAreRefused(String content, String code) {
        assertThat(configure(rule(content)).code()).isEqualTo(code);
        assertThat(configure(rule("<Prefix/><Expiration><Days>1</Days></Expiration>")
                                .repeat(2))
                        .code())
                .isEqualTo("InvalidArgument");
    }

    private static final String OLDER_EXPIRE =
            "<Prefix/><NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>";

    /** Sends requests once, when the pass begins to list the versions. */
    private void whileListing(Runnable requests) {
        s3.slow.beforeScan = section -> {
            if (section == TableSection.VERSION) {
                s3.slow.beforeScan = other -> {};
                requests.run();
            }
        };
    }

    @Test
    void aVersionThatIsRestoredDuringAPassStays() {
        keepVersions();
        put("a");
        put("a");
        put("b");
        String marker = s3.send("DELETE", "/bkt/b").headers().get("x-amz-version-id", "");
        apply(OLDER_EXPIRE);
        // The pass deletes the older version of the first key when it has read the page.
        s3.gateway.storage().observe((bucket, cause, kind, key, version, change) -> () -> {
            if (key.utf8().equals("a")) {
                s3.send("DELETE", "/bkt/b?versionId=" + marker);
            }
        });
        passDays(3);
        assertThat(keys()).containsExactly("a", "b");
    }

    @Test
    void versionsThatAreReplacedDuringAPassGetTheirDays() {
        keepVersions();
        put("a");
        put("c");
        apply(OLDER_EXPIRE);
        whileListing(() -> List.of("a", "a", "b", "b").forEach(this::put));
        passDays(3);
        assertThat(versions("Version")).hasSize(6);
    }

    @Test
    void anObjectThatCannotBeMovedKeepsNoOtherFromExpiring() {
        s3.sendAs("alice", "PUT", "/bkt/a", "x".repeat(20_000));
        for (int i = 0; i < 1100; i++) {
            put("b" + i);
        }
        configure(rule("<Prefix>a</Prefix><Transition><Days>1</Days><StorageClass>GLACIER</StorageClass></Transition>")
                + "<Rule><Status>Enabled</Status><Prefix>b</Prefix><Expiration><Days>1</Days></Expiration></Rule>");
        s3.slow.isDamaged = id -> true;
        passDays(3);
        assertThat(keys()).containsExactly("a");
    }

    @ParameterizedTest
    @CsvSource({
        "all_storage_classes_128K, '', GLACIER, STANDARD",
        "all_storage_classes_128K, <ObjectSizeGreaterThan>1</ObjectSizeGreaterThan>, GLACIER, GLACIER",
        "varies_by_storage_class, '', GLACIER, GLACIER",
        "varies_by_storage_class, '', STANDARD_IA, STANDARD",
    })
    void theMinimumSizeForTransitionsIsKeptAndApplied(String minimum, String filter, String target, String ofSmall) {
        put("small");
        s3.sendAs("alice", "PUT", "/bkt/large", "x".repeat(128 << 10));
        String rule = rule("<Filter>" + filter + "</Filter><Transition><Days>1</Days><StorageClass>" + target
                + "</StorageClass></Transition>");
        String header = "x-amz-transition-default-minimum-object-size";

        Answer stored = s3.sendAs(
                "alice",
                "PUT",
                "/bkt?lifecycle",
                "<LifecycleConfiguration>" + rule + "</LifecycleConfiguration>",
                header,
                minimum);
        passDays(2);

        assertThat(stored.headers().get(header)).isEqualTo(minimum);
        assertThat(s3.send("GET", "/bkt?lifecycle").headers().get(header)).isEqualTo(minimum);
        assertThat(s3.send("GET", "/bkt").xml("ListBucketResult").all("Contents"))
                .extracting(object -> object.required("StorageClass"))
                .containsExactly(target, ofSmall);
        configure(rule);
        assertThat(s3.send("GET", "/bkt?lifecycle").headers().has(header)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"<Prefix>old </Prefix>", "<Filter><Tag><Key>k</Key><Value>v </Value></Tag></Filter>"})
    void blanksInAFilterCount(String filter) {
        put("old%20copy", "x-amz-tagging", "k=v%20");
        put("oldest", "x-amz-tagging", "k=v");
        apply(filter + "<Expiration><Days>1</Days></Expiration>");
        passDays(2);
        assertThat(keys()).containsExactly("oldest");
    }

    @Test
    void theNewestOlderVersionsKeepTheirStorageClass() {
        keepVersions();
        for (int i = 0; i < 3; i++) {
            put("a");
        }
        apply("<Prefix></Prefix><NoncurrentVersionTransition><NoncurrentDays>1</NoncurrentDays>"
                + "<NewerNoncurrentVersions>1</NewerNoncurrentVersions><StorageClass>GLACIER</StorageClass>"
                + "</NoncurrentVersionTransition>");
        passDays(3);
        assertThat(s3.send("GET", "/bkt?versions").xml("ListVersionsResult").all("Version"))
                .extracting(version -> version.required("StorageClass"))
                .containsExactly("STANDARD", "STANDARD", "GLACIER");
    }

    @Test
    @Tag(Tier.CI)
    void longRulesAreAppliedInShortSteps() {
        for (int i = 0; i < 100; i++) {
            put("key" + i);
        }
        String move = "<Transition><Days>9</Days><StorageClass>GLACIER</StorageClass></Transition>";
        apply("<Prefix/><Expiration><Days>5</Days></Expiration>" + move.repeat(10_000));
        s3.slow.scans = 0;
        passDays(1);

        assertThat(s3.slow.scans).isGreaterThan(8);
        passDays(6);
        assertThat(keys()).isEmpty();
    }

    @Test
    void aPassThatFailsForABucketNamesIt() {
        put("stuck");
        apply("<Prefix/><Expiration><Days>1</Days></Expiration>");
        s3.slow.failsReads = row -> row.utf8().equals("stuck");

        assertThatThrownBy(() -> passDays(3)).hasMessageContaining("bucket bkt: ");
    }
}
