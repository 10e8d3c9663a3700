package io.spirula.rgw.s3.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.storage.User;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that one right does not lead to another. Alice owns the bucket. */
class RightsTest {
    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void createBucket() {
        s3.send("PUT", "/bucket", "x-amz-bucket-object-lock-enabled", "true");
    }

    private void allowBob(String action, String condition) {
        String policy = """
                {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": {"CanonicalUser": "bob"},
                 "Action": "%s", "Resource": ["arn:aws:s3:::bucket", "arn:aws:s3:::bucket/*"], "Condition": {%s}}]}
                """.formatted(action, condition.replace('\'', '"'));
        assertThat(s3.sendAs("alice", "PUT", "/bucket?policy", policy).status()).isEqualTo(204);
    }

    private int put(String user, String... headers) {
        return s3.sendAs(user, "PUT", "/bucket/a", "hello", headers).status();
    }

    @Test
    void aWriterCannotLockObjects() {
        allowBob("s3:PutObject", "");
        String[] retention = {
            "x-amz-object-lock-mode", "COMPLIANCE", "x-amz-object-lock-retain-until-date", "2100-01-01T00:00:00Z"
        };
        assertThat(put("bob")).isEqualTo(200);
        assertThat(put("bob", retention)).isEqualTo(403);
        assertThat(put("bob", "x-amz-object-lock-legal-hold", "ON")).isEqualTo(403);
        allowBob("s3:PutObject*", "");
        assertThat(put("bob", retention)).isEqualTo(200);
    }

    @Test
    void aWriterNeitherDeletesTheBucketNorEndsARetention() {
        s3.send("PUT", "/bucket?acl", "x-amz-acl", "public-read-write");
        assertThat(s3.sendAs("", "DELETE", "/bucket", "").status()).isEqualTo(403);
        String version = "/bucket/a?versionId="
                + s3.send(
                                "PUT",
                                "/bucket/a",
                                "x-amz-object-lock-mode",
                                "GOVERNANCE",
                                "x-amz-object-lock-retain-until-date",
                                "2100-01-01T00:00:00Z")
                        .headers()
                        .get("x-amz-version-id");
        assertThat(s3.sendAs("", "DELETE", version, "", "x-amz-bypass-governance-retention", "true")
                        .status())
                .isEqualTo(403);
        assertThat(s3.send("DELETE", version, "x-amz-bypass-governance-retention", "true")
                        .status())
                .isEqualTo(204);
    }

    @Test
    void aSecondHeaderDoesNotMeetAConditionForTheFirst() {
        allowBob("s3:PutObject", "'StringEquals': {'s3:x-amz-acl': 'private'}");
        assertThat(put("bob", "x-amz-acl", "private")).isEqualTo(200);
        assertThat(put("bob", "x-amz-acl", "public-read", "x-amz-acl", "private"))
                .isEqualTo(400);
    }

    @Test
    void aPolicyCanRequireConditionalWritesAndAKindOfSignature() {
        allowBob(
                "s3:PutObject",
                "'Null': {'s3:if-none-match': 'false'}, 'StringEquals': {'s3:authType': 'REST-HEADER'}");
        assertThat(put("bob")).isEqualTo(403);
        assertThat(put("bob", "if-none-match", "*")).isEqualTo(200);
    }

    @Test
    void conditionsSeeTheTagsOfADocument() {
        put("alice");
        allowBob("s3:PutObjectTagging", "'StringEquals': {'s3:RequestObjectTag/k': 'good'}");
        String tags = "<Tagging><TagSet><Tag><Key>k</Key><Value>%s</Value></Tag></TagSet></Tagging>";
        assertThat(s3.sendAs("bob", "PUT", "/bucket/a?tagging", tags.replace("%s", "good"))
                        .status())
                .isEqualTo(200);
        assertThat(s3.sendAs("bob", "PUT", "/bucket/a?tagging", tags.replace("%s", "bad"), "x-amz-tagging", "k=good")
                        .status())
                .isEqualTo(403);
    }

    @Test
    void actionsHaveAmazonsNamesToo() {
        allowBob("s3:GetEncryptionConfiguration", "");
        assertThat(s3.sendAs("bob", "GET", "/bucket?encryption", "").status()).isEqualTo(404);
    }

    @Test
    void aSlowRequestDoesNotChangeTheAclOfTheNextObject() {
        s3.send("PUT", "/plain");
        s3.send("PUT", "/plain/a", "x-amz-grant-write-acp", "id=bob");
        CompletableFuture<Bytes> end = new CompletableFuture<>();
        Deque<Bytes> document = new ArrayDeque<>(List.of(Bytes.of(
                "<AccessControlPolicy><Owner><ID>alice</ID></Owner><AccessControlList/></AccessControlPolicy>")));
        CompletableFuture<Response> change = s3.start(
                "bob",
                "PUT",
                "/plain/a?acl",
                () -> document.isEmpty() ? end : CompletableFuture.completedFuture(document.remove()));
        s3.sendAs("alice", "PUT", "/plain/a", "secret");
        end.complete(Bytes.EMPTY);
        assertThat(S3Fixture.read(change.join()).code()).isEqualTo("OperationAborted");
    }

    @Test
    void onlySignedRequestsReplaceHeadersOfTheResponse() {
        put("alice", "x-amz-acl", "public-read");
        String target = "/bucket/a?response-content-disposition=%E2%82%AC";
        assertThat(s3.sendAs("", "GET", target, "").code()).isEqualTo("InvalidRequest");
        assertThat(s3.send("GET", target).headers().get("content-disposition")).isEqualTo("\u00e2\u0082\u00ac");
    }

    @ParameterizedTest
    @CsvSource({"days, 200", "years, 403"})
    void aLimitForRetentionsAppliesToEventHolds(String unit, int status) {
        allowBob("s3:PutObject*", "'NumericLessThanIfExists': {'s3:object-lock-remaining-retention-days': '10'}");
        String hold = "x-amz-object-lock-event-hold";
        assertThat(put("bob", "x-amz-object-lock-mode", "COMPLIANCE", hold, "ON", hold + "-duration-" + unit, "1"))
                .isEqualTo(status);
    }

    /** Allows bob everything except one action. */
    private void denyBob(String action) {
        String policy = """
                {"Version": "2012-10-17", "Statement": [
                 {"Effect": "Allow", "Principal": {"CanonicalUser": "bob"}, "Action": "s3:*",
                  "Resource": ["arn:aws:s3:::bucket", "arn:aws:s3:::bucket/*"]},
                 {"Effect": "Deny", "Principal": {"CanonicalUser": "bob"}, "Action": "%s",
                  "Resource": "arn:aws:s3:::bucket/*"}]}
                """.formatted(action);
        assertThat(s3.sendAs("alice", "PUT", "/bucket?policy", policy).status()).isEqualTo(204);
    }

    @Test
    void aDeniedBypassEndsNoRetention() {
        denyBob("s3:BypassGovernanceRetention");
        put(
                "alice",
                "x-amz-object-lock-mode",
                "GOVERNANCE",
                "x-amz-object-lock-retain-until-date",
                "2100-01-01T00:00:00Z");
        String id = s3.send("HEAD", "/bucket/a").headers().get("x-amz-version-id");
        String version = "/bucket/a?versionId=" + id;
        String list = "<Delete><Object><Key>a</Key><VersionId>" + id + "</VersionId></Object></Delete>";
        String[] bypass = {"x-amz-bypass-governance-retention", "true"};

        assertThat(s3.sendAs("bob", "DELETE", version, "", bypass).status()).isEqualTo(403);
        assertThat(s3.sendAs("bob", "POST", "/bucket?delete", list, bypass).code())
                .isEqualTo("AccessDenied");
        assertThat(s3.sendAs("bob", "PUT", version + "&retention", "<Retention/>", bypass)
                        .status())
                .isEqualTo(403);

        denyBob("s3:GetObject");
        assertThat(s3.sendAs("bob", "DELETE", version, "", bypass).status()).isEqualTo(204);
    }

    @ParameterizedTest
    @CsvSource({"s3:GetObjectTagging, false", "s3:GetObjectVersionTagging, true"})
    void aCopyDoesNotRevealTagsThatAPolicyHides(String action, boolean ofVersion) {
        put("alice", "x-amz-tagging", "k=v");
        String id = s3.send("HEAD", "/bucket/a").headers().get("x-amz-version-id");
        String source = ofVersion ? "bucket/a?versionId=" + id : "bucket/a";
        denyBob(action);
        s3.sendAs("bob", "PUT", "/bobs", "");

        assertThat(s3.sendAs("bob", "PUT", "/bobs/a", "", "x-amz-copy-source", source)
                        .status())
                .isEqualTo(403);
        assertThat(s3.sendAs(
                                "bob",
                                "PUT",
                                "/bobs/a",
                                "",
                                "x-amz-copy-source",
                                source,
                                "x-amz-tagging-directive",
                                "REPLACE")
                        .status())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "if-none-match, *",
        "if-match, other",
        "if-modified-since, 'Fri, 01 Jan 2100 00:00:00 GMT'",
        "if-unmodified-since, 'Sat, 01 Jan 2000 00:00:00 GMT'"
    })
    void aConditionTellsAStrangerNothingAboutAnObject(String condition, String value) {
        put("alice");
        s3.sendAs("bob", "PUT", "/bobs", "");

        for (String object : List.of("/bucket/a", "/bucket/missing")) {
            assertThat(List.of(
                            s3.sendAs("", "GET", object, "", condition, value),
                            s3.sendAs("", "HEAD", object, "", condition, value),
                            s3.sendAs(
                                    "bob",
                                    "PUT",
                                    "/bobs/a",
                                    "",
                                    "x-amz-copy-source",
                                    object,
                                    "x-amz-copy-source-" + condition,
                                    value)))
                    .allMatch(answer ->
                            answer.status() == 403 && !answer.headers().has("etag"));
        }
    }

    @Test
    void theAclOfAnObjectDoesNotLetItsWriterChangeLocks() {
        s3.chooseUploaderOwnership();
        allowBob("s3:PutObject", "");
        put("bob", "x-amz-acl", "public-read-write");
        String retention =
                "<Retention><Mode>COMPLIANCE</Mode><RetainUntilDate>2100-01-01T00:00:00Z</RetainUntilDate></Retention>";
        String hold = "<LegalHold><Status>%s</Status></LegalHold>";

        assertThat(s3.sendAs("alice", "PUT", "/bucket/a?legal-hold", hold.replace("%s", "ON"))
                        .status())
                .isEqualTo(200);
        for (String user : List.of("bob", "")) {
            assertThat(s3.sendAs(user, "PUT", "/bucket/a?retention", retention).status())
                    .isEqualTo(403);
            assertThat(s3.sendAs(user, "PUT", "/bucket/a?legal-hold", hold.replace("%s", "OFF"))
                            .status())
                    .isEqualTo(403);
        }
        allowBob("s3:PutObjectRetention", "");
        assertThat(s3.sendAs("bob", "PUT", "/bucket/a?retention", retention).status())
                .isEqualTo(200);
    }

    @Test
    void aGrantToWriteLocksNoObjects() {
        s3.send("PUT", "/bucket?acl", "x-amz-acl", "public-read-write");

        assertThat(put("")).isEqualTo(200);
        assertThat(put("", "x-amz-object-lock-legal-hold", "ON")).isEqualTo(403);
    }

    @Test
    void aPrefixMeetsConditionsOnlyInLists() {
        allowBob("s3:*", "'StringLike': {'s3:prefix': 'bob/*'}");

        for (String list : List.of("", "versions&", "uploads&")) {
            assertThat(s3.sendAs("bob", "GET", "/bucket?" + list + "prefix=bob/", "")
                            .status())
                    .isEqualTo(200);
        }
        assertThat(s3.sendAs("bob", "GET", "/bucket?policy&prefix=bob/", "").status())
                .isEqualTo(403);
    }

    @Test
    void creatingABucketAgainDoesNotPretendToDisableAcls() {
        String[] enforced = {"x-amz-object-ownership", "BucketOwnerEnforced"};
        s3.send("PUT", "/plain");
        s3.send("PUT", "/enforced", enforced);

        assertThat(s3.send("PUT", "/plain", enforced).code()).isEqualTo("BucketAlreadyOwnedByYou");
        assertThat(s3.send("PUT", "/enforced", enforced).status()).isEqualTo(200);
        assertThat(s3.send("PUT", "/enforced").status()).isEqualTo(200);
    }

    @Test
    void aSlashInATenantGivesItsBucketsNoSecondName() {
        S3Fixture fixture = new S3Fixture();
        User owner =
                new User("org/team$carol", "Carol").withKey(new User.AccessKey("carol", "secret-of-carol", "", true));
        fixture.gateway.users().replace(null, owner).join();
        fixture.sendAs("carol", "PUT", "/files", "");
        fixture.sendAs("carol", "PUT", "/files/a", "secret", "x-amz-acl", "public-read");
        fixture.sendAs("carol", "PUT", "/files?policy", """
                {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Principal": "*",
                  "Action": "s3:GetObject", "Resource": "arn:aws:s3:::files/*"}]}""");
        assertThat(fixture.sendAs("", "GET", "/org%2Fteam:files/a", "").status())
                .isEqualTo(403);
        assertThat(fixture.sendAs("", "GET", "/org:team%2Ffiles/a", "").status())
                .isEqualTo(404);
    }
}
