package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.s3.S3Fixture.Answer;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MultipartTest {
    private static final String CRC32 = "x-amz-checksum-crc32";
    private static final String OF_HELLO = "NhCmhg==";

    private final S3Fixture s3 = new S3Fixture();
    private final StringBuilder parts = new StringBuilder();
    private String upload = "";

    @BeforeEach
    void createBucket() {
        s3.send("PUT", "/bucket");
    }

    private void start(String... headers) {
        upload = "/bucket/a?uploadId="
                + s3.send("POST", "/bucket/a?uploads", headers)
                        .xml("InitiateMultipartUploadResult")
                        .required("UploadId");
    }

    private void part(int number, String body, String... headers) {
        String etag = s3.sendAs("alice", "PUT", upload + "&partNumber=" + number, body, headers)
                .headers()
                .get("etag");
        parts.append("<Part><PartNumber>" + number + "</PartNumber><ETag>" + etag + "</ETag></Part>");
    }

    private Answer complete(String... headers) {
        return s3.sendAs(
                "alice", "POST", upload, "<CompleteMultipartUpload>" + parts + "</CompleteMultipartUpload>", headers);
    }

    /** Amazon S3 answers so for about a day, and Hadoop's contract test of multipart uploads relies on it. */
    @Test
    void anUploadThatHasEndedCanBeAbortedAgain() {
        start();
        assertThat(List.of(s3.send("DELETE", upload), s3.send("DELETE", upload)))
                .extracting(Answer::status)
                .containsOnly(204);
        assertThat(s3.send("GET", upload).code()).isEqualTo("NoSuchUpload");
        start();
        part(1, "hello");
        complete();
        assertThat(s3.send("DELETE", upload).status()).isEqualTo(204);
        assertThat(s3.send("GET", "/bucket/a").body()).isEqualTo("hello");
        assertThat(s3.sendAs("bob", "DELETE", upload, "").status()).isEqualTo(403);
    }

    @Test
    void anUploadThatAKeyNeverHadCannotBeAborted() {
        start();
        s3.send("PUT", "/other");
        for (String wrong : List.of(
                upload.replace("/a?", "/b?"),
                upload.replace("/bucket/", "/other/"),
                upload + "0",
                "/bucket/a?uploadId=" + "0".repeat(32),
                "/bucket/a?uploadId=1")) {
            assertThat(s3.send("DELETE", wrong).code()).as(wrong).isEqualTo("NoSuchUpload");
        }
    }

    @Test
    void anEmptyLastPartIsReadAsEmpty() {
        start();
        part(1, "a".repeat(5 << 20));
        part(2, "");
        complete();
        Answer last = s3.send("GET", "/bucket/a?partNumber=2");
        assertThat(last.status()).isEqualTo(206);
        assertThat(last.body().length()).isZero();
    }

    @Test
    void aChecksumThatOnlyTheLastRequestNamesIsVerifiedOrRefused() {
        start();
        part(1, "hello", CRC32, OF_HELLO);
        assertThat(complete(CRC32, "AAAAAA==").code()).isEqualTo("BadDigest");
        assertThat(complete("x-amz-checksum-crc32c", "AAAAAA==").code()).isEqualTo("InvalidRequest");
        assertThat(complete(CRC32, OF_HELLO).body()).contains(OF_HELLO, "FULL_OBJECT");
    }

    @Test
    void theLastRequestMustAgreeWithTheUploadsChecksum() {
        start("x-amz-checksum-algorithm", "CRC32");
        part(1, "hello");
        assertThat(complete("x-amz-checksum-type", "FULL_OBJECT").code()).isEqualTo("BadDigest");
        assertThat(complete("x-amz-checksum-crc32c", "AAAAAA==").code()).isEqualTo("InvalidRequest");
        String composite = Base64.getEncoder()
                .encodeToString(ChecksumAlgorithm.CRC32
                        .of(ChecksumAlgorithm.CRC32.of(Bytes.of("hello")))
                        .toArray());
        assertThat(complete(CRC32, composite).body()).contains(composite + "-1");
    }

    @Test
    void aPartsChecksumThatWasNeverComputedIsRefused() {
        start();
        part(1, "hello");
        parts.insert("<Part>".length(), "<ChecksumCRC32>AAAAAA==</ChecksumCRC32>");
        assertThat(complete().code()).isEqualTo("InvalidPart");
    }

    @Test
    void copiesAndListsShowTheChecksums() {
        s3.sendAs("alice", "PUT", "/bucket/source", "hello");
        start("x-amz-checksum-algorithm", "CRC32");
        assertThat(s3.send("PUT", upload + "&partNumber=1", "x-amz-copy-source", "bucket/source")
                        .xml("CopyPartResult")
                        .value("ChecksumCRC32"))
                .isEqualTo(OF_HELLO);
        for (String list : List.of(upload, "/bucket?uploads")) {
            assertThat(s3.send("GET", list).body()).contains("<ChecksumAlgorithm>CRC32<", "<ChecksumType>COMPOSITE<");
        }
    }

    @Test
    void aRepeatedCompletionSucceedsIfTheFirstEndsMeanwhile() {
        start();
        part(1, "hello");
        s3.slow.beforeScan = _ -> {
            s3.slow.beforeScan = _ -> {};
            assertThat(complete().status()).isEqualTo(200);
        };
        assertThat(complete().body()).contains("<CompleteMultipartUploadResult");
    }
}
