package io.spirula.rgw.s3.tagging;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.iam.IdentityPolicies;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.xml.XmlElement;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TaggingTest {
    private final S3Fixture s3 = new S3Fixture();

    @BeforeEach
    void createObject() {
        s3.send("PUT", "/bucket");
        s3.send("PUT", "/bucket/a", "x-amz-tagging", "colour=red&empty");
    }

    private static String document(int count, String key, String value) {
        StringBuilder tags = new StringBuilder("<Tagging><TagSet>");
        for (int i = 0; i < count; i++) {
            tags.append("<Tag><Key>" + key + i + "</Key><Value>" + value + "</Value></Tag>");
        }
        return tags + "</TagSet></Tagging>";
    }

    private List<String> tags(String target) {
        XmlElement set = s3.send("GET", target + "?tagging").xml("Tagging").child("TagSet");
        assertThat(set).isNotNull();
        return set.all("Tag").stream()
                .map(tag -> tag.required("Key") + "=" + tag.required("Value"))
                .toList();
    }

    @Test
    void anUploadSetsTagsWithAHeader() {
        assertThat(tags("/bucket/a")).containsExactly("colour=red", "empty=");
        assertThat(s3.send("HEAD", "/bucket/a").headers().get("x-amz-tagging-count"))
                .isEqualTo("2");
    }

    @Test
    void tagsAreReplacedAndRemoved() {
        assertThat(s3.sendAs("alice", "PUT", "/bucket/a?tagging", document(1, "ä &amp;", "+="))
                        .status())
                .isEqualTo(200);
        assertThat(tags("/bucket/a")).containsExactly("ä &0=+=");
        assertThat(s3.send("DELETE", "/bucket/a?tagging").status()).isEqualTo(204);
        assertThat(tags("/bucket/a")).isEmpty();
    }

    @Test
    void tooManyOrTooLongTagsAreRefused() {
        String longest = "k".repeat(127);
        List.of(document(11, "k", "v"), document(1, longest + "k", "v"), document(1, "k", "v".repeat(257)))
                .forEach(body -> assertThat(s3.sendAs("alice", "PUT", "/bucket/a?tagging", body)
                                .code())
                        .isEqualTo("InvalidTag"));
        assertThat(tags("/bucket/a")).hasSize(2);
        assertThat(s3.sendAs("alice", "PUT", "/bucket/a?tagging", document(10, longest, "v".repeat(256)))
                        .status())
                .isEqualTo(200);
    }

    @Test
    void aCopyHasTheTagsOfItsSourceUnlessItReplacesThem() {
        s3.send("PUT", "/bucket/kept", "x-amz-copy-source", "bucket/a", "x-amz-tagging", "ignored=1");
        assertThat(tags("/bucket/kept")).containsExactly("colour=red", "empty=");
        String[] replace = {
            "x-amz-copy-source", "bucket/a", "x-amz-tagging-directive", "REPLACE", "x-amz-tagging", "new=1"
        };
        s3.send("PUT", "/bucket/replaced", replace);
        assertThat(tags("/bucket/replaced")).containsExactly("new=1");
    }

    @Test
    void bucketsHaveTagsOfTheirOwn() {
        assertThat(s3.send("GET", "/bucket?tagging").code()).isEqualTo("NoSuchTagSet");
        s3.sendAs("alice", "PUT", "/bucket?tagging", document(50, "k", "v"));
        assertThat(tags("/bucket")).hasSize(50);
        assertThat(s3.sendAs("alice", "PUT", "/bucket?tagging", document(51, "k", "v"))
                        .code())
                .isEqualTo("InvalidTag");
        assertThat(s3.send("DELETE", "/bucket?tagging").status()).isEqualTo(204);
        assertThat(s3.send("GET", "/bucket?tagging").status()).isEqualTo(404);
    }

    @Test
    void aNewBucketCanHaveTags() {
        String tag = "<Tag><Key>k</Key><Value>v</Value></Tag>";
        s3.sendAs(
                "alice",
                "PUT",
                "/new",
                "<CreateBucketConfiguration><Tags>" + tag + "</Tags></CreateBucketConfiguration>");
        assertThat(s3.send("GET", "/new?tagging").body()).contains("<TagSet>" + tag);
    }

    @Test
    void aDenyOfTagResourceStopsANewBucketWithTags() {
        User bob = requireNonNull(s3.gateway.users().find("bob").join());
        String policy = "{\"Statement\": {\"Effect\": \"Deny\", \"Action\": \"s3:TagResource\", \"Resource\": \"*\"}}";
        s3.gateway
                .users()
                .replace(bob, IdentityPolicies.NONE.with("p", policy).storedIn(bob))
                .join();
        String tags =
                "<CreateBucketConfiguration><Tags><Tag><Key>k</Key><Value/></Tag></Tags></CreateBucketConfiguration>";

        assertThat(s3.sendAs("bob", "PUT", "/tagged", tags).code()).isEqualTo("AccessDenied");
        assertThat(s3.sendAs("bob", "PUT", "/plain", "").status()).isEqualTo(200);
    }

    @Test
    void aBucketIsCreatedWithTags() {
        String tag = "<Tag><Key>team</Key><Value>red</Value></Tag>";
        String configuration = "<CreateBucketConfiguration><Tags>%s</Tags></CreateBucketConfiguration>";

        s3.sendAs("alice", "PUT", "/tagged", configuration.formatted(tag));
        s3.sendAs("alice", "PUT", "/plain", configuration.formatted(""));

        assertThat(s3.send("GET", "/tagged?tagging").body()).contains("<TagSet>" + tag + "</TagSet>");
        assertThat(s3.send("GET", "/plain?tagging").code()).isEqualTo("NoSuchTagSet");
        assertThat(s3.sendAs("alice", "PUT", "/twice", configuration.formatted(tag + tag))
                        .code())
                .isEqualTo("InvalidTag");
    }
}
