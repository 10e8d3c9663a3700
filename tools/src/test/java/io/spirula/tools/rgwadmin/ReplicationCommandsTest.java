package io.spirula.tools.rgwadmin;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the commands on a gateway that sends nothing. The simulator and the suite replication test the sending. */
@Tag(Tier.CI)
class ReplicationCommandsTest {
    private final TestGateway source = new TestGateway();
    private final TestGateway target = new TestGateway();

    ReplicationCommandsTest() throws IOException {
        source.put("/bkt", "");
        target.put("/bkt", "");
        source.admin("replication target add --target=offsite --uid=anna --url=" + target.url());
    }

    @AfterEach
    void close() {
        source.close();
        target.close();
    }

    @Test
    void aTargetIsShownWithoutItsSecretAndKeepsWhatAChangeDoesNotName() {
        source.admin("replication target modify --target=offsite --delete-versions");
        source.admin("replication target modify --target=offsite --allow-plaintext");

        assertThat(source.admin("replication target list"))
                .contains(target.url(), "\"anna\"", "\"delete_versions\": true", "\"allow_plaintext\": true")
                .doesNotContain("\"S\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replication target add --target=offsite --uid=anna --url=http://s3    | the target offsite exists
            replication target add --target=a/b --uid=anna --url=http://s3        | the name of a target
            replication target add --target=b --url=http://s3                     | --uid must name the users
            replication target add --target=b --uid=ben --url=http://s3           | there is no user ben
            replication target add --target=b --uid=anna --url=http://s3/bucket   | --url must have the form
            replication target modify --target=offsite --secret=S                 | keys belong in the variables
            replication target modify --target=offsite --ca-file=pom.xml          | certificates in PEM
            bucket replication enable --bucket=bkt --target=b                     | there is no replication target b
            bucket replication enable --bucket=bkt --target=offsite --dest-bucket=nothing | 404 NoSuchBucket
            bucket replication verify --bucket=bkt                                | is not replicated
            """)
    void aMistakeGetsOneLine(String command, String message) {
        assertThat(source.admin(command))
                .startsWith("ERROR: ")
                .contains(message)
                .hasLineCount(2)
                .doesNotEndWith("= 0");
    }

    @Test
    void aBucketWithVersionsNeedsATargetWithVersions() {
        source.put("/bkt?versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");

        assertThat(source.admin("bucket replication enable --bucket=bkt --target=offsite"))
                .contains("needs versioning")
                .endsWith("= 1");
        assertThat(source.admin("bucket replication status")).isEqualTo("[]\n= 0");
    }

    @Test
    void aCopyThatNobodyHasComparedIsNeitherCurrentNorVerified() {
        source.put("/bkt/a", "only here");
        target.put("/bkt/b", "only there");
        assertThat(source.admin("bucket replication enable --bucket=bkt --target=offsite"))
                .isEqualTo("= 0");

        assertThat(source.admin("bucket replication status --bucket=bkt")).contains("\"state\": \"comparing\"");
        assertThat(source.admin("bucket replication verify --bucket=bkt")).isEqualTo("""
                missing: a (version null)
                extra: b (version null)
                bkt: 1 versions, 1 missing, 0 different, 0 pending, 1 extra
                = 1""");
        assertThat(target.methods).containsOnly("GET");
    }

    @Test
    void aBucketIsNotImportedFromItsOwnCopy() {
        target.put("/bkt/a", "deleted here");
        source.admin("bucket replication enable --bucket=bkt --target=offsite");
        String command = "bucket import --uid=anna --url=" + target.url();

        assertThat(source.admin(command))
                .contains("is replicated to this source", "0 copied")
                .endsWith("= 1");
        source.admin("bucket replication disable --bucket=bkt");
        assertThat(source.admin(command)).contains("1 copied").endsWith("= 0");
    }

    @Test
    void aTargetInUseIsRemovedOnlyByForce() {
        source.admin("bucket replication enable --bucket=bkt --target=offsite");

        assertThat(source.admin("replication target rm --target=offsite"))
                .contains("such as bkt")
                .endsWith("= 16");
        source.admin("replication target rm --target=offsite --yes-i-really-mean-it");
        assertThat(source.admin("bucket replication status")).contains("\"stopped\"", "no replication target offsite");
    }
}
