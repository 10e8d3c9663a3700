package io.spirula.rgw.s3.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EncryptionTest {
    private static final String SSE = "x-amz-server-side-encryption";
    private static final String KMS_KEY = "x-amz-server-side-encryption-aws-kms-key-id";
    private static final int MIB = 1 << 20;
    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void createBucket() {
        s3.secure = true;
        s3.send("PUT", "/bucket");
    }

    /** Returns the headers for a customer's key that consists of one character. */
    private static String[] customer(String prefix, char c) {
        Bytes key = Bytes.of(String.valueOf(c).repeat(32));
        Base64.Encoder base64 = Base64.getEncoder();
        return new String[] {
            prefix + "algorithm", "AES256",
            prefix + "key", base64.encodeToString(key.toArray()),
            prefix + "key-md5",
                    base64.encodeToString(ChecksumAlgorithm.MD5.of(key).toArray())
        };
    }

    private static String[] customer(char c) {
        return customer(CustomerKey.HEADERS, c);
    }

    private static String[] and(String[] first, String... second) {
        return Stream.concat(Arrays.stream(first), Arrays.stream(second)).toArray(String[]::new);
    }

    private Answer put(String key, String body, String... headers) {
        return s3.sendAs("alice", "PUT", "/bucket/" + key, body, headers);
    }

    @Test
    void onlyTheCustomersKeyReadsAnObject() {
        Answer stored = put("a", "hello", customer('k'));
        assertThat(stored.status()).isEqualTo(200);
        assertThat(stored.headers().get(CustomerKey.HEADERS + "algorithm")).isEqualTo("AES256");
        assertThat(s3.send("GET", "/bucket/a", customer('k')).body()).isEqualTo("hello");
        assertThat(s3.send("GET", "/bucket/a", and(customer('k'), "range", "bytes=1-2"))
                        .body())
                .isEqualTo("el");
        assertThat(s3.send("GET", "/bucket/a").code()).isEqualTo("InvalidRequest");
        assertThat(s3.send("HEAD", "/bucket/a").status()).isEqualTo(400);
        assertThat(s3.send("GET", "/bucket/a", customer('x')).code()).isEqualTo("InvalidRequest");
    }

    @Test
    void keysMustComeOverTls() {
        s3.secure = false;
        assertThat(put("a", "hello", customer('k')).code()).isEqualTo("InvalidRequest");
        assertThat(s3.send("GET", "/bucket/a").status()).isEqualTo(404);
    }

    @Test
    void partsAreReadAsOneObject() {
        String[] key = customer('k');
        String first = "first".repeat(MIB + 3);
        String id = s3.send("POST", "/bucket/a?uploads", key)
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        String target = "/bucket/a?uploadId=" + id;
        assertThat(s3.sendAs("alice", "PUT", target + "&partNumber=1", first).status())
                .isEqualTo(400);
        String one = s3.sendAs("alice", "PUT", target + "&partNumber=1", first, key)
                .headers()
                .get("etag");
        String two = s3.sendAs("alice", "PUT", target + "&partNumber=2", "second", key)
                .headers()
                .get("etag");
        String parts = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + one
                + "</ETag></Part><Part><PartNumber>2</PartNumber><ETag>" + two
                + "</ETag></Part></CompleteMultipartUpload>";
        assertThat(s3.sendAs("alice", "POST", target, parts, customer('x')).code())
                .isEqualTo("InvalidRequest");
        assertThat(s3.sendAs("alice", "POST", target, parts).status()).isEqualTo(200); // as older SDKs send it
        Answer read = s3.send("GET", "/bucket/a", key);
        assertThat(read.body().equals(first + "second")).isTrue();
        int end = first.length();
        String range = "bytes=" + (end - 2) + "-" + (end + 2);
        assertThat(s3.send("GET", "/bucket/a", and(key, "range", range)).body()).isEqualTo("stsec");
        assertThat(s3.send("GET", "/bucket/a?partNumber=2", key).body()).isEqualTo("second");
    }

    @Test
    void copiesAreEncryptedWithTheirOwnKey() {
        put("a", "hello", customer('k'));
        String[] source = and(customer(CustomerKey.SOURCE_HEADERS, 'k'), "x-amz-copy-source", "bucket/a");
        assertThat(s3.send("PUT", "/bucket/plain", source).status()).isEqualTo(200);
        assertThat(s3.send("GET", "/bucket/plain").body()).isEqualTo("hello");
        assertThat(s3.send("PUT", "/bucket/b", and(source, customer('n'))).status())
                .isEqualTo(200);
        assertThat(s3.send("GET", "/bucket/b", customer('n')).body()).isEqualTo("hello");
        assertThat(s3.send("PUT", "/bucket/c", "x-amz-copy-source", "bucket/a").code())
                .isEqualTo("InvalidRequest");
    }

    @Test
    void theGatewaysKeyKeepsDataFromTheStore() {
        Answer stored = put("a", "hello", SSE, "AES256");
        assertThat(stored.headers().get(SSE)).isEqualTo("AES256");
        assertThat(stored.headers().get("etag")).isEqualTo("\"5d41402abc4b2a76b9719d911017c592\"");
        Answer read = s3.send("GET", "/bucket/a");
        assertThat(read.body()).isEqualTo("hello");
        assertThat(read.headers().get(SSE)).isEqualTo("AES256");
        Bucket bucket = s3.gateway.buckets().find("", "bucket").join();
        assertThat(bucket).isNotNull();
        Table objects = s3.store.table("bucket." + bucket.id());
        List<Table.Entry> data = objects.scan(TableSection.BODY, Bytes.EMPTY, Bytes.EMPTY, 2)
                .join()
                .entries();
        assertThat(data).hasSize(1);
        assertThat(data.getFirst().value().utf8()).doesNotContain("hello");
    }

    @Test
    void aBucketCanEncryptAllNewObjects() {
        String rule = "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>"
                + "aws:kms</SSEAlgorithm><KMSMasterKeyID>kms-key</KMSMasterKeyID></ApplyServerSideEncryptionByDefault>"
                + "</Rule></ServerSideEncryptionConfiguration>";
        assertThat(s3.sendAs("alice", "PUT", "/bucket?encryption", rule).status())
                .isEqualTo(200);
        assertThat(put("a", "hello").headers().get(KMS_KEY)).isEqualTo("kms-key");
        assertThat(put("b", "hello", SSE, "AES256").headers().get(SSE)).isEqualTo("AES256");
        s3.send("DELETE", "/bucket?encryption");
        assertThat(put("c", "hello").headers().has(SSE)).isFalse();
        assertThat(s3.send("GET", "/bucket/a").body()).isEqualTo("hello");
    }

    @ParameterizedTest
    @CsvSource({
        "aws:kms, , InvalidArgument",
        "aws:kms, unknown, InvalidArgument",
        "AES256, kms-key, InvalidArgument",
        ", kms-key, InvalidArgument",
        "AES192, , InvalidArgument",
        "aws:kms, kms-key, ''",
    })
    void headersMustFitTogether(@Nullable String algorithm, @Nullable String key, String code) {
        String[] headers = algorithm == null ? new String[0] : new String[] {SSE, algorithm};
        assertThat(put("a", "hello", key == null ? headers : and(headers, KMS_KEY, key))
                        .code())
                .isEqualTo(code);
        assertThat(put("a", "hello", and(customer('k'), SSE, "AES256")).code()).isEqualTo("InvalidArgument");
    }

    @Test
    void aPartWithAKeyIsNeverStoredUnencrypted() {
        String id = s3.send("POST", "/bucket/a?uploads")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        assertThat(s3.sendAs("alice", "PUT", "/bucket/a?partNumber=1&uploadId=" + id, "secret", customer('k'))
                        .code())
                .isEqualTo("InvalidRequest");
    }

    /** Current SDKs add a CRC32 to each part, also if the upload has no algorithm, as with Iceberg's S3FileIO. */
    @ParameterizedTest
    @CsvSource({"true, 400", "false, 200"})
    void theCompletionNeedsTheKeyOnlyIfTheUploadHasAChecksumAlgorithm(boolean hasAlgorithm, int status) {
        String[] key = customer('k');
        String[] wishes = hasAlgorithm ? and(key, "x-amz-checksum-algorithm", "CRC32") : key;
        String target = "/bucket/a?uploadId="
                + s3.send("POST", "/bucket/a?uploads", wishes)
                        .xml("InitiateMultipartUploadResult")
                        .required("UploadId");
        String etag = s3.sendAs(
                        "alice", "PUT", target + "&partNumber=1", "hello", and(key, "x-amz-checksum-crc32", "NhCmhg=="))
                .headers()
                .get("etag");
        String parts = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                + "</ETag></Part></CompleteMultipartUpload>";
        assertThat(s3.sendAs("alice", "POST", target, parts, customer('x')).status())
                .isEqualTo(400);
        assertThat(s3.sendAs("alice", "POST", target, parts).status()).isEqualTo(status);
        assertThat(s3.sendAs("alice", "POST", target, parts, key).status()).isEqualTo(200);
        assertThat(s3.send("GET", "/bucket/a", key).body()).isEqualTo("hello");
        assertThat(s3.send("GET", "/bucket/a").status()).isEqualTo(400);
    }

    @Test
    void aRefusalNamesTheHeaderThatIsMissingOrWrong() {
        assertThat(put("a", "hello", SSE, "aws:kms").body()).contains(KMS_KEY, "no default key");
        assertThat(put("a", "hello", KMS_KEY, "kms-key").body()).contains(KMS_KEY + " needs aws:kms");
        assertThat(put("a", "hello", SSE, "aws:kms:dsse").body()).contains("must be AES256 or aws:kms");
        assertThat(put("a", "hello", and(customer('k'), SSE, "AES256")).body()).contains("key excludes");
    }

    @ParameterizedTest
    @CsvSource({"arn:aws:kms:us-east-1::key/kms-key", "alias/kms-key"})
    void aTestKeyIsFoundByItsArn(String id) {
        assertThat(put("a", "hello", SSE, "aws:kms", KMS_KEY, id).status()).isEqualTo(200);
        assertThat(s3.send("GET", "/bucket/a").body()).isEqualTo("hello");
        assertThat(put("a", "hello", SSE, "aws:kms", KMS_KEY, id + "2").status())
                .isEqualTo(400);
    }

    @Test
    void aCopiedPartKeepsItsBytesAndItsChecksumUnderAnotherKey() {
        String encryption = "x-amz-server-side-encryption";
        s3.sendAs("alice", "PUT", "/bucket/source", "-abc-", encryption, "AES256");
        String[] wishes = {
            encryption, "AES256", "x-amz-checksum-algorithm", "CRC32", "x-amz-checksum-type", "FULL_OBJECT"
        };
        String id = s3.send("POST", "/bucket/copy?uploads", wishes)
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        String upload = "/bucket/copy?uploadId=" + id;
        String[] source = {"x-amz-copy-source", "bucket/source", "x-amz-copy-source-range", "bytes=1-3"};
        String etag = s3.send("PUT", upload + "&partNumber=1", source)
                .xml("CopyPartResult")
                .required("ETag");
        String parts = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                + "</ETag></Part></CompleteMultipartUpload>";

        Answer completed = s3.sendAs("alice", "POST", upload, parts, "x-amz-checksum-crc32", "NSRBwg==");

        String whole = completed.xml("CompleteMultipartUploadResult").required("ETag");
        assertThat(s3.send("GET", "/bucket/copy", "if-match", whole).body()).isEqualTo("abc");
    }

    private int block(String type) {
        String document = "<ServerSideEncryptionConfiguration><Rule><BlockedEncryptionTypes><EncryptionType>" + type
                + "</EncryptionType></BlockedEncryptionTypes></Rule></ServerSideEncryptionConfiguration>";
        return s3.sendAs("alice", "PUT", "/bucket?encryption", document).status();
    }

    @Test
    void aBucketCanBlockNewDataWithCustomersKeys() {
        String[] key = customer('k');
        put("old", "hello", key);
        String upload = s3.send("POST", "/bucket/a?uploads", key)
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        assertThat(block("SSE-X")).isEqualTo(400);
        assertThat(block("SSE-C")).isEqualTo(200);
        assertThat(put("plain", "x").status()).isEqualTo(200);
        assertThat(List.of(
                        put("a", "x", key),
                        put("a", "", and(key, "x-amz-copy-source", "bucket/plain")),
                        put("a?partNumber=1&uploadId=" + upload, "x", key),
                        s3.send("POST", "/bucket/a?uploads", key)))
                .extracting(Answer::code)
                .containsOnly("AccessDenied");
        assertThat(s3.send("GET", "/bucket/old", key).body()).isEqualTo("hello");
        assertThat(block("NONE")).isEqualTo(200);
        assertThat(put("a", "x", key).status()).isEqualTo(200);
    }

    @Test
    void theDefaultOfABucketEncryptsCopiesPartsAndForms() {
        put("plain", "hello");
        String rule = "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>"
                + "AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule>"
                + "</ServerSideEncryptionConfiguration>";
        s3.sendAs("alice", "PUT", "/bucket?encryption", rule);
        s3.send("PUT", "/bucket?acl", "x-amz-acl", "public-read-write");

        put("copy", "", "x-amz-copy-source", "bucket/plain");
        String upload = "parts?uploadId="
                + s3.send("POST", "/bucket/parts?uploads")
                        .xml("InitiateMultipartUploadResult")
                        .required("UploadId");
        String etag = put(upload + "&partNumber=1", "hello").headers().get("etag");
        String parts = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                + "</ETag></Part></CompleteMultipartUpload>";
        s3.sendAs("alice", "POST", "/bucket/" + upload, parts);
        String form = field("key", "form") + field("file", "hello") + "--x--\r\n";
        s3.sendAs("", "POST", "/bucket", form, "content-type", "multipart/form-data; boundary=x");

        for (String key : List.of("copy", "parts", "form")) {
            Answer read = s3.send("GET", "/bucket/" + key);
            assertThat(read.body()).as(key).isEqualTo("hello");
            assertThat(read.headers().get(SSE)).as(key).isEqualTo("AES256");
        }
    }

    private static String field(String name, String value) {
        return "--x\r\nContent-Disposition: form-data; name=\"" + name + "\"\r\n\r\n" + value + "\r\n";
    }
}
