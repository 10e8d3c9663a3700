package io.spirula.rgw.iam;

import static io.spirula.rgw.iam.IamFixture.ACCOUNT1;
import static io.spirula.rgw.iam.IamFixture.ACCOUNT2;
import static io.spirula.rgw.iam.IamFixture.child;
import static io.spirula.rgw.iam.IamFixture.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.xml.XmlElement;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests IAM accounts with their users, groups and access to buckets. */
class AccountRegistryTest {
    private static final String FULL_ACCESS = "arn:aws:iam::aws:policy/AmazonS3FullAccess";
    private static final String READ_ACCESS = "arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess";

    private final IamFixture iam = new IamFixture();

    private int status(String accessKey, String method, String target, String... headers) {
        return iam.s3.sendAs(accessKey, method, target, "", headers).status();
    }

    private List<String> names(XmlElement result, String list, String name) {
        return child(result, list).all("member").stream()
                .map(member -> member.required(name))
                .toList();
    }

    @Test
    void theAccountOwnsWhatItsUsersCreate() {
        String ann = iam.member("root1", "ann");
        assertThat(status(ann, "PUT", "/bkt")).isEqualTo(403); // A member needs a policy, the root user does not.
        iam.run("root1", "AttachUserPolicy", "UserName", "ann", "PolicyArn", FULL_ACCESS);
        assertThat(status(ann, "PUT", "/bkt")).isEqualTo(200);
        assertThat(status(ann, "PUT", "/bkt/o")).isEqualTo(200);

        assertThat(iam.s3.sendAs("root1", "GET", "/bkt?acl", "").body()).contains("<ID>" + ACCOUNT1 + "</ID>");
        assertThat(iam.s3.sendAs("root1", "GET", "/bkt/o?acl", "").body()).contains("<ID>" + ACCOUNT1 + "</ID>");
        assertThat(iam.s3.sendAs("root1", "GET", "/", "").body()).contains("<Name>bkt</Name>");
        assertThat(status("root1", "GET", "/bkt/o")).isEqualTo(200);

        iam.run("root1", "DetachUserPolicy", "UserName", "ann", "PolicyArn", FULL_ACCESS);
        assertThat(status(ann, "GET", "/bkt/o")).isEqualTo(403);
    }

    @Test
    void policiesOfAGroupApplyToItsUsersEvenAfterItWasRenamed() {
        String ann = iam.member("root1", "ann");
        iam.run("root1", "CreateGroup", "GroupName", "Readers");
        iam.run("root1", "AttachGroupPolicy", "GroupName", "readers", "PolicyArn", READ_ACCESS);
        assertThat(status(ann, "GET", "/")).isEqualTo(403);
        iam.run("root1", "AddUserToGroup", "GroupName", "Readers", "UserName", "ann");
        assertThat(status(ann, "GET", "/")).isEqualTo(200);
        assertThat(status(ann, "PUT", "/bkt")).isEqualTo(403);

        iam.run("root1", "UpdateGroup", "GroupName", "Readers", "NewGroupName", "viewers", "NewPath", "/x/");
        assertThat(iam.send("root1", "GetGroup", "GroupName", "Readers").code()).isEqualTo("NoSuchEntity");
        assertThat(names(iam.run("root1", "GetGroup", "GroupName", "viewers"), "Users", "UserName"))
                .containsExactly("ann");
        assertThat(names(iam.run("root1", "ListGroupsForUser", "UserName", "ann"), "Groups", "Arn"))
                .containsExactly("arn:aws:iam::" + ACCOUNT1 + ":group/x/viewers");
        assertThat(status(ann, "GET", "/")).isEqualTo(200);

        assertThat(iam.send("root1", "DeleteGroup", "GroupName", "viewers").code())
                .isEqualTo("DeleteConflict");
        iam.run("root1", "RemoveUserFromGroup", "GroupName", "viewers", "UserName", "ann");
        assertThat(status(ann, "GET", "/")).isEqualTo(403);
        iam.run("root1", "DetachGroupPolicy", "GroupName", "viewers", "PolicyArn", READ_ACCESS);
        iam.run("root1", "DeleteGroup", "GroupName", "viewers");
        assertThat(names(iam.run("root1", "ListGroups"), "Groups", "GroupName")).isEmpty();
    }

    @Test
    void namesOfUsersAreUniqueWithoutRegardToCase() {
        iam.run("root1", "CreateUser", "UserName", "Ann", "Path", "/team/");
        iam.run("root1", "CreateUser", "UserName", "bea");
        iam.run("root2", "CreateUser", "UserName", "ann");
        assertThat(iam.send("root1", "CreateUser", "UserName", "ann").code()).isEqualTo("EntityAlreadyExists");
        assertThat(iam.send("root1", "UpdateUser", "UserName", "bea", "NewUserName", "ANN")
                        .code())
                .isEqualTo("EntityAlreadyExists");
        iam.run("root1", "UpdateUser", "UserName", "ann", "NewUserName", "zoe");
        assertThat(names(iam.run("root1", "ListUsers"), "Users", "UserName")).containsExactly("bea", "zoe");
        assertThat(names(iam.run("root1", "ListUsers", "PathPrefix", "/team"), "Users", "Arn"))
                .containsExactly("arn:aws:iam::" + ACCOUNT1 + ":user/team/zoe");
        assertThat(iam.send("root1", "GetUser", "UserName", "root1's name").code())
                .isEqualTo("NoSuchEntity"); // The root user is hidden.
    }

    @Test
    void inactiveKeysDoNotWorkAndUsersWithKeysStay() {
        String ann = iam.member("root1", "ann");
        assertThat(status(ann, "GET", "/")).isEqualTo(403);
        assertThat(iam.s3.sendAs(ann, "GET", "/", "").code()).isEqualTo("AccessDenied");
        iam.run("root1", "UpdateAccessKey", "UserName", "ann", "AccessKeyId", ann, "Status", "Inactive");
        assertThat(iam.s3.sendAs(ann, "GET", "/", "").code()).isEqualTo("InvalidAccessKeyId");
        assertThat(names(iam.run("root1", "ListAccessKeys", "UserName", "ann"), "AccessKeyMetadata", "Status"))
                .containsExactly("Inactive");

        assertThat(iam.send("root1", "DeleteUser", "UserName", "ann").code()).isEqualTo("DeleteConflict");
        iam.run("root1", "DeleteAccessKey", "UserName", "ann", "AccessKeyId", ann);
        iam.run("root1", "CreateGroup", "GroupName", "team");
        iam.run("root1", "AddUserToGroup", "GroupName", "team", "UserName", "ann");
        iam.run("root1", "DeleteUser", "UserName", "ann");
        iam.run("root1", "DeleteGroup", "GroupName", "team");
        assertThat(iam.send("root1", "GetUser", "UserName", "ann").code()).isEqualTo("NoSuchEntity");
    }

    @Test
    void limitsOfTheAccountHold() {
        iam.s3
                .gateway
                .users()
                .update(ACCOUNT1, account -> account.withSetting("max-users", "1"))
                .join();
        iam.member("root1", "ann");
        assertThat(iam.send("root1", "CreateUser", "UserName", "bea").code()).isEqualTo("LimitExceeded");
        for (int i = 1; i < 4; i++) {
            iam.run("root1", "CreateAccessKey", "UserName", "ann");
        }
        assertThat(iam.send("root1", "CreateAccessKey", "UserName", "ann").code())
                .isEqualTo("LimitExceeded");
        assertThat(child(iam.run("root1", "GetAccountSummary"), "SummaryMap").all("entry"))
                .anySatisfy(entry -> {
                    assertThat(entry.required("key")).isEqualTo("Users");
                    assertThat(entry.required("value")).isEqualTo("1");
                });
    }

    @Test
    void accessToAnotherAccountNeedsTheConsentOfBoth() {
        String ann = iam.member("root1", "ann");
        assertThat(status("root2", "PUT", "/bkt")).isEqualTo(200);
        String grant = """
                {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"AWS":"arn:aws:iam::%s:root"},
                "Action":"s3:ListBucket","Resource":"arn:aws:s3:::bkt"}]}""".formatted(ACCOUNT1);
        assertThat(iam.s3.sendAs("root2", "PUT", "/bkt?policy", grant).status()).isBetween(200, 204);
        assertThat(status("root1", "GET", "/bkt")).isEqualTo(200);
        assertThat(status(ann, "GET", "/bkt")).isEqualTo(403);

        String own = policy("Allow", "s3:*", "*");
        iam.run("root1", "PutUserPolicy", "UserName", "ann", "PolicyName", "own", "PolicyDocument", own);
        assertThat(status(ann, "GET", "/bkt")).isEqualTo(200);
        assertThat(status(ann, "DELETE", "/bkt")).isEqualTo(403);
        assertThat(status("root2", "DELETE", "/bkt?policy")).isEqualTo(204);
        assertThat(status(ann, "GET", "/bkt")).isEqualTo(403);

        assertThat(status("root2", "PUT", "/bkt?acl", "x-amz-grant-read", "emailAddress=root1@example.com"))
                .isEqualTo(200);
        assertThat(status(ann, "GET", "/bkt")).isEqualTo(200);
    }

    @Test
    void membersNeedAPolicyForTheTopicsOfTheirAccount() {
        String ann = iam.member("root1", "ann");
        assertThat(iam.send(ann, "CreateTopic", "Name", "t").code()).isEqualTo("AuthorizationError");
        assertThat(iam.send(ann, "ListTopics").code()).isEqualTo("AuthorizationError");
        String topic = iam.run("root1", "CreateTopic", "Name", "t").required("TopicArn");
        assertThat(iam.send(ann, "GetTopicAttributes", "TopicArn", topic).code())
                .isEqualTo("AuthorizationError");
        assertThat(iam.send(ann, "DeleteTopic", "TopicArn", topic).code()).isEqualTo("AuthorizationError");

        String read = "arn:aws:iam::aws:policy/AmazonSNSReadOnlyAccess";
        iam.run("root1", "AttachUserPolicy", "UserName", "ann", "PolicyArn", read);
        iam.run(ann, "GetTopicAttributes", "TopicArn", topic);
        assertThat(names(iam.run(ann, "ListTopics"), "Topics", "TopicArn")).containsExactly(topic);
        assertThat(iam.send(ann, "DeleteTopic", "TopicArn", topic).code()).isEqualTo("AuthorizationError");
        assertThat(iam.send("root2", "DeleteTopic", "TopicArn", topic).code()).isEqualTo("AuthorizationError");
    }

    @Test
    void anAccountIsRemovedOnlyWhenItIsEmpty() {
        AccountRegistry accounts = new AccountRegistry(iam.s3.gateway.metadata(), iam.s3.gateway.ids());
        assertThatThrownBy(() -> accounts.remove(ACCOUNT2).join())
                .cause()
                .isInstanceOfSatisfying(
                        S3Exception.class, e -> assertThat(e.error()).isEqualTo(S3Error.DELETE_CONFLICT));
        User root = iam.user("root2");
        assertThat(iam.s3.gateway.users().replace(root, null).join()).isTrue();
        accounts.remove(ACCOUNT2).join();
        assertThat(accounts.find(ACCOUNT2).join()).isNull();

        User drawn = accounts.create(null, "t", "third", "").join();
        assertThat(drawn.id()).matches("RGW[0-9]{17}");
        assertThat(drawn.tenant()).isEqualTo("t");
        assertThatThrownBy(() -> accounts.create(null, "t", "Third", "").join())
                .cause()
                .isInstanceOfSatisfying(
                        S3Exception.class, e -> assertThat(e.error()).isEqualTo(S3Error.ENTITY_ALREADY_EXISTS));
    }
}
