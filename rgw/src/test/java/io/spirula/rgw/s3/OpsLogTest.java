package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.http.message.Response;
import io.spirula.common.json.Jackson;
import io.spirula.rgw.admin.UserAdmin.UserDefaults;
import io.spirula.rgw.admin.UserCaps;
import io.spirula.rgw.iam.WebIdentitySettings;
import io.spirula.rgw.operation.GatewayApi;
import io.spirula.rgw.xml.XmlElement;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OpsLogTest {
    private final List<String> lines = new ArrayList<>();
    private final S3Fixture s3 = new S3Fixture(new S3ServiceOptions(
            false,
            Duration.ofSeconds(30),
            "admin",
            UserDefaults.NONE,
            TrustedProxyHeaders.NONE,
            GatewayApi.ALL,
            List.of(),
            lines::add,
            WebIdentitySettings.DEFAULT));

    @BeforeEach
    void createObject() {
        s3.send("PUT", "/photos");
        s3.sendAs("alice", "PUT", "/photos/cat", "meow");
    }

    private String last(String field) throws IOException {
        return Jackson.mapper().readTree(lines.getLast()).path(field).asText();
    }

    @Test
    void eachRequestHasOneLineWithItsBytes() throws IOException {
        assertThat(List.of(last("user"), last("operation"), last("bucket"), last("object"), last("bytes_received")))
                .containsExactly("alice", "put_obj", "photos", "cat", "4");
        s3.send("GET", "/photos/cat");
        assertThat(last("bytes_sent")).isEqualTo("4");
        s3.start("alice", "GET", "/photos/cat", "").join().body().close();
        assertThat(last("bytes_sent")).isEqualTo("0");
        s3.send("GET", "/photos/two%0Alines");
        assertThat(last("error_code")).isEqualTo("NoSuchKey");
        assertThat(lines).hasSize(5).noneMatch(line -> line.contains("\n"));
    }

    @Test
    void aDownloadThatCannotBeReadIsLoggedWithItsCause() throws IOException {
        s3.sendAs("alice", "PUT", "/photos/dog", "x".repeat(20_000));
        s3.slow.isDamaged = _ -> true;

        assertThat(s3.start("alice", "GET", "/photos/dog", "").join().body().next())
                .isCompletedExceptionally();

        assertThat(List.of(last("http_status"), last("error_code"))).containsExactly("503", "ServiceUnavailable");
        assertThat(last("error_reason")).contains("the blob is damaged");
    }

    @Test
    void theTagsOfASessionAreLogged() {
        s3.sendAs("alice", "POST", "/", "Action=AssumeRole&Tags.member.1.Key=table&Tags.member.1.Value=orders");
        assertThat(lines.getLast()).contains("\"session_tags\":\"table=orders\"");
    }

    @Test
    void onlyTheLogNamesTheStatementThatDenies() throws IOException {
        s3.sendAs("alice", "PUT", "/photos?policy", """
                {"Version": "2012-10-17", "Statement": [
                  {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::photos/*"},
                  {"Sid": "NoCats", "Effect": "Deny", "Principal": "*", "Action": "s3:GetObject",
                   "Resource": "arn:aws:s3:::photos/cat"}]}""");
        assertThat(s3.sendAs("bob", "GET", "/photos/cat", "").body())
                .contains("AccessDenied")
                .doesNotContain("NoCats");
        assertThat(last("error_reason"))
                .isEqualTo("Statement 2 (NoCats) of the bucket policy denies s3:GetObject on arn:aws:s3:::photos/cat.");
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, /photos/dog, No policy or ACL allows s3:PutObject on arn:aws:s3:::photos/dog.",
        "GET, /photos/dog, The object does not exist. No policy or ACL allows s3:ListBucket on arn:aws:s3:::photos.",
        "GET, /admin/usage, The user lacks the capability usage=read."
    })
    void theLogNamesTheMissingRight(String method, String target, String reason) throws IOException {
        s3.sendAs("bob", method, target, "");
        assertThat(List.of(last("http_status"), last("error_reason"))).containsExactly("403", reason);
    }

    @Test
    void theLogHasNoSignatureAndNoSecret() {
        s3.sendAs(
                "",
                "GET",
                "/photos/cat?AWSAccessKeyId=alice&Expires=9999999999&Signature=hush",
                "",
                "referer",
                "https://example.org/?token=hush");
        s3.send("PUT", "/admin/user?secret-key=hush&uid=carol");
        assertThat(lines).hasSize(4).noneMatch(line -> line.contains("hush"));
    }

    private JsonNode lastLine() throws IOException {
        return Jackson.mapper().readTree(lines.getLast());
    }

    private List<String> decisions() throws IOException {
        return lastLine()
                .path("authorizations")
                .valueStream()
                .map(decision -> decision.valueStream().map(JsonNode::asText).collect(Collectors.joining(" ")))
                .toList();
    }

    @Test
    void theLogNamesChangesOfRights() throws IOException {
        s3.gateway.users().update("alice", UserCaps::withAll).join();

        s3.sendAs(
                "alice",
                "POST",
                "/",
                "Action=AttachUserPolicy&UserName=bob&PolicyArn=arn:aws:iam::aws:policy/readwrite");
        assertThat(decisions()).containsExactly("iam:AttachUserPolicy arn:aws:iam:::user/bob true");
        assertThat(lastLine().at("/details/PolicyArn").asText()).endsWith("policy/readwrite");

        s3.send("PUT", "/admin/user?caps&uid=bob&user-caps=usage%3Dread");
        assertThat(last("action")).isEqualTo("users=write");
        assertThat(lastLine().at("/details/caps").asText()).isEqualTo("usage=read");
    }

    @Test
    void theLogHasTheAccessKeyOfANewSessionButNotItsSecrets() throws IOException {
        XmlElement keys = s3.sendAs("alice", "POST", "/", "Action=GetSessionToken")
                .xml("GetSessionTokenResponse")
                .path("GetSessionTokenResult")
                .path("Credentials");

        assertThat(last("action")).isEqualTo("sts:GetSessionToken");
        assertThat(lastLine().at("/details/issued_access_key_id").asText()).isEqualTo(keys.required("AccessKeyId"));
        assertThat(lines.getLast()).doesNotContain(keys.required("SecretAccessKey"), keys.required("SessionToken"));
    }

    @Test
    void theLogNamesTheSourceOfACopy() throws IOException {
        s3.send("PUT", "/photos/copy", "x-amz-copy-source", "photos/cat?versionId=null");
        assertThat(decisions())
                .containsExactly(
                        "s3:PutObject arn:aws:s3:::photos/copy true",
                        "s3:GetObjectVersion arn:aws:s3:::photos/cat null true");

        s3.sendAs("bob", "PUT", "/loot", "");
        s3.sendAs("bob", "PUT", "/loot/cat", "", "x-amz-copy-source", "photos/cat");
        assertThat(decisions()).endsWith("s3:GetObject arn:aws:s3:::photos/cat false");
    }

    @ParameterizedTest
    @CsvSource({"150, false", "1000, true"})
    void theLogNamesDeletedKeysUpToALimit(int keyChars, boolean omits) throws IOException {
        String prefix = "k".repeat(keyChars);
        s3.sendAs(
                "alice",
                "POST",
                "/photos?delete",
                IntStream.range(0, 1000)
                        .mapToObj(i -> "<Object><Key>" + prefix + i + "</Key></Object>")
                        .collect(Collectors.joining("", "<Delete>", "</Delete>")));

        int omitted = lastLine().path("authorizations_omitted").asInt();
        assertThat(omitted > 0).isEqualTo(omits);
        assertThat(decisions())
                .hasSize(1000 - omitted)
                .contains("s3:DeleteObject arn:aws:s3:::photos/" + prefix + "0 true");
        assertThat(lines.getLast().length()).isLessThan(260 << 10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"k", "&#127;"})
    void longKeysNeitherHideADeletionNorInflateTheLine(String character) throws IOException {
        String padding = IntStream.range(0, 999)
                .mapToObj(i -> "<Object><Key>" + character.repeat(i < 500 ? 900 : 1) + i + "</Key></Object>")
                .collect(Collectors.joining());
        s3.sendAs(
                "alice",
                "POST",
                "/photos?delete",
                "<Delete>" + padding + "<Object><Key>kitten</Key></Object></Delete>");
        assertThat(lines.getLast().length()).isLessThan(320 << 10);
        assertThat(decisions().getLast()).isEqualTo("s3:DeleteObject arn:aws:s3:::photos/kitten true");
    }

    @Test
    void theLogHasTheDenialOfACopyWhoseResponseHasBegun() throws IOException {
        s3.sendAs("alice", "PUT", "/photos/large", "x".repeat(100_000));
        s3.slow.holdsChanges = true;
        CompletableFuture<Response> copy =
                s3.start("alice", "PUT", "/photos/copy", "", "x-amz-copy-source", "photos/large");
        s3.reactor.advance(Duration.ofSeconds(21));
        assertThat(copy).isDone();
        new S3Fixture(s3).sendAs("alice", "PUT", "/photos?policy", """
                {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Principal": "*",
                  "Action": "s3:PutObject", "Resource": "arn:aws:s3:::photos/*"}]}""");
        s3.slow.holdsChanges = false;
        s3.slow.release();
        s3.reactor.advance(Duration.ZERO);
        assertThat(S3Fixture.read(copy.join()).code()).isEqualTo("AccessDenied");
        assertThat(last("error_code")).isEqualTo("AccessDenied");
        assertThat(decisions()).endsWith("s3:PutObject arn:aws:s3:::photos/copy false");
    }

    @Test
    void theLogNamesACannedAclAndARefusalWithoutAnAction() throws IOException {
        s3.send("PUT", "/photos/cat?acl", "x-amz-acl", "public-read");
        assertThat(lastLine().at("/details/x-amz-acl").asText()).isEqualTo("public-read");
        s3.sendAs("bob", "GET", "/photos/missing", "");
        assertThat(lastLine().at("/details/denied_by").asText()).isEqualTo("MissingObject");
    }
}
