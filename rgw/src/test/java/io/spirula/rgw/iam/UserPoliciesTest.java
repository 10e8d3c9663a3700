package io.spirula.rgw.iam;

import static io.spirula.rgw.iam.IamFixture.child;
import static io.spirula.rgw.iam.IamFixture.policy;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.message.RequestText;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.xml.XmlElement;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the policies of users outside of IAM accounts. */
class UserPoliciesTest {
    private final IamFixture iam = new IamFixture();

    private int status(String user, String method, String target) {
        return iam.s3.sendAs(user, method, target, "").status();
    }

    @Test
    void anAdministratorsPolicyOpensAndClosesBucketsForAUser() {
        iam.allow("alice", "user-policy");
        assertThat(status("alice", "PUT", "/bkt")).isEqualTo(200);
        assertThat(status("bob", "GET", "/bkt")).isEqualTo(403);

        String open = policy("Allow", "s3:ListBucket", "arn:aws:s3:::bkt");
        iam.run("alice", "PutUserPolicy", "UserName", "bob", "PolicyName", "open", "PolicyDocument", open);
        assertThat(status("bob", "GET", "/bkt")).isEqualTo(200);
        assertThat(status("bob", "DELETE", "/bkt")).isEqualTo(403);

        String close = policy("Deny", "s3:*", "*");
        iam.run("alice", "PutUserPolicy", "UserName", "bob", "PolicyName", "close", "PolicyDocument", close);
        assertThat(status("bob", "GET", "/bkt")).isEqualTo(403);
        assertThat(status("bob", "GET", "/")).isEqualTo(403);

        iam.run("alice", "DeleteUserPolicy", "UserName", "bob", "PolicyName", "close");
        assertThat(status("bob", "GET", "/")).isEqualTo(200);
    }

    @Test
    void policiesAreListedAndReturnedAsTheyWereSent() {
        iam.allow("alice", "user-policy");
        String document = policy("Allow", "s3:*", "arn:aws:s3:::a+b/100%");
        iam.run("alice", "PutUserPolicy", "UserName", "bob", "PolicyName", "p2", "PolicyDocument", document);
        iam.run("alice", "PutUserPolicy", "UserName", "bob", "PolicyName", "p1", "PolicyDocument", document);

        XmlElement got = iam.run("alice", "GetUserPolicy", "UserName", "bob", "PolicyName", "p2");
        assertThat(RequestText.decode(got.required("PolicyDocument"), true)).isEqualTo(document);
        assertThat(got.required("UserName")).isEqualTo("bob");

        XmlElement first = iam.run("alice", "ListUserPolicies", "UserName", "bob", "MaxItems", "1");
        assertThat(child(first, "PolicyNames").all("member"))
                .extracting(XmlElement::text)
                .containsExactly("p1");
        assertThat(first.required("IsTruncated")).isEqualTo("true");
        XmlElement second = iam.run("alice", "ListUserPolicies", "UserName", "bob", "Marker", first.required("Marker"));
        assertThat(child(second, "PolicyNames").all("member"))
                .extracting(XmlElement::text)
                .containsExactly("p2");
        assertThat(second.required("IsTruncated")).isEqualTo("false");
    }

    @Test
    void errorsHaveTheFormOfIam() {
        iam.allow("alice", "user-policy");
        Answer missing = iam.send("alice", "GetUserPolicy", "UserName", "bob", "PolicyName", "none");
        assertThat(missing.status()).isEqualTo(404);
        assertThat(child(missing.xml("ErrorResponse"), "Error").required("Code"))
                .isEqualTo("NoSuchEntity");
        assertThat(missing.xml("ErrorResponse").required("RequestId"))
                .isEqualTo(missing.headers().get("x-amz-request-id"));

        assertThat(iam.send("alice", "ListUserPolicies", "UserName", "nobody").code())
                .isEqualTo("NoSuchEntity");
        assertThat(iam.send("alice", "ListUserPolicies").code()).isEqualTo("ValidationError");
        assertThat(iam.send("alice", "").code()).isEqualTo("InvalidAction");
        assertThat(iam.send("alice", "TagPolicy").code()).isEqualTo("NotImplemented");
        assertThat(iam.send("unknown", "ListUsers").code()).isEqualTo("InvalidClientTokenId");
        assertThat(iam.send("alice", "ListUsers").status()).isEqualTo(405);
        assertThat(iam.send("alice", "PutUserPolicy", "UserName", "bob", "PolicyName", "p", "PolicyDocument", "{}")
                        .code())
                .isEqualTo("MalformedPolicyDocument");
    }

    @Test
    void othersNeedAPolicyAndDoNotLearnWhoExists() {
        assertThat(iam.send("bob", "ListUserPolicies", "UserName", "bob").code())
                .isEqualTo("AccessDenied");
        assertThat(iam.send("bob", "ListUserPolicies", "UserName", "nobody").code())
                .isEqualTo("AccessDenied");
        assertThat(iam.send("", "ListUserPolicies", "UserName", "bob").code()).isEqualTo("AccessDenied");

        iam.allow("alice", "user-policy");
        String own = policy("Allow", "iam:List*", "arn:aws:iam:::user/bob");
        iam.run("alice", "PutUserPolicy", "UserName", "bob", "PolicyName", "own", "PolicyDocument", own);
        iam.run("bob", "ListUserPolicies", "UserName", "bob");
        assertThat(iam.send("bob", "DeleteUserPolicy", "UserName", "bob", "PolicyName", "own")
                        .code())
                .isEqualTo("AccessDenied");
        assertThat(iam.send("bob", "ListUserPolicies", "UserName", "alice").code())
                .isEqualTo("AccessDenied");
    }

    @Test
    void inlinePoliciesHaveALimitedLength() {
        iam.allow("alice", "user-policy");
        String large = IamFixture.policy("Allow", "s3:GetObject", "arn:aws:s3:::" + "a".repeat(20_000));
        assertThat(Stream.of("a", "b", "c", "d")
                        .map(name -> iam.send(
                                        "alice",
                                        "PutUserPolicy",
                                        "UserName",
                                        "bob",
                                        "PolicyName",
                                        name,
                                        "PolicyDocument",
                                        large)
                                .code()))
                .containsExactly("", "", "", "LimitExceeded");
        assertThat(iam.send(
                                "alice",
                                "PutUserPolicy",
                                "UserName",
                                "bob",
                                "PolicyName",
                                "a",
                                "PolicyDocument",
                                large + " ".repeat(1000))
                        .code())
                .isEqualTo("MalformedPolicyDocument");
    }
}
