package io.spirula.rgw.s3.website;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.s3.S3Fixture.Answer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WebsiteTest {
    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void createSite() {
        s3.send("PUT", "/site", "x-amz-acl", "public-read");
        page("index.html", "home");
        page("docs/index.html", "documents");
        page("error.html", "sorry");
        s3.sendAs(
                "alice", "PUT", "/site/old", "", "x-amz-acl", "public-read", "x-amz-website-redirect-location", "/new");
        s3.sendAs("alice", "PUT", "/site/secret", "secret");
        configure("<IndexDocument><Suffix>index.html</Suffix></IndexDocument>"
                + "<ErrorDocument><Key>error.html</Key></ErrorDocument><RoutingRules><RoutingRule>"
                + "<Condition><KeyPrefixEquals>blog/</KeyPrefixEquals></Condition>"
                + "<Redirect><HostName>blog.example</HostName><Protocol>https</Protocol>"
                + "<ReplaceKeyPrefixWith>b/</ReplaceKeyPrefixWith></Redirect></RoutingRule></RoutingRules>");
    }

    private void page(String key, String text) {
        s3.sendAs("alice", "PUT", "/site/" + key, text, "x-amz-acl", "public-read", "content-type", "text/html");
    }

    private Answer configure(String content) {
        return s3.sendAs(
                "alice", "PUT", "/site?website", "<WebsiteConfiguration>" + content + "</WebsiteConfiguration>");
    }

    private Answer visit(String path) {
        return s3.sendAs("", "GET", path, "", "host", "site.web.example:80");
    }

    @ParameterizedTest
    @CsvSource({
        "/, 200, home, ",
        "/docs/, 200, documents, ",
        "/docs, 302, '', /docs/",
        "/missing, 404, sorry, ",
        "/secret, 403, sorry, ",
        "/old, 301, '', /new",
        "/blog/a%20b, 301, '', https://blog.example/b/a%20b",
    })
    void browsersGetPages(String path, int status, String body, @Nullable String location) {
        Answer page = visit(path);
        assertThat(page.status()).isEqualTo(status);
        assertThat(page.body()).isEqualTo(body);
        assertThat(page.headers().get("location")).isEqualTo(location);
    }

    @Test
    void aStoreThatCannotReadTheErrorDocumentIsReported() {
        s3.slow.failsReads = row -> row.utf8().equals("error.html");
        assertThat(visit("/missing").status()).isEqualTo(404);
        assertThat(s3.gateway.background().failures()).isEqualTo(1);

        s3.slow.failsReads = row -> false;
        s3.send("DELETE", "/site/error.html");
        assertThat(visit("/missing").status()).isEqualTo(404);
        assertThat(s3.gateway.background().failures()).isEqualTo(1);
    }

    @Test
    void aSiteCanMoveAsAWhole() {
        configure("<RedirectAllRequestsTo><HostName>new.example</HostName></RedirectAllRequestsTo>");
        assertThat(visit("/a/b").headers().get("location")).isEqualTo("http://new.example/a/b");
    }

    @Test
    void bucketsWithoutConfigurationAreNoWebsites() {
        assertThat(s3.send("DELETE", "/site?website").status()).isEqualTo(204);
        assertThat(s3.send("GET", "/site?website").code()).isEqualTo("NoSuchWebsiteConfiguration");
        Answer page = visit("/");
        assertThat(page.status()).isEqualTo(404);
        assertThat(page.headers().get("content-type")).startsWith("text/html");
        assertThat(configure("<IndexDocument><Suffix>a/b</Suffix></IndexDocument>")
                        .code())
                .isEqualTo("InvalidArgument");
    }

    @Test
    void aPrivateIndexPageCausesNoRedirect() {
        s3.send("PUT", "/site/private/index.html");

        assertThat(visit("/private").status()).isEqualTo(404);
    }

    @Test
    void aCopyHasOnlyTheRedirectOfItsRequest() {
        String redirect = "x-amz-website-redirect-location";
        s3.sendAs("alice", "PUT", "/site/copy", "", "x-amz-copy-source", "/site/old");
        assertThat(s3.sendAs("alice", "HEAD", "/site/copy", "").headers().has(redirect))
                .isFalse();
        s3.sendAs("alice", "PUT", "/site/copy", "", "x-amz-copy-source", "/site/copy", redirect, "/other");
        assertThat(s3.sendAs("alice", "HEAD", "/site/copy", "").headers().get(redirect))
                .isEqualTo("/other");
    }
}
