package io.spirula.rgw.iam;

import static io.spirula.rgw.iam.IamFixture.child;
import static io.spirula.rgw.iam.IamFixture.policy;
import static io.spirula.rgw.iam.IamFixture.trust;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.xml.XmlElement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** AssumeRole as the catalogs of data platforms call it: with session tags, without a role, and for a whole day. */
class CatalogSessionsTest {
    private static final String ROLE = "&RoleSessionName=catalog&RoleArn=arn:aws:iam:::role/lake";
    private static final String TAG = "&Tags.member.1.Key=table&Tags.member.1.Value=orders";
    private static final String TRANSITIVE = "&TransitiveTagKeys.member.1=Table";

    private final IamFixture iam = new IamFixture();
    private final S3Fixture s3 = iam.s3;
    private final Credentials bob = new Credentials("bob");

    private record Credentials(String accessKey, String... headers) {}

    CatalogSessionsTest() {
        iam.allow("alice", "roles");
        iam.allow("alice", "user-policy");
        iam.run("alice", "CreateRole", "RoleName", "lake", "AssumeRolePolicyDocument", trust("*"));
        s3.send("PUT", "/lake");
        s3.send("PUT", "/lake/orders");
        s3.sendAs("alice", "PUT", "/lake?policy", """
                {"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject",
                 "Resource": "arn:aws:s3:::lake/${aws:PrincipalTag/table}"}}""");
    }

    private Answer assume(Credentials sender, String parameters) {
        return s3.sendAs(sender.accessKey, "POST", "/", "Action=AssumeRole" + parameters, sender.headers);
    }

    private Credentials session(Credentials sender, String parameters) {
        Answer answer = assume(sender, parameters);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        XmlElement result = child(answer.xml("AssumeRoleResponse"), "AssumeRoleResult");
        String token = child(result, "Credentials").required("SessionToken");
        return new Credentials(iam.credentials(result, "Credentials"), "x-amz-security-token", token);
    }

    private int get(Credentials sender, String path) {
        return s3.sendAs(sender.accessKey, "GET", path, "", sender.headers).status();
    }

    private void trustOnly(String policy) {
        iam.run("alice", "UpdateAssumeRolePolicy", "RoleName", "lake", "PolicyDocument", policy);
    }

    @Test
    void onlyATransitiveTagPassesDownAChain() {
        Credentials plain = session(bob, ROLE + TAG);
        assertThat(get(plain, "/lake/orders")).isEqualTo(200);
        assertThat(get(session(plain, ROLE), "/lake/orders")).isEqualTo(403);

        Credentials second = session(session(bob, ROLE + TAG + TRANSITIVE), ROLE);
        assertThat(get(second, "/lake/orders")).isEqualTo(200);
        assertThat(get(session(second, ROLE), "/lake/orders")).isEqualTo(200);
        assertThat(assume(second, ROLE + TAG.replace("table", "TABLE")).body()).contains("table is inherited");
    }

    @Test
    void theNextRoleMustTrustInheritedTags() {
        Credentials first = session(bob, ROLE + TAG + TRANSITIVE);
        trustOnly(trust("*").replace(",\"sts:TagSession\"", ""));
        assertThat(assume(bob, ROLE).status()).isEqualTo(200);
        assertThat(assume(first, ROLE).status()).isEqualTo(403);
    }

    @Test
    void aTrustPolicyCanForbidTransitiveTags() {
        trustOnly(trust("*").replace("[{", "[{\"Condition\":{\"Null\":{\"sts:TransitiveTagKeys\":true}},"));
        assertThat(assume(bob, ROLE + TAG).status()).isEqualTo(200);
        assertThat(assume(bob, ROLE + TAG + TRANSITIVE).status()).isEqualTo(403);
    }

    @Test
    void aTransitiveKeyNeedsItsTag() {
        assertThat(assume(bob, ROLE + TRANSITIVE).body()).contains("Table belongs to no tag");
    }

    @Test
    void theTagsOfASessionWithoutARoleGrantNothing() {
        assertThat(get(session(bob, TAG + TRANSITIVE), "/lake/orders")).isEqualTo(403);

        String deny = policy("Deny", "sts:TagSession", "*");
        iam.run("alice", "PutUserPolicy", "UserName", "bob", "PolicyName", "p", "PolicyDocument", deny);
        assertThat(assume(bob, TAG).status()).isEqualTo(403);
        assertThat(assume(bob, "").status()).isEqualTo(200);
    }

    @Test
    void aSessionWithoutARoleLastsUpTo36Hours() {
        assertThat(assume(bob, "&DurationSeconds=129601").body()).contains("129600");
        Credentials session = session(bob, "&DurationSeconds=129600");
        s3.now = s3.now.plus(Duration.ofHours(35));
        assertThat(get(session, "/")).isEqualTo(200);
        s3.now = s3.now.plus(Duration.ofHours(1));
        assertThat(get(session, "/")).isEqualTo(400);
    }

    /** Users of other stores have reported denials here: RustFS's issue 1423, and SeaweedFS's issue 10287. */
    @Test
    void aSessionPurgesItsTableInABucketThatOnlyABucketPolicyOpens() {
        s3.send("PUT", "/lake/table/file");
        String open = policy("Allow", "s3:*", "arn:aws:s3:::lake/*");
        s3.sendAs(
                "alice",
                "PUT",
                "/lake?policy",
                open.replace("[{", "[{\"Principal\":{\"AWS\":\"arn:aws:iam:::user/bob\"},"));
        Credentials session = session(
                bob, "&Policy=" + UriEncoding.encode(policy("Allow", "s3:DeleteObject", "arn:aws:s3:::lake/table/*")));

        String keys = "<Delete><Object><Key>table/file</Key></Object><Object><Key>orders</Key></Object></Delete>";
        XmlElement result = s3.sendAs(session.accessKey, "POST", "/lake?delete", keys, session.headers)
                .xml("DeleteResult");

        assertThat(child(result, "Deleted").required("Key")).isEqualTo("table/file");
        assertThat(child(result, "Error").required("Key")).isEqualTo("orders");
    }

    /** MinIO's issue 8554 asks for this. */
    @Test
    void aPolicyCanConfineAssumeRoleToTheCatalogsHost() {
        for (String host : List.of("192.0.2.7", "192.0.2.8")) {
            String deny = policy("Deny", "sts:AssumeRole", "*")
                    .replace("[{", "[{\"Condition\":{\"NotIpAddress\":{\"aws:SourceIp\":\"" + host + "\"}},");
            iam.run("alice", "PutUserPolicy", "UserName", "bob", "PolicyName", "p", "PolicyDocument", deny);
            assertThat(List.of(assume(bob, ""), assume(bob, ROLE)))
                    .extracting(Answer::status)
                    .containsOnly(host.endsWith("7") ? 200 : 403);
        }
    }

    @Test
    void theRefusalOfAMadeUpRoleSaysWhatWorks() {
        Answer refused = assume(bob, "&RoleSessionName=catalog&RoleArn=arn:aws:iam::123456789012:role/dummy");
        assertThat(refused.status()).isEqualTo(403);
        assertThat(refused.body()).contains("send no RoleArn", "arn:minio:iam:::role/none");
        assertThat(assume(bob, "&RoleArn=arn:minio:iam:::role/none").status()).isEqualTo(200);
    }
}
