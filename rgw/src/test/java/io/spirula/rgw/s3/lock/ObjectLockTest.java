package io.spirula.rgw.s3.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.NewObjectMetadata;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ObjectLockTest {
    private static final String BYPASS = "x-amz-bypass-governance-retention";
    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void createBucket() {
        s3.send("PUT", "/locked", "x-amz-bucket-object-lock-enabled", "true");
    }

    private String put(String... headers) {
        Answer stored = s3.sendAs("alice", "PUT", "/locked/a", "data", headers);
        assertThat(stored.status()).isEqualTo(200);
        return "/locked/a?versionId=" + stored.headers().get("x-amz-version-id");
    }

    private static String retention(String mode, String until) {
        return "<Retention><Mode>" + mode + "</Mode><RetainUntilDate>" + until + "</RetainUntilDate></Retention>";
    }

    private int retain(String version, String mode, String until, String... headers) {
        return s3.sendAs("alice", "PUT", version + "&retention", retention(mode, until), headers)
                .status();
    }

    private static String configuration(String rule) {
        return "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>" + rule
                + "</DefaultRetention></Rule></ObjectLockConfiguration>";
    }

    @Test
    void aRetainedVersionIsDeletedOnlyAfterItsEnd() {
        String version = put();
        assertThat(retain(version, "COMPLIANCE", "2026-03-03T00:00:00Z")).isEqualTo(200);
        assertThat(s3.send("DELETE", version, BYPASS, "true").code()).isEqualTo("AccessDenied");
        assertThat(s3.send("DELETE", "/locked/a").status())
                .as("adds a delete marker")
                .isEqualTo(204);
        s3.now = s3.now.plus(Duration.ofDays(2));
        assertThat(s3.send("DELETE", version).status()).isEqualTo(204);
        assertThat(s3.send("GET", version).status()).isEqualTo(404);
    }

    @Test
    void aClockThatIsAheadEndsNoRetention() {
        String version = put();
        retain(version, "COMPLIANCE", "2026-03-03T00:00:00Z");

        s3.clockError = Duration.ofDays(30);

        assertThat(s3.send("DELETE", version).code()).isEqualTo("AccessDenied");
        assertThat(retain(version, "GOVERNANCE", "2026-05-01T00:00:00Z")).isEqualTo(403);
    }

    @Test
    void aClockThatIsBehindShortensNoDefaultRetention() {
        s3.sendAs("alice", "PUT", "/locked?object-lock", configuration("<Mode>COMPLIANCE</Mode><Days>7</Days>"));
        s3.clockError = Duration.ofDays(-30);
        String version = put();

        s3.clockError = Duration.ZERO;

        assertThat(s3.send("DELETE", version).code()).isEqualTo("AccessDenied");
    }

    @Test
    void governanceCanBeBypassedByTheOwner() {
        String version = put(
                "x-amz-object-lock-mode", "GOVERNANCE", "x-amz-object-lock-retain-until-date", "2030-01-01T00:00:00Z");
        assertThat(s3.send("DELETE", version).status()).isEqualTo(403);
        assertThat(retain(version, "GOVERNANCE", "2029-01-01T00:00:00Z")).isEqualTo(403);
        assertThat(retain(version, "GOVERNANCE", "2031-01-01T00:00:00Z")).isEqualTo(200);
        assertThat(retain(version, "GOVERNANCE", "2029-01-01T00:00:00Z", BYPASS, "true"))
                .isEqualTo(200);
        assertThat(s3.send("DELETE", version, BYPASS, "true").status()).isEqualTo(204);
    }

    @Test
    void aComplianceRetentionCanOnlyBeExtended() {
        String version = put();
        assertThat(retain(version, "COMPLIANCE", "2030-01-01T00:00:00Z")).isEqualTo(200);
        assertThat(retain(version, "GOVERNANCE", "2031-01-01T00:00:00Z", BYPASS, "true"))
                .isEqualTo(403);
        assertThat(s3.sendAs("alice", "PUT", version + "&retention", "<Retention/>", BYPASS, "true")
                        .status())
                .isEqualTo(403);
        assertThat(retain(version, "COMPLIANCE", "2031-01-01T00:00:00Z")).isEqualTo(200);
        assertThat(s3.send("HEAD", version).headers().get("x-amz-object-lock-retain-until-date"))
                .isEqualTo("2031-01-01T00:00:00.000Z");
    }

    @Test
    void aLegalHoldKeepsAVersionUntilItIsSwitchedOff() {
        String version = put("x-amz-object-lock-legal-hold", "ON");
        assertThat(s3.send("DELETE", version, BYPASS, "true").status()).isEqualTo(403);
        s3.sendAs("alice", "PUT", version + "&legal-hold", "<LegalHold><Status>OFF</Status></LegalHold>");
        assertThat(s3.send("GET", version + "&legal-hold").xml("LegalHold").required("Status"))
                .isEqualTo("OFF");
        assertThat(s3.send("DELETE", version).status()).isEqualTo(204);
    }

    @Test
    void newVersionsGetTheBucketsDefaultRetention() {
        s3.sendAs("alice", "PUT", "/locked?object-lock", configuration("<Mode>GOVERNANCE</Mode><Days>1</Days>"));
        Answer read = s3.send("GET", put() + "&retention");
        assertThat(read.xml("Retention").required("RetainUntilDate")).isEqualTo("2026-03-02T12:00:00.000Z");
    }

    @ParameterizedTest
    @CsvSource({
        "<Mode>GOVERNANCE</Mode><Days>0</Days>, InvalidRetentionPeriod",
        "<Mode>GOVERNANCE</Mode><Years>-1</Years>, InvalidRetentionPeriod",
        "<Mode>GOVERNANCE</Mode><Days>1</Days><Years>1</Years>, MalformedXML",
        "<Mode>governance</Mode><Days>1</Days>, MalformedXML",
    })
    void invalidDefaultsAreRefused(String rule, String code) {
        assertThat(s3.sendAs("alice", "PUT", "/locked?object-lock", configuration(rule))
                        .code())
                .isEqualTo(code);
    }

    @Test
    void anUploadFromBeforeTheLocksReplacesNoLockedVersion() {
        s3.send("PUT", "/bucket");
        s3.sendAs("alice", "PUT", "/bucket/a", "data");
        Bucket before = s3.gateway.buckets().find("", "bucket").join();
        assertThat(before).isNotNull();
        s3.sendAs(
                "alice",
                "PUT",
                "/bucket?versioning",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        s3.sendAs("alice", "PUT", "/bucket?object-lock", configuration("<Mode>GOVERNANCE</Mode><Days>1</Days>"));
        assertThat(retain("/bucket/a?versionId=null", "COMPLIANCE", "2030-01-01T00:00:00Z"))
                .isEqualTo(200);
        NewObjectMetadata draft = new NewObjectMetadata("alice", "STANDARD", 3, Bytes.EMPTY, Map.of(), Map::of);
        assertThat(s3.gateway
                        .storage()
                        .objects(before)
                        .put(Bytes.of("a"), draft, ByteSource.of(Bytes.of("new")), current -> {}))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("Another request");
        assertThat(s3.send("GET", "/bucket/a").body()).isEqualTo("data");
    }

    @Test
    void bucketsWithoutLocksRefuseThem() {
        s3.send("PUT", "/plain");
        s3.sendAs("alice", "PUT", "/plain/a", "data");
        assertThat(s3.send("GET", "/plain?object-lock").code()).isEqualTo("ObjectLockConfigurationNotFoundError");
        assertThat(s3.sendAs("alice", "PUT", "/plain/a?retention", retention("GOVERNANCE", "2030-01-01T00:00:00Z"))
                        .code())
                .isEqualTo("InvalidRequest");
        assertThat(s3.sendAs("alice", "PUT", "/plain/b", "data", "x-amz-object-lock-legal-hold", "ON")
                        .code())
                .isEqualTo("InvalidRequest");
        String rule = configuration("<Mode>GOVERNANCE</Mode><Days>1</Days>");
        assertThat(s3.sendAs("alice", "PUT", "/plain?object-lock", rule).code()).isEqualTo("InvalidBucketState");
        s3.sendAs(
                "alice",
                "PUT",
                "/plain?versioning",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        assertThat(s3.sendAs("alice", "PUT", "/plain?object-lock", rule).status())
                .isEqualTo(200);
    }

    private int hold(String version, String content) {
        String document = "<Retention><Mode>COMPLIANCE</Mode>" + content + "</Retention>";
        return s3.sendAs("alice", "PUT", version + "&retention", document).status();
    }

    private static String holdOn(int days) {
        return "<EventHold>ON</EventHold><EventHoldDuration><Days>" + days + "</Days></EventHoldDuration>";
    }

    @ParameterizedTest
    @CsvSource({"upload", "default", "later"})
    void anEventHoldProtectsUntilItsDurationAfterTheRelease(String origin) {
        if (origin.equals("default")) {
            String rule = "<Mode>COMPLIANCE</Mode><DefaultEventHold><Days>30</Days></DefaultEventHold>";
            s3.sendAs("alice", "PUT", "/locked?object-lock", configuration(rule));
        }
        String days = Retention.EVENT_HOLD + "-duration-days";
        String version = origin.equals("upload")
                ? put(Retention.MODE, "COMPLIANCE", Retention.EVENT_HOLD, "ON", days, "30")
                : put();
        if (origin.equals("later")) {
            assertThat(hold(version, holdOn(30))).isEqualTo(200);
        }
        assertThat(retain(version, "COMPLIANCE", "2026-05-01T00:00:00Z"))
                .as("keeps the hold")
                .isEqualTo(200);
        s3.now = s3.now.plus(Duration.ofDays(365));
        assertThat(s3.send("HEAD", version).headers().get(days)).isEqualTo("30");
        assertThat(s3.send("GET", version + "&retention").body()).contains(holdOn(30), "2027-03-31");
        assertThat(s3.send("DELETE", version, BYPASS, "true").status()).isEqualTo(403);
        assertThat(hold(version, holdOn(1))).isEqualTo(403);
        assertThat(s3.sendAs("alice", "PUT", version + "&retention", "<Retention/>")
                        .status())
                .isEqualTo(403);

        assertThat(hold(version, "<EventHold>OFF</EventHold>")).isEqualTo(200);
        assertThat(s3.send("HEAD", version).headers().get(Retention.EVENT_HOLD)).isEqualTo("OFF");
        s3.now = s3.now.plus(Duration.ofDays(29));
        assertThat(s3.send("DELETE", version).status()).isEqualTo(403);
        s3.now = s3.now.plus(Duration.ofDays(1));
        assertThat(s3.send("DELETE", version).status()).isEqualTo(204);
    }

    @Test
    void anIncompleteEventHoldIsRefused() {
        assertThat(s3.send("PUT", "/locked/a", Retention.EVENT_HOLD, "ON").status())
                .isEqualTo(400);
        assertThat(hold(put(), "<EventHold>ON</EventHold>")).isEqualTo(400);
        assertThat(hold(put(), holdOn(0))).isEqualTo(400);
        assertThat(hold(put(), holdOn(1).replace("ON", "on"))).isEqualTo(400);
    }

    @Test
    void aReaderSeesALockOnlyWithTheRightToReadIt() {
        s3.send("PUT", "/shown", "x-amz-bucket-object-lock-enabled", "true");
        s3.send("PUT", "/shown/a", "x-amz-object-lock-legal-hold", "ON");
        s3.sendAs("alice", "PUT", "/shown?policy", """
                {"Statement":{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"*"}}""");
        var read = s3.sendAs("bob", "GET", "/shown/a", "");

        assertThat(read.status()).isEqualTo(200);
        assertThat(read.headers().get("x-amz-object-lock-legal-hold")).isNull();
    }
}
