package io.spirula.it.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.compatibility.Contents.Round;
import io.spirula.it.support.Tier;
import io.spirula.librados.IoCtx;
import io.spirula.rgw.journal.PoolJournal;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.store.rados.GatewayPools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Rebuilds the bucket indexes of each release's {@link StoredData}, before and after their first checkpoints. */
@Tag(Tier.CI)
class ReleasedBacktracesTest {
    @TempDir
    Path directory;

    private record Site(StoredData data, DiskCluster cluster, DiskGateway s3) {
        String idOf(String bucket) {
            return data.admin("bucket stats --bucket=" + bucket).replaceAll("(?s).*?\"id\": \"(\\w+)\".*", "$1");
        }

        List<String> names(String pool, String bucket) {
            String prefix = idOf(bucket).substring(0, 8);
            return cluster.rados()
                    .ioCtx(pool)
                    .objects()
                    .map(object -> object.name().utf8())
                    .filter(name -> name.contains(prefix))
                    .toList();
        }

        List<String> blobs(String bucket) {
            return names(GatewayPools.DATA, bucket).stream()
                    .filter(name -> !PoolJournal.isPart(name) && !PackSlot.isPack(name.replace(".0", "")))
                    .toList();
        }

        String versions(String bucket) {
            return s3.get("/" + bucket + "?versions");
        }

        String loseAndRebuildIndex(String bucket) {
            IoCtx index = cluster.rados().ioCtx(GatewayPools.INDEX);
            names(GatewayPools.INDEX, bucket).forEach(name -> index.remove(Bytes.of(name)));
            return data.admin("bucket check --fix --bucket=" + bucket);
        }

        void deleteOldestVersion(String bucket, String key) {
            String id = S3Contents.elements(s3.get("/" + bucket + "?versions&prefix=" + key), "VersionId")
                    .getLast();
            s3.ok("DELETE", "/" + bucket + "/" + key + "?versionId=" + id, "");
        }

        void collectGarbage() {
            data.admin("gc process --include-all");
        }
    }

    @ParameterizedTest
    @MethodSource(Release.ALL)
    void theObjectsOfAReleaseAreRebuiltAndChanged(Release release) throws IOException {
        DirectoryImage.unzip(release.stores(), directory);
        try (DiskCluster cluster = new DiskCluster(directory);
                DiskGateway s3 = new DiskGateway(cluster)) {
            Site site = new Site(new StoredData(directory), cluster, s3);
            rebuildFromBacktraces(site);
            if (release.isAtLeast("0.2.0")) {
                rebuildFromPacks(site);
            }
            changeAndRebuildFromJournal(site, Round.SETTLED);
            changeAndRebuildFromJournal(site, Round.JOURNALED);
        }
    }

    private static void rebuildFromBacktraces(Site site) {
        assertThat(site.names(GatewayPools.DATA, "settled")).noneMatch(PoolJournal::isPart);

        // The part of the unfinished upload is doubtful.
        assertThat(site.loseAndRebuildIndex("settled")).contains("unclaimed_data", "\"num_doubtful_objects\": 1,");

        assertThat(site.s3.get("/settled/large")).isEqualTo(S3Contents.large(Round.SETTLED));
        assertThat(site.s3.get("/settled/large?tagging")).contains("red");
        assertThat(site.s3.get("/settled/completed")).isEqualTo(S3Contents.large(Round.SETTLED));
    }

    private static void rebuildFromPacks(Site site) {
        String versions = site.versions("packed-settled");
        assertThat(site.names(GatewayPools.DATA, "packed-settled")).noneMatch(PoolJournal::isPart);

        assertThat(site.loseAndRebuildIndex("packed-settled")).doesNotContain("doubtful");

        assertThat(site.versions("packed-settled")).isEqualTo(versions);
        new PackedContents(site.cluster, site.s3).checkAndChange(Round.SETTLED);
    }

    private static void changeAndRebuildFromJournal(Site site, Round round) {
        String bucket = round.toString();
        List<String> blobs = site.blobs(bucket);
        for (String key : List.of("large", "completed")) {
            site.s3.ok("PUT", "/" + bucket + "/copy-of-" + key, "", "x-amz-copy-source: /" + bucket + "/" + key);
            site.s3.ok("PUT", "/" + bucket + "/" + key, "overwritten");
            site.deleteOldestVersion(bucket, key);
        }
        site.collectGarbage();
        assertThat(site.blobs(bucket)).as("the shared blobs").containsExactlyInAnyOrderElementsOf(blobs);
        String versions = site.versions(bucket);

        assertThat(site.loseAndRebuildIndex(bucket)).contains("unclaimed_data", "\"num_doubtful_objects\": 1,");

        assertThat(site.versions(bucket)).isEqualTo(versions);
        for (String key : List.of("large", "completed")) {
            assertThat(site.s3.get("/" + bucket + "/" + key)).isEqualTo("overwritten");
            assertThat(site.s3.get("/" + bucket + "/copy-of-" + key)).isEqualTo(S3Contents.large(round));
            site.deleteOldestVersion(bucket, "copy-of-" + key);
        }
        site.collectGarbage();
        assertThat(site.blobs(bucket)).hasSize(blobs.size() - 2);
    }
}
