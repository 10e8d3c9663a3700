package io.spirula.rgw.iam;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.xml.XmlElement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A gateway with two IAM accounts, whose root users sign with the keys root1 and root2. */
final class IamFixture {
    static final String ACCOUNT1 = "RGW00000000000000001";
    static final String ACCOUNT2 = "RGW00000000000000002";

    final S3Fixture s3;

    IamFixture() {
        this(new S3Fixture());
    }

    IamFixture(S3Fixture s3) {
        this.s3 = s3;
        account(ACCOUNT1, "root1");
        account(ACCOUNT2, "root2");
    }

    private void account(String id, String root) {
        new AccountRegistry(s3.gateway.metadata(), s3.gateway.ids())
                .create(id, "", "account of " + root, root + "@example.com")
                .join();
        s3.user(root);
        s3.gateway
                .users()
                .update(root, user -> AccountRegistry.withRoot(AccountRegistry.member(user, id, "/", s3.now), true))
                .join();
    }

    /** Gives a user a capability of administrators. */
    void allow(String user, String capability) {
        s3.gateway
                .users()
                .update(user, before -> before.withSetting("cap/" + capability, "*"))
                .join();
    }

    /** Sends an operation. The parameters are names and values in turn. */
    Answer send(String accessKey, String action, String... parameters) {
        List<String> form = new ArrayList<>(List.of("Action=" + action));
        for (int i = 0; i < parameters.length; i += 2) {
            form.add(parameters[i] + "=" + UriEncoding.encode(parameters[i + 1]));
        }
        return s3.sendAs(accessKey, "POST", "/", String.join("&", form));
    }

    /** Sends an operation that must succeed, and returns its result. */
    XmlElement run(String accessKey, String action, String... parameters) {
        Answer answer = send(accessKey, action, parameters);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        XmlElement response = answer.xml(action + "Response");
        XmlElement metadata = child(response, "ResponseMetadata");
        assertThat(metadata.required("RequestId")).isEqualTo(answer.headers().get("x-amz-request-id"));
        XmlElement result = response.child(action + "Result");
        return result == null ? response : result;
    }

    /** Creates a user of an account with a key, and returns the access key. */
    String member(String root, String name) {
        run(root, "CreateUser", "UserName", name);
        return credentials(run(root, "CreateAccessKey", "UserName", name), "AccessKey");
    }

    /** Remembers the keys in a result, and returns the access key. */
    String credentials(XmlElement result, String element) {
        XmlElement keys = child(result, element);
        s3.secrets.put(keys.required("AccessKeyId"), keys.required("SecretAccessKey"));
        return keys.required("AccessKeyId");
    }

    /** Returns an element that must exist. */
    static XmlElement child(XmlElement parent, String name) {
        return Objects.requireNonNull(parent.child(name), name);
    }

    User user(String id) {
        return s3.gateway.users().find(id).join();
    }

    /** Returns a policy with one statement that has no principal. */
    static String policy(String effect, String action, String resource) {
        return """
                {"Version":"2012-10-17","Statement":[{"Effect":"%s","Action":"%s","Resource":"%s"}]}""".formatted(effect, action, resource);
    }

    /** Returns a trust policy that lets a principal assume a role, with tags too. */
    static String trust(String principal) {
        return """
                {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"AWS":"%s"},
                "Action":["sts:AssumeRole","sts:TagSession"]}]}""".formatted(principal);
    }
}
