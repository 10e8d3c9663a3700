package io.spirula.rgw.s3.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.S3Fixture.Answer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyTest {
    private static final String SOURCE = "x-amz-copy-source";
    private static final String DATA = "0123456789".repeat(10_000);

    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void createSource() {
        s3.send("PUT", "/bucket");
        s3.sendAs("alice", "PUT", "/bucket/source", DATA);
    }

    private String startUpload() {
        return "/bucket/copy?uploadId="
                + s3.send("POST", "/bucket/copy?uploads")
                        .xml("InitiateMultipartUploadResult")
                        .required("UploadId");
    }

    /** Starts a copy that the store holds, and returns its response after the declaration and two blanks. */
    private Response slowCopy(String target, String... headers) {
        s3.slow.holdsBlobs = true;
        CompletableFuture<Response> answer = s3.start("alice", "PUT", target, "", headers);
        s3.reactor.advance(Duration.ofSeconds(10));
        assertThat(answer).isNotDone();
        s3.reactor.advance(Duration.ofSeconds(15));
        assertThat(answer).isDone();
        Response response = answer.join();
        assertThat(response.status()).isEqualTo(200);
        assertThat(response.body().next().join().utf8()).startsWith("<?xml");
        for (int i = 0; i < 2; i++) {
            CompletableFuture<Bytes> blank = response.body().next();
            assertThat(blank).isNotDone();
            s3.reactor.advance(Duration.ofSeconds(11));
            assertThat(blank).isCompletedWithValue(Bytes.of(" "));
        }
        return response;
    }

    @Test
    void aSlowCopySendsBlanksUntilItsResult() {
        Response response =
                slowCopy("/bucket/copy", SOURCE, "/bucket/source", "x-amz-server-side-encryption", "AES256");
        CompletableFuture<Bytes> waiting = response.body().next();
        s3.slow.release();

        assertThat(response.headers().get("x-amz-server-side-encryption")).isEqualTo("AES256");
        assertThat(waiting.join().utf8()).startsWith("<CopyObjectResult").endsWith("</CopyObjectResult>");
        assertThat(S3Fixture.read(response).body()).isEmpty();
        assertThat(s3.send("GET", "/bucket/copy").body()).isEqualTo(DATA);
    }

    @Test
    void aSlowCopyThatFailsEndsWithAnError() {
        Response response = slowCopy("/bucket/copy", SOURCE, "/bucket/source", "if-none-match", "*");
        s3.sendAs("alice", "PUT", "/bucket/copy", "faster");
        s3.slow.release();

        assertThat(S3Fixture.read(response).xml("Error").required("Code")).isEqualTo("PreconditionFailed");
        assertThat(s3.send("GET", "/bucket/copy").body()).isEqualTo("faster");
    }

    @Test
    void aSlowCopyOfAPartSendsBlanksUntilItsResult() {
        Response response = slowCopy(startUpload() + "&partNumber=1", SOURCE, "/bucket/source");
        s3.slow.release();

        assertThat(S3Fixture.read(response).xml("CopyPartResult").required("ETag"))
                .isEqualTo(s3.send("HEAD", "/bucket/source").headers().get("etag"));
    }

    @Test
    void aPartIsARangeOfItsSource() {
        String upload = startUpload();
        String etag = s3.send(
                        "PUT", upload + "&partNumber=1", SOURCE, "/bucket/source", SOURCE + "-range", "bytes=7-12")
                .xml("CopyPartResult")
                .required("ETag");
        s3.sendAs(
                "alice",
                "POST",
                upload,
                "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                        + "</ETag></Part></CompleteMultipartUpload>");

        assertThat(s3.send("GET", "/bucket/copy").body()).isEqualTo("789012");
    }

    @ParameterizedTest
    @CsvSource({
        "source, -range, bytes=0-100000, InvalidRange",
        "source, -range, bytes=5-4, InvalidRange",
        "source, -range, bytes=5-, InvalidArgument",
        "source, -if-match, other, PreconditionFailed",
        "missing, -range, bytes=0-1, NoSuchKey",
    })
    void aPartThatCannotBeCopiedIsNotStored(String key, String header, String value, String code) {
        String upload = startUpload();

        assertThat(s3.send("PUT", upload + "&partNumber=1", SOURCE, "/bucket/" + key, SOURCE + header, value)
                        .code())
                .isEqualTo(code);
        assertThat(s3.send("GET", upload).xml("ListPartsResult").all("Part")).isEmpty();
    }

    @Test
    void aPartIsNotCopiedFromAnObjectOfOthers() {
        s3.sendAs("bob", "PUT", "/bobs", "");
        s3.sendAs("bob", "PUT", "/bobs/secret", "secret");

        assertThat(s3.send("PUT", startUpload() + "&partNumber=1", SOURCE, "/bobs/secret")
                        .code())
                .isEqualTo("AccessDenied");
    }

    private Answer copy(String source) {
        return s3.send("PUT", "/bucket/copy", "x-amz-copy-source", source);
    }

    private void createVersion() {
        String enabled = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
        s3.send("PUT", "/history");
        s3.sendAs("alice", "PUT", "/history?versioning", enabled);
        s3.send("PUT", "/history/key");
    }

    @Test
    void aCopyDoesNotInheritTheVersionOfItsSource() {
        createVersion();
        assertThat(copy("history/key").headers().get("x-amz-version-id")).isNull();
        assertThat(s3.send("GET", "/bucket/copy?versionId=null").status()).isEqualTo(200);
    }

    @Test
    void missingObjectsAndDeleteMarkersAreNotCopied() {
        createVersion();
        String marker = s3.send("DELETE", "/history/key").headers().get("x-amz-version-id");
        assertThat(copy("history/missing").code()).isEqualTo("NoSuchKey");
        assertThat(copy("history/key").code()).isEqualTo("NoSuchKey");
        assertThat(copy("history/key?versionId=" + marker).code()).isEqualTo("InvalidRequest");
    }

    private void createPublicObjectOfBob() {
        s3.sendAs("bob", "PUT", "/public", "");
        s3.sendAs("bob", "PUT", "/public/key", "data", "x-amz-acl", "public-read");
    }

    @Test
    void nothingIsCopiedFromASuspendedUser() {
        createPublicObjectOfBob();
        s3.gateway.users().update("bob", bob -> bob.withSuspended(true)).join();
        assertThat(copy("public/key").code()).isEqualTo("UserSuspended");
    }

    @Test
    void aRequesterMustAgreeToPayForTheSource() {
        createPublicObjectOfBob();
        String payer = "<RequestPaymentConfiguration><Payer>Requester</Payer></RequestPaymentConfiguration>";
        s3.sendAs("bob", "PUT", "/public?requestPayment", payer);
        assertThat(copy("public/key").code()).isEqualTo("AccessDenied");
        Answer agreed =
                s3.send("PUT", "/bucket/copy", "x-amz-copy-source", "public/key", "x-amz-request-payer", "requester");
        assertThat(agreed.status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true"})
    void aCopyThatChangesOnlyMetadataMovesNoData(boolean hasParts, boolean isEncrypted) {
        if (isEncrypted) {
            s3.sendAs(
                    "alice",
                    "PUT",
                    "/bucket?encryption",
                    "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256"
                            + "</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule>"
                            + "</ServerSideEncryptionConfiguration>");
        }
        s3.sendAs("alice", "PUT", "/bucket/copy", DATA);
        if (hasParts) {
            String upload = startUpload();
            assertThat(complete(upload, 1, putPart(upload, 1, DATA)).status()).isEqualTo(200);
        }
        s3.slow.places.clear();
        s3.send(
                "PUT",
                "/bucket/copy",
                SOURCE,
                "/bucket/copy",
                "x-amz-metadata-directive",
                "REPLACE",
                "x-amz-meta-a",
                "b");
        assertThat(s3.slow.places).isEmpty();
        s3.gateway.storage().garbageCollector().collect(true).join();
        S3Fixture.Answer read = s3.send("GET", "/bucket/copy");
        assertThat(read.headers().get("x-amz-meta-a")).isEqualTo("b");
        assertThat(read.body()).isEqualTo(DATA);
    }

    @Test
    void aCompletionWithOtherPartsIsNoRetry() {
        String upload = startUpload();
        String one = putPart(upload, 1, "one");
        String two = putPart(upload, 2, "two");
        assertThat(complete(upload, 1, one).status()).isEqualTo(200);
        assertThat(complete(upload, 2, two).code()).isEqualTo("NoSuchUpload");
        assertThat(complete(upload, 1, one).status()).isEqualTo(200);
    }

    private String putPart(String upload, int number, String data) {
        return s3.sendAs("alice", "PUT", upload + "&partNumber=" + number, data)
                .headers()
                .get("etag", "");
    }

    private S3Fixture.Answer complete(String upload, int number, String etag) {
        return s3.sendAs(
                "alice",
                "POST",
                upload,
                "<CompleteMultipartUpload><Part><PartNumber>" + number + "</PartNumber><ETag>" + etag
                        + "</ETag></Part></CompleteMultipartUpload>");
    }
}
