package io.spirula.rgw.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Exception;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The examples of Amazon's documentation "Authenticating Requests (AWS Signature Version 4)", of 2013, and requests
 * that botocore signed, of 2026.
 */
class SignatureV4Test {
    private static final String EMPTY_HASH = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
    private static final String SCOPE = "AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request";
    private final Authenticator authenticator = Requests.at("2013-05-24T00:00:00Z");

    private static String authorization(String signedHeaders, String signature) {
        return "authorization: AWS4-HMAC-SHA256 Credential=" + SCOPE + ",SignedHeaders=" + signedHeaders + ",Signature="
                + signature;
    }

    @ParameterizedTest
    @CsvSource({
        "/?lifecycle, fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543",
        "/?max-keys=2&prefix=J, 34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7",
        "/?prefix=J&max-keys=2, 34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7",
    })
    void aBucketIsRead(String target, String signature) {
        var request = Requests.of(
                "GET",
                target,
                ByteSource.EMPTY,
                "host: examplebucket.s3.amazonaws.com",
                "x-amz-date: 20130524T000000Z",
                "x-amz-content-sha256: " + EMPTY_HASH,
                authorization("host;x-amz-content-sha256;x-amz-date", signature));
        AuthenticatedRequest sender = Requests.get(authenticator.authenticate(request, "examplebucket"));
        assertThat(sender.user()).isEqualTo("example");
        assertThat(sender.accessKey()).isEqualTo(Requests.ACCESS_KEY);
        assertThat(sender.type()).isEqualTo(AuthType.HEADER_V4);
        assertThat(Requests.readAll(sender.request().body())).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void anObjectIsWritten() {
        var request = Requests.of(
                "PUT",
                "/test%24file.text",
                ByteSource.of(Bytes.of("Welcome to Amazon S3.")),
                "host: examplebucket.s3.amazonaws.com",
                "date: Fri, 24 May 2013 00:00:00 GMT",
                "content-length: 21",
                "x-amz-date: 20130524T000000Z",
                "x-amz-storage-class: REDUCED_REDUNDANCY",
                "x-amz-content-sha256: 44ce7dd67c959e0d3524ffac1771dfbba87d2b6b4b4e99e42034a8b803f8b072",
                authorization(
                        "date;host;x-amz-content-sha256;x-amz-date;x-amz-storage-class",
                        "98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd"));
        AuthenticatedRequest sender = Requests.get(authenticator.authenticate(request, null));
        assertThat(sender.length()).isEqualTo(21);
        assertThat(Requests.readAll(sender.request().body())).isEqualTo(Bytes.of("Welcome to Amazon S3."));
    }

    @Test
    void aPresignedUrlIsRead() {
        var request = Requests.of(
                "GET",
                "/test.txt?X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=" + SCOPE.replace("/", "%2F")
                        + "&X-Amz-Date=20130524T000000Z&X-Amz-Expires=86400&X-Amz-SignedHeaders=host"
                        + "&X-Amz-Signature=aeeed9bbccd4d02ee5c0109b86d86835f995330da4c265957d157751f604d404",
                ByteSource.EMPTY,
                "host: examplebucket.s3.amazonaws.com");
        assertThat(Requests.get(authenticator.authenticate(request, null)).type())
                .isEqualTo(AuthType.QUERY_V4);
        assertThat(Requests.get(Requests.at("2013-05-24T23:59:59Z").authenticate(request, null))
                        .user())
                .isEqualTo("example");
        assertThat(Requests.error(
                        () -> Requests.get(Requests.at("2013-05-25T00:00:00Z").authenticate(request, null))))
                .isEqualTo("AccessDenied");
    }

    private final Authenticator in2026 = Requests.at("2026-05-04T03:02:31Z");

    private static Request signed(String target, String signedHeaders, String signature, String... headers) {
        Request request = Requests.of(
                "GET",
                target,
                ByteSource.EMPTY,
                "host: s3.test:8080",
                "x-amz-date: 20260504T030201Z",
                "x-amz-content-sha256: " + EMPTY_HASH,
                "authorization: AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20260504/nowhere-1/s3/aws4_request, "
                        + "SignedHeaders=" + signedHeaders + ", Signature=" + signature);
        for (String header : headers) {
            int colon = header.indexOf(':');
            request.headers().add(header.substring(0, colon), header.substring(colon + 1));
        }
        return request;
    }

    private String error(Request request) {
        return String.valueOf(Requests.error(() -> Requests.get(in2026.authenticate(request, null))));
    }

    @ParameterizedTest
    @CsvSource({
        "/b/a/../b, 125d1f17806ec4f4f545f60336cb77663cdd17bc6a01c92b6a56ff105115d936",
        "/b/x//y, f444e9d38d2c1b5883b0491458cf0e6e65d84e2dc874306d03edb2206eec672e",
        "/b/./, 86b34fed9be02bfec9012772db989a3bcc3230233226124823efee1cece9e5c0",
        "/b/%2B, 37ba8f0cca4a00ac74d71c4f7ba4c9373de5ea214baffde0952b7c336dcd9d7a",
        "/b/%252F, 84db6ff3b137e7a20fe8d846a43a9347c4e6bf9064aeaeb8031778d1d8d95c58",
        "/b/a%252Fb, ef3a92eaaa4460913d8376400b66c0d90dd0d1b6a14d6212f936333275503b04",
        "/b/a%20b, 38856a9fe6fe65ece7413aceb57f12790a8e176fbb4f23fbddc626d57537f762",
        "/b/%C3%BC, 6e3331ae29ebc005d42d2976246126e197af88024b9321830b34a56277bcdf58",
        "/b/~%2A%27%28%29%21, cd57b3c3be8d23f502c31c75703644e3c15cf9269cc9e0d7646aef9e0f153876",
        "/b/%F0%9F%98%80, 7b239e4b7b8b1f23a1a9b803497cd0db93efbf1fcacd925690ed8b950907fc30",
        "/b/%3Facl, 052d0122afe51005492e0028dd605e68ecd4cad1f0aab8ef3b1d2a15316d2cd4",
        "/b/a%09b, c58d546b9f9a41f4b312c369f20495c9e1fe052d9cf3f888dc5791b10def0cd1",
        "/b///, 64ec146a824e5f8028ed8b049936eb925c26d249bde6723805e1a1051fcc56a5",
        "/b/?a-b=1&a=2&a.b=3, 67379aee07925613981643a1300d4da174efe84757df4ed98819bc34b16fbac5",
        "/b/?k=2&k=10&k=, fdb3cb6762cd71769e2e1390db0051e0250c068ffcb234f2cb71e1469c24bbc2",
        "/b/?acl, c3951ad15d5d9f0301bc608ee86d6d8f002fe12649f9fd648af11d9749a61466",
        "/b/?prefix=a%20b%2B%2F%C3%BC&delimiter=%2F, 6834eab059f4165175eedb65bd48c3427ec1626c88499cb6fcdf9235f82ea745",
        "/b/?x=~&x=%7B&X=1, 81f40f2c31cd774668da74576c29b2e4c2acb3b3440ad1564e34774c92180fac",
    })
    void pathsAndQueriesAreSignedAsTheyWereEncoded(String target, String signature) {
        Request request = signed(target, "host;x-amz-content-sha256;x-amz-date", signature);
        assertThat(Requests.get(in2026.authenticate(request, null)).user()).isEqualTo("example");
        Request other = signed(target + "x", "host;x-amz-content-sha256;x-amz-date", signature);
        assertThat(error(other)).isEqualTo("SignatureDoesNotMatch");
    }

    @Test
    void headersAreSignedWithoutTheirExtraBlanks() {
        String names = "host;range;x-amz-content-sha256;x-amz-date;x-amz-meta-a;x-amz-meta-b;x-amz-meta-empty;"
                + "x-amz-meta-quoted";
        String signature = "195be499f1549c34ca1818fe1095991650985778b017db0ac32dfab770791207";
        Request request = signed(
                "/b/k",
                names,
                signature,
                "range:bytes=0-1",
                "x-amz-meta-a:1",
                "x-amz-meta-a:2",
                "x-amz-meta-b:two \t blanks ",
                "x-amz-meta-empty:",
                "x-amz-meta-quoted:\"a  b\"");
        assertThat(error(request)).isEqualTo("null");
        request.headers().add("x-amz-acl", "public-read");
        assertThat(error(request)).isEqualTo("AccessDenied");
        request.headers().remove("x-amz-acl").set("range", "bytes=0-2");
        assertThat(error(request)).isEqualTo("SignatureDoesNotMatch");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "2026-05-04T03:17:01Z | null",
                "2026-05-04T03:17:02Z | RequestTimeTooSkewed",
                "2026-05-04T02:47:01Z | null",
                "2026-05-04T02:47:00Z | RequestTimeTooSkewed",
            })
    void clocksMayDifferByAQuarterOfAnHour(String now, String error) {
        Request request = signed(
                "/b/?acl",
                "host;x-amz-content-sha256;x-amz-date",
                "c3951ad15d5d9f0301bc608ee86d6d8f002fe12649f9fd648af11d9749a61466");
        assertThat(String.valueOf(
                        Requests.error(() -> Requests.get(Requests.at(now).authenticate(request, null)))))
                .isEqualTo(error);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "AWS4-HMAC-SHA256 | InvalidArgument",
                "AWS4-HMAC-SHA256 x | AuthorizationHeaderMalformed",
                "AWS4-HMAC-SHA256 Credential=A/20260504/r/s3/aws4_request,SignedHeaders=host | AuthorizationHeaderMalformed",
                "AWS4-HMAC-SHA256 Credential=A/20260504/r/ec2/aws4_request,SignedHeaders=host,Signature=1 | AuthorizationHeaderMalformed",
                "AWS4-HMAC-SHA256 Credential=A/20260503/r/s3/aws4_request,SignedHeaders=host,Signature=1 | AuthorizationHeaderMalformed",
                "AWS4-HMAC-SHA256 Credential=20260504/r/s3/aws4_request,SignedHeaders=host,Signature=1 | AuthorizationHeaderMalformed",
                "AWS4-HMAC-SHA256 Credential=A/20260504/r/s3/aws4_request,SignedHeaders=host,Signature=1 | InvalidAccessKeyId",
                "AWS4-HMAC-SHA256 Credential=A/B/20260504/r/s3/aws4_request,SignedHeaders=,Signature=1 | InvalidAccessKeyId",
                "Bearer x | InvalidArgument",
                "'' | AccessDenied",
            })
    void malformedHeadersAreRefused(String authorization, String error) {
        Request request = signed("/b/k", "host", "1");
        request.headers().set("authorization", authorization);
        assertThat(error(request)).isEqualTo(error);
    }

    private static final String URL = "/b/k%2B?versionId=v%2B1&X-Amz-Algorithm=AWS4-HMAC-SHA256"
            + "&X-Amz-Credential=AKIAIOSFODNN7EXAMPLE%2F20260504%2Fnowhere-1%2Fs3%2Faws4_request"
            + "&X-Amz-Date=20260504T030201Z&X-Amz-Expires=60&X-Amz-SignedHeaders=host"
            + "&X-Amz-Signature=2125ac7d8ca810d888ed1551d6646046b84ce3f91e075ebb78e510414772b2ca";

    @ParameterizedTest
    @CsvSource({
        "60&, 60&, null",
        "X-Amz-Expires=60, X-Amz-Expires=61, SignatureDoesNotMatch",
        "X-Amz-Expires=60, X-Amz-Expires=0, AccessDenied",
        "X-Amz-Expires=60, X-Amz-Expires=-7, AccessDenied",
        "X-Amz-Expires=60, X-Amz-Expires=604801, AccessDenied",
        "X-Amz-Expires=60, X-Amz-Expires=1, AccessDenied",
        "X-Amz-Expires=60&, '', AccessDenied",
        "Date=20260504T030201Z, Date=20260504T040201Z, AccessDenied",
        "Date=20260504T030201Z, Date=today, AuthorizationQueryParametersError",
        "HMAC-SHA256, HMAC-SHA512, AuthorizationQueryParametersError",
        "nowhere-1%2F, '', AuthorizationQueryParametersError",
        "X-Amz-Signature=, x=, AuthorizationQueryParametersError",
        "versionId=v%2B1, versionId=v%2B2, SignatureDoesNotMatch",
    })
    void changedUrlsAreRefused(String part, String changed, String error) {
        assertThat(error(Requests.of("GET", URL.replace(part, changed), ByteSource.EMPTY, "host: s3.test:8080")))
                .isEqualTo(error);
    }

    @Test
    void aPresignedUploadMayHaveAnyContentTypeButNoUnsignedAmazonHeader() {
        String url = "/b/k?X-Amz-Algorithm=AWS4-HMAC-SHA256"
                + "&X-Amz-Credential=AKIAIOSFODNN7EXAMPLE%2F20260504%2Fnowhere-1%2Fs3%2Faws4_request"
                + "&X-Amz-Date=20260504T030201Z&X-Amz-Expires=60&X-Amz-SignedHeaders=host"
                + "&X-Amz-Signature=4834e87bdf864b1a978947e176a466be876ee339d2245466dc1c1598cfb391f9";
        Request request = Requests.of(
                "PUT",
                url,
                ByteSource.of(Bytes.of("data")),
                "host: s3.test:8080",
                "content-type: text/plain",
                "x-amz-content-sha256: UNSIGNED-PAYLOAD");
        AuthenticatedRequest sender = Requests.get(in2026.authenticate(request, null));
        assertThat(Requests.readAll(sender.request().body())).isEqualTo(Bytes.of("data"));
        request.headers().add("x-amz-acl", "public-read");
        assertThat(error(request)).isEqualTo("AccessDenied");
    }

    @Test
    void temporaryKeysNeedTheirToken() {
        String query = "/b/k?X-Amz-Algorithm=AWS4-HMAC-SHA256"
                + "&X-Amz-Credential=TEMPORARY%2F20260504%2Fnowhere-1%2Fs3%2Faws4_request"
                + "&X-Amz-Date=20260504T030201Z&X-Amz-Expires=60&X-Amz-SignedHeaders=host"
                + "&X-Amz-Security-Token=token%2F%2B%3D"
                + "&X-Amz-Signature=c30609a5dc0fd5af104764a3a441a33b9cd277a26f0b0175fba387948deab0c1";
        Request inQuery = Requests.of("GET", query, ByteSource.EMPTY, "host: s3.test:8080");
        assertThat(Requests.get(in2026.authenticate(inQuery, null)).user()).isEqualTo("role");
        Request inHeader = signed("/b/k", "host", "", "x-amz-security-token:token/+=");
        inHeader.headers()
                .set(
                        "authorization",
                        "AWS4-HMAC-SHA256 Credential=TEMPORARY/20260504/nowhere-1/s3/aws4_request, "
                                + "SignedHeaders=host;x-amz-content-sha256;x-amz-date;x-amz-security-token, "
                                + "Signature=3cbfb7ab72e754346890ea58ddd8c800f87357337c4c540b8fea19e63c2a5ec2");
        assertThat(Requests.get(in2026.authenticate(inHeader, null)).user()).isEqualTo("role");
        assertThat(error(Requests.of(
                        "GET", query.replace("Token=token", "Token=other"), ByteSource.EMPTY, "host: s3.test:8080")))
                .isEqualTo("InvalidToken");
        inHeader.headers().remove("x-amz-security-token");
        assertThat(error(inHeader)).isEqualTo("InvalidToken");
        assertThat(error(signed("/b/k", "host", "1", "x-amz-security-token:x"))).isEqualTo("InvalidToken");
    }

    @Test
    void otherServicesSignTheHashOfTheBodyWithoutNamingIt() {
        String[] headers = {
            "host: s3.test:8080",
            "x-amz-date: 20260504T030201Z",
            "content-type: application/x-www-form-urlencoded; charset=utf-8",
            "authorization: AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20260504/us-east-1/iam/aws4_request, "
                    + "SignedHeaders=content-type;host;x-amz-date, "
                    + "Signature=d9cfc4cc95a40d8484149f1dcc16140a4ca272571fb2455b509c05113d736fad"
        };
        Bytes body = Bytes.of("Action=ListUsers&Version=2010-05-08");
        AuthenticatedRequest sender =
                Requests.get(in2026.authenticate(Requests.of("POST", "/", Requests.pieces(body, 7), headers), null));
        assertThat(Requests.readAll(sender.request().body())).isEqualTo(body);
        assertThat(error(Requests.of("POST", "/", ByteSource.of(Bytes.of("Action=DeleteUser")), headers)))
                .isEqualTo("SignatureDoesNotMatch");

        Map<String, UserSecretKey> keys =
                new HashMap<>(Map.of(Requests.ACCESS_KEY, new UserSecretKey("example", Requests.SECRET, null)));
        ByteSource revoking = ByteSource.of(body).through(piece -> piece.whenComplete((x, error) -> keys.clear()));
        Authenticator late = new Authenticator(
                (key, token) -> CompletableFuture.completedFuture(keys.get(key)),
                Requests.clock("2026-05-04T03:02:01Z"));
        assertThat(Requests.error(
                        () -> Requests.get(late.authenticate(Requests.of("POST", "/", revoking, headers), null))))
                .as("a key that is revoked while the body arrives")
                .isEqualTo("InvalidAccessKeyId");

        Bytes large = Bytes.zeros(600_000);
        assertThat(error(Requests.of(
                        "POST", "/", Requests.pieces(Bytes.concat(List.of(large, large)), 600_000), headers)))
                .isEqualTo("MaxMessageLengthExceeded");
        String url = "/?Action=GetCallerIdentity&Version=2011-06-15&X-Amz-Algorithm=AWS4-HMAC-SHA256"
                + "&X-Amz-Credential=AKIAIOSFODNN7EXAMPLE%2F20260504%2Fus-east-1%2Fsts%2Faws4_request"
                + "&X-Amz-Date=20260504T030201Z&X-Amz-Expires=60&X-Amz-SignedHeaders=host"
                + "&X-Amz-Signature=8b91ebb86ed8549e062bf8157fa9cb5f0625e25adae4f8e7e2cc5b98256da9aa";
        assertThat(error(Requests.of("GET", url, ByteSource.EMPTY, "host: s3.test:8080")))
                .isEqualTo("null");
    }

    @Test
    void aBodyThatDiffersFromItsHashHasNoEnd() {
        Request request = signed(
                        "/b/%2B",
                        "host;x-amz-content-sha256;x-amz-date",
                        "37ba8f0cca4a00ac74d71c4f7ba4c9373de5ea214baffde0952b7c336dcd9d7a")
                .withBody(ByteSource.of(Bytes.of("unexpected")));
        ByteSource body =
                Requests.get(in2026.authenticate(request, null)).request().body();
        assertThat(Requests.get(body.next())).isEqualTo(Bytes.of("unexpected"));
        for (int i = 0; i < 2; i++) {
            assertThat(Requests.error(() -> Requests.get(body.next()))).isEqualTo("XAmzContentSHA256Mismatch");
        }
    }

    @Test
    void errorsDoNotShowTheCookiesOfABrowserOrTheCredentialsOfAProxy() {
        Request request =
                signed("/b/k", "Cookie;host;x-auth-token", "1", "cookie:a=&; token=private", "x-auth-token:private");
        assertThatThrownBy(() -> Requests.get(in2026.authenticate(request, null)))
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> assertThat(e.details().toString())
                                .contains("cookie:(hidden)", "host:s3.test")
                                .doesNotContain("private"));
    }

    @Test
    void errorsShowWhatWasSignedWithoutSecrets() {
        Request request = signed(
                "/b/k",
                "host;x-amz-server-side-encryption-customer-key",
                "1",
                "x-amz-server-side-encryption-customer-key:c2VjcmV0");
        assertThatThrownBy(() -> Requests.get(in2026.authenticate(request, null)))
                .isInstanceOfSatisfying(
                        S3Exception.class,
                        e -> assertThat(e.details())
                                .containsEntry("AWSAccessKeyId", Requests.ACCESS_KEY)
                                .extractingByKey("CanonicalRequest")
                                .asString()
                                .contains("host:s3.test:8080", "customer-key:(hidden)")
                                .doesNotContain("c2VjcmV0"));
    }
}
