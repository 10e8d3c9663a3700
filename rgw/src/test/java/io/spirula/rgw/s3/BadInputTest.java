package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.ByteSource;
import io.spirula.it.support.Tier;
import io.spirula.rgw.auth.FormUpload;
import io.spirula.rgw.message.Request;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BadInputTest {
    private static final int MIB = 1 << 20;
    private static final String DELETE_A = "<Delete><Object><Key>a</Key></Object></Delete>";

    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void createObject() {
        s3.send("PUT", "/bucket");
        s3.sendAs("alice", "PUT", "/bucket/a", "hello");
    }

    private void allowEveryone(String action, String keys) {
        String policy = """
                {"Version": "2012-10-17", "Statement": [
                  {"Effect": "Allow", "Principal": "*", "Action": "%s", "Resource": "arn:aws:s3:::bucket/%s"}]}
                """.formatted(action, keys);
        assertThat(s3.sendAs("alice", "PUT", "/bucket?policy", policy).status()).isEqualTo(204);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "bob"})
    void theListOfASenderWhoMayDeleteNothingIsNotRead(String user) {
        allowEveryone("s3:GetObject", "*");
        CountedBody body = CountedBody.of(MIB, 3);

        assertThat(S3Fixture.read(s3.start(user, "POST", "/bucket?delete", body).join())
                        .code())
                .isEqualTo("AccessDenied");
        assertThat(body.read).isZero();
    }

    @Test
    void aSenderWhoMayDeleteSomeObjectsGetsAnAnswerForEach() {
        allowEveryone("s3:DeleteObject", "public/*");
        String both = "<Delete><Object><Key>a</Key></Object><Object><Key>public/b</Key></Object></Delete>";

        assertThat(s3.sendAs("", "POST", "/bucket?delete", both).body())
                .contains("<Error><Key>a</Key><Code>AccessDenied", "<Deleted><Key>public/b</Key>");
    }

    @Test
    @Tag(Tier.CI)
    void documentsOfAnonymousSendersNeitherFillTheHeapNorKeepOthersOut() {
        allowEveryone("s3:DeleteObject", "public/*");
        List<CountedBody> bodies = new ArrayList<>();
        CompletableFuture<Response> last;
        do {
            assertThat(bodies.size() * 3L * MIB).isLessThan(Runtime.getRuntime().maxMemory() / 16);
            bodies.add(CountedBody.stalling(MIB, 3));
            last = s3.start("", "POST", "/bucket?delete", bodies.getLast());
        } while (!last.isDone());
        String large = " ".repeat(3 * MIB) + DELETE_A;

        assertThat(S3Fixture.read(last.join()).code()).isEqualTo("SlowDown");
        assertThat(s3.sendAs("", "POST", "/bucket?delete", DELETE_A).status()).isEqualTo(200);
        assertThat(s3.sendAs("alice", "POST", "/bucket?delete", large).status()).isEqualTo(200);
        bodies.forEach(CountedBody::end);
        assertThat(s3.sendAs("", "POST", "/bucket?delete", large).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"<a/>", "<?a?>"})
    void aDocumentWithTooManyNodesIsRefused(String node) {
        String document = DELETE_A.replace("</Delete>", node.repeat(200_000) + "</Delete>");

        assertThat(s3.sendAs("alice", "POST", "/bucket?delete", document).code())
                .isEqualTo("MalformedXML");
    }

    @Test
    void aFormWithTooManyParametersIsRefused() {
        assertThat(s3.sendAs("alice", "POST", "/", "Action=ListTopics" + "&a".repeat(100_000))
                        .status())
                .isEqualTo(400);
    }

    @Test
    void externalEntitiesAreNotRead(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "a");
        String document = "<!DOCTYPE Delete [<!ENTITY key SYSTEM \"" + file.toUri() + "\">]>"
                + DELETE_A.replace(">a<", ">&key;<");

        assertThat(s3.sendAs("alice", "POST", "/bucket?delete", document).code())
                .isEqualTo("MalformedXML");
        assertThat(s3.send("GET", "/bucket/a").body()).isEqualTo("hello");
    }

    /** Clients make such requests of an object's empty key. */
    @ParameterizedTest
    @ValueSource(strings = {"uploadId=x", "versionId=x", "partNumber=1"})
    void aRequestForAnObjectWithoutAKeyNeverChangesABucket(String query) {
        s3.send("PUT", "/empty");

        assertThat(s3.send("DELETE", "/empty/?" + query).status()).isEqualTo(400);
        assertThat(s3.send("HEAD", "/empty").status()).isEqualTo(200);
        assertThat(s3.send("PUT", "/new/?" + query).status()).isEqualTo(400);
        assertThat(s3.send("HEAD", "/new").status()).isEqualTo(404);
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, '', x-amz-write-offset-bytes, NotImplemented",
        "PUT, '', x-amz-rename-source, NotImplemented",
        "PUT, '', x-amz-copy-source-range, InvalidArgument",
        "PUT, append=true&position=5, x-other, NotImplemented",
        "PUT, partNumber=1, x-other, InvalidArgument",
        "PUT, versionId=null, x-other, InvalidArgument",
        "DELETE, partNumber=1, x-other, InvalidArgument",
        "DELETE, tagging&annotation, x-other, InvalidArgument",
    })
    void aPartOfAnotherOperationNeverChangesAnObject(String method, String query, String header, String code) {
        assertThat(s3.sendAs("alice", method, "/bucket/a?" + query, "other", header, "5")
                        .code())
                .isEqualTo(code);
        assertThat(s3.send("GET", "/bucket/a").body()).isEqualTo("hello");
    }

    @ParameterizedTest
    @ValueSource(strings = {"%FF", "%C3", "%C0%AF", "%ED%A0%80"})
    void aKeyThatIsNoUtf8IsRefused(String key) {
        assertThat(s3.sendAs("alice", "PUT", "/bucket/%EF%BF%BD", "replacement").status())
                .isEqualTo(200);

        assertThat(s3.sendAs("alice", "PUT", "/bucket/" + key, "x").code()).isEqualTo("InvalidURI");
        assertThat(s3.send("PUT", "/bucket/b", "x-amz-copy-source", "/bucket/" + key)
                        .code())
                .isEqualTo("InvalidURI");
    }

    @Test
    void aFormWhoseKeyIsNoUtf8IsRefused() {
        String part = "--b\r\nContent-Disposition: form-data; name=%s\r\n\r\n%s\r\n";
        String form = part.formatted("key", "\u00ff") + part.formatted("file", "x") + "--b--";
        Request request = new Request(
                "POST",
                "/bucket",
                "",
                new Headers().set("content-type", "multipart/form-data; boundary=b"),
                ByteSource.of(Bytes.wrap(form.getBytes(StandardCharsets.ISO_8859_1))),
                "192.0.2.7",
                false);

        assertThatThrownBy(() -> FormUpload.read(request).join()).hasMessageContaining("UTF-8");
    }

    @ParameterizedTest
    @CsvSource({"PUT, '', x-other", "PUT, '', x-amz-copy-source", "POST, ?uploads, x-other"})
    void aKeyHasUpTo1024Bytes(String method, String query, String header) {
        String longest = "/bucket/" + "%C3%A4".repeat(512);

        assertThat(s3.send(method, longest + query, header, "/bucket/a").status())
                .isEqualTo(200);
        assertThat(s3.send(method, longest + "a" + query, header, "/bucket/a").code())
                .isEqualTo("KeyTooLongError");
    }

    @Test
    void metadataHasUpTo8KiB() {
        assertThat(s3.send("PUT", "/bucket/b", "x-amz-meta-m", "v".repeat(8191)).status())
                .isEqualTo(200);
        assertThat(s3.send("PUT", "/bucket/a", "x-amz-meta-m", "v".repeat(8192)).code())
                .isEqualTo("MetadataTooLarge");
        assertThat(s3.send("GET", "/bucket/a").body()).isEqualTo("hello");
    }

    @Test
    void objectsAndPartsHaveUpTo5GiB() {
        String id = s3.send("POST", "/bucket/a?uploads")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
        String tooLong = Long.toString((5L << 30) + 1);

        for (String target : List.of("/bucket/a", "/bucket/a?partNumber=1&uploadId=" + id)) {
            assertThat(s3.send("PUT", target, "content-length", tooLong).code()).isEqualTo("EntityTooLarge");
        }
        assertThat(s3.send("PUT", "/bucket/a?partNumber=10001&uploadId=" + id).code())
                .isEqualTo("InvalidArgument");
    }

    /** A client may send each byte as a chunk, or each one in the middle of much else. */
    @Test
    void theChunksOfAnUploadAreNotKept() {
        List<WeakReference<byte[]>> chunks = new ArrayList<>();
        CompletableFuture<Bytes> end = new CompletableFuture<>();
        CompletableFuture<Response> upload = s3.start("alice", "PUT", "/bucket/b", () -> {
            if (chunks.size() == 20_000) {
                return end;
            }
            byte[] chunk = {'x'};
            chunks.add(new WeakReference<>(chunk));
            return CompletableFuture.completedFuture(Bytes.wrap(chunk));
        });

        System.gc();

        assertThat(chunks.stream().filter(chunk -> !chunk.refersTo(null)).count())
                .isLessThan(10);
        end.complete(Bytes.EMPTY);
        assertThat(upload.join().status()).isEqualTo(200);
        assertThat(s3.send("GET", "/bucket/b").body()).isEqualTo("x".repeat(20_000));
    }

    @Test
    void noDeleteMarkerHasALongerKey() {
        s3.sendAs(
                "alice",
                "PUT",
                "/bucket?versioning",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        String key = "k".repeat(1025);
        assertThat(s3.send("DELETE", "/bucket/" + key).code()).isEqualTo("KeyTooLongError");
        assertThat(s3.sendAs("alice", "POST", "/bucket?delete", DELETE_A.replace(">a<", ">" + key + "<"))
                        .code())
                .isEqualTo("KeyTooLongError");
    }

    @ParameterizedTest
    @CsvSource({
        "GET, //bucket/a, InvalidBucketName",
        "GET, /?Action=GetCallerIdentity, NotImplemented",
        "POST, /bucket?unknown, NotImplemented"
    })
    void aRequestIsNotTakenForAListOrAForm(String method, String target, String code) {
        assertThat(s3.send(method, target).code()).isEqualTo(code);
    }

    @Test
    void multiFactorDeletionIsNotPretended() {
        String document = "<VersioningConfiguration><Status>Enabled</Status>"
                + "<MfaDelete>Enabled</MfaDelete></VersioningConfiguration>";
        assertThat(s3.sendAs("alice", "PUT", "/bucket?versioning", document).code())
                .isEqualTo("NotImplemented");
    }

    @Test
    void theDocumentsOfBucketsAndTopicsHaveALimitedLength() {
        String text = "a".repeat(100_000);
        assertThat(s3.sendAs("alice", "PUT", "/bucket?tagging", "<Tagging><TagSet>" + text + "</TagSet></Tagging>")
                        .code())
                .isEqualTo("MaxMessageLengthExceeded");
        String form = "Action=CreateTopic&Name=t&Attributes.entry.1.key=k&Attributes.entry.1.value=" + text;
        assertThat(s3.sendAs("alice", "POST", "/", form).code()).isEqualTo("InvalidArgument");
    }

    @ParameterizedTest
    @CsvSource({
        "/bucket?tagging, Tagging, <TagSet>&#1;</TagSet>",
        "/bucket?lifecycle, LifecycleConfiguration, <Rule><Prefix>&#1;</Prefix><Status>Enabled</Status>"
                + "<Expiration><Days>1</Days></Expiration></Rule>",
        "/new, CreateBucketConfiguration, <Tags><Tag><Key>&#1;</Key><Value/></Tag></Tags>"
    })
    void noDocumentIsStoredThatCannotBeReadAgain(String target, String root, String content) {
        String document = "<?xml version='1.1'?><" + root + ">" + content + "</" + root + ">";
        assertThat(s3.sendAs("alice", "PUT", target, document).code()).isEqualTo("MalformedXML");
    }

    @Test
    void aRequestOfS3ControlIsNotTakenForOneOfAnObject() {
        String path = "/v20180820/configuration/publicAccessBlock";
        s3.send("PUT", "/v20180820");
        for (String method : List.of("GET", "POST", "PUT", "DELETE")) {
            assertThat(s3.send(method, path, "x-amz-account-id", "1").code()).isEqualTo("NotImplemented");
        }
        assertThat(s3.send("PUT", path).status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "s3tables, GET, /buckets",
        "s3vectors, POST, /ListVectorBuckets",
        "kms, POST, /",
        "s3express, GET, /bucket?session",
        "s3-object-lambda, POST, /WriteGetObjectResponse",
        "glue, GET, /iceberg/v1/config"
    })
    void aRequestForAnotherServiceIsNotImplemented(String service, String method, String target) {
        String credential = "alice/20260301/us-east-1/" + service + "/aws4_request";
        String header = "AWS4-HMAC-SHA256 Credential=" + credential + ", SignedHeaders=host, Signature=00";
        String presigned = target + (target.contains("?") ? "&" : "?") + "X-Amz-Credential=" + credential;
        for (var answer : List.of(
                s3.sendAs("", method, target, "{}", "authorization", header), s3.sendAs("", method, presigned, "{}"))) {
            assertThat(answer.status()).isEqualTo(501);
            assertThat(answer.body()).contains("service " + service);
        }
    }

    @Test
    void emptyParametersOfAListOfBucketsSelectAll() {
        assertThat(s3.send("GET", "/?continuation-token=&max-buckets=10000&prefix=")
                        .body())
                .contains("<Name>bucket</Name>");
    }

    @Test
    void anExpirationDateThatNoHeaderCanShowIsRefused() {
        s3.send("PUT", "/bucket");
        String rules = "<LifecycleConfiguration><Rule><Filter/><Status>Enabled</Status><Expiration>"
                + "<Date>+999999999-12-31T23:00:00-01:00</Date></Expiration></Rule></LifecycleConfiguration>";
        assertThat(s3.sendAs("alice", "PUT", "/bucket?lifecycle", rules).body()).contains("is not a date");
    }
}
