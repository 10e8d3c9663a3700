package io.spirula.rgw.iam;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.auth.AuthType;
import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.stream.UserThrottle;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Revokes a credential or a right on another gateway while a request waits for its body. */
class LateRevocationTest {
    private static final IdentityPolicies DENY_ALL =
            IdentityPolicies.NONE.with("deny", IamFixture.policy("Deny", "*", "*"));

    private final IamFixture iam = new IamFixture();
    private final S3Fixture s3 = iam.s3;
    private final S3Fixture other = new S3Fixture(s3);

    enum Revocation {
        UNRELATED_CHANGE(""),
        KEY_REMOVED("InvalidAccessKeyId"),
        KEY_DEACTIVATED("InvalidAccessKeyId"),
        SECRET_REPLACED("InvalidAccessKeyId"),
        USER_SUSPENDED("UserSuspended"),
        READ_ONLY_MASK("AccessDenied"),
        DENYING_POLICY("AccessDenied");

        final String code;

        Revocation(String code) {
            this.code = code;
        }

        User apply(User user) {
            return switch (this) {
                case UNRELATED_CHANGE -> user.withDisplayName("Alice");
                case KEY_REMOVED -> user.withKeys(List.of());
                case KEY_DEACTIVATED -> user.withKey(new User.AccessKey("alice", "secret-of-alice", "", false));
                case SECRET_REPLACED -> user.withKey(new User.AccessKey("alice", "new", "", true));
                case USER_SUSPENDED -> user.withSuspended(true);
                case READ_ONLY_MASK -> user.withSetting(UserSettingNames.OPERATIONS, "read");
                case DENYING_POLICY -> DENY_ALL.storedIn(user);
            };
        }
    }

    @BeforeEach
    void createObject() {
        s3.send("PUT", "/bucket");
        s3.sendAs("alice", "PUT", "/bucket/a", "old");
    }

    private S3Fixture.Answer delayed(String key, String method, String target, String body, Runnable meanwhile) {
        CompletableFuture<Boolean> sent = new CompletableFuture<>();
        CompletableFuture<Response> response = s3.start(
                key, method, target, ByteSource.of(Bytes.of(body)).through(piece -> sent.thenCompose(x -> piece)));
        assertThat(response).isNotDone();
        meanwhile.run();
        sent.complete(true);
        s3.reactor.runUntil(Duration.ZERO, response::isDone);
        return S3Fixture.read(response.join());
    }

    /** Sends a request of alice that meets a revocation, and then restores her rights. */
    private S3Fixture.Answer during(Revocation revocation, String method, String target, String body) {
        User before = iam.user("alice");
        S3Fixture.Answer answer = delayed(
                "alice",
                method,
                target,
                body,
                () -> other.gateway.users().update("alice", revocation::apply).join());
        other.gateway.users().update("alice", unused -> before).join();
        return answer;
    }

    @ParameterizedTest
    @EnumSource
    void objectsAreNotChanged(Revocation revocation) {
        String upload = "/bucket/a?uploadId="
                + s3.send("POST", "/bucket/a?uploads")
                        .xml("InitiateMultipartUploadResult")
                        .required("UploadId");
        String etag = s3.sendAs("alice", "PUT", upload + "&partNumber=1", "new")
                .headers()
                .get("etag");
        String parts = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                + "</ETag></Part></CompleteMultipartUpload>";

        assertThat(List.of(
                        during(revocation, "PUT", "/bucket/a?tagging", "<Tagging><TagSet/></Tagging>"),
                        during(revocation, "POST", "/bucket?delete", "<Delete><Object><Key>a</Key></Object></Delete>"),
                        during(revocation, "PUT", "/bucket/a", "new"),
                        during(revocation, "PUT", upload + "&partNumber=2", "new"),
                        during(revocation, "POST", upload, parts)))
                .extracting(S3Fixture.Answer::code)
                .containsOnly(revocation.code);
        assertThat(s3.send("GET", "/bucket/a").body()).isEqualTo(revocation.code.isEmpty() ? "new" : "old");
    }

    @ParameterizedTest
    @EnumSource
    void bucketsTopicsAndSessionsAreNeitherCreatedNorChanged(Revocation revocation) {
        assertThat(List.of(
                        during(revocation, "PUT", "/another", "<CreateBucketConfiguration/>"),
                        during(revocation, "PUT", "/bucket?tagging", "<Tagging><TagSet/></Tagging>"),
                        during(revocation, "PUT", "/bucket?logging", "<BucketLoggingStatus/>"),
                        during(revocation, "POST", "/", "Action=CreateTopic&Name=t"),
                        during(revocation, "POST", "/", "Action=GetSessionToken")))
                .extracting(S3Fixture.Answer::status)
                .containsOnly(revocation.code.isEmpty() ? 200 : 403);
    }

    @Test
    void theAdminApiNeedsItsCapabilityUntilTheBodyHasArrived() {
        iam.allow("alice", "users");
        Runnable revoke = () -> other.gateway
                .users()
                .update("alice", user -> user.withSetting("cap/users", null))
                .join();

        assertThat(delayed("alice", "PUT", "/admin/user?quota&uid=bob&quota-type=user", "{}", revoke)
                        .status())
                .isEqualTo(403);
    }

    @Test
    void aMemberGetsNoKeyAfterItsGroupHasLostThePolicy() {
        String ann = iam.member("root1", "ann");
        iam.run("root1", "CreateGroup", "GroupName", "g");
        iam.run("root1", "AddUserToGroup", "GroupName", "g", "UserName", "ann");
        iam.run(
                "root1",
                "PutGroupPolicy",
                "GroupName",
                "g",
                "PolicyName",
                "p",
                "PolicyDocument",
                IamFixture.policy("Allow", "iam:*", "*"));
        iam.run(ann, "ListAccessKeys");
        Runnable revoke = () -> other.sendAs("root1", "POST", "/", "Action=DeleteGroupPolicy&GroupName=g&PolicyName=p");

        assertThat(delayed(ann, "POST", "/", "Action=CreateAccessKey", revoke).code())
                .isEqualTo("AccessDenied");
    }

    @Test
    void aCopyNeedsTheRightToItsSourceUntilItsCommit() {
        s3.sendAs("alice", "PUT", "/bucket/large", "x".repeat(100_000));
        s3.sendAs("alice", "PUT", "/bucket?policy", """
                {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": "*",
                  "Action": "s3:GetObject", "Resource": "arn:aws:s3:::bucket/*"}]}""");
        s3.sendAs("bob", "PUT", "/copies", "");
        String[] source = {"x-amz-copy-source", "bucket/large"};
        assertThat(s3.sendAs("bob", "PUT", "/copies/early", "", source).status())
                .isEqualTo(200);
        s3.slow.beforeCall = isCommit -> {
            if (isCommit) { // The first one is the garbage entry of the copy's data.
                other.send("DELETE", "/bucket?policy");
            }
        };

        assertThat(s3.sendAs("bob", "PUT", "/copies/late", "", source).code()).isEqualTo("AccessDenied");
        assertThat(s3.sendAs("bob", "GET", "/copies/late", "").code()).isEqualTo("NoSuchKey");
    }

    @Test
    void anUnchangedCallerKeepsItsParsedPoliciesAfterTheirEviction() {
        User alice = s3.gateway.users().update("alice", DENY_ALL::storedIn).join();
        Request request = new Request("PUT", "/bucket/a", "", new Headers(), ByteSource.EMPTY, "", false);
        var sender = new AuthenticatedRequest("alice", "alice", null, AuthType.HEADER_V4, request, 0, new Headers());
        Caller known = new CallerResolver(s3.gateway.metadata(), s3.gateway.ids(), null)
                .find(sender, alice, UserThrottle.NONE)
                .join();
        CallerResolver withEmptyCache = new CallerResolver(s3.gateway.metadata(), s3.gateway.ids(), null);
        assertThat(withEmptyCache.findAgain(sender, known, UserThrottle.NONE).join())
                .isEqualTo(known);
    }

    @Test
    void aMemberCanDeleteItsOwnKey() {
        String ann = iam.member("root1", "ann");
        iam.run(
                "root1",
                "PutUserPolicy",
                "UserName",
                "ann",
                "PolicyName",
                "p",
                "PolicyDocument",
                IamFixture.policy("Allow", "iam:*", "*"));
        String form = "Action=DeleteAccessKey&AccessKeyId=" + ann;
        assertThat(s3.sendAs(ann, "POST", "/", form).status()).isEqualTo(200);
        assertThat(s3.sendAs(ann, "POST", "/", form).status()).isEqualTo(403);
    }
}
