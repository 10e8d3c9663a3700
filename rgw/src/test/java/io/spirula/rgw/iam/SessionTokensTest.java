package io.spirula.rgw.iam;

import static io.spirula.rgw.iam.IamFixture.ACCOUNT1;
import static io.spirula.rgw.iam.IamFixture.child;
import static io.spirula.rgw.iam.IamFixture.policy;
import static io.spirula.rgw.iam.IamFixture.trust;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.iam.action.AwsQueryProtocol;
import io.spirula.rgw.operation.GatewayApi;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.xml.XmlElement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests roles and the temporary credentials of STS. */
class SessionTokensTest {
    private static final String ROLE = "arn:aws:iam:::role/app/reader";

    private final IamFixture iam = new IamFixture();

    /** The keys of a session and the token that must accompany them. */
    private record Credentials(String accessKey, String token) {}

    @BeforeEach
    void createRole() {
        iam.allow("alice", "roles");
        iam.allow("alice", "user-policy");
        String trusted = trust("arn:aws:iam:::user/bob");
        iam.run("alice", "CreateRole", "RoleName", "reader", "Path", "/app/", "AssumeRolePolicyDocument", trusted);
        String all = policy("Allow", "s3:*", "*");
        iam.run("alice", "PutRolePolicy", "RoleName", "reader", "PolicyName", "all", "PolicyDocument", all);
        assertThat(iam.s3.sendAs("alice", "PUT", "/bkt", "").status()).isEqualTo(200);
        assertThat(iam.s3.sendAs("alice", "PUT", "/bkt/o", "text").status()).isEqualTo(200);
    }

    private Credentials credentials(XmlElement result) {
        String accessKey = iam.credentials(result, "Credentials");
        return new Credentials(accessKey, child(result, "Credentials").required("SessionToken"));
    }

    private Credentials assume(String user, String... more) {
        List<String> parameters = new ArrayList<>(List.of("RoleArn", ROLE, "RoleSessionName", "s1"));
        parameters.addAll(List.of(more));
        return credentials(iam.run(user, "AssumeRole", parameters.toArray(new String[0])));
    }

    private Answer send(Credentials session, String method, String target) {
        return iam.s3.sendAs(session.accessKey, method, target, "", "x-amz-security-token", session.token);
    }

    @Test
    void aTrustedUserHasTheRightsOfTheRole() {
        assertThat(iam.s3.sendAs("bob", "GET", "/bkt/o", "").status()).isEqualTo(403);
        Credentials session = assume("bob");
        assertThat(send(session, "GET", "/bkt/o").body()).isEqualTo("text");

        iam.run("alice", "DeleteRolePolicy", "RoleName", "reader", "PolicyName", "all");
        assertThat(send(session, "GET", "/bkt/o").status()).isEqualTo(403);
        assertThat(send(session, "PUT", "/new").status()).isEqualTo(403); // Bob himself could do this.
        iam.run("alice", "DeleteRole", "RoleName", "reader");
        assertThat(send(session, "GET", "/bkt/o").code()).isEqualTo("InvalidAccessKeyId");
    }

    @Test
    void theRoleOfAnAdministratorHasOnlyItsOwnRights() {
        User bob = iam.s3.gateway.users().find("bob").join();
        iam.s3
                .gateway
                .users()
                .replace(bob, bob.withSetting(UserSettingNames.ADMIN, "true"))
                .join();
        assertThat(iam.s3.sendAs("bob", "GET", "/bkt/o", "").status()).isEqualTo(200);
        assertThat(iam.s3.sendAs("bob", "GET", "/admin/user?uid=alice", "").status())
                .isEqualTo(200);
        Credentials session = assume("bob");
        iam.run("alice", "DeleteRolePolicy", "RoleName", "reader", "PolicyName", "all");
        assertThat(send(session, "GET", "/bkt/o").status()).isEqualTo(403);
        assertThat(send(session, "GET", "/admin/user?uid=alice").status()).isEqualTo(403);
    }

    @Test
    void onlyWhomTheTrustPolicyNamesMayAssumeTheRole() {
        String[] parameters = {"RoleArn", ROLE, "RoleSessionName", "s1"};
        assertThat(iam.send("alice", "AssumeRole", parameters).code()).isEqualTo("AccessDenied");
        assertThat(iam.send("", "AssumeRole", parameters).code()).isEqualTo("AccessDenied");
        assertThat(iam.send("bob", "AssumeRole", "RoleArn", "arn:aws:iam:::role/reader", "RoleSessionName", "s1")
                        .code())
                .as("a wrong path")
                .isEqualTo("AccessDenied");

        String denied = policy("Deny", "sts:AssumeRole", "*");
        iam.run("alice", "PutUserPolicy", "UserName", "bob", "PolicyName", "no", "PolicyDocument", denied);
        assertThat(iam.send("bob", "AssumeRole", parameters).code()).isEqualTo("AccessDenied");

        String changed = trust("arn:aws:iam:::user/alice");
        iam.run("alice", "UpdateAssumeRolePolicy", "RoleName", "reader", "PolicyDocument", changed);
        iam.run("alice", "AssumeRole", parameters);
    }

    @Test
    void aSessionPolicyOnlyLimits() {
        Credentials session = assume("bob", "Policy", policy("Allow", "s3:GetObject", "arn:aws:s3:::bkt/*"));
        assertThat(send(session, "GET", "/bkt/o").status()).isEqualTo(200);
        assertThat(send(session, "DELETE", "/bkt/o").status()).isEqualTo(403);
        Credentials reader = assume("bob", "PolicyArns.member.1.arn", "arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess");
        assertThat(send(reader, "GET", "/bkt"))
                .satisfies(a -> assertThat(a.status()).isEqualTo(200));
        assertThat(send(reader, "PUT", "/bkt/new").status()).isEqualTo(403);
    }

    @Test
    void aSessionWhoseTokenWouldBeTooLongIsRefused() {
        List<String> parameters = new ArrayList<>(List.of("RoleArn", ROLE, "RoleSessionName", "s1"));
        for (int i = 1; i <= 20; i++) {
            parameters.addAll(List.of("Tags.member." + i + ".Key", "k" + i));
            parameters.addAll(List.of("Tags.member." + i + ".Value", "v".repeat(256)));
        }
        assertThat(iam.send("bob", "AssumeRole", parameters.toArray(new String[0]))
                        .code())
                .isEqualTo("PackedPolicyTooLarge");
    }

    @Test
    void policiesMayAskForTheTagsOfASession() {
        String tagged = """
                {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:*","Resource":"*",
                "Condition":{"StringEquals":{"aws:PrincipalTag/team":"blue"}}}]}""";
        iam.run("alice", "PutRolePolicy", "RoleName", "reader", "PolicyName", "all", "PolicyDocument", tagged);
        assertThat(send(assume("bob"), "GET", "/bkt/o").status()).isEqualTo(403);
        Credentials blue = assume("bob", "Tags.member.1.Key", "team", "Tags.member.1.Value", "blue");
        assertThat(send(blue, "GET", "/bkt/o").status()).isEqualTo(200);

        iam.run("alice", "TagRole", "RoleName", "reader", "Tags.member.1.Key", "team", "Tags.member.1.Value", "blue");
        assertThat(send(assume("bob"), "GET", "/bkt/o").status()).isEqualTo(200);
        iam.run("alice", "UntagRole", "RoleName", "reader", "TagKeys.member.1", "team");
        assertThat(child(iam.run("alice", "ListRoleTags", "RoleName", "reader"), "Tags")
                        .children())
                .isEmpty();
    }

    @Test
    void sessionsEnd() {
        Credentials session = assume("bob", "DurationSeconds", "900");
        iam.s3.now = iam.s3.now.plus(Duration.ofSeconds(899));
        assertThat(send(session, "GET", "/bkt/o").status()).isEqualTo(200);
        iam.s3.now = iam.s3.now.plus(Duration.ofSeconds(1));
        Answer late = send(session, "GET", "/bkt/o");
        assertThat(late.status()).isEqualTo(400);
        assertThat(late.code()).isEqualTo("ExpiredToken");

        String[] tooLong = {"RoleArn", ROLE, "RoleSessionName", "s1", "DurationSeconds", "3601"};
        assertThat(iam.send("bob", "AssumeRole", tooLong).code()).isEqualTo("ValidationError");
        iam.run("alice", "UpdateRole", "RoleName", "reader", "MaxSessionDuration", "7200");
        iam.run("bob", "AssumeRole", tooLong);
    }

    @Test
    void aTokenBelongsToItsKeyAndCannotBeChanged() {
        Credentials one = assume("bob");
        Credentials other = assume("bob");
        assertThat(send(new Credentials(one.accessKey, other.token), "GET", "/bkt/o")
                        .code())
                .isEqualTo("InvalidToken");
        assertThat(send(new Credentials("bob", one.token), "GET", "/bkt/o").code())
                .isEqualTo("InvalidToken");
        assertThat(iam.s3.sendAs(one.accessKey, "GET", "/bkt/o", "").code()).isEqualTo("InvalidAccessKeyId");
        for (int i = 0; i < one.token.length(); i += 37) {
            char changed = one.token.charAt(i) == 'A' ? 'B' : 'A';
            String token = one.token.substring(0, i) + changed + one.token.substring(i + 1);
            assertThat(send(new Credentials(one.accessKey, token), "GET", "/bkt/o")
                            .code())
                    .isEqualTo("InvalidToken");
        }
        assertThat(send(new Credentials(one.accessKey, "?"), "GET", "/bkt/o").code())
                .isEqualTo("InvalidToken");
    }

    @Test
    void aUserGetsTokensForItselfUnlessAPolicyDeniesIt() {
        String denied = policy("Deny", "sts:GetSessionToken", "*");
        iam.run("alice", "PutUserPolicy", "UserName", "bob", "PolicyName", "mine", "PolicyDocument", denied);
        assertThat(iam.send("bob", "GetSessionToken").code()).isEqualTo("AccessDenied");
        String onlySessions = """
                {"Version":"2012-10-17","Statement":[{"Effect":"Deny","Action":"s3:*","Resource":"*",
                "Condition":{"Bool":{"sts:authentication":"false"}}}]}""";
        iam.run("alice", "PutUserPolicy", "UserName", "bob", "PolicyName", "mine", "PolicyDocument", onlySessions);

        Credentials session = credentials(iam.run("bob", "GetSessionToken"));
        assertThat(iam.s3.sendAs("bob", "PUT", "/mine", "").status()).isEqualTo(403);
        assertThat(send(session, "PUT", "/mine").status()).isEqualTo(200);
        assertThat(send(session, "GET", "/").body()).contains("<ID>bob</ID>", "<Name>mine</Name>");
        assertThat(send(session, "GET", "/bkt/o").status()).isEqualTo(403);
    }

    @Test
    void theAccountOwnsWhatASessionOfItsRoleCreates() {
        String ann = iam.member("root2", "ann");
        String arn =
                child(iam.run("root2", "GetUser", "UserName", "ann"), "User").required("Arn");
        iam.run("root1", "CreateRole", "RoleName", "maker", "AssumeRolePolicyDocument", trust(arn));
        String all = policy("Allow", "s3:*", "*");
        iam.run("root1", "PutRolePolicy", "RoleName", "maker", "PolicyName", "all", "PolicyDocument", all);
        String role = "arn:aws:iam::" + ACCOUNT1 + ":role/maker";
        XmlElement assumed = iam.run(ann, "AssumeRole", "RoleArn", role, "RoleSessionName", "s1");
        assertThat(child(assumed, "AssumedRoleUser").required("Arn"))
                .isEqualTo("arn:aws:sts::" + ACCOUNT1 + ":assumed-role/maker/s1");

        assertThat(send(credentials(assumed), "PUT", "/made").status()).isEqualTo(200);
        assertThat(iam.s3.sendAs("root1", "GET", "/made", "").status()).isEqualTo(200);
        assertThat(iam.s3.sendAs("root2", "GET", "/made", "").status()).isEqualTo(403);
        assertThat(iam.run("root1", "GetCallerIdentity").required("Arn"))
                .isEqualTo("arn:aws:iam::" + ACCOUNT1 + ":root");
    }

    @Test
    void aSessionDoesNotInheritTheTopicsOfItsUser() {
        String topic = iam.run("bob", "CreateTopic", "Name", "t").required("TopicArn");
        Credentials session = assume("bob");
        String form = "Action=DeleteTopic&TopicArn=" + topic;
        assertThat(iam.s3
                        .sendAs(session.accessKey, "POST", "/", form, "x-amz-security-token", session.token)
                        .code())
                .isEqualTo("AuthorizationError");
        iam.run("bob", "DeleteTopic", "TopicArn", topic);
    }

    @Test
    void withoutARoleASessionHasItsUsersRightsWithinItsPolicy() {
        String reads = policy("Allow", "s3:GetObject", "*");
        Credentials all = credentials(iam.run("alice", "AssumeRole"));
        Credentials reader =
                credentials(iam.run("alice", "AssumeRole", "RoleArn", "arn:xxx:xxx:xxx:xxxx", "Policy", reads));
        Credentials stranger = credentials(iam.run("bob", "AssumeRole", "Policy", reads));
        Credentials member =
                credentials(iam.run(iam.member("root1", "ann"), "AssumeRole", "Policy", policy("Allow", "*", "*")));

        assertThat(send(all, "PUT", "/bkt/new").status()).isEqualTo(200);
        assertThat(send(reader, "GET", "/bkt/o").body()).isEqualTo("text");
        assertThat(List.of("/bkt/o", "/other", "/bkt?policy", "/bkt/o?acl"))
                .allMatch(target -> send(reader, "PUT", target).status() == 403);
        assertThat(send(stranger, "GET", "/bkt/o").status()).isEqualTo(403);
        assertThat(send(member, "PUT", "/other").status()).isEqualTo(403);
        assertThat(iam.send("alice", "AssumeRole", "RoleArn", "arn:aws:iam:::rol/reader")
                        .code())
                .isEqualTo("ValidationError");
    }

    @Test
    void aSessionPolicyBindsAnAdministratorAndARootUser() {
        iam.s3
                .gateway
                .users()
                .update("bob", bob -> bob.withSetting(UserSettingNames.ADMIN, "true"))
                .join();
        String reads = policy("Allow", "s3:GetObject", "*");
        Credentials admin = credentials(iam.run("bob", "AssumeRole", "Policy", reads));
        Credentials root = credentials(iam.run("root1", "AssumeRole", "Policy", reads));

        assertThat(send(admin, "GET", "/bkt/o").status()).isEqualTo(200);
        assertThat(send(admin, "DELETE", "/bkt/o").status()).isEqualTo(403);
        assertThat(send(admin, "GET", "/admin/user?uid=alice").status()).isEqualTo(403);
        assertThat(send(root, "PUT", "/other").status()).isEqualTo(403);
    }

    @Test
    void aSessionWithoutARoleGetsNoOtherCredentials() {
        Credentials session = credentials(iam.run("bob", "AssumeRole"));

        assertThat(List.of(
                        "AssumeRole",
                        "AssumeRole&RoleSessionName=s&RoleArn=" + ROLE,
                        "GetSessionToken",
                        "CreateAccessKey"))
                .allMatch(action ->
                        send(session, "POST", "/?Action=" + action).code().equals("AccessDenied"));
        assertThat(send(assume("bob"), "POST", "/?Action=AssumeRole").code()).isEqualTo("AccessDenied");
    }

    @ParameterizedTest
    @CsvSource({
        "bob, secret-of-bob, true, 200",
        "bob, secret-of-bob, false, 403",
        "bob, new, true, 403",
        "new, secret-of-bob, true, 403"
    })
    void aSessionWithoutARoleEndsWithItsKey(String accessKey, String secret, boolean active, int status) {
        Credentials session = credentials(iam.run("bob", "AssumeRole"));
        List<User.AccessKey> keys = List.of(new User.AccessKey(accessKey, secret, "", active));
        iam.s3.gateway.users().update("bob", bob -> bob.withKeys(keys)).join();

        assertThat(send(session, "GET", "/").status()).isEqualTo(status);
    }

    @Test
    void deletingTheManagedPolicyOfASessionDoesNotLiftItsLimit() {
        String arn = "arn:aws:iam:::policy/p";
        iam.run("alice", "CreatePolicy", "PolicyName", "p", "PolicyDocument", policy("Allow", "s3:GetObject", "*"));
        Credentials session = credentials(iam.run("alice", "AssumeRole", "PolicyArns.member.1.arn", arn));
        assertThat(send(session, "GET", "/bkt/o").status()).isEqualTo(200);

        iam.run("alice", "DeletePolicy", "PolicyArn", arn);

        assertThat(send(session, "DELETE", "/bkt/o").status()).isEqualTo(403);
    }

    @Test
    void aRoleThatTrustsAnAccountNeedsThePolicyOfTheMemberToo() {
        Map.of("root1", ACCOUNT1, "root2", IamFixture.ACCOUNT2).forEach((root, account) -> {
            String ann = iam.member(root, "ann");
            iam.run("root1", "CreateRole", "RoleName", root, "AssumeRolePolicyDocument", trust(account));
            String[] parameters = {"RoleArn", "arn:aws:iam::" + ACCOUNT1 + ":role/" + root, "RoleSessionName", "s1"};
            assertThat(iam.send(ann, "AssumeRole", parameters).code()).isEqualTo("AccessDenied");
            String allowed = policy("Allow", "sts:AssumeRole", "*");
            iam.run(root, "PutUserPolicy", "UserName", "ann", "PolicyName", "p", "PolicyDocument", allowed);
            iam.run(ann, "AssumeRole", parameters);
        });
    }

    @Test
    void conditionsSeeThePrincipalAndTheOwnerOfTheBucket() {
        Credentials role = assume("bob");
        String ann = iam.member("root1", "ann");
        iam.run(
                "root1",
                "PutUserPolicy",
                "UserName",
                "ann",
                "PolicyName",
                "p",
                "PolicyDocument",
                policy("Allow", "s3:*", "*"));
        assertThat(denied("aws:PrincipalArn", "arn:aws:iam:::user/bob", ann)).containsExactly("bob");
        assertThat(denied("aws:PrincipalArn", "arn:aws:iam::" + ACCOUNT1 + ":user/ann", ann))
                .containsExactly(ann);
        assertThat(denied("aws:PrincipalArn", "arn:aws:iam::" + ACCOUNT1 + ":root", ann))
                .containsExactly("root1");
        assertThat(denied("aws:PrincipalAccount", ACCOUNT1, ann)).containsExactly("root1", ann);
        assertThat(denied("aws:ResourceAccount", "alice", ann)).hasSize(4);
        assertThat(denied("aws:PrincipalType", "Anonymous", ann)).containsExactly("");
        assertThat(send(role, "GET", "/bkt/o").status()).isEqualTo(200);
        assertThat(denied("aws:PrincipalArn", ROLE, ann)).isEmpty();
        assertThat(send(role, "GET", "/bkt/o").status()).isEqualTo(403);
    }

    /** Opens the bucket except under a condition, and returns the keys that cannot read it. */
    private List<String> denied(String key, String value, String member) {
        String policy = """
                {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "*", "Resource": "*"},
                 {"Effect": "Deny", "Principal": "*", "Action": "*", "Resource": "*",
                  "Condition": {"StringEquals": {"%s": "%s"}}}]}""".formatted(key, value);
        assertThat(iam.s3.sendAs("alice", "PUT", "/bkt?policy", policy).status())
                .isEqualTo(204);
        return Stream.of("", "bob", "root1", member)
                .filter(sender -> iam.s3.sendAs(sender, "GET", "/bkt/o", "").status() == 403)
                .toList();
    }

    @Test
    void aSessionDoesNotPassToTheNextUserOfItsName() {
        iam.allow("alice", "users");
        String bob = "/admin/user?uid=bob&display-name=Bob&access-key=bob&secret-key=secret-of-bob";
        for (int round = 0; round < 2; round++) {
            iam.run(
                    "alice",
                    "UpdateAssumeRolePolicy",
                    "RoleName",
                    "reader",
                    "PolicyDocument",
                    trust("arn:aws:iam:::user/bob"));
            List<Credentials> sessions = List.of(credentials(iam.run("bob", "GetSessionToken")), assume("bob"));
            sessions.forEach(
                    session -> assertThat(send(session, "GET", "/").status()).isEqualTo(200));
            assertThat(iam.s3.send("DELETE", "/admin/user?uid=bob").status()).isEqualTo(200);
            assertThat(iam.s3.send("PUT", bob).status()).isEqualTo(200);
            sessions.forEach(
                    session -> assertThat(send(session, "GET", "/").code()).isEqualTo("InvalidAccessKeyId"));
        }
    }

    @Test
    void theSessionOfAUserCanUseNeitherIamNorTheAdministration() {
        Credentials root = credentials(iam.run("root1", "GetSessionToken"));
        assertThat(new AwsQueryProtocol(
                                GatewayApi.ALL, S3Fixture.WEB_IDENTITY, (call, form) -> new CompletableFuture<>())
                        .names())
                .filteredOn(name -> send(root, "POST", "/?Action=" + name).status() != 403)
                .containsExactly("AssumeRoleWithWebIdentity", "GetCallerIdentity");
        iam.allow("alice", "users");
        Credentials alice = credentials(iam.run("alice", "GetSessionToken"));
        assertThat(send(alice, "GET", "/admin/user?uid=bob").status()).isEqualTo(403);
    }
}
