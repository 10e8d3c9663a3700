package io.spirula.rgw.iam;

import static io.spirula.rgw.iam.IamFixture.policy;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.message.RequestText;
import io.spirula.rgw.xml.XmlElement;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the operations on customer-managed policies, and their effect. */
class CustomerPolicyTest {
    private static final String LISTS = policy("Allow", "s3:ListBucket", "arn:aws:s3:::bkt");

    private final IamFixture iam = new IamFixture();
    private final String ann = iam.member("root1", "ann");
    private final String arn = create("root1", "lists");

    private String create(String sender, String name) {
        return iam.run(sender, "CreatePolicy", "PolicyName", name, "Path", "/team/", "PolicyDocument", LISTS)
                .path("Policy")
                .required("Arn");
    }

    /** Sends an operation on the policy, and returns its error code or an empty text. */
    private String send(String action, String... more) {
        return iam.send(
                        "root1",
                        action,
                        Stream.concat(Stream.of("PolicyArn", arn), Stream.of(more))
                                .toArray(String[]::new))
                .code();
    }

    private int list(String key) {
        return iam.s3.sendAs(key, "GET", "/bkt", "").status();
    }

    private static List<String> members(XmlElement result, String list, String field) {
        return result.path(list).all("member").stream()
                .map(member -> member.required(field))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"User", "Group"})
    void theDefaultVersionAppliesWhileThePolicyIsAttached(String kind) {
        iam.s3.sendAs("root1", "PUT", "/bkt", "");
        iam.run("root1", "CreateGroup", "GroupName", "ann");
        iam.run("root1", "AddUserToGroup", "GroupName", "ann", "UserName", "ann");
        send("Attach" + kind + "Policy", kind + "Name", "ann");
        send("CreatePolicyVersion", "PolicyDocument", policy("Deny", "s3:*", "*"));
        assertThat(list(ann)).isEqualTo(200);

        send("SetDefaultPolicyVersion", "VersionId", "v2");
        assertThat(list(ann)).isEqualTo(403);
        send("CreatePolicyVersion", "PolicyDocument", LISTS, "SetAsDefault", "true");
        assertThat(list(ann)).isEqualTo(200);
        send("Detach" + kind + "Policy", kind + "Name", "ann");
        assertThat(list(ann)).isEqualTo(403);
    }

    @Test
    void aPolicyHasFiveVersionsWhoseNumbersAreNotReused() {
        assertThat(Stream.generate(() -> send("CreatePolicyVersion", "PolicyDocument", LISTS))
                        .limit(5))
                .containsExactly("", "", "", "", "LimitExceeded");
        assertThat(send("DeletePolicy")).isEqualTo("DeleteConflict");
        assertThat(Stream.of("v1", "v5", "v5").map(id -> send("DeletePolicyVersion", "VersionId", id)))
                .containsExactly("DeleteConflict", "", "NoSuchEntity");
        send("CreatePolicyVersion", "PolicyDocument", LISTS);

        assertThat(members(iam.run("root1", "ListPolicyVersions", "PolicyArn", arn), "Versions", "VersionId"))
                .containsExactly("v6", "v4", "v3", "v2", "v1");
        XmlElement version = iam.run("root1", "GetPolicyVersion", "PolicyArn", arn, "VersionId", "v6")
                .path("PolicyVersion");
        assertThat(RequestText.decode(version.required("Document"), true)).isEqualTo(LISTS);
    }

    @Test
    void attachmentsAreListedAndPreventTheDeletion() {
        iam.run("root1", "CreateGroup", "GroupName", "ann");
        iam.run("root1", "CreateRole", "RoleName", "ann", "AssumeRolePolicyDocument", IamFixture.trust("*"));
        List<String> kinds = List.of("User", "Group", "Role");
        kinds.forEach(kind -> send("Attach" + kind + "Policy", kind + "Name", "ann"));

        XmlElement first = iam.run("root1", "ListEntitiesForPolicy", "PolicyArn", arn, "MaxItems", "2");
        XmlElement second =
                iam.run("root1", "ListEntitiesForPolicy", "PolicyArn", arn, "Marker", first.required("Marker"));
        assertThat(kinds)
                .map(kind ->
                        members(first, "Policy" + kind + "s", kind + "Name").size())
                .containsExactly(0, 1, 1);
        assertThat(kinds)
                .map(kind ->
                        members(second, "Policy" + kind + "s", kind + "Name").size())
                .containsExactly(1, 0, 0);
        assertThat(members(iam.run("root1", "ListPolicies", "OnlyAttached", "true"), "Policies", "AttachmentCount"))
                .containsExactly("3");
        for (String kind : kinds) {
            assertThat(send("DeletePolicy")).isEqualTo("DeleteConflict");
            send("Detach" + kind + "Policy", kind + "Name", "ann");
        }
        assertThat(send("DeletePolicy")).isEmpty();
        assertThat(send("GetPolicy")).isEqualTo("NoSuchEntity");
    }

    @Test
    void anotherAccountNeitherSeesNorUsesThePolicy() {
        iam.member("root2", "ben");
        String own = create("root2", "lists");

        assertThat(List.of("GetPolicy", "DeletePolicy", "AttachUserPolicy", "ListEntitiesForPolicy"))
                .map(action -> iam.send("root2", action, "PolicyArn", arn, "UserName", "ben")
                        .code())
                .containsOnly("NoSuchEntity");
        assertThat(members(iam.run("root2", "ListPolicies", "Scope", "Local"), "Policies", "Arn"))
                .containsExactly(own);
    }

    @Test
    void anAdministratorGivesPoliciesToPlainUsers() {
        iam.allow("alice", "user-policy");
        iam.s3.send("PUT", "/bkt");
        String own = create("alice", "lists");
        assertThat(list("bob")).isEqualTo(403);

        iam.run("alice", "AttachUserPolicy", "UserName", "bob", "PolicyArn", own);

        assertThat(list("bob")).isEqualTo(200);
        assertThat(members(iam.run("alice", "ListEntitiesForPolicy", "PolicyArn", own), "PolicyUsers", "UserName"))
                .containsExactly("bob");
        assertThat(iam.send("bob", "CreatePolicyVersion", "PolicyArn", own, "PolicyDocument", LISTS)
                        .status())
                .isEqualTo(403);
        assertThat(iam.send("alice", "DeletePolicy", "PolicyArn", ManagedPolicy.READ_WRITE.arn())
                        .status())
                .isEqualTo(403);
    }

    @Test
    void documentsNamesAndAttachmentsAreChecked() {
        assertThat(List.of("{}", LISTS.replace("bkt", "b".repeat(6144)), LISTS))
                .map(document -> send("CreatePolicy", "PolicyName", "LISTS", "PolicyDocument", document))
                .containsExactly("MalformedPolicyDocument", "LimitExceeded", "EntityAlreadyExists");
        for (int i = 0; i < IdentityPolicies.MAX_ATTACHED; i++) {
            iam.run("root1", "AttachUserPolicy", "UserName", "ann", "PolicyArn", create("root1", "p" + i));
        }
        assertThat(send("AttachUserPolicy", "UserName", "ann")).isEqualTo("LimitExceeded");
    }
}
