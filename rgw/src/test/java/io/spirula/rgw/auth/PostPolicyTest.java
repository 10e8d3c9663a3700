package io.spirula.rgw.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.Request;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PostPolicyTest {
    /** The start of the policies that botocore signed; the one of version 4 has conditions for the signature. */
    private static final String POLICY =
            "{\"expiration\": \"2026-05-04T04:00:00Z\", \"conditions\": [{\"bucket\": \"b\"}, "
                    + "[\"starts-with\", \"$key\", \"up/\"], {\"acl\": \"private\"}, [\"content-length-range\", 2, 5]";

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static FormUpload signedV4(String file) {
        String credential = "AKIAIOSFODNN7EXAMPLE/20260504/nowhere-1/s3/aws4_request";
        Headers fields = new Headers()
                .add("key", "up/a")
                .add("acl", "private")
                .add("x-amz-algorithm", "AWS4-HMAC-SHA256")
                .add("x-amz-credential", credential)
                .add("x-amz-date", "20260504T030201Z")
                .add(
                        "policy",
                        base64(POLICY + ", {\"x-amz-algorithm\": \"AWS4-HMAC-SHA256\"}, {\"x-amz-credential\": \""
                                + credential + "\"}, {\"x-amz-date\": \"20260504T030201Z\"}]}"))
                .add("x-amz-signature", "5b5bc6c0f430e16e7929964f366bae4aee6d0d04a5516cbbc5c23aa743cdbfdd");
        return new FormUpload(fields, ByteSource.of(Bytes.of(file)));
    }

    private static FormUpload signedV2() {
        Headers fields = new Headers()
                .add("key", "up/a")
                .add("acl", "private")
                .add("AWSAccessKeyId", Requests.ACCESS_KEY)
                .add("policy", base64(POLICY + "]}"))
                .add("signature", "Lb/IH9fBBqpBzeWWQg2pBLcdq1k=");
        return new FormUpload(fields, ByteSource.of(Bytes.of("data")));
    }

    private static AuthenticatedRequest send(FormUpload form, String bucket) {
        Request request = Requests.of("POST", "/" + bucket, ByteSource.EMPTY, "content-type: multipart/form-data");
        return Requests.get(Requests.at("2026-05-04T03:30:00Z").authenticate(request, form, bucket));
    }

    @Test
    void aPolicyInAnUnknownEncodingIsInvalid() {
        assertThat(Requests.error(() -> PostPolicy.parse(base64("\0\0{\0")))).isEqualTo("InvalidPolicyDocument");
    }

    @Test
    void signedFormsAreLikePuts() {
        AuthenticatedRequest sender = send(signedV4("data"), "b");
        assertThat(sender.user()).isEqualTo("example");
        assertThat(sender.type()).isEqualTo(AuthType.FORM_V4);
        assertThat(sender.request().headers().get("acl")).isEqualTo("private");
        assertThat(Requests.readAll(sender.request().body())).isEqualTo(Bytes.of("data"));
        assertThat(send(signedV2(), "b").type()).isEqualTo(AuthType.FORM_V2);
    }

    @Test
    void theFileHasTheSizeThatThePolicyAllows() {
        assertThat(Requests.error(() ->
                        Requests.readAll(send(signedV4("1"), "b").request().body())))
                .isEqualTo("EntityTooSmall");
        assertThat(Requests.error(() ->
                        Requests.readAll(send(signedV4("123456"), "b").request().body())))
                .isEqualTo("EntityTooLarge");
    }

    @ParameterizedTest
    @CsvSource({
        "x-ignore-me, 1, null",
        "x-amz-checksum-crc32, 1, null",
        "key, other, AccessDenied",
        "acl, public-read, AccessDenied",
        "x-amz-meta-a, 1, AccessDenied",
        "signature, x, SignatureDoesNotMatch",
        "AWSAccessKeyId, x, InvalidAccessKeyId",
        "x-amz-security-token, x, InvalidToken",
        "x-amz-signature, x, InvalidArgument",
        "policy, x, SignatureDoesNotMatch",
    })
    void aFormIsWhatItsPolicyAllows(String field, String value, String error) {
        FormUpload form = signedV2();
        form.fields().set(field, value);
        assertThat(String.valueOf(Requests.error(() -> send(form, "b")))).isEqualTo(error);
    }

    @Test
    void aFormIsForOneBucketAndNeedsASignature() {
        assertThat(Requests.error(() -> send(signedV2(), "c"))).isEqualTo("AccessDenied");
        FormUpload form = signedV2();
        form.fields().remove("signature");
        assertThat(Requests.error(() -> send(form, "b"))).isEqualTo("InvalidArgument");
        form.fields().remove("policy");
        assertThat(send(form, "b").type()).isEqualTo(AuthType.ANONYMOUS);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{'expiration': '2026-05-04T04:00:00.000Z', 'conditions': [{'bucket': 'b'}, ['Eq', '$KEY', '\\$k']]} | null",
                "{'expiration': '2026-05-04T04:00:00Z', 'conditions': [{'bucket': 'b'}]} | AccessDenied",
                "{'expiration': '2026-05-04T04:00:00Z', 'conditions': [{'key': '$k'}]} | AccessDenied",
                "{'expiration': '2026-05-04T03:00:00Z', 'conditions': [{'bucket': 'b'}, {'key': '$k'}]} | AccessDenied",
                "{'expiration': '2026-05-04 04:00:00', 'conditions': []} | InvalidPolicyDocument",
                "{'EXPIRATION': '2026-05-04T04:00:00Z', 'conditions': []} | InvalidPolicyDocument",
                "{'expiration': '2026-05-04T04:00:00Z', 'CONDITIONS': []} | InvalidPolicyDocument",
                "{'expiration': '2026-05-04T04:00:00Z', 'conditions': [{}]} | InvalidPolicyDocument",
                "{'expiration': '2026-05-04T04:00:00Z', 'conditions': [{'a': 1}]} | InvalidPolicyDocument",
                "{'expiration': '2026-05-04T04:00:00Z', 'conditions': [['eq', 'key', 'k']]} | InvalidPolicyDocument",
                "{'expiration': '2026-05-04T04:00:00Z', 'conditions': [['ne', '$key', 'k']]} | InvalidPolicyDocument",
                "{'expiration': '2026-05-04T04:00:00Z', 'conditions': [['content-length-range', 0]]} | InvalidPolicyDocument",
                "{'expiration': '2026-05-04T04:00:00Z', 'conditions': [['content-length-range', -1, 0]]} | InvalidPolicyDocument",
                "{'expiration': | InvalidPolicyDocument",
                "'' | InvalidPolicyDocument",
                "[] | InvalidPolicyDocument",
            })
    void policies(String json, String error) {
        Headers fields = new Headers().add("key", "$k");
        assertThat(String.valueOf(Requests.error(() -> PostPolicy.parse(base64(json.replace('\'', '"')))
                        .check(fields, "b", Instant.parse("2026-05-04T03:30:00Z")))))
                .isEqualTo(error);
    }

    @Test
    void aFormHasOneKey() {
        FormUpload form = signedV2();
        form.fields().add("key", "up/b");

        assertThat(Requests.error(() -> send(form, "b"))).isEqualTo("AccessDenied");
    }

    @ParameterizedTest
    @CsvSource({
        "content-type, 'image/png, image/gif', true",
        "content-type, 'image/png,text/plain', false",
        "x-amz-meta-a, 'image/png,text/plain', true"
    })
    void eachContentTypeOfAListMustHaveThePrefix(String field, String value, boolean holds) {
        assertThat(new PostPolicy.Condition(field, "image/", true).holds(value)).isEqualTo(holds);
    }
}
