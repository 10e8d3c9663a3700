package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the gateway refuses what would have no effect. */
class UnknownInputTest {
    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void createObject() {
        s3.send("PUT", "/bucket");
        s3.send("PUT", "/bucket/a");
    }

    static Stream<String> routesWithDocuments() {
        return RouteAccessTest.routes().stream()
                .filter(route -> route.matches(".* PUT (?!policy|copy|uploadId).*|bucket PUT|bucket POST delete"));
    }

    @ParameterizedTest
    @MethodSource("routesWithDocuments")
    void everyDocumentRefusesUnknownElements(String route) {
        String[] words = (route + " ").split(" ", -1);
        String target = (words[0].equals("bucket") ? "/bucket?" : "/bucket/a?") + words[2];
        String complaint = s3.sendAs("alice", words[1], target, "<Other/>").body();
        String root = complaint.replaceFirst("(?s).* and not (\\w+).*", "$1");
        assertThat(s3.sendAs("alice", words[1], target, "<" + root + "><New/></" + root + ">")
                        .body())
                .contains("NotImplemented", "New in " + root);
    }

    @ParameterizedTest
    @CsvSource({"'', ''", "<ExpiredObjectAllVersions/>, NotImplemented", "<Days>9</Days>, MalformedXML"})
    void nestedElementsAreChecked(String more, String code) {
        String rules = "<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/><Expiration><Days>1</Days>"
                + more + "</Expiration></Rule></LifecycleConfiguration>";
        assertThat(s3.sendAs("alice", "PUT", "/bucket?lifecycle", rules).code()).isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /bucket?events=all, x-a, 501",
        "GET, /bucket?future, x-a, 501",
        "GET, /?future, x-a, 501",
        "GET, /bucket?prefix=&delimiter=&marker=, x-a, 200",
        "GET, /bucket/a?12345, x-a, 200",
        "PUT, /minio/admin/v3/add-user, x-a, 501",
        "PUT, /bucket/a, x-amz-meta-snowball-auto-extract, 501",
        "PUT, /bucket/a, x-amz-server-side-encryption-context, 400",
        "PUT, /bucket/a, x-amz-future, 501",
        "DELETE, /bucket/a, x-amz-acl, 501",
        "DELETE, /bucket/a?versionid=1, x-a, 501",
        "PUT, /bucket/a?x-amz-acl=private, x-a, 501",
        "PUT, /bucket/a?x-id=PutObject, x-amz-user-agent, 200",
        "PUT, /other, x-amz-bucket-namespace, 501"
    })
    void anUnknownOperationIsNotTakenForAnother(String method, String target, String header, int status) {
        assertThat(s3.send(method, target, header, "true").status()).isEqualTo(status);
    }

    @Test
    void aSettingHasOneValue() {
        assertThat(s3.send("PUT", "/bucket/a", "x-amz-acl", "private", "x-amz-acl", "private")
                        .status())
                .isEqualTo(400);
    }
}
