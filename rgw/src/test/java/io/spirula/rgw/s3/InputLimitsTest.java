package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import java.util.Base64;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the limits that keep short requests from causing much work. */
class InputLimitsTest {
    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void createObject() {
        s3.send("PUT", "/bucket");
        s3.sendAs("alice", "PUT", "/bucket/a", "hello");
    }

    @Test
    void aLongRangeIsIgnored() {
        assertThat(s3.send("GET", "/bucket/a", "range", "bytes=0-" + "1".repeat(300))
                        .status())
                .isEqualTo(200);
    }

    @Test
    void aHeaderIsSignedOnce() {
        String url = s3.presign("/bucket/a").replace("=host", "=host%3Bhost");
        assertThat(s3.sendAs("", "GET", url, "").status()).isEqualTo(400);
    }

    @Test
    void theFileNameCountsWhereverAFormUsesIt() {
        String part = "--b\r\nContent-Disposition: form-data; name=%s\r\n\r\n%s\r\n";
        String form = part.formatted("key", "${filename}".repeat(30))
                + part.formatted("file; filename=" + "n".repeat(1000), "") + "--b--";
        assertThat(s3.sendAs("", "POST", "/bucket", form, "content-type", "multipart/form-data; boundary=b")
                        .code())
                .startsWith("MaxPostPreData");
    }

    @Test
    void answersRepeatLittleInput() {
        String text = "x".repeat(50_000);
        String list = "<Delete><Object><Key>" + text + "</Key></Object></Delete>";
        assertThat(s3.send("GET", "/bucket?max-keys=" + text).body().length()).isLessThan(10_000);
        assertThat(s3.sendAs("alice", "POST", "/bucket?delete", list).body().length())
                .isLessThan(10_000);
    }

    @Test
    void aPreflightNamesUpTo100Headers() {
        assertThat(s3.send(
                                "OPTIONS",
                                "/bucket",
                                "origin",
                                "o",
                                "access-control-request-method",
                                "GET",
                                "access-control-request-headers",
                                "a,".repeat(101))
                        .status())
                .isEqualTo(400);
    }

    @Test
    void namesAndStoredHeadersAreShort() {
        assertThat(s3.sendAs("", "PUT", "/" + "b".repeat(1000), "").code()).isEqualTo("InvalidBucketName");
        assertThat(s3.send("PUT", "/bucket/a", "content-type", "x".repeat(9000)).code())
                .isEqualTo("MetadataTooLarge");
    }

    @Test
    void aPageOfLargeEntriesEndsEarly() {
        for (int i = 0; i < 600; i++) {
            s3.send("PUT", "/bucket/" + i, "x-amz-meta-m", "x".repeat(8000));
        }
        assertThat(s3.send("GET", "/bucket").xml("ListBucketResult").value("IsTruncated"))
                .isEqualTo("true");
    }

    @Test
    void headersHaveAHundredGrantsAtMost() {
        assertThat(s3.send("PUT", "/bucket/b", "x-amz-grant-read", "id=bob,".repeat(101))
                        .status())
                .isEqualTo(400);
    }

    @Test
    void aFormIsValidOnlyForTheTenantThatItsPolicyNames() {
        s3.user("t$carl");
        s3.sendAs("t$carl", "PUT", "/bucket", "", "x-amz-grant-write", "id=alice");

        assertThat(postForm("bucket", "/t:bucket")).isEqualTo(403);
        assertThat(postForm("t:bucket", "/t:bucket")).isEqualTo(204);
    }

    private int postForm(String allowed, String path) {
        String json = "{'expiration':'2027-01-01T00:00:00Z','conditions':[{'bucket':'" + allowed + "'},{'key':'k'}]}";
        String policy = Base64.getEncoder()
                .encodeToString(Bytes.of(json.replace('\'', '"')).toArray());
        String signature = Base64.getEncoder().encodeToString(Hmac.sha1("secret-of-alice", policy));
        String form = "--b\r\nContent-Disposition: form-data; name=%s\r\n\r\n%s\r\n"
                .repeat(5)
                .formatted(
                        "key", "k", "AWSAccessKeyId", "alice", "policy", policy, "signature", signature, "file", "x");
        return s3.sendAs("", "POST", path, form + "--b--", "content-type", "multipart/form-data; boundary=b")
                .status();
    }
}
