package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Await;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Executes docs/operate/from-minio.md with a real MinIO, and then docs/operate/standalone.md. */
@SystemTest
@Tag(Tier.Nightly.GUIDES)
class FromMinioGuideTest {
    private static final String ENVIRONMENT = """
            export AWS_ACCESS_KEY_ID=root AWS_SECRET_ACCESS_KEY=root-secret
            export MC_HOST_old=http://root:root-secret@127.0.0.1:9000
            export MC_HOST_cluster=http://root:root-secret@127.0.0.1:9200
            """;
    private static final String START_MINIO = """
            MINIO_UPDATE=off MINIO_BROWSER=off MINIO_KMS_SECRET_KEY=key:$(head -c 32 /dev/urandom | base64) \\
                minio server /tmp/minio --address 127.0.0.1:9000 --certs-dir /tmp/certs > minio.log 2>&1 &
            echo $! > minio.pid
            curl -fs --retry 120 --retry-delay 1 --retry-all-errors http://127.0.0.1:9000/minio/health/cluster
            echo text > small
            head -c 6000000 /dev/urandom > large
            mc mb --with-lock old/photos
            mc mb old/plain
            mc cp --tags colour=red --attr author=Anna --checksum crc32c small 'old/photos/a b+c'
            mc rm 'old/photos/a b+c'
            mc cp --enc-s3 old/photos small old/photos/secret
            mc put --part-size 5MiB large old/photos/large
            mc cp small old/photos/large/hidden
            mc retention set compliance 1d old/photos/large
            mc cp small old/plain/gone
            mc anonymous set download old/plain
            mc ilm rule add --noncurrent-expire-days 30 old/photos
            mc admin user add old anna annas-secret
            mc admin policy attach old readonly --user anna
            """;

    private final MinioShell programs = new MinioShell();
    private final GuidePage moving;
    private final GuidePage growing;

    FromMinioGuideTest(@TempDir Path temp) throws IOException {
        moving = new GuidePage("operate/from-minio.md", temp);
        growing = new GuidePage("operate/standalone.md", temp);
    }

    @BeforeAll
    static void requirePrograms() {
        Prerequisites.installed("curl jq", "curl", "jq");
    }

    @AfterEach
    void stop() {
        run("kill -9 $(cat *.pid) || true; [ ! -d cluster ] || vstart destroy --dir /tmp/cluster");
    }

    private String run(String commands) {
        return programs.run(moving, ENVIRONMENT + commands);
    }

    private String follow(GuidePage page, String heading) {
        return run(String.join("", page.blocks(heading)));
    }

    private String versions(String bucket) {
        return run("mc ls --json --recursive --versions " + bucket
                + " | jq -c '[.key, .versionId, .lastModified, .etag, .size, .isDeleteMarker]' | grep -v hidden");
    }

    @Test
    void bucketsMoveFromMinioToAGatewayAndOnToACluster() {
        run(START_MINIO);
        assertThat(follow(moving, "Start the gateway")).contains("is ready");
        assertThat(follow(moving, "Import the users")).contains("user anna: create");
        assertThat(follow(moving, "Import the buckets"))
                .contains("photos: 4 copied", "plain: 1 copied")
                .doesNotContain("warnings");
        follow(moving, "Hidden keys");
        assertThat(run("MC_HOST_anna=http://anna:annas-secret@127.0.0.1:9100 mc mb anna/own 2>&1 || true"))
                .contains("Access denied");
        assertThat(run("""
                mc mb new/later
                mc cp --attr x-amz-acl=public-read small new/later/public
                curl -s http://127.0.0.1:9100/later/public
                mc rb --force new/later
                """)).contains("AccessDenied");
        run("mc rm old/plain/gone; mc cp small old/plain/late; mc legalhold set old/photos/secret");
        assertThat(follow(moving, "Switch the clients"))
                .contains(
                        "photos: 0 copied, 1 updated, 3 unchanged, 0 removed",
                        "plain: 1 copied, 0 updated, 0 unchanged, 1 removed");

        follow(growing, "Make the gateway a zone");
        follow(growing, "Add the cluster");
        Await.that(
                "replicated",
                Duration.ofMinutes(3),
                () -> run("curl -s http://127.0.0.1:9200/plain/late"),
                "text\n"::equals);
        Await.that(
                "caught up",
                Duration.ofMinutes(3),
                () -> follow(growing, "Switch the clients"),
                status -> status.contains("metadata is caught up with master")
                        && status.contains("data is caught up with source"));
        assertThat(follow(growing, "Remove the old zone")).contains("zone old: equal, 5 versions");

        String versions = versions("old/photos");
        assertThat(versions("cluster/photos"))
                .isEqualTo(versions)
                .hasLineCount(4)
                .contains("-2\"");
        assertThat(run("""
                export MC_HOST_anna=http://anna:annas-secret@127.0.0.1:9200
                mc cat anna/photos/large anna/photos/large/hidden anna/photos/secret | cmp - <(cat large small small)
                id=$(mc ls --json --versions 'old/photos/a b+c' | jq -r 'select(.size > 0).versionId')
                mc stat --json --vid "$id" 'cluster/photos/a b+c'
                mc stat --json cluster/photos/large cluster/photos/secret
                mc ilm rule export cluster/photos
                """))
                .contains("Anna", "Tagging-Count", "AES256", "COMPLIANCE", "Legal-Hold\":\"ON", "NoncurrentDays");

        Await.that("deleted", () -> run("mc rb --force cluster/plain 2>&1 || true"), said -> said.contains("Removed"));

        run("radosgw-admin -c cluster/ceph.conf bucket import --url http://127.0.0.1:9000 --uid anna"
                + " --source-bucket photos --bucket direct");
        assertThat(versions("cluster/direct")).isEqualTo(versions);
    }
}
