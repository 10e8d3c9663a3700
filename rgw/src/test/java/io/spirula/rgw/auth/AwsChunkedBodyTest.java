package io.spirula.rgw.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.Request;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AwsChunkedBodyTest {
    private static final String DATA = "a".repeat(66560);

    private static Request example(String mode, String signed, String signature, ByteSource body) {
        return Requests.of(
                "PUT",
                "/examplebucket/chunkObject.txt",
                body,
                "host: s3.amazonaws.com",
                "x-amz-date: 20130524T000000Z",
                "x-amz-storage-class: REDUCED_REDUNDANCY",
                "content-encoding: aws-chunked",
                "content-length: 66824",
                "x-amz-decoded-content-length: 66560",
                "x-amz-content-sha256: " + mode,
                "authorization: AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request,"
                        + "SignedHeaders=" + signed + ",Signature=" + signature);
    }

    private static AuthenticatedRequest signedChunks(ByteSource body) {
        return Requests.get(Requests.at("2013-05-24T00:00:00Z")
                .authenticate(
                        example(
                                "STREAMING-AWS4-HMAC-SHA256-PAYLOAD",
                                "content-encoding;content-length;host;x-amz-content-sha256;x-amz-date;"
                                        + "x-amz-decoded-content-length;x-amz-storage-class",
                                "4f232c4386841ef735655705268965c44a0e4690baa4adea153f7db9fa80a0a9",
                                body),
                        null));
    }

    private static AuthenticatedRequest signedTrailer(ByteSource body) {
        Request request = example(
                "STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER",
                "content-encoding;host;x-amz-content-sha256;x-amz-date;x-amz-decoded-content-length;"
                        + "x-amz-storage-class;x-amz-trailer",
                "106e2a8a18243abcf37539882f36619c00e2dfc72633413f02d3b74544bfeb8e",
                body);
        request.headers().add("x-amz-trailer", "x-amz-checksum-crc32c");
        return Requests.get(Requests.at("2013-05-24T00:00:00Z").authenticate(request, null));
    }

    private static Bytes chunks(String first, String second, String last) {
        return Bytes.of("10000;chunk-signature=" + first + "\r\n" + DATA.substring(0, 65536) + "\r\n"
                + "400;chunk-signature=" + second + "\r\n" + DATA.substring(65536) + "\r\n"
                + "0;chunk-signature=" + last + "\r\n");
    }

    private static final Bytes SIGNED = Bytes.concat(List.of(
            chunks(
                    "ad80c730a21e5b8d04586a2213dd63b9a0e99e0e2307b0ade35a65485a288648",
                    "0055627c9e194cb4542bae2aa5492e3c1575bbb81b612b7d234b86a503ef5497",
                    "b6c6ea8a5354eaf15b3cb7646744f4275b71ea724fed81ceb9323e279d449df9"),
            Bytes.of("\r\n")));
    private static final Bytes WITH_TRAILER = Bytes.concat(List.of(
            chunks(
                    "b474d8862b1487a5145d686f57f013e54db672cee1c953b3010fb58501ef5aa2",
                    "1c1344b170168f8e65b41376b44b20fe354e373826ccbbe2c1d40a8cae51e5c7",
                    "2ca2aba2005185cf7159c6277faf83795951dd77a3a99e6e65d5c9f85863f992"),
            Bytes.of("x-amz-checksum-crc32c:sOO8/Q==\r\nx-amz-trailer-signature:"
                    + "d81f82fc3505edab99d459891051a732e8730629a2e4a59689829ca17fe2e435\r\n\r\n")));

    @Test
    void amazonsExamplesAreDecodedWhereverTheirPiecesEnd() {
        Random random = new Random(1);
        for (int i = 0; i < 50; i++) {
            int[] ends = random.ints(i, 0, SIGNED.size()).sorted().toArray();
            AuthenticatedRequest plain = signedChunks(Requests.pieces(SIGNED, ends));
            assertThat(Requests.readAll(plain.request().body())).isEqualTo(Bytes.of(DATA));
            assertThat(plain.length()).isEqualTo(66560);
            assertThat(plain.request().headers().has("content-encoding")).isFalse();
            AuthenticatedRequest trailed = signedTrailer(Requests.pieces(WITH_TRAILER, ends));
            assertThat(Requests.readAll(trailed.request().body())).isEqualTo(Bytes.of(DATA));
            assertThat(trailed.trailer().get("x-amz-checksum-crc32c")).isEqualTo("sOO8/Q==");
        }
    }

    private static AuthenticatedRequest unsigned(ByteSource body, String... headers) {
        Request request = Requests.of(
                "PUT",
                "/b/k",
                body,
                "transfer-encoding: chunked",
                "x-amz-content-sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER");
        for (String header : headers) {
            int colon = header.indexOf(':');
            request.headers().add(header.substring(0, colon), header.substring(colon + 1));
        }
        return Requests.get(Requests.at("2026-01-01T00:00:00Z").authenticate(request, null));
    }

    @Test
    void aBodyMayBreakAtEveryPosition() {
        Bytes body = Bytes.of("5\r\nhello\r\n00b\r\n\r\n0\r\n world\r\n0\r\nX-Amz-Checksum-CRC32: sP8MEw==\r\n\r\n");
        for (int first = 0; first < body.size(); first++) {
            for (int second = first; second < body.size(); second++) {
                AuthenticatedRequest request = unsigned(
                        Requests.pieces(body, first, second),
                        "x-amz-trailer:x-amz-checksum-crc32",
                        "x-amz-decoded-content-length:16");
                ByteSource decoded = request.request().body();
                assertThat(Requests.readAll(decoded)).isEqualTo(Bytes.of("hello\r\n0\r\n world"));
                assertThat(Requests.get(decoded.next())).isEqualTo(Bytes.EMPTY);
                assertThat(request.trailer().get("x-amz-checksum-crc32")).isEqualTo("sP8MEw==");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0~~ | ''",
                "0~ | ''",
                "0 | ''",
                "3~abc~0~~ | abc",
                "3~abc~0~~~ | abc",
                "3;x=y~abc~0~~ | abc",
            })
    void allFormsThatClientsSendAreDecoded(String body, String decoded) {
        assertThat(Requests.readAll(unsigned(ByteSource.of(Bytes.of(body.replace("~", "\r\n"))))
                        .request()
                        .body()))
                .isEqualTo(Bytes.of(decoded));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | IncompleteBody",
                "~ | IncompleteBody",
                "x~ | IncompleteBody",
                "-1~ | IncompleteBody",
                "3~ab | IncompleteBody",
                "3~abc | IncompleteBody",
                "3~abc~ | IncompleteBody",
                "3~abcd~0~~ | IncompleteBody",
                "2~ab~0~~ | IncompleteBody",
                "4~abcd~0~~ | IncompleteBody",
                "ffffffffffff~abc | IncompleteBody",
                "fffffffffffff~abc | IncompleteBody",
                "3~abc~0~~ | MalformedTrailerError",
                "3~abc~0~x-amz-checksum-crc32~~ | MalformedTrailerError",
                "3~abc~0~x-amz-checksum-sha1:1~~ | MalformedTrailerError",
                "3~abc~0~x-amz-checksum-crc32:1~x-amz-checksum-crc32:1~~ | MalformedTrailerError",
                "3~abc~0~x-amz-checksum-crc32:1~x-amz-trailer-signature:1~~ | MalformedTrailerError",
            })
    void malformedBodiesFailAndStayFailed(String body, String error) {
        ByteSource decoded = unsigned(
                        ByteSource.of(Bytes.of(body.replace("~", "\r\n"))),
                        "x-amz-trailer:x-amz-checksum-crc32",
                        "x-amz-decoded-content-length:3")
                .request()
                .body();
        assertThat(Requests.error(() -> Requests.readAll(decoded))).isEqualTo(error);
        assertThat(Requests.error(() -> Requests.get(decoded.next()))).isEqualTo(error);
    }

    @Test
    void longHeadersAndTrailersAreNotKept() {
        AtomicLong taken = new AtomicLong();
        ByteSource endless = () -> {
            taken.addAndGet(100);
            return CompletableFuture.completedFuture(Bytes.of("0".repeat(100)));
        };
        assertThat(Requests.error(
                        () -> Requests.readAll(unsigned(endless).request().body())))
                .isEqualTo("IncompleteBody");
        assertThat(taken.get()).isLessThan(1000);
        Bytes emptyLines = Bytes.of("0\r\n" + "\r\n".repeat(100));
        assertThat(Requests.error(() -> Requests.readAll(
                        unsigned(ByteSource.of(emptyLines)).request().body())))
                .isEqualTo("MalformedTrailerError");
    }

    @Test
    void aChangedByteOrSignatureBreaksTheChain() {
        String text = WITH_TRAILER.utf8();
        for (String changed : List.of(
                text.replaceFirst("aa", "ab"),
                text.replace(";chunk-signature=1c", ";chunk-signature=1d"),
                text.replace(";chunk-signature=2ca", ";chunk-signature=2cb"),
                text.replaceFirst(";chunk-signature=[0-9a-f]+", ""),
                text.replace("sOO8/Q==", "sOO8/R=="),
                text.replace("x-amz-trailer-signature:d8", "x-amz-trailer-signature:d9"))) {
            assertThat(changed).isNotEqualTo(text);
            assertThat(Requests.error(() -> Requests.readAll(signedTrailer(ByteSource.of(Bytes.of(changed)))
                            .request()
                            .body())))
                    .isEqualTo("SignatureDoesNotMatch");
        }
        String unsignedTrailer = text.replaceFirst("x-amz-trailer-signature:[0-9a-f]+\r\n", "");
        assertThat(Requests.error(() -> Requests.readAll(signedTrailer(ByteSource.of(Bytes.of(unsignedTrailer)))
                        .request()
                        .body())))
                .isEqualTo("MalformedTrailerError");
    }

    @Test
    void onlySignedRequestsHaveSignedChunks() {
        Request request = Requests.of(
                "PUT", "/b/k", ByteSource.EMPTY, "x-amz-content-sha256: STREAMING-AWS4-HMAC-SHA256-PAYLOAD");
        assertThat(Requests.error(
                        () -> Requests.get(Requests.at("2026-01-01T00:00:00Z").authenticate(request, null))))
                .isEqualTo("InvalidArgument");
    }

    @Test
    void anonymousClientsSendChunksWithoutNamingThem() {
        Request request = Requests.of(
                "PUT",
                "/b/k",
                ByteSource.of(Bytes.of("3\r\nabc\r\n0\r\n\r\n")),
                "content-encoding: gzip, aws-chunked",
                "x-amz-decoded-content-length: 3");
        AuthenticatedRequest sender =
                Requests.get(Requests.at("2026-01-01T00:00:00Z").authenticate(request, null));
        assertThat(sender.user()).isNull();
        assertThat(Requests.readAll(sender.request().body())).isEqualTo(Bytes.of("abc"));
        assertThat(sender.request().headers().get("content-encoding")).isEqualTo("gzip");
    }
}
