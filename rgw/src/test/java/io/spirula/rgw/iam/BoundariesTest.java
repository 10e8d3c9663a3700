package io.spirula.rgw.iam;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.aws.Hmac;
import io.spirula.rgw.iam.action.AwsQueryProtocol;
import io.spirula.rgw.operation.GatewayApi;
import io.spirula.rgw.ratelimit.RateLimit;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.notification.TopicOperations;
import io.spirula.rgw.storage.UserSettingNames;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that rights end at the borders of tenants, accounts and names. */
class BoundariesTest {
    private final IamFixture iam = new IamFixture();
    private final S3Fixture s3 = iam.s3;

    private void attach(String user, String policy) {
        s3.gateway
                .users()
                .update(user, IdentityPolicies.NONE.with("p", policy)::storedIn)
                .join();
    }

    private String member(String action, String resource) {
        String key = iam.member("root1", "ann");
        iam.run(
                "root1",
                "PutUserPolicy",
                "UserName",
                "ann",
                "PolicyName",
                "p",
                "PolicyDocument",
                IamFixture.policy("Allow", action, resource));
        return key;
    }

    @Test
    void aUsersPolicyEndsAtItsTenant() {
        s3.user("t$carl");
        s3.sendAs("t$carl", "PUT", "/bucket", "");
        s3.send("PUT", "/bucket");
        attach("bob", IamFixture.policy("Allow", "s3:*", "arn:aws:s3:::x").replace("Resource", "NotResource"));

        assertThat(s3.sendAs("bob", "GET", "/bucket", "").status()).isEqualTo(200);
        assertThat(s3.sendAs("bob", "GET", "/t:bucket", "").status()).isEqualTo(403);
    }

    @Test
    void anAccountMustAgreeToAnOutsidersPolicy() {
        s3.sendAs("root1", "PUT", "/bucket", "");
        attach("bob", IamFixture.policy("Allow", "s3:*", "*"));

        assertThat(s3.sendAs("bob", "GET", "/bucket", "").status()).isEqualTo(403);
    }

    /** A new action fails this test until it checks a right. Add the parameters that it reads before that. */
    @Test
    void aMemberWithoutPoliciesIsDeniedEveryActionButThoseOnItsOwnIdentity() {
        String ann = iam.member("root1", "ann");
        String policy = IamFixture.policy("Allow", "*", "*");
        String trust = IamFixture.trust("arn:aws:iam::" + IamFixture.ACCOUNT1 + ":root");
        String prefix = "arn:aws:iam::" + IamFixture.ACCOUNT1;
        iam.run("root1", "CreateGroup", "GroupName", "g");
        iam.run("root1", "CreateRole", "RoleName", "r", "AssumeRolePolicyDocument", trust);
        Map<String, String> parameters = Map.ofEntries(
                Map.entry("UserName", "ben"),
                Map.entry("AccessKeyId", iam.member("root1", "ben")),
                Map.entry("Status", "Inactive"),
                Map.entry("GroupName", "g"),
                Map.entry("RoleName", "r"),
                Map.entry("RoleArn", prefix + ":role/r"),
                Map.entry("RoleSessionName", "session"),
                Map.entry("AssumeRolePolicyDocument", trust),
                Map.entry("PolicyName", "p"),
                Map.entry("PolicyDocument", policy),
                Map.entry("PolicyArn", prefix + ":policy/p"),
                Map.entry("Url", "https://idp.example"),
                Map.entry("OpenIDConnectProviderArn", prefix + ":oidc-provider/idp.example"),
                Map.entry("ClientID", "app"),
                Map.entry("ThumbprintList.member.1", "0".repeat(40)));
        String[] form = parameters.entrySet().stream()
                .flatMap(parameter -> Stream.of(parameter.getKey(), parameter.getValue()))
                .toArray(String[]::new);

        assertThat(new AwsQueryProtocol(
                                GatewayApi.ALL, S3Fixture.WEB_IDENTITY, (call, query) -> new CompletableFuture<>())
                        .names())
                .filteredOn(name -> iam.send(ann, name, form).status() != 403)
                .containsExactly("AssumeRoleWithWebIdentity", "GetCallerIdentity", "GetSessionToken");
    }

    @Test
    void aMemberWithoutPoliciesIsDeniedEveryOperationOnTopics() {
        String ann = iam.member("root1", "ann");
        String topic = iam.send("root1", "CreateTopic", "Name", "t")
                .xml("CreateTopicResponse")
                .path("CreateTopicResult")
                .required("TopicArn");
        String[] form = {"Name", "t", "TopicArn", topic, "AttributeName", "OpaqueData", "AttributeValue", "x"};

        assertThat(TopicOperations.names())
                .isNotEmpty()
                .allMatch(name -> iam.send(ann, name, form).status() == 403);
    }

    @Test
    void aNewNameNeedsTheRightToo() {
        String ann = member("iam:UpdateUser", "arn:aws:iam::*:user/ann*");

        assertThat(iam.send(ann, "UpdateUser", "UserName", "ann", "NewUserName", "boss")
                        .status())
                .isEqualTo(403);
        iam.run(ann, "UpdateUser", "UserName", "ann", "NewUserName", "anna");
    }

    @Test
    void aTopicsPolicyBindsTheMembersOfItsAccount() {
        String ann = member("sns:*", "*");
        String arn = iam.run("root1", "CreateTopic", "Name", "t").required("TopicArn");
        String policy = IamFixture.policy("Deny", "sns:*", arn).replace("[{", "[{\"Principal\":\"*\",");
        iam.run(ann, "SetTopicAttributes", "TopicArn", arn, "AttributeName", "Policy", "AttributeValue", policy);

        for (String spelling : List.of(arn, arn.replace("default", "other"))) {
            assertThat(iam.send(ann, "DeleteTopic", "TopicArn", spelling).status())
                    .isEqualTo(403);
        }
        iam.run("root1", "DeleteTopic", "TopicArn", arn);
    }

    @ParameterizedTest
    @CsvSource({
        "AWS:sourceip, x, 200",
        "s3:ExistingObjectTag/a, ${aws:username}, 200",
        "aws:SourceVpc, x, 200",
        "aws:SourceVpcs, x, 400",
        "s3:prefixes, x, 400",
        "s3:prefix, ${aws:other}, 400"
    })
    void aPolicyNamesOnlyKeysThatExist(String key, String value, int status) {
        String condition = "[{\"Condition\":{\"StringEquals\":{\"%s\":\"%s\"}},".formatted(key, value);
        String policy = IamFixture.policy("Deny", "s3:*", "*").replace("[{", condition);
        iam.member("root1", "ann");
        s3.send("PUT", "/bucket");

        assertThat(iam.send("root1", "PutUserPolicy", "UserName", "ann", "PolicyName", "p", "PolicyDocument", policy)
                        .status())
                .isEqualTo(status);
        assertThat(s3.sendAs("alice", "PUT", "/bucket?policy", policy.replace("[{", "[{\"Principal\":\"*\","))
                        .status())
                .isEqualTo(status == 200 ? 204 : status);
    }

    /** The fixture's TLS is that of a proxy, whose version the gateway does not know. */
    @ParameterizedTest
    @CsvSource({
        "s3:TlsVersion, NumericLessThan, 1.2, 403",
        "s3:TlsVersion, NumericLessThan, 1.0, 200",
        "aws:ViaAWSService, Bool, false, 403",
        "aws:ViaAWSService, Bool, true, 200"
    })
    void theKeysOfCommonGuardrailsHaveValues(String key, String operator, String value, int status) {
        s3.secure = true;
        s3.send("PUT", "/bucket");
        String more = "[{\"Principal\":\"*\",\"Condition\":{\"%s\":{\"%s\":%s}},".formatted(operator, key, value);
        s3.sendAs(
                "alice",
                "PUT",
                "/bucket?policy",
                IamFixture.policy("Deny", "s3:PutObject", "*").replace("[{", more));

        assertThat(s3.send("PUT", "/bucket/a").status()).isEqualTo(status);
    }

    @Test
    void aStrangerDoesNotLearnWhetherAnUploadExists() {
        s3.send("PUT", "/bucket");

        assertThat(s3.send("GET", "/bucket/a?uploadId=x").status()).isEqualTo(404);
        assertThat(s3.sendAs("bob", "GET", "/bucket/a?uploadId=x", "").status()).isEqualTo(403);
    }

    @Test
    void theOperationMaskBindsAdministrators() {
        iam.allow("alice", "users");
        s3.gateway
                .users()
                .update("alice", user -> user.withSetting(UserSettingNames.OPERATIONS, "read"))
                .join();

        assertThat(s3.send("DELETE", "/admin/user?uid=bob").status()).isEqualTo(403);
    }

    @Test
    void aPermissionsBoundaryIsNotPretended() {
        assertThat(iam.send("root1", "CreateUser", "UserName", "a", "PermissionsBoundary", "x")
                        .status())
                .isEqualTo(501);
    }

    @Test
    void aUserHasUpToTenGroups() {
        iam.member("root1", "ann");
        for (int i = 0; i <= 10; i++) {
            iam.run("root1", "CreateGroup", "GroupName", "g" + i);
            assertThat(iam.send("root1", "AddUserToGroup", "GroupName", "g" + i, "UserName", "ann")
                            .code())
                    .isEqualTo(i < 10 ? "" : "LimitExceeded");
        }
    }

    @Test
    void providersAreLimitedInSizeAndNumber() {
        String action = "CreateOpenIDConnectProvider";
        assertThat(iam.send("root1", action, "Url", "a".repeat(256)).code()).isEqualTo("LimitExceeded");
        for (int i = 0; i <= 100; i++) {
            assertThat(iam.send("root1", action, "Url", "a" + i).code()).isEqualTo(i < 100 ? "" : "LimitExceeded");
        }
    }

    @Test
    void aPageHasAHundredRolesAtMost() {
        for (int i = 0; i < 103; i++) {
            iam.run("root1", "CreateRole", "RoleName", "r" + i, "AssumeRolePolicyDocument", IamFixture.trust("*"));
        }
        var first = iam.run("root1", "ListRoles", "MaxItems", "1000");

        assertThat(first.path("Roles").children().size()).isEqualTo(100);
        assertThat(iam.run("root1", "ListRoles", "Marker", first.required("Marker"))
                        .path("Roles")
                        .children())
                .hasSize(3);
    }

    @Test
    void anAccountGetsNoKeyOfAMemberWithCapabilities() {
        iam.allow(
                s3.gateway.users().findByKey(iam.member("root1", "ann")).join().id(), "users");

        assertThat(iam.send("root1", "CreateAccessKey", "UserName", "ann").status())
                .isEqualTo(403);
    }

    @Test
    void iamAndStsNeedASignatureOfVersion4() {
        String date = "Sun, 01 Mar 2026 12:00:00 GMT";
        byte[] signature = Hmac.sha1("secret-of-root1", "POST\n\n\n" + date + "\n/");
        String header = "AWS root1:" + Base64.getEncoder().encodeToString(signature);

        assertThat(s3.sendAs("", "POST", "/", "Action=GetUser", "date", date, "authorization", header)
                        .code())
                .isEqualTo("AccessDenied");
    }

    @Test
    void theRateLimitOfAMemberApplies() {
        s3.gateway
                .users()
                .update("root1", user -> user.withSetting(RateLimit.SETTING, new RateLimit(true, 1, 0, 0, 0).text()))
                .join();

        assertThat(s3.sendAs("root1", "GET", "/", "").status()).isEqualTo(200);
        assertThat(s3.sendAs("root1", "GET", "/", "").code()).isEqualTo("SlowDown");
    }

    @ParameterizedTest
    @CsvSource({"s3:PutObjectAcl, x-amz-acl, public-read", "s3:PutObjectTagging, x-amz-tagging, a=b"})
    void anUploadCannotSetWhatAPolicyDenies(String action, String header, String value) {
        s3.send("PUT", "/bucket");
        attach("alice", IamFixture.policy("Deny", action, "*"));

        assertThat(s3.send("PUT", "/bucket/key").status()).isEqualTo(200);
        assertThat(s3.send("PUT", "/bucket/key", header, value).status()).isEqualTo(403);
        assertThat(s3.send("POST", "/bucket/key?uploads", header, value).status())
                .isEqualTo(403);
    }

    @Test
    void aMemberWhoMustNotSetAclsCreatesNoSharedBucket() {
        String key = member("s3:*", "*");
        String denial = IamFixture.policy("Deny", "s3:PutBucketAcl", "*");
        iam.run("root1", "PutUserPolicy", "UserName", "ann", "PolicyName", "q", "PolicyDocument", denial);

        assertThat(s3.sendAs(key, "PUT", "/bucket", "", "x-amz-acl", "public-read")
                        .status())
                .isEqualTo(403);
        assertThat(s3.sendAs(key, "PUT", "/bucket", "", "x-amz-acl", "private").status())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "s3:PutBucketObjectLockConfiguration, x-amz-bucket-object-lock-enabled, true",
        "s3:PutBucketVersioning, x-amz-bucket-object-lock-enabled, true",
        "s3:PutBucketOwnershipControls, x-amz-object-ownership, BucketOwnerEnforced"
    })
    void aNewBucketCannotHaveWhatAPolicyDenies(String action, String header, String value) {
        attach("alice", IamFixture.policy("Deny", action, "*"));

        assertThat(s3.send("PUT", "/bucket", header, value).status()).isEqualTo(403);
        assertThat(s3.send("PUT", "/bucket").status()).isEqualTo(200);
    }

    @Test
    void aMemberWhoMustNotTagRolesCreatesNoneWithTags() {
        String key = member("iam:*", "*");
        String denial = IamFixture.policy("Deny", "iam:TagRole", "*");
        iam.run("root1", "PutUserPolicy", "UserName", "ann", "PolicyName", "q", "PolicyDocument", denial);
        String trust = IamFixture.trust("*");

        assertThat(iam.send(
                                key,
                                "CreateRole",
                                "RoleName",
                                "r",
                                "AssumeRolePolicyDocument",
                                trust,
                                "Tags.member.1.Key",
                                "a")
                        .status())
                .isEqualTo(403);
        iam.run(key, "CreateRole", "RoleName", "r", "AssumeRolePolicyDocument", trust);
    }

    @Test
    void tagsThatNoConditionWouldSeeAreRefused() {
        assertThat(iam.send("root1", "CreateUser", "UserName", "a", "Tags.member.1.Key", "a")
                        .status())
                .isEqualTo(501);
    }

    @Test
    void aMemberWhoMayOnlyCreateBucketsPublishesNone() {
        String key = member("s3:CreateBucket", "*");

        assertThat(s3.sendAs(key, "PUT", "/bucket", "", "x-amz-acl", "public-read")
                        .status())
                .isEqualTo(403);
        assertThat(s3.sendAs(key, "PUT", "/bucket", "").status()).isEqualTo(200);
        assertThat(s3.sendAs("root1", "PUT", "/other", "", "x-amz-acl", "public-read")
                        .status())
                .isEqualTo(200);
    }

    @Test
    void anUploaderCannotPublishByATag() {
        String upload = """
                {"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam:::user/bob"}, "Action": "s3:PutObject",
                 "Resource": "arn:aws:s3:::bucket/*"}""";
        String byTag = """
                {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::bucket/*",
                 "Condition": {"StringEquals": {"s3:ExistingObjectTag/public": "yes"}}}""";
        String[] tag = {"x-amz-tagging", "public=yes"};
        s3.send("PUT", "/bucket");
        assertThat(putPolicy(upload).status()).isEqualTo(204);
        assertThat(s3.sendAs("bob", "PUT", "/bucket/key", "", tag).status()).isEqualTo(200);

        assertThat(putPolicy(upload + "," + byTag).status()).isEqualTo(204);

        assertThat(s3.sendAs("bob", "PUT", "/bucket/key", "", tag).status()).isEqualTo(403);
        assertThat(s3.sendAs("bob", "PUT", "/bucket/key", "").status()).isEqualTo(200);
        assertThat(s3.sendAs("alice", "PUT", "/bucket/key", "", tag).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "bob, 400",
        "arn:aws:iam:::user/bob, 204",
        "arn:aws:iam::bob:root, 204",
        "tenant, 204",
        IamFixture.ACCOUNT1 + ", 204"
    })
    void aUsersNameIsNotTakenForATenants(String principal, int status) {
        s3.send("PUT", "/bucket");
        String denial = """
                {"Effect": "Deny", "Principal": {"AWS": "%s"}, "Action": "s3:*", "Resource": "arn:aws:s3:::bucket/*"}""".formatted(principal);

        assertThat(putPolicy(denial).status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"t$carl, carl, arn:aws:iam::t:user/carl", "root1, ann, " + IamFixture.ACCOUNT1 + ":user/ann"})
    void aNameInTheAuthorsTenantOrAccountIsNotTakenForATenants(String author, String name, String advice) {
        s3.user("t$carl");
        iam.member("root1", "ann");
        s3.sendAs(author, "PUT", "/bucket", "");
        String policy = """
                {"Statement": [{"Effect": "Deny", "Principal": {"AWS": "%s"}, "Action": "s3:GetObject",
                 "Resource": "arn:aws:s3:::bucket/*"}]}""".formatted(name);

        S3Fixture.Answer answer = s3.sendAs(author, "PUT", "/bucket?policy", policy);

        assertThat(answer.code()).isEqualTo("MalformedPolicy");
        assertThat(answer.body()).contains(advice);
    }

    private S3Fixture.Answer putPolicy(String statements) {
        return s3.sendAs("alice", "PUT", "/bucket?policy", "{\"Statement\": [" + statements + "]}");
    }
}
