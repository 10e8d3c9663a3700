package io.spirula.rgw.s3.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.http.message.Headers;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.xml.XmlElement;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checksums of "hello" and "world", which are the parts of an object. */
class ObjectChecksumsTest {
    private static final String HELLO = "NhCmhg==";
    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void createBucket() {
        s3.send("PUT", "/bucket");
    }

    private String upload(String... headers) {
        return s3.send("POST", "/bucket/a?uploads", headers)
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
    }

    private Answer complete(String id, String body, String... headers) {
        Answer part = s3.sendAs("alice", "PUT", "/bucket/a?partNumber=1&uploadId=" + id, body);
        assertThat(part.status()).isEqualTo(200);
        return s3.sendAs(
                "alice",
                "POST",
                "/bucket/a?uploadId=" + id,
                "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"
                        + part.headers().get("etag") + "</ETag></Part></CompleteMultipartUpload>",
                headers);
    }

    @Test
    void checksumsAreReturnedOnlyIfTheClientAsks() {
        Answer stored = s3.sendAs("alice", "PUT", "/bucket/a", "hello", "x-amz-checksum-crc32", HELLO);
        assertThat(stored.headers().get("x-amz-checksum-crc32")).isEqualTo(HELLO);
        assertThat(s3.send("GET", "/bucket/a").headers().has("x-amz-checksum-crc32"))
                .isFalse();
        Answer read = s3.send("GET", "/bucket/a", "x-amz-checksum-mode", "ENABLED");
        assertThat(read.headers().get("x-amz-checksum-crc32")).isEqualTo(HELLO);
        Answer range = s3.send("GET", "/bucket/a", "x-amz-checksum-mode", "ENABLED", "range", "bytes=0-1");
        assertThat(range.headers().has("x-amz-checksum-crc32")).isFalse();
    }

    @Test
    void anUploadOfPartsComputesTheChecksumThatItWasCreatedWith() {
        String[] algorithm = {"x-amz-checksum-algorithm", "CRC32", "x-amz-checksum-type", "FULL_OBJECT"};
        Answer wrong = complete(upload(algorithm), "hello", "x-amz-checksum-crc32", "AAAAAA==");
        assertThat(wrong.code()).isEqualTo("BadDigest");
        Answer right = complete(upload(algorithm), "hello", "x-amz-checksum-crc32", HELLO);
        assertThat(right.xml("CompleteMultipartUploadResult").required("ChecksumCRC32"))
                .isEqualTo(HELLO);
        Answer part = s3.send("GET", "/bucket/a?partNumber=1", "x-amz-checksum-mode", "ENABLED");
        assertThat(part.status()).isEqualTo(206);
        assertThat(part.headers().get("x-amz-checksum-crc32")).isEqualTo(HELLO);
        assertThat(part.headers().get("x-amz-mp-parts-count")).isEqualTo("1");
        assertThat(s3.send("GET", "/bucket/a?partNumber=2").code()).isEqualTo("InvalidPart");
    }

    @Test
    void aCopyHasTheChecksumThatTheRequestNames() {
        s3.sendAs("alice", "PUT", "/bucket/a", "hello", "x-amz-checksum-crc32", HELLO);

        XmlElement same =
                s3.send("PUT", "/bucket/b", "x-amz-copy-source", "bucket/a").xml("CopyObjectResult");
        assertThat(same.value("ChecksumCRC32")).isEqualTo(HELLO);

        Answer other = s3.send("PUT", "/bucket/b", "x-amz-copy-source", "bucket/a", "x-amz-checksum-algorithm", "SHA1");
        assertThat(other.xml("CopyObjectResult").value("ChecksumSHA1")).isEqualTo("qvTGHdzF6KLavt4PO0gs2a6pQ00=");
        Answer read = s3.send("GET", "/bucket/b", "x-amz-checksum-mode", "ENABLED");
        assertThat(read.headers().get("x-amz-checksum-sha1")).isEqualTo("qvTGHdzF6KLavt4PO0gs2a6pQ00=");
        assertThat(read.headers().has("x-amz-checksum-crc32")).isFalse();
    }

    @Test
    void attributesDescribeAnObjectAndItsParts() {
        complete(upload("x-amz-checksum-algorithm", "CRC32", "x-amz-checksum-type", "COMPOSITE"), "hello");
        XmlElement all = s3.send(
                        "GET",
                        "/bucket/a?attributes",
                        "x-amz-object-attributes",
                        "ETag,Checksum,ObjectParts,StorageClass,ObjectSize")
                .xml("GetObjectAttributesResponse");
        assertThat(all.required("ETag")).endsWith("-1").doesNotContain("\"");
        assertThat(all.required("ObjectSize")).isEqualTo("5");
        assertThat(all.required("StorageClass")).isEqualTo("STANDARD");
        assertThat(all.all("Checksum").getFirst().required("ChecksumCRC32")).endsWith("-1");
        XmlElement parts = all.all("ObjectParts").getFirst();
        assertThat(parts.required("PartsCount")).isEqualTo("1");
        assertThat(parts.all("Part").getFirst().required("ChecksumCRC32")).isEqualTo(HELLO);

        Answer size = s3.send("GET", "/bucket/a?attributes", "x-amz-object-attributes", "ObjectSize");
        assertThat(size.body()).contains("<ObjectSize>5</ObjectSize>").doesNotContain("ETag");
        assertThat(s3.send("GET", "/bucket/a?attributes", "x-amz-object-attributes", "Colour")
                        .code())
                .isEqualTo("InvalidArgument");
    }

    @Test
    void aCopiedPartAndTheListsOfItsUploadTellTheChecksum() {
        s3.sendAs("alice", "PUT", "/bucket/source", "hello");
        String id = upload("x-amz-checksum-algorithm", "CRC32", "x-amz-checksum-type", "COMPOSITE");

        Answer part = s3.send("PUT", "/bucket/a?partNumber=1&uploadId=" + id, "x-amz-copy-source", "bucket/source");

        assertThat(part.xml("CopyPartResult").value("ChecksumCRC32")).isEqualTo(HELLO);
        String kind = "<ChecksumAlgorithm>CRC32</ChecksumAlgorithm><ChecksumType>COMPOSITE</ChecksumType>";
        assertThat(s3.send("GET", "/bucket/a?uploadId=" + id).body()).contains(kind);
        assertThat(s3.send("GET", "/bucket?uploads").body()).contains(kind);
    }

    @ParameterizedTest
    @CsvSource({"'', 200", "-1, 200", "-2, 400"})
    void aChecksumOfPartsMayLackTheirNumber(String suffix, int status) {
        String ofParts = "a0+JpU4tJ+zX6NoFtKuP2dHYsRk=";

        assertThat(complete(
                                upload("x-amz-checksum-algorithm", "SHA1"),
                                "hello",
                                "x-amz-checksum-sha1",
                                ofParts + suffix)
                        .status())
                .isEqualTo(status);
    }

    @Test
    void aCopyOfPartsHasTheChecksumOfItsBytes() {
        complete(upload("x-amz-checksum-algorithm", "CRC32", "x-amz-checksum-type", "COMPOSITE"), "hello");

        XmlElement copy =
                s3.send("PUT", "/bucket/b", "x-amz-copy-source", "bucket/a").xml("CopyObjectResult");

        assertThat(copy.value("ChecksumCRC32")).isEqualTo(HELLO);
        assertThat(copy.value("ChecksumType")).isEqualTo("FULL_OBJECT");
    }

    @Test
    void anObjectGetsTheChecksumThatItsUrlNamesUnlessItComesWithOne() {
        s3.sendAs("alice", "PUT", "/bucket/a?x-amz-sdk-checksum-algorithm=CRC32", "abc");
        s3.sendAs(
                "alice",
                "PUT",
                "/bucket/b?x-amz-sdk-checksum-algorithm=SHA1",
                "abc",
                "x-amz-checksum-crc32",
                "NSRBwg==");
        for (String path : List.of("/bucket/a", "/bucket/b")) {
            Headers headers =
                    s3.send("HEAD", path, "x-amz-checksum-mode", "ENABLED").headers();
            assertThat(headers.get("x-amz-checksum-crc32")).isEqualTo("NSRBwg==");
            assertThat(headers.get("x-amz-checksum-sha1")).isNull();
        }
    }
}
