package io.spirula.rgw.iam;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.oidc.OidcClientSettings;
import io.spirula.common.oidc.OidcTransport;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.auth.AuthType;
import io.spirula.rgw.console.ConsoleLogins;
import io.spirula.rgw.daemon.RootFixture;
import io.spirula.rgw.notification.NotificationEventQueue;
import io.spirula.rgw.operation.GatewayApi;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.s3.S3ServiceOptions;
import io.spirula.rgw.s3.TrustedProxyHeaders;
import io.spirula.rgw.s3.object.HttpTime;
import io.spirula.rgw.xml.XmlElement;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The gateway of {@link RevocationMatrixTest}. Alice administers it and grants access. Bob, the account's member ann,
 * the role "first" and a web identity lose theirs. Carol only assumes roles.
 */
final class RevocationFixture implements AutoCloseable {
    static final String ISSUER = "https://id.example";
    static final String PROVIDER = "arn:aws:iam:::oidc-provider/id.example";
    static final String ROLES = "arn:aws:iam:::role/";
    static final String BOB = "arn:aws:iam:::user/bob";
    static final String TOPICS = "arn:aws:sns:default::";
    static final String SIGNED = "uri=http://acs.amazonaws.com/groups/global/AuthenticatedUsers";
    private static final ECKey PROVIDER_KEY =
            assertDoesNotThrow(() -> new ECKeyGenerator(Curve.P_256).keyID("k").generate());

    private final S3ServiceOptions options = new S3ServiceOptions(
            false,
            Duration.ZERO,
            "admin",
            UserAdmin.UserDefaults.NONE,
            TrustedProxyHeaders.NONE,
            GatewayApi.ALL,
            List.of(),
            null,
            new WebIdentitySettings(
                    new OidcClientSettings(ISSUER, "s3", "", "", "policy", ""),
                    RevocationFixture::serve,
                    () -> RevocationFixture::serve));
    final S3Fixture s3 = new S3Fixture(options);
    final IamFixture iam = new IamFixture(s3);
    final ConsoleLogins console = new ConsoleLogins(s3.gateway, options);
    final List<String> cookies = new ArrayList<>();
    /** The names of the topics to which events have been sent. */
    final List<String> notified = new ArrayList<>();

    final NotificationEventQueue events = new NotificationEventQueue(
            s3.gateway.metadata(),
            s3.gateway.storage(),
            s3.gateway.ids(),
            s3.gateway.background(),
            (topic, key, document) -> {
                notified.add(topic.name());
                return CompletableFuture.allOf();
            });
    /** The access key of the present member with the name ann. */
    String ann = "";

    String webUser = "";

    RevocationFixture() {
        List.of("users", "roles", "user-policy", "oidc-provider").forEach(type -> iam.allow("alice", type));
        s3.chooseUploaderOwnership(); // The owner of an object has rights that can be revoked.
        s3.user("carol");
        admin("DELETE", "uid=bob");
        createBob();
        createAnn();
        createProvider();
        createRole("first");
        createRole("second");
        ok("alice", "PUT", "/open", "", "x-amz-grant-write", SIGNED);
        RootFixture.start(s3, "root");
        s3.gateway.storage().observe(events);
    }

    private static CompletableFuture<OidcTransport.Reply> serve(URI uri, Map<String, String> headers, String form) {
        return CompletableFuture.completedFuture(new OidcTransport.Reply(
                200,
                JSONObjectUtils.toJSONString(Map.of(
                        "issuer",
                        ISSUER,
                        "jwks_uri",
                        ISSUER + "/keys",
                        "keys",
                        List.of(PROVIDER_KEY.toPublicJWK().toJSONObject())))));
    }

    /** Creates bob, always with the same keys, so that only his incarnation differs. */
    void createBob() {
        admin("PUT", "uid=bob&display-name=Bob&access-key=bob&secret-key=secret-of-bob");
        admin("PUT", "key&uid=bob&access-key=bob2&secret-key=secret-of-bob2");
        for (String access : List.of("full", "write")) {
            admin(
                    "PUT",
                    "uid=bob&subuser=%1$s&access=%1$s&key-type=s3&access-key=%1$s&secret-key=secret-of-%1$s"
                            .formatted(access));
        }
    }

    void createAnn() {
        ann = iam.member("root1", "ann");
        call("root1", "PutUserPolicy&UserName=ann&PolicyName=p&PolicyDocument=" + writing("open"));
    }

    void createProvider() {
        call("alice", "CreateOpenIDConnectProvider&ClientIDList.member.1=s3&Url=" + ISSUER);
    }

    void createRole(String name) {
        createRole(name, "*");
    }

    void createRole(String name, String trusted) {
        String trust = """
                {"Statement": [{"Effect": "Allow", "Action": "sts:*",
                  "Principal": {"AWS": "%s", "Federated": "%s"}}]}""".formatted(trusted, PROVIDER);
        call("alice", "CreateRole&RoleName=" + name + "&AssumeRolePolicyDocument=" + UriEncoding.encode(trust));
    }

    /** Creates bob's topic, and his bucket that takes logs. */
    void createReceivers() {
        call(
                "bob2",
                "CreateTopic&Name=events&Attributes.entry.1.key=push-endpoint"
                        + "&Attributes.entry.1.value=http://bob.example/");
        bucketWithPolicy("bob2", "logs", "Service", "logging.s3.amazonaws.com");
    }

    /** Returns the encoded identity policy that allows uploads to a bucket. */
    static String writing(String bucket) {
        return UriEncoding.encode(IamFixture.policy("Allow", "s3:PutObject", "arn:aws:s3:::" + bucket + "/*"));
    }

    static String grant(String type, String principal) {
        return """
                {"Statement": [{"Effect": "Allow", "Principal": {"%s": "%s"}, "Action": "*", "Resource": "*"}]}
                """.formatted(type, principal);
    }

    void bucketWithPolicy(String owner, String bucket, String type, String principal) {
        ok(owner, "PUT", "/" + bucket, "");
        ok(owner, "PUT", "/" + bucket + "?policy", grant(type, principal));
    }

    void shareTopic(String owner, String topic, String principal) {
        call(
                owner,
                "SetTopicAttributes&AttributeName=Policy&TopicArn=" + TOPICS + topic + "&AttributeValue="
                        + UriEncoding.encode(grant("AWS", principal)));
    }

    Answer ok(String key, String method, String target, String body, String... headers) {
        Answer answer = s3.sendAs(key, method, target, body, headers);
        assertThat(answer.status()).as("%s %s: %s", target, body, answer.body()).isLessThan(300);
        return answer;
    }

    void admin(String method, String query) {
        ok("alice", method, "/admin/user?" + query, "");
    }

    void call(String key, String action) {
        ok(key, "POST", "/", "Action=" + action);
    }

    /** Returns whether a request has succeeded. Any other error than a refusal fails the test. */
    static boolean works(Answer answer) {
        assertThat(answer.status() < 300
                        || answer.status() == 403
                        || answer.body().matches("(?s).*>(ExpiredToken|InvalidToken|NotFound|NoSuchKey)<.*"))
                .as(answer.body())
                .isTrue();
        return answer.status() < 300;
    }

    AwsCredentials key(String accessKey) {
        return new AwsCredentials(accessKey, s3.secrets.getOrDefault(accessKey, "secret-of-" + accessKey));
    }

    Answer send(AwsCredentials key, String method, String target, String body) {
        s3.secrets.put(key.accessKey(), key.secretKey());
        return key.sessionToken() == null
                ? s3.sendAs(key.accessKey(), method, target, body)
                : s3.sendAs(key.accessKey(), method, target, body, "x-amz-security-token", key.sessionToken());
    }

    BooleanSupplier uploads(AwsCredentials key) {
        return () -> works(send(key, "PUT", "/open/o", ""));
    }

    /** Returns a probe with bob's second key, which the revocations of single keys spare. */
    BooleanSupplier bobSends(String method, String target) {
        return () -> works(s3.sendAs("bob2", method, target, ""));
    }

    /** Returns a probe with a new session of the role that has the name "first" at that time. */
    BooleanSupplier roleUploads(String bucket) {
        return () -> works(send(key("carol"), "POST", "/", "Action=" + assuming("first")))
                && works(send(assume(key("carol"), "first"), "PUT", "/" + bucket + "/o", ""));
    }

    static String assuming(String role) {
        return "AssumeRole&RoleSessionName=s1&RoleArn=" + ROLES + role;
    }

    AwsCredentials assume(AwsCredentials by, String role) {
        return session(by, assuming(role));
    }

    AwsCredentials session(AwsCredentials by, String action) {
        String name = action.split("&", 2)[0];
        Answer answer = send(by, "POST", "/", "Action=" + action);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        XmlElement result = answer.xml(name + "Response").path(name + "Result");
        return new AwsCredentials(
                iam.credentials(result, "Credentials"),
                result.path("Credentials").required("SecretAccessKey"),
                result.path("Credentials").required("SessionToken"));
    }

    AwsCredentials webSession(String roleArn) {
        JWSObject token = new JWSObject(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("k").build(),
                new Payload(Map.of(
                        "iss",
                        ISSUER,
                        "sub",
                        "17",
                        "aud",
                        "s3",
                        "exp",
                        s3.now.getEpochSecond() + 60,
                        "policy",
                        "writeonly")));
        assertDoesNotThrow(() -> token.sign(new ECDSASigner(PROVIDER_KEY)));
        AwsCredentials key = session(
                key(""),
                "AssumeRoleWithWebIdentity&RoleSessionName=s1&RoleArn=" + roleArn + "&WebIdentityToken="
                        + token.serialize());
        webUser = open(key).user();
        return key;
    }

    StsSession open(AwsCredentials key) {
        return new SessionTokens(s3.gateway.keyRing(), s3.gateway.ids())
                .open(requireNonNull(key.sessionToken()))
                .join();
    }

    /** Returns a session with only the fields that 0.1.0 sets. */
    AwsCredentials withoutLineage(AwsCredentials key) {
        StsSession full = open(key);
        StsSession old = new StsSession(
                full.accessKey(),
                full.secretKey(),
                full.user(),
                full.incarnation(),
                "",
                full.expiresMs(),
                full.role(),
                null,
                null,
                null);
        return new AwsCredentials(
                key.accessKey(),
                key.secretKey(),
                new SessionTokens(s3.gateway.keyRing(), s3.gateway.ids())
                        .seal(old)
                        .join());
    }

    BooleanSupplier logIn(AwsCredentials key) {
        String cookie = console.logIn(key);
        cookies.add(cookie);
        return () -> console.isLoggedIn(cookie);
    }

    /** Signs an upload. A URL or a form is signed now and lasts an hour; a header is signed at each use. */
    BooleanSupplier signed(AuthType type, AwsCredentials key) {
        long expires = s3.now.getEpochSecond() + 3600;
        return switch (type) {
            case ANONYMOUS -> throw new IllegalArgumentException("no credential");
            case HEADER_V4 -> uploads(key);
            case HEADER_V2 ->
                () -> {
                    String date = HttpTime.format(s3.now);
                    return works(s3.sendAs(
                            "",
                            "PUT",
                            "/open/o",
                            "",
                            "date",
                            date,
                            "authorization",
                            "AWS " + key.accessKey() + ":" + signV2(key, "PUT\n\n\n" + date + "\n/open/o")));
                };
            case QUERY_V4 -> url(s3.presign(key.accessKey(), key.sessionToken(), "PUT", "/open/o"));
            case QUERY_V2 ->
                url("/open/o?AWSAccessKeyId=" + key.accessKey() + "&Expires=" + expires + "&Signature="
                        + UriEncoding.encode(signV2(key, "PUT\n\n\n" + expires + "\n/open/o")));
            case FORM_V4, FORM_V2 -> form(type, key);
        };
    }

    private BooleanSupplier url(String url) {
        return () -> works(s3.sendAs("", "PUT", url, ""));
    }

    private BooleanSupplier form(AuthType type, AwsCredentials key) {
        String scope = "20260301/us-east-1/s3/aws4_request";
        Map<String, String> fields = new TreeMap<>(Map.of("bucket", "open", "key", "o"));
        fields.putAll(
                type == AuthType.FORM_V2
                        ? Map.of("AWSAccessKeyId", key.accessKey())
                        : Map.of(
                                "x-amz-algorithm",
                                "AWS4-HMAC-SHA256",
                                "x-amz-date",
                                "20260301T120000Z",
                                "x-amz-credential",
                                key.accessKey() + "/" + scope));
        if (key.sessionToken() != null) {
            fields.put("x-amz-security-token", key.sessionToken());
        }
        String document = JSONObjectUtils.toJSONString(Map.of(
                "expiration",
                s3.now.plusSeconds(3600).toString(),
                "conditions",
                fields.entrySet().stream()
                        .map(field -> Map.of(field.getKey(), field.getValue()))
                        .toList()));
        String policy = Base64.getEncoder().encodeToString(Bytes.of(document).toArray());
        fields.put("policy", policy);
        byte[] secret = Bytes.of("AWS4" + key.secretKey()).toArray();
        for (String part : scope.split("/", -1)) {
            secret = Hmac.sha256(secret, part);
        }
        fields.putAll(
                type == AuthType.FORM_V2
                        ? Map.of("signature", signV2(key, policy))
                        : Map.of("x-amz-signature", Hmac.hex(Hmac.sha256(secret, policy))));
        String body = Stream.concat(fields.entrySet().stream(), Stream.of(Map.entry("file", "text")))
                .map(field -> "--x\r\nContent-Disposition: form-data; name=\"" + field.getKey() + "\"\r\n\r\n"
                        + field.getValue() + "\r\n")
                .collect(Collectors.joining("", "", "--x--\r\n"));
        return () -> works(s3.sendAs("", "POST", "/open", body, "content-type", "multipart/form-data; boundary=x"));
    }

    private static String signV2(AwsCredentials key, String text) {
        return assertDoesNotThrow(() -> {
            Mac mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(Bytes.of(key.secretKey()).toArray(), "HmacSHA1"));
            return Base64.getEncoder().encodeToString(mac.doFinal(Bytes.of(text).toArray()));
        });
    }

    @Override
    public void close() {
        console.close();
    }
}
