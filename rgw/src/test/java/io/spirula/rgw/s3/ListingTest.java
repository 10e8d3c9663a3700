package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.s3.S3Fixture.Answer;
import io.spirula.rgw.xml.XmlElement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Lists of versions and uploads that have several pages. */
class ListingTest {
    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void createBucket() {
        assertThat(s3.send("PUT", "/bucket").status()).isEqualTo(200);
    }

    private void versioning(String status) {
        String document = "<VersioningConfiguration><Status>" + status + "</Status></VersioningConfiguration>";
        assertThat(s3.sendAs("alice", "PUT", "/bucket?versioning", document).status())
                .isEqualTo(200);
    }

    private String put(String key) {
        return s3.sendAs("alice", "PUT", "/bucket/" + key, "data").headers().get("x-amz-version-id", "null");
    }

    /** Returns a query's parameters that continue a list after a page. */
    private static String next(XmlElement page, String key, String id, String idMarker) {
        return "&" + key + "=" + page.value("NextKeyMarker") + "&" + idMarker + "="
                + (page.value(id) == null ? "" : page.value(id));
    }

    /** Clients empty a bucket in this way, such as boto3 with {@code bucket.object_versions.delete()}. */
    @Test
    void aListOfVersionsContinuesAfterADeletedVersion() {
        put("a");
        versioning("Enabled");
        List.of("a", "a", "b").forEach(this::put);
        versioning("Suspended");
        List.of("b", "c").forEach(this::put);
        versioning("Enabled");
        List.of("b", "b").forEach(this::put);

        String marker = "";
        int deleted = 0;
        boolean more = true;
        while (more) {
            XmlElement page =
                    s3.send("GET", "/bucket?versions&max-keys=1" + marker).xml("ListVersionsResult");
            for (XmlElement version : page.all("Version")) {
                s3.send("DELETE", "/bucket/" + version.value("Key") + "?versionId=" + version.value("VersionId"));
                deleted++;
            }
            more = "true".equals(page.value("IsTruncated"));
            marker = more ? next(page, "key-marker", "NextVersionIdMarker", "version-id-marker") : "";
        }

        assertThat(deleted).isEqualTo(8);
        assertThat(s3.send("DELETE", "/bucket").status()).isEqualTo(204);
    }

    @Test
    void aListContinuesAfterTheVersionNull() {
        String older = put("a");
        versioning("Enabled");
        String newer = put("a");
        assertThat(older).isEqualTo("null");

        assertThat(s3.send("GET", "/bucket?versions&key-marker=a&version-id-marker=null")
                        .body())
                .doesNotContain("<Version>");
        assertThat(s3.send("GET", "/bucket?versions&key-marker=a&version-id-marker=" + newer)
                        .body())
                .contains("<VersionId>null</VersionId>")
                .doesNotContain("<VersionId>" + newer);
    }

    private List<String> uploads(String query) {
        List<String> found = new ArrayList<>();
        String marker = "";
        boolean more = true;
        while (more) {
            XmlElement page = s3.send("GET", "/bucket?uploads&max-uploads=1" + query + marker)
                    .xml("ListMultipartUploadsResult");
            page.all("Upload").forEach(upload -> found.add(upload.value("Key")));
            page.all("CommonPrefixes").forEach(prefix -> found.add(prefix.value("Prefix")));
            more = "true".equals(page.value("IsTruncated"));
            marker = more ? next(page, "key-marker", "NextUploadIdMarker", "upload-id-marker") : "";
        }
        return found;
    }

    @Test
    void uploadsAreListedByCommonPrefixes() {
        for (String key : List.of("a/x", "a/x", "a/y/z", "b", "b", "c/x")) {
            Answer started = s3.send("POST", "/bucket/" + key + "?uploads");
            assertThat(started.status()).isEqualTo(200);
        }

        assertThat(uploads("")).containsExactly("a/x", "a/x", "a/y/z", "b", "b", "c/x");
        assertThat(uploads("&delimiter=/")).containsExactly("a/", "b", "b", "c/");
        assertThat(uploads("&delimiter=/&prefix=a/")).containsExactly("a/x", "a/x", "a/y/");
    }

    @Test
    void aClientCannotAskForMoreThanAThousandEntries() {
        for (int i = 0; i <= 1000; i++) {
            put("k" + i);
            s3.send("POST", "/bucket/k" + i + "?uploads");
        }
        String many = "=" + Integer.MAX_VALUE;
        String parts = "/bucket/a?uploadId="
                + s3.send("POST", "/bucket/a?uploads")
                        .xml("InitiateMultipartUploadResult")
                        .required("UploadId");

        assertThat(s3.send("GET", "/bucket?max-keys" + many)
                        .xml("ListBucketResult")
                        .all("Contents"))
                .hasSize(1000);
        assertThat(s3.send("GET", "/bucket?versions&max-keys" + many)
                        .xml("ListVersionsResult")
                        .all("Version"))
                .hasSize(1000);
        assertThat(s3.send("GET", "/bucket?uploads&max-uploads" + many)
                        .xml("ListMultipartUploadsResult")
                        .all("Upload"))
                .hasSize(1000);
        assertThat(s3.send("GET", parts + "&max-parts" + many)
                        .xml("ListPartsResult")
                        .value("MaxParts"))
                .isEqualTo("1000");
    }
}
