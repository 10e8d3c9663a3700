package io.spirula.rgw.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.Request;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The examples of Amazon's documentation, of 2007, and requests that botocore signed, of 2026. */
class SignatureV2Test {
    private final Authenticator in2026 = Requests.at("2026-05-04T03:02:31Z");

    private static Request signed(String target, String date, String signature) {
        return Requests.of(
                "GET",
                target,
                ByteSource.EMPTY,
                "date: " + date,
                "authorization: AWS AKIAIOSFODNN7EXAMPLE:" + signature);
    }

    private String error(Request request) {
        return String.valueOf(Requests.error(() -> Requests.get(in2026.authenticate(request, null))));
    }

    @ParameterizedTest
    @CsvSource({
        "/photos/puppy.jpg, '27 Mar 2007 19:36:42 +0000', bWq2s1WEIj+Ydj0vQ697zp+IXMU=",
        "/?prefix=photos&max-keys=50&marker=puppy, '27 Mar 2007 19:42:41 +0000', htDYFYduRNen8P9ZfE/s9SuKy0U=",
        "/?acl, '27 Mar 2007 19:44:46 +0000', c2WLPFtWHVgbEmeEG93a4cG37dM=",
    })
    void theBucketOfTheHostIsSigned(String target, String date, String signature) {
        Request request = signed(target, "Tue, " + date, signature);
        Authenticator authenticator = Requests.at("2007-03-27T19:40:00Z");
        AuthenticatedRequest sender = Requests.get(authenticator.authenticate(request, "johnsmith"));
        assertThat(sender.user()).isEqualTo("example");
        assertThat(sender.type()).isEqualTo(AuthType.HEADER_V2);
        assertThat(Requests.error(() -> Requests.get(authenticator.authenticate(request, "other"))))
                .isEqualTo("SignatureDoesNotMatch");
    }

    @ParameterizedTest
    @CsvSource({
        "/b/a/../b, R+/Y+KtIHCGnjd91/BvUJm1QeSU=",
        "/b/x//y, SQJwRuSmqpC99z9NpZCbDllSU5w=",
        "/b/./, eJarhrSGCNHUbnK/Qk0oVPt+LK8=",
        "/b/%2B, RAeRF9JpuXBiUHRGgRVGijv+nEA=",
        "/b/%252F, BT0Krmp7SEnqKwKXmUg5Fp2ZaSY=",
        "/b/a%252Fb, IQ/AYPz6YelGfDMjk8Gk6DtsQmU=",
        "/b/a%20b, bpUXISCrH8RmKaM1gDl9PT5v79g=",
        "/b/%C3%BC, Auie1mo96D45Y2tFaOV6rIiJ0uE=",
        "/b/~%2A%27%28%29%21, hwCgpTKGKW4sGifVNqUdxiZ4Bw8=",
        "/b/%F0%9F%98%80, jljU6U5NMIq8qg1KUTulWj09/gQ=",
        "/b/%3Facl, aGQtt9Hp9Lp+dQgzevKuSM3gDpA=",
        "/b/a%09b, xfbR986wdhjMn2Afl6cw1MX5g1U=",
        "/b///, 0PR4tWajefTeF3NHjdUlXAraHlg=",
        "/b/?a-b=1&a=2&a.b=3, Y4XxUDdnkH0pcHP14n3kuBkzQ8U=",
        "/b/?k=2&k=10&k=, Y4XxUDdnkH0pcHP14n3kuBkzQ8U=",
        "/b/?acl, 3iARoIy6MScbfLMLKeesR2i6J2A=",
        "/b/?prefix=a%20b%2B%2F%C3%BC&delimiter=%2F, Y4XxUDdnkH0pcHP14n3kuBkzQ8U=",
        "/b/?x=~&x=%7B&X=1, Y4XxUDdnkH0pcHP14n3kuBkzQ8U=",
    })
    void pathsAreSignedAsTheyWereSentAndSubresourcesDecoded(String target, String signature) {
        assertThat(error(signed(target, "Mon, 04 May 2026 03:02:01 GMT", signature)))
                .isEqualTo("null");
        assertThat(error(signed(target + "&versions", "Mon, 04 May 2026 03:02:01 GMT", signature)))
                .isEqualTo("SignatureDoesNotMatch");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "HAHAHA | Mon, 04 May 2026 03:02:01 GMT | InvalidArgument",
                "A: | Mon, 04 May 2026 03:02:01 GMT | InvalidArgument",
                "A:b | Mon, 04 May 2026 03:02:01 GMT | InvalidAccessKeyId",
                "A:b | Mon, 04 May 2026 03:02:01 +0100 | RequestTimeTooSkewed",
                "A:b | Tue, 07 Jul 2010 21:53:04 GMT | RequestTimeTooSkewed",
                "A:b | Tue, 07 Jul 9999 21:53:04 GMT | RequestTimeTooSkewed",
                "A:b | Tue, 07 Jul 1950 21:53:04 GMT | AccessDenied",
                "A:b | Bad Date | AccessDenied",
                "A:b | '' | AccessDenied",
            })
    void malformedHeadersAreRefused(String credentials, String date, String error) {
        Request request = Requests.of(
                "GET", "/b/k", ByteSource.EMPTY, "authorization: AWS " + credentials, "x-amz-date: " + date);
        assertThat(error(request)).isEqualTo(error);
    }

    @Test
    void aPresignedUrlIsValidUntilItExpires() {
        Request request = Requests.of(
                "GET",
                "/b/k?versionId=v%2B1&AWSAccessKeyId=AKIAIOSFODNN7EXAMPLE&Signature=gnmZHQNcWSTdgzUXXnGUP%2FbJ2r8%3D"
                        + "&Expires=1777863781",
                ByteSource.EMPTY);
        assertThat(Requests.get(in2026.authenticate(request, null)).type()).isEqualTo(AuthType.QUERY_V2);
        assertThat(Requests.error(
                        () -> Requests.get(Requests.at("2026-05-04T03:03:01Z").authenticate(request, null))))
                .isEqualTo("AccessDenied");
    }

    @Test
    void headersInAUrlCountAsIfTheyHadBeenSent() {
        Request request = Requests.of(
                "PUT",
                "/b/k?AWSAccessKeyId=AKIAIOSFODNN7EXAMPLE&Signature=QhPIH8hs6Ez61Ve1hqgMUCPNXsY%3D&x-amz-acl=private"
                        + "&content-type=text%2Fplain&Expires=1777863781",
                ByteSource.of(Bytes.of("data")));
        AuthenticatedRequest sender = Requests.get(in2026.authenticate(request, null));
        assertThat(sender.request().headers().get("x-amz-acl")).isEqualTo("private");
        assertThat(sender.request().headers().get("content-type")).isEqualTo("text/plain");
        request.headers().set("content-type", "text/html");
        assertThat(error(request)).isEqualTo("SignatureDoesNotMatch");
        request.headers().set("content-type", "text/plain");
        assertThat(error(request)).isEqualTo("null");
        request.headers().add("x-amz-acl", "public-read");
        assertThat(error(request)).isEqualTo("SignatureDoesNotMatch");
    }

    @Test
    void temporaryKeysNeedTheirToken() {
        Request request = signed("/b/k", "Mon, 04 May 2026 03:02:01 GMT", "");
        request.headers().set("authorization", "AWS TEMPORARY:2wsRGe0BOR3iTFnwJKjsnwOcH+U=");
        assertThat(error(request)).isEqualTo("InvalidToken");
        request.headers().set("x-amz-security-token", "token/+=");
        assertThat(error(request)).isEqualTo("null");
    }

    /** Returns a URL's request whose signature covers the headers in {@code signed}, and nothing of the query. */
    private static Request presigned(String signed, String query, String... headers) {
        String signature = Base64.getEncoder()
                .encodeToString(Hmac.sha1(Requests.SECRET, "PUT\n\n\n1777863781\n" + signed + "/b/k"));
        return Requests.of(
                "PUT",
                "/b/k?AWSAccessKeyId=" + Requests.ACCESS_KEY + "&Expires=1777863781&Signature="
                        + UriEncoding.encode(signature) + query,
                ByteSource.EMPTY,
                headers);
    }

    @ParameterizedTest
    @ValueSource(strings = {"&acl", "&%61cl", "&version%49d=1", "&retention", "&legal-hold"})
    void aUrlIsGoodForOneOperation(String added) {
        assertThat(error(presigned("", "", "content-type: image/png"))).isEqualTo("null");
        assertThat(error(presigned("", added))).isEqualTo("SignatureDoesNotMatch");
    }

    @Test
    void aHeaderMustSignNewerSubresources() {
        assertThat(error(signed(
                        "/b/?publicAccessBlock", "Mon, 04 May 2026 03:02:01 GMT", "Y4XxUDdnkH0pcHP14n3kuBkzQ8U=")))
                .isEqualTo("SignatureDoesNotMatch");
    }

    @ParameterizedTest
    @CsvSource({
        "x-amz-checksum-crc32, AAAAAA==, AAAAAA%3D%3D, ''",
        "x-amz-checksum-crc32, NhCmhg==, NhCmhg%3D%3D, NhCmhg==",
        "x-amz-meta-m, \u00c3\u00a4, %C3%A4, \u00c3\u00a4"
    })
    void aUrlsHeadersCountExceptForTheChecksumOfNothing(String name, String value, String encoded, String kept) {
        Request request = presigned(name + ":" + value + "\n", "&" + name + "=" + encoded);
        assertThat(Requests.get(in2026.authenticate(request, null))
                        .request()
                        .headers()
                        .get(name, ""))
                .isEqualTo(kept);
    }
}
