package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.aws.Hmac;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.s3.object.HttpTime;
import io.spirula.rgw.storage.UserSettingNames;
import java.time.Duration;
import java.util.Base64;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests where signatures of version 2 work. Alice is an administrator, and bob has all capabilities that matter. */
class SignatureV2LimitsTest {
    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void fill() {
        s3.gateway
                .users()
                .update("alice", user -> user.withSetting(UserSettingNames.ADMIN, "true"))
                .join();
        for (String type : new String[] {"buckets", "info", "users"}) {
            s3.gateway
                    .users()
                    .update("bob", user -> user.withSetting(UserSettingNames.CAPABILITY + type, "*"))
                    .join();
        }
        s3.send("PUT", "/bkt");
        s3.send("PUT", "/bkt/key");
    }

    private static String sign(String user, String method, String time, String resource) {
        return Base64.getEncoder()
                .encodeToString(Hmac.sha1("secret-of-" + user, method + "\n\n\n" + time + "\n" + resource));
    }

    private S3Fixture.Answer withHeader(String user, String method, String signed, String unsigned, String body) {
        String date = HttpTime.format(s3.now);
        String header = "AWS " + user + ":" + sign(user, method, date, signed);
        return s3.sendAs("", method, signed + unsigned, body, "date", date, "authorization", header);
    }

    private S3Fixture.Answer withUrl(String method, String signed, Duration life) {
        String end = Long.toString(s3.now.plus(life).getEpochSecond());
        String signature = UriEncoding.encode(sign("alice", method, end, signed));
        String query = "AWSAccessKeyId=alice&Expires=" + end + "&Signature=" + signature;
        return s3.sendAs("", method, signed + (signed.contains("?") ? "&" : "?") + query, "");
    }

    private static void assertAnswer(S3Fixture.Answer answer, boolean works) {
        assertThat(answer.status()).as(answer.body()).isEqualTo(works ? 200 : 403);
        assertThat(answer.body().contains("signature of version 4")).isEqualTo(!works);
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /bkt/key, true",
        "PUT, /bkt/key, true",
        "HEAD, /bkt, true",
        "GET, /bkt?location, true",
        "GET, /, false",
        "GET, /?usage, false",
        "GET, /bkt, false",
        "GET, /bkt/, false",
        "GET, /bkt?versions, false",
        "GET, /bkt?uploads, false",
        "POST, /, false"
    })
    void aUrlWorksUnlessItsParametersWouldSelectTheResult(String method, String target, boolean works) {
        S3Fixture.Answer answer = withUrl(method, target, Duration.ofHours(1));
        assertAnswer(answer, works);
    }

    @ParameterizedTest
    @CsvSource({"P7D, 200", "P7DT1H, 403", "P3650D, 403"})
    void aUrlLastsAtMostSevenDays(Duration life, int status) {
        assertThat(withUrl("GET", "/bkt/key", life).status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        "alice, GET, /admin/user, ?uid=bob, 403",
        "alice, GET, /admin/bucket, '', 403",
        "bob, GET, /admin/user, ?uid=bob, 403",
        "bob, GET, /admin/bucket, ?format=json&stats=True, 200",
        "bob, GET, /admin/bucket, ?bucket=bkt, 403",
        "bob, DELETE, /admin/bucket, '', 403",
        "bob, GET, /admin/info, ?format=json, 200"
    })
    void theAdminApiAcceptsOnlyTheReadsOfMonitoring(String user, String method, String path, String query, int status) {
        assertThat(withHeader(user, method, path, query, "").status()).isEqualTo(status);
    }

    @Test
    void aUrlOfTheAdminApiIsRefused() {
        assertThat(withUrl("GET", "/admin/info", Duration.ofHours(1)).status()).isEqualTo(403);
    }

    @Test
    void topicsNeedVersion4() {
        assertAnswer(withHeader("bob", "POST", "/", "", "Action=CreateTopic&Name=t"), false);
    }

    @Test
    void aClientThatSignsHeadersCanList() {
        assertAnswer(withHeader("alice", "GET", "/bkt", "?prefix=k", ""), true);
    }

    @Test
    void aHeadersSignatureDoesNotFitAnotherOperation() {
        assertThat(withHeader("alice", "DELETE", "/bkt", "?publicAccessBlock", "")
                        .code())
                .isEqualTo("SignatureDoesNotMatch");
        assertThat(withHeader("alice", "DELETE", "/bkt?publicAccessBlock", "", "")
                        .status())
                .isEqualTo(204);
    }
}
