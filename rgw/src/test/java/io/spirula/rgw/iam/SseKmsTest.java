package io.spirula.rgw.iam;

import static io.spirula.rgw.iam.IamFixture.ACCOUNT1;
import static io.spirula.rgw.iam.IamFixture.ACCOUNT2;
import static io.spirula.rgw.iam.IamFixture.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.kms.KmsException;
import io.spirula.common.kms.WrappingKey;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.crypt.FakeKms;
import io.spirula.rgw.crypt.KmsKeyCache;
import io.spirula.rgw.replication.ReplicationTarget;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.s3.encryption.ServerSideEncryption;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.ObjectAttributeNames;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SseKmsTest {
    private static final String SSE = "x-amz-server-side-encryption";
    private static final String KEY = SSE + "-aws-kms-key-id";
    private static final String CONTEXT = SSE + "-context";
    private static final String BUCKET_KEY = SSE + "-bucket-key-enabled";
    private static final String OWN = ACCOUNT1 + ".own";
    private static final Duration LIFETIME = Duration.ofMinutes(1);

    private final FakeKms kms = new FakeKms();
    private final S3Fixture withoutKms = new S3Fixture();
    private final S3Fixture s3 = gateway("common", null);
    private final IamFixture iam = new IamFixture(s3);

    SseKmsTest() {

        s3.sendAs("root1", "PUT", "/one", "");
        s3.send("PUT", "/bucket");
    }

    private S3Fixture gateway(String defaultKey, @Nullable String all) {
        return withoutKms.restartedWith(new EncryptionSettings(
                false,
                withoutKms.gateway.keys().settings().keys(),
                WrappingKey.NONE,
                new KmsKeyCache(kms, LIFETIME),
                defaultKey,
                all));
    }

    private Answer put(String user, String path, String key) {
        return s3.sendAs(user, "PUT", path, "hello", SSE, "aws:kms", KEY, key);
    }

    private int status(String user, String method, String path, String... headers) {
        return s3.sendAs(user, method, path, "", headers).status();
    }

    private String member() {
        String key = iam.member("root1", "anna");
        grant("s3", policy("Allow", "s3:*", "*"));
        return key;
    }

    private void grant(String name, String policy) {
        iam.run("root1", "PutUserPolicy", "UserName", "anna", "PolicyName", name, "PolicyDocument", policy);
    }

    private static String base64(String json) {
        return Base64.getEncoder()
                .encodeToString(Bytes.of(json.replace('\'', '"')).toArray());
    }

    private static String uploadId(Answer answer) {
        return answer.xml("InitiateMultipartUploadResult").required("UploadId");
    }

    private static String rule(String key) {
        return "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>aws:kms"
                + "</SSEAlgorithm>" + key + "</ApplyServerSideEncryptionByDefault>"
                + "<BucketKeyEnabled>true</BucketKeyEnabled></Rule></ServerSideEncryptionConfiguration>";
    }

    @Test
    void allObjectsOfAKeyNeedTwoCallsHoweverTheyNameIt() {
        String arn = "arn:aws:kms:eu-west-1:" + ACCOUNT1;
        for (String id : List.of(OWN, "alias/" + OWN, arn + ":key/" + OWN, arn + ":alias/" + OWN)) {
            assertThat(put("root1", "/one/a", id).headers().get(KEY)).isEqualTo(id);
            assertThat(s3.sendAs("root1", "GET", "/one/a", "").body()).isEqualTo("hello");
        }
        assertThat(kms.calls).isEqualTo(2);
    }

    @Test
    void neitherAPathNorTheKeyOfAnotherOwnerReachesTheKms() {
        for (String id :
                List.of("", "..", OWN + "/x", OWN + "?x", OWN + "%2f", "arn:aws:kms::" + ACCOUNT1 + ":key/other")) {
            assertThat(put("root1", "/one/a", id).code()).as(id).isEqualTo("InvalidArgument");
        }
        String anna = member();
        grant("all", policy("Allow", "*", "*"));
        for (String id : List.of("other", "acme.key", ACCOUNT2 + ".key", OWN + ".key")) {
            assertThat(List.of(put("root1", "/one/a", id), put(anna, "/one/a", id), put("alice", "/bucket/a", id)))
                    .extracting(Answer::status)
                    .containsOnly(403);
        }
        s3.sendAs("root1", "PUT", "/one?encryption", rule("<KMSMasterKeyID>other</KMSMasterKeyID>"));
        assertThat(status("root1", "PUT", "/one/a")).isEqualTo(403);
        assertThatThrownBy(() -> ServerSideEncryption.ofBucket(s3.gateway.keys(), bucket("one"))
                        .join())
                .hasMessageContaining("another tenant");
        assertThat(kms.calls).isZero();
    }

    private Bucket bucket(String name) {
        return Objects.requireNonNull(s3.gateway.buckets().find("", name).join());
    }

    @ParameterizedTest
    @CsvSource({
        "kms:DescribeKey, 403, 403, 403",
        "kms:GenerateDataKey*, 200, 403, 403",
        "kms:Decrypt, 403, 200, 403",
        "kms:*, 200, 200, 200"
    })
    void eachOperationNeedsItsRightAlsoIfTheKeyIsCached(String action, int writes, int reads, int both) {
        String[] sse = {SSE, "aws:kms", KEY, OWN};
        put("root1", "/one/a", OWN);
        status("root1", "GET", "/one/a");
        String part = "/one/b?partNumber=1&uploadId=" + uploadId(s3.sendAs("root1", "POST", "/one/b?uploads", "", sse));
        String anna = member();
        grant("kms", policy("Allow", action, "arn:aws:kms:us-east-1:" + ACCOUNT1 + ":key/" + OWN));
        assertThat(List.of(status(anna, "PUT", "/one/b", sse), status(anna, "POST", "/one/b?uploads", sse)))
                .containsOnly(writes);
        assertThat(List.of(
                        status(anna, "GET", "/one/a"),
                        status(anna, "HEAD", "/one/a", "x-amz-checksum-mode", "ENABLED"),
                        status(anna, "GET", "/one/a?attributes", "x-amz-object-attributes", "ETag"),
                        status(anna, "PUT", "/one/c", "x-amz-copy-source", "one/a")))
                .containsOnly(reads);
        assertThat(List.of(status(anna, "PUT", part), status(anna, "PUT", part, "x-amz-copy-source", "one/a")))
                .containsOnly(both);
        assertThat(status(anna, "HEAD", "/one/a")).isEqualTo(200);
        assertThat(put(anna, "/one/d", OWN + "2").status()).isEqualTo(403);
    }

    @Test
    void aUserOutsideOfAccountsGetsAKeyByAPolicy() {
        iam.allow("bob", "user-policy");
        iam.run(
                "bob",
                "PutUserPolicy",
                "UserName",
                "alice",
                "PolicyName",
                "kms",
                "PolicyDocument",
                policy("Allow", "kms:*", "arn:aws:kms:::key/*"));
        assertThat(put("alice", "/bucket/a", "payroll").status()).isEqualTo(200);
        assertThat(put("alice", "/bucket/a", "acme.payroll").status()).isEqualTo(403);
    }

    @Test
    void theDefaultKeyNeedsNoRightAlsoAfterItHasBeenReplaced() {
        assertThat(withoutKms
                        .sendAs("alice", "PUT", "/bucket?encryption", rule(""))
                        .status())
                .isEqualTo(400);
        s3.sendAs("alice", "PUT", "/bucket?encryption", rule(""));
        s3.send("PUT", "/bucket/a");
        Answer read = gateway("next", null).send("GET", "/bucket/a");
        assertThat(read.headers().get(KEY)).isEqualTo("common");
        assertThat(read.headers().get(BUCKET_KEY)).isEqualTo("true");
        String anna = member();
        assertThat(put(anna, "/one/a", "alias/aws/s3").status()).isEqualTo(200);
        grant("kms", policy("Deny", "kms:Decrypt", "arn:aws:kms:::key/common"));
        assertThat(status(anna, "GET", "/one/a")).isEqualTo(403);
    }

    @Test
    void policiesSeeTheContext() {
        String anna = member();
        grant("kms", """
                {"Statement": {"Effect": "Allow", "Action": "kms:*", "Resource": "*", "Condition": {"StringLike":
                  {"kms:EncryptionContext:team": "red", "kms:EncryptionContext:aws:s3:arn": "*:one/a"}}}}""");
        String[] red = {SSE, "aws:kms", KEY, OWN, CONTEXT, base64("{'team': 'red'}")};
        assertThat(put(anna, "/one/a", OWN).status()).isEqualTo(403);
        assertThat(status(anna, "PUT", "/one/b", red)).isEqualTo(403);
        assertThat(s3.sendAs(anna, "PUT", "/one/a", "", red).headers().get(CONTEXT))
                .isEqualTo(red[5]);
        assertThat(status(anna, "PUT", "/one/b", "x-amz-copy-source", "one/a")).isEqualTo(200);
        for (String json :
                List.of("[]", "{", "{'a': 1}", "{'a': '', 'a': ''}", "{'AWS:s3:arn': ''}", "{}" + " ".repeat(2000))) {
            assertThat(status("alice", "PUT", "/bucket/a", SSE, "aws:kms", CONTEXT, base64(json)))
                    .as(json)
                    .isEqualTo(400);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {ObjectAttributeNames.KMS_CONTEXT, ObjectAttributeNames.KMS_SHARED})
    void aChangedAttributeMakesAnObjectUnreadable(String name) {
        put("root1", "/one/a", OWN);
        s3.gateway
                .storage()
                .objects(bucket("one"))
                .update(Bytes.of("a"), null, version -> version.withAttribute(name, base64("{}")))
                .join();
        assertThat(status("root1", "GET", "/one/a")).isEqualTo(400);
    }

    @Test
    void aCopyOntoItselfGetsTheNewContextAndTheNewVersionOfTheKey() {
        put("alice", "/bucket/a", "common");
        String[] copy = {
            SSE,
            "aws:kms",
            "x-amz-copy-source",
            "bucket/a",
            "x-amz-metadata-directive",
            "REPLACE",
            CONTEXT,
            base64("{}")
        };
        assertThat(s3.send("PUT", "/bucket/a", copy).headers().get(CONTEXT)).isEqualTo(base64("{}"));
        kms.version++;
        s3.now = s3.now.plus(LIFETIME);
        s3.send("PUT", "/bucket/a", copy);
        kms.keys.keySet().removeIf(key -> key.contains(":v1:"));
        s3.now = s3.now.plus(LIFETIME);
        assertThat(s3.send("GET", "/bucket/a").body()).isEqualTo("hello");
    }

    @ParameterizedTest
    @CsvSource({"UNAVAILABLE, 503", "DENIED, 403", "NOT_FOUND, 400"})
    void afterTheLifetimeOnlyTheRequestsThatNeedTheKmsFail(KmsException.Reason reason, int status) {
        put("alice", "/bucket/a", "common");
        s3.send("GET", "/bucket/a");
        kms.fail(reason);
        assertThat(s3.send("GET", "/bucket/a").body()).isEqualTo("hello");
        s3.now = s3.now.plus(LIFETIME);
        assertThat(List.of(s3.send("GET", "/bucket/a"), put("alice", "/bucket/b", "common")))
                .allMatch(answer -> answer.status() == status && !answer.body().contains("internal"));
        assertThat(s3.send("HEAD", "/bucket/b").status()).isEqualTo(404);
        assertThat(List.of(
                        s3.send("HEAD", "/bucket/a"),
                        s3.send("GET", "/bucket"),
                        s3.send("PUT", "/bucket/c", SSE, "AES256"),
                        s3.send("DELETE", "/bucket/a")))
                .allMatch(answer -> answer.status() < 300);
    }

    @Test
    void objectsWithATestKeyStayReadable() {
        withoutKms.sendAs("alice", "PUT", "/bucket/a", "hello", SSE, "aws:kms", KEY, "kms-key");
        assertThat(s3.send("GET", "/bucket/a").body()).isEqualTo("hello");
        put("alice", "/bucket/b", "common");
        assertThat(withoutKms.send("GET", "/bucket/b").status()).isEqualTo(503);
    }

    @ParameterizedTest
    @ValueSource(strings = {"AES256", "aws:kms"})
    void oneOptionEncryptsAllNewObjects(String algorithm) {
        s3.sendAs("alice", "PUT", "/bucket/old", "hello");
        String early = uploadId(s3.send("POST", "/bucket/parts?uploads"));
        S3Fixture all = gateway("common", algorithm);
        assertThat(all.send("PUT", "/bucket/parts?partNumber=1&uploadId=" + early)
                        .code())
                .isEqualTo("InvalidRequest");
        all.sendAs("alice", "PUT", "/bucket/put", "hello");
        for (String key : List.of("copy", "old")) {
            all.send("PUT", "/bucket/" + key, "x-amz-copy-source", "bucket/old", "x-amz-metadata-directive", "REPLACE");
        }
        String upload = "/bucket/parts?uploadId=" + uploadId(all.send("POST", "/bucket/parts?uploads"));
        String etag = all.sendAs("alice", "PUT", upload + "&partNumber=1", "hello")
                .headers()
                .get("etag");
        all.sendAs(
                "alice",
                "POST",
                upload,
                "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                        + "</ETag></Part></CompleteMultipartUpload>");
        all.send("PUT", "/bucket?acl", "x-amz-acl", "public-read-write");
        String form = "--x\r\nContent-Disposition: form-data; name=\"%s\"\r\n\r\n%s\r\n"
                .repeat(2)
                .formatted("key", "form", "file", "hello");
        all.sendAs("", "POST", "/bucket", form + "--x--\r\n", "content-type", "multipart/form-data; boundary=x");
        for (String key : List.of("put", "copy", "old", "parts", "form")) {
            Answer read = all.send("GET", "/bucket/" + key);
            assertThat(read.body() + read.headers().get(SSE)).as(key).isEqualTo("hello" + algorithm);
        }
        assertThat(ServerSideEncryption.ofBucket(all.gateway.keys(), bucket("bucket"))
                        .join()
                        .attributes())
                .as("logs")
                .containsEntry(ObjectAttributeNames.ENCRYPTION, algorithm);
    }

    /** The first condition is that of Unity Catalog's session policies. */
    @ParameterizedTest
    @CsvSource({
        "kms:ViaService, s3.*.amazonaws.com, 200",
        "kms:ViaService, ec2.*.amazonaws.com, 403",
        "kms:CallerAccount, " + ACCOUNT1 + ", 200",
        "kms:CallerAccount, " + ACCOUNT2 + ", 403",
        "aws:ViaAWSService, true, 200"
    })
    void aKeyIsUsedThroughS3(String name, String value, int status) {
        String anna = member();
        String condition = "[{\"Condition\":{\"StringLike\":{\"%s\":\"%s\"}},".formatted(name, value);
        grant("kms", policy("Allow", "kms:*", "*").replace("[{", condition));
        assertThat(put(anna, "/one/a", OWN).status()).isEqualTo(status);
    }

    @Test
    void aPlainCopyOntoItselfAppliesTheBucketsDefaultEncryption() {
        s3.sendAs("alice", "PUT", "/bucket/old", "hello");
        assertThat(status("alice", "PUT", "/bucket/old", "x-amz-copy-source", "/bucket/old"))
                .isEqualTo(400);
        s3.sendAs("alice", "PUT", "/bucket?encryption", rule(""));

        assertThat(status("alice", "PUT", "/bucket/old", "x-amz-copy-source", "/bucket/old"))
                .isEqualTo(200);

        assertThat(s3.send("HEAD", "/bucket/old").headers().get(SSE)).isEqualTo("aws:kms");
        assertThat(s3.send("GET", "/bucket/old").body()).isEqualTo("hello");
    }

    @Test
    void theReplicationGetsNoKeyThatTheOwnerOfTheBucketCouldNotUse() {
        s3.send("PUT", "/bucket?acl", "x-amz-acl", "public-read-write");
        put("root1", "/bucket/a", OWN);
        put("root1", "/one/a", OWN);
        put("root1", "/bucket/shared", "common");
        assertThat(status("alice", "GET", "/bucket/a")).isEqualTo(403);

        assertThatThrownBy(() -> keyForReplication("bucket", "a")).hasMessageContaining("another tenant");
        assertThat(keyForReplication("one", "a")).isNotNull();
        assertThat(keyForReplication("bucket", "shared")).isNotNull();
    }

    private @Nullable Object keyForReplication(String name, String key) {
        var version = Objects.requireNonNull(s3.gateway
                .storage()
                .objects(bucket(name))
                .find(Bytes.of(key), null)
                .join());
        return ServerSideEncryption.ofStored(s3.gateway.keys(), bucket(name), version)
                .join();
    }

    @Test
    void rulesThatWouldDecryptEveryObjectNeedTheRightToPassTheirRole() {
        var target = new ReplicationTarget("far", "https://far", "", "A", "S", List.of(ACCOUNT1), "", false, false);
        ReplicationTarget.replace(s3.gateway.settings(), "far", null, target).join();
        String rules = "<ReplicationConfiguration><Role>far</Role><Rule><Status>Enabled</Status>"
                + "<Destination><Bucket>copy</Bucket></Destination></Rule></ReplicationConfiguration>";
        String anna = member();

        assertThat(s3.sendAs(anna, "PUT", "/one?replication", rules).body()).contains("iam:PassRole");
        grant("pass", policy("Allow", "iam:PassRole", "arn:aws:iam::" + ACCOUNT1 + ":role/other"));
        assertThat(s3.sendAs(anna, "PUT", "/one?replication", rules).status()).isEqualTo(403);
        grant("pass", policy("Allow", "iam:PassRole", "arn:aws:iam::" + ACCOUNT1 + ":role/far"));
        assertThat(s3.sendAs(anna, "PUT", "/one?replication", rules).status()).isEqualTo(200);
        assertThat(s3.sendAs("root1", "PUT", "/one?replication", rules).status())
                .isEqualTo(200);
    }
}
