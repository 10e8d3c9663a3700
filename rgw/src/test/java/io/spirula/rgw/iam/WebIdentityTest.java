package io.spirula.rgw.iam;

import static io.spirula.rgw.iam.IamFixture.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.PlainObject;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jose.util.X509CertUtils;
import io.spirula.common.admin.http.ServerCertificate;
import io.spirula.common.oidc.OidcClientSettings;
import io.spirula.common.oidc.OidcTransport;
import io.spirula.common.types.IpNetwork;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.operation.GatewayApi;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.s3.S3ServiceOptions;
import io.spirula.rgw.s3.TrustedProxyHeaders;
import io.spirula.rgw.xml.XmlElement;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.text.ParseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests AssumeRoleWithWebIdentity with tokens and keys that no well-behaved provider would issue on demand. */
class WebIdentityTest {
    private static final String ISSUER = "https://id.example/realm";
    private static final String ROLE = "arn:aws:iam::" + IamFixture.ACCOUNT1 + ":role/web";
    private static final String INVALID = "InvalidIdentityToken";

    private ECKey key = newKey("first");
    private final List<Object> published =
            new ArrayList<>(List.of(key.toPublicJWK().toJSONObject()));
    private final Map<String, Object> discovery = new HashMap<>(Map.of("issuer", ISSUER, "jwks_uri", ISSUER + "/keys"));
    private int providerStatus = 200;
    private int fetches;
    private final IamFixture iam = new IamFixture(new S3Fixture(options(ISSUER)));
    private final Map<String, Object> claims = new HashMap<>(Map.of(
            "iss",
            ISSUER,
            "sub",
            "17",
            "aud",
            "s3",
            "preferred_username",
            "alice",
            "exp",
            iam.s3.now.getEpochSecond() + 86_400,
            "access.policy",
            "readonly"));

    private S3ServiceOptions options(@Nullable String issuer) {
        return new S3ServiceOptions(
                false,
                Duration.ZERO,
                "admin",
                UserAdmin.UserDefaults.NONE,
                TrustedProxyHeaders.NONE,
                GatewayApi.ALL,
                List.of(),
                null,
                new WebIdentitySettings(
                        issuer == null ? null : new OidcClientSettings(issuer, "s3", "", "", "access.policy", ""),
                        this::serve,
                        () -> this::serve));
    }

    @BeforeEach
    void createBucket() {
        iam.allow("alice", "user-policy");
        iam.s3.send("PUT", "/bkt");
        iam.s3.send("PUT", "/bkt/o");
    }

    private CompletableFuture<OidcTransport.Reply> serve(URI uri, Map<String, String> headers, String form) {
        boolean keys = uri.getPath().equals("/realm/keys");
        assertThat(uri.getPath()).isIn("/realm/keys", "/realm/.well-known/openid-configuration");
        fetches += keys ? 0 : 1;
        return CompletableFuture.completedFuture(new OidcTransport.Reply(
                providerStatus, JSONObjectUtils.toJSONString(keys ? Map.of("keys", published) : discovery)));
    }

    private static ECKey newKey(String id) {
        return assertDoesNotThrow(
                () -> new ECKeyGenerator(Curve.P_256).keyID(id).generate());
    }

    private String token() {
        JWSObject token = new JWSObject(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(), new Payload(claims));
        assertDoesNotThrow(() -> token.sign(new ECDSASigner(key)));
        return token.serialize();
    }

    private Answer exchange(String token, String... more) {
        return iam.send(
                "",
                "AssumeRoleWithWebIdentity",
                Stream.concat(Stream.of("WebIdentityToken", token, "RoleSessionName", "s1"), Stream.of(more))
                        .toArray(String[]::new));
    }

    private XmlElement login(String... more) {
        Answer answer = exchange(token(), more);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return answer.xml("AssumeRoleWithWebIdentityResponse").path("AssumeRoleWithWebIdentityResult");
    }

    private Answer send(XmlElement session, String method, String target, String... headers) {
        Stream<String> token =
                Stream.of("x-amz-security-token", session.path("Credentials").required("SessionToken"));
        return iam.s3.sendAs(
                iam.credentials(session, "Credentials"),
                method,
                target,
                "",
                Stream.concat(token, Stream.of(headers)).toArray(String[]::new));
    }

    private void claim(String json) throws ParseException {
        claims.putAll(JSONObjectUtils.parse("{" + json + "}"));
    }

    private String codeAfter(int seconds) {
        iam.s3.now = iam.s3.now.plusSeconds(seconds);
        return exchange(token()).code();
    }

    @Test
    void aSessionHasTheClaimedPoliciesAndNothingOfTheLocalUserWithItsName() {
        XmlElement session = login();

        assertThat(send(session, "GET", "/bkt/o").status()).isEqualTo(200);
        assertThat(send(session, "PUT", "/bkt/o").status()).isEqualTo(403);
        assertThat(send(session, "PUT", "/new").status()).isEqualTo(403);
        assertThat(List.of("AssumeRole", "GetSessionToken", "ListPolicies"))
                .map(action -> send(session, "POST", "/?Action=" + action).code())
                .containsOnly("AccessDenied");
        assertThat(send(login("Policy", policy("Allow", "s3:*", "*")), "PUT", "/bkt/o")
                        .status())
                .isEqualTo(403);
        assertThat(send(login("Policy", policy("Allow", "s3:PutObject", "*")), "GET", "/bkt/o")
                        .status())
                .isEqualTo(403);

        iam.s3
                .gateway
                .users()
                .update(session.path("AssumedRoleUser").required("AssumedRoleId"), user -> user.withSuspended(true))
                .join();
        assertThat(send(session, "GET", "/bkt/o").code()).isEqualTo("UserSuspended");
        assertThat(codeAfter(0)).isEqualTo("UserSuspended");
    }

    @ParameterizedTest
    @CsvSource({ISSUER + "/, 200", ISSUER + "2, 403", ", 403"})
    void aSessionEndsWhenTheOperatorNamesAnotherProvider(@Nullable String issuer, int status) {
        XmlElement session = login();
        String accessKey = iam.credentials(session, "Credentials");
        String token = session.path("Credentials").required("SessionToken");

        S3Fixture restarted = iam.s3.restartedWith(options(issuer));
        restarted.secrets.putAll(iam.s3.secrets);

        assertThat(restarted
                        .sendAs(accessKey, "GET", "/bkt/o", "", "x-amz-security-token", token)
                        .status())
                .isEqualTo(status);
    }

    /** Reports: minio/minio 8933 (several audiences), 13960 (azp), 14149 (commas) and 14893 (nested claims). */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "aud": ["account", "s3"]                                  | ''
            "aud": "other", "azp": "s3"                               | InvalidIdentityToken
            "aud": null                                               | InvalidIdentityToken
            "iss": "https://id.example/realm/"                        | ''
            "iss": "https://id.example/realm2"                        | InvalidIdentityToken
            "iss": "http://id.example/realm"                          | InvalidIdentityToken
            "exp": 1772366400                                         | ExpiredTokenException
            "exp": null                                               | InvalidIdentityToken
            "nbf": 1772366460                                         | ''
            "nbf": 1772366461                                         | InvalidIdentityToken
            "sub": null                                               | InvalidIdentityToken
            "access.policy": "unknown, readonly"                      | ''
            "access.policy": ["unknown,readonly", "READONLY"]         | AccessDenied
            "access.policy": null                                     | AccessDenied
            "access.policy": null, "access": {"policy": ["readonly"]} | ''
            """)
    void claimsAreChecked(String json, String code) throws ParseException {
        claim(json);

        assertThat(codeAfter(0)).isEqualTo(code);
    }

    @Test
    void onlyTheProvidersSignatureCounts() throws JOSEException {
        JWSObject symmetric = new JWSObject(new JWSHeader(JWSAlgorithm.HS256), new Payload(claims));
        symmetric.sign(new MACSigner(key.toPublicKey().getEncoded()));
        String unsigned = new PlainObject(new Payload(claims)).serialize();
        key = newKey("first");

        assertThat(List.of(token(), symmetric.serialize(), unsigned, "a.b.c", "x".repeat(70_000)))
                .map(token -> exchange(token).code())
                .containsOnly(INVALID);
    }

    /** Reports: ceph/ceph pull requests 41525 (keys without x5c) and 63047 (not all keys were tried). */
    @Test
    void keysForEncryptionAndUnknownKeysAreSkipped() {
        ECKey encrypting =
                new ECKey.Builder(newKey("first")).keyUse(KeyUse.ENCRYPTION).build();
        published.addAll(0, List.of(encrypting.toPublicJWK().toJSONObject(), Map.of("kty", "future")));
        assertThat(codeAfter(0)).isEmpty();

        key = encrypting;
        assertThat(codeAfter(0)).isEqualTo(INVALID);
    }

    /** Reports: minio/minio 20006 (many groups) and 21421 (the AWS SDKs insist on a role). */
    @Test
    void aTokenWithManyGroupsGivesASmallSessionToken() {
        claims.put(
                "access.policy",
                IntStream.range(0, 2000)
                        .mapToObj(i -> i == 1999 ? "readonly" : "group-" + i)
                        .toList());

        XmlElement session = login("RoleArn", "arn:minio:iam:::role/dummy");

        assertThat(session.path("Credentials").required("SessionToken")).hasSizeLessThan(1000);
        assertThat(send(session, "GET", "/bkt/o").status()).isEqualTo(200);
    }

    @Test
    void rotatedKeysAreLoadedAtALimitedRate() {
        login();
        key = newKey("second");
        published.add(key.toPublicJWK().toJSONObject());
        assertThat(codeAfter(9)).isEqualTo(INVALID);
        assertThat(codeAfter(1)).isEmpty();

        published.removeLast();
        assertThat(codeAfter(299)).isEmpty();
        assertThat(codeAfter(1)).isEqualTo(INVALID);
        assertThat(fetches).isEqualTo(3);
    }

    @Test
    void cachedKeysOutliveTheProviderByAnHour() {
        login();
        providerStatus = 503;
        assertThat(codeAfter(3599)).isEmpty();
        assertThat(codeAfter(1)).isEqualTo("IDPCommunicationError");
        assertThat(fetches).isEqualTo(2);

        providerStatus = 200;
        assertThat(codeAfter(10)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"issuer, https://other.example", "jwks_uri, http://id.example/realm/keys", "jwks_uri, file:/realm/keys"
    })
    void aDoubtfulDiscoveryDocumentIsRefused(String name, String value) {
        discovery.put(name, value);

        assertThat(codeAfter(0)).isEqualTo("IDPCommunicationError");
    }

    @Test
    void aSessionListsTheBucketsThatItsPolicyOpens() {
        List.of("/home-alice", "/home-alice2", "/home-bob").forEach(bucket -> iam.s3.send("PUT", bucket));
        iam.run(
                "alice",
                "CreatePolicy",
                "PolicyName",
                "home",
                "PolicyDocument",
                policy("Allow", "s3:*", "arn:aws:s3:::home-${jwt:preferred_username}*"));
        claims.put("access.policy", "home");

        assertThat(send(login(), "GET", "/?max-buckets=1").body())
                .contains("<ContinuationToken>home-alice<")
                .doesNotContain("bkt");
        assertThat(send(login(), "GET", "/?continuation-token=home-alice").body())
                .contains("home-alice2")
                .doesNotContain("home-bob");
        claims.put("preferred_username", "*");
        assertThat(send(login(), "GET", "/home-bob").status()).isEqualTo(403);
    }

    @Test
    void aListOfBucketsDoesNotEndSilentlyWhenItsBudgetIsSpent() {
        IntStream.range(100, 200).forEach(number -> iam.s3.send("PUT", "/many-" + number));
        iam.run("alice", "CreatePolicy", "PolicyName", "costly", "PolicyDocument", """
                {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": "*",
                 "Condition": {"NumericGreaterThan": {"aws:Referer": "1"}}}]}""");
        claims.put("access.policy", "costly");
        String digits = "1".repeat(2000);
        List<String> names = new ArrayList<>();
        String next = "";
        while (next != null) {
            XmlElement page = send(login(), "GET", "/?prefix=many&continuation-token=" + next, "referer", digits)
                    .xml("ListAllMyBucketsResult");
            page.path("Buckets").all("Bucket").forEach(bucket -> names.add(bucket.required("Name")));
            next = page.value("ContinuationToken");
        }
        assertThat(names).hasSize(100).doesNotHaveDuplicates();
        assertThat(send(login(), "GET", "/?prefix=many", "referer", "-" + digits)
                        .body())
                .contains("InvalidRequest")
                .doesNotContain("many-");
    }

    private void createRole(String sender, String conditionKey, String value) {
        String trust = """
                {"Statement": {"Effect": "Allow", "Action": "sts:*", "Condition": {"StringEquals": {"%s": "%s"}},
                 "Principal": {"Federated": "arn:aws:iam:::oidc-provider/id.example/realm"}}}""".formatted(conditionKey, value);
        iam.run(sender, "CreateRole", "RoleName", "web", "AssumeRolePolicyDocument", trust);
        String arn = iam.run(
                        sender,
                        "CreatePolicy",
                        "PolicyName",
                        "p",
                        "PolicyDocument",
                        policy("Allow", "s3:*", "arn:aws:s3:::of-${id.example/realm:sub}"))
                .path("Policy")
                .required("Arn");
        iam.run(sender, "AttachRolePolicy", "RoleName", "web", "PolicyArn", arn);
    }

    private void register(String sender) {
        iam.run(sender, "CreateOpenIDConnectProvider", "Url", ISSUER, "ClientIDList.member.1", "s3");
    }

    @ParameterizedTest
    @CsvSource({
        "id.example/realm:sub, 17, 200",
        "id.example/realm:sub, 18, 403",
        "id.example/realm:aud, s3, 200",
        "id.example/realm:aud, account, 403",
        "id.example/realm:app_id, s3, 200",
        "id.example/realm:groups, b, 200",
        "aws:RequestTag/team, blue, 200",
        "aws:RequestTag/team, red, 403",
        "sts:TransitiveTagKeys, team, 200"
    })
    void aTrustPolicySeesTheClaims(String conditionKey, String value, int status) throws ParseException {
        register("root1");
        createRole("root1", conditionKey, value);
        claim("""
                "aud": ["account", "s3"], "groups": ["a", "b"],
                "https://aws.amazon.com/tags": {"principal_tags": {"team": ["blue"]}, "transitive_tag_keys": ["team"]}""");

        assertThat(exchange(token(), "RoleArn", ROLE).status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"root1, " + ROLE + ", RGW", "alice, arn:aws:iam:::role/web, oidc-"})
    void aRoleNeedsAProviderOfItsOwnAccountOrTenant(String sender, String role, String owner) {
        iam.allow("alice", "roles");
        iam.allow("alice", "oidc-provider");
        register("root2");
        createRole(sender, "id.example/realm:aud", "s3");
        assertThat(exchange(token(), "RoleArn", role).code()).isEqualTo(INVALID);
        assertThat(fetches).isZero();

        register(sender);
        XmlElement session = login("RoleArn", role);
        assertThat(send(session, "PUT", "/of-18").status()).isEqualTo(403);
        assertThat(send(session, "PUT", "/of-17").status()).isEqualTo(200);
        assertThat(send(session, "GET", "/of-17?acl").body()).contains("<ID>" + owner);
        assertThat(send(session, "GET", "/bkt/o").status()).isEqualTo(403);
        assertThat(exchange(token(), "RoleArn", role + "2").code()).isEqualTo("AccessDenied");
    }

    @Test
    void withoutTlsAKeyNeedsItsOwnCertificateWithAThumbprint() throws Exception {
        String plain = "http://id.example/realm";
        discovery.put("issuer", plain);
        claims.put("iss", plain);
        ServerCertificate pem = ServerCertificate.selfSigned("id", List.of(), iam.s3.now, BigInteger.ONE);
        X509Certificate certificate = X509CertUtils.parse(pem.chain());
        Map<String, Object> genuine = ECKey.parse(certificate).toJSONObject();
        genuine.put("kid", "genuine");
        Map<String, Object> forged = key.toPublicJWK().toJSONObject();
        forged.put("x5c", genuine.get("x5c"));
        published.addAll(List.of(forged, genuine));
        String hash =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(certificate.getEncoded()));
        String arn = iam.run(
                        "root1",
                        "CreateOpenIDConnectProvider",
                        "Url",
                        plain,
                        "ClientIDList.member.1",
                        "s3",
                        "ThumbprintList.member.1",
                        hash)
                .required("OpenIDConnectProviderArn");
        createRole("root1", "id.example/realm:aud", "s3");
        assertThat(exchange(token(), "RoleArn", ROLE).code()).isEqualTo(INVALID);

        byte[] secret = Base64.getMimeDecoder().decode(pem.key().replaceAll("-----.*", ""));
        key = new ECKey.Builder(ECKey.parse(genuine))
                .privateKey(KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(secret)))
                .build();
        login("RoleArn", ROLE);

        iam.run(
                "root1",
                "UpdateOpenIDConnectProviderThumbprint",
                "OpenIDConnectProviderArn",
                arn,
                "ThumbprintList.member.1",
                "0".repeat(40));
        assertThat(exchange(token(), "RoleArn", ROLE).code()).isEqualTo(INVALID);
    }

    @Test
    void aProviderCannotHaveTags() {
        assertThat(iam.send("root1", "CreateOpenIDConnectProvider", "Url", ISSUER, "Tags.member.1.Key", "k")
                        .code())
                .isEqualTo("NotImplemented");
    }

    @Test
    void onlyPublicAddressesAreAllowedByDefault() {
        assertThat(List.of(
                        "0.0.0.0",
                        "127.0.0.2",
                        "10.1.1.1",
                        "169.254.169.254",
                        "::1",
                        "fd00::1",
                        "64:ff9b::a00:1",
                        "192.0.2.1",
                        "2001:db8::1"))
                .filteredOn(text -> IpNetwork.isPublic(InetAddress.ofLiteral(text)))
                .containsExactly("192.0.2.1", "2001:db8::1");
    }
}
