package io.spirula.it.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.Keyring;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.EntityName;
import io.spirula.it.compatibility.Contents.Round;
import io.spirula.it.interop.Await;
import io.spirula.it.support.Tier;
import io.spirula.rgw.store.rados.GatewayPools;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs this build on the {@link StoredData} of each release. */
@Tag(Tier.CI)
class ReleasedStoresTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource(Release.ALL)
    void aCrashedClusterCarriesOn(Release release) throws Exception {
        StoredData data = unpack(release);
        try (DiskCluster cluster = new DiskCluster(directory)) {
            Assertions.assertAll(StoredData.contents(cluster).stream().map(contents -> () -> exercise(contents)));
            // The store of 0.1.0 was never finalized.
            assertThat(hasMark(cluster, "0.2")).isEqualTo(release.isAtLeast("0.2.0"));
            try (DiskGateway east = new DiskGateway(cluster)) {
                assertThat(hasMark(cluster, "0.3")).isTrue();
                resumeReplication(data, east);
                exercise(new S3Contents(east));
                if (release.isAtLeast("0.2.0")) {
                    exercise(new PackedContents(cluster, east));
                }
            }
            cluster.rados().createPool("imported");
            data.rados("-p imported import " + data.quoted("pool.export"));
            assertThat(cluster.rados()
                            .ioCtx("imported")
                            .withNamespace("settled")
                            .omap(Bytes.of("sparse")))
                    .isEqualTo(RadosContents.omap(Round.SETTLED, 300));
            scrub(cluster);
        }
        for (int osd = 0; osd < DiskCluster.OSDS; osd++) {
            data.objectstoreTool(osd, "--op fsck");
        }
    }

    @ParameterizedTest
    @MethodSource(Release.ALL)
    void aCrashedStandaloneGatewayCarriesOn(Release release) throws IOException {
        unpack(release);
        try (DiskGateway gateway = new DiskGateway(directory.resolve(StoredData.STANDALONE))) {
            exercise(new S3Contents(gateway));
        }
    }

    @ParameterizedTest
    @MethodSource(Release.ALL)
    void theReplicationToAnotherServerResumes(Release release) throws IOException {
        StoredData data = unpack(release);
        if (!release.isAtLeast("0.2.0")) {
            assertThat(directory.resolve(StoredData.OFFSITE)).doesNotExist();
            return;
        }
        try (DiskGateway offsite = new DiskGateway(directory.resolve(StoredData.OFFSITE))) {
            assertThat(offsite.get(StoredData.REPLICATED)).contains("settled").doesNotContain("journaled");
            data.adminOf(StoredData.STANDALONE, "replication target modify --target=offsite --url=" + offsite.url());
            data.awaitCopy(offsite, Round.JOURNALED);
            assertThat(data.adminOf(StoredData.STANDALONE, "bucket replication verify --bucket=replicated"))
                    .contains("2 versions, 0 missing, 0 different");
        }
    }

    @ParameterizedTest
    @MethodSource(Release.ALL)
    void theKeysOfAStandaloneGatewayAreRotated(Release release) throws IOException {
        StoredData data = unpack(release);
        assertThat(data.adminOf(StoredData.STANDALONE, "keyring rotate --retire"))
                .contains("retired the sse key");
        try (DiskGateway gateway = new DiskGateway(directory.resolve(StoredData.STANDALONE))) {
            exercise(new S3Contents(gateway));
        }
    }

    @ParameterizedTest
    @MethodSource(Release.ALL)
    void aBackupIsRestored(Release release) throws IOException {
        StoredData data = unpack(release);
        String sources = Stream.of("cluster.backup", "osd.0", "osd.1", "osd.2")
                .map(data::quoted)
                .collect(Collectors.joining(" "));
        new DiskGateway(directory.resolve("empty")).close();

        data.monstoreTool(data.quoted("restored") + " restore --conf /dev/null -- " + sources);
        data.adminOf("empty", "metadata restore --yes-i-really-mean-it --infile " + data.quoted("cluster.backup"));

        EntityName client = EntityName.client("settled");
        assertThat(Keyring.load(directory.resolve("restored/keyring")).key(client))
                .isNotNull()
                .isEqualTo(Keyring.load(directory.resolve("settled.keyring")).key(client));
        assertThat(data.adminOf("empty", "user info --uid=ben"))
                .containsPattern("\"secret_key\": \"fixture(-secret)?\"");
        assertThat(data.adminOf("empty", "bucket list")).contains("settled");
    }

    @ParameterizedTest
    @MethodSource(Release.ALL)
    void anExportedPgIsImported(Release release) throws IOException {
        StoredData data = unpack(release);
        String pg = "--pgid " + StoredData.EXPORTED_PG;

        data.objectstoreTool(1, pg + " --op remove --force");
        data.objectstoreTool(1, "--op import --file " + data.quoted("pg.export"));

        String object = data.objectstoreTool(1, pg + " --op list zstd").strip();
        assertThat(data.objectstoreTool(1, "'" + object + "' get-bytes"))
                .isEqualTo(Round.SETTLED.data("zstd", RadosContents.SIZE).utf8());
    }

    private static boolean hasMark(DiskCluster cluster, String format) {
        return cluster.rados().ioCtx(GatewayPools.META).omap(Bytes.of("table.root")).values().stream()
                .anyMatch(value -> value.startsWith(Bytes.of("<format " + format + ">")));
    }

    private StoredData unpack(Release release) throws IOException {
        DirectoryImage.unzip(release.stores(), directory);
        return new StoredData(directory);
    }

    /** Checks one of the release's rounds after new writes, which would reveal space or ids that are used twice. */
    private static void exercise(Contents contents) {
        contents.checkAndChange(Round.JOURNALED);
        contents.write(Round.ADDED);
        contents.checkAndChange(Round.SETTLED);
        contents.checkAndChange(Round.ADDED);
    }

    private void resumeReplication(StoredData data, DiskGateway east) throws IOException {
        try (DiskGateway west = new DiskGateway(directory.resolve(StoredData.WEST))) {
            assertThat(west.send("anna", "GET", StoredData.UNSENT, "").statusCode())
                    .isEqualTo(404);
            data.setEndpoints(east.url(), west.url());
            StoredData.awaitObject(west, StoredData.UNSENT, StoredData.UNSENT);
            StoredData.awaitObject(west, "/journaled/large", S3Contents.large(Round.JOURNALED));
        }
    }

    private static void scrub(DiskCluster cluster) {
        cluster.ceph("config set osd osd_scrub_auto_repair false"); // A repair would hide damage.
        cluster.program("tell mds.a scrub start / recursive");
        Await.that(
                "scrubbed", () -> cluster.program("tell mds.a scrub status"), status -> status.contains("no active"));
        assertThat(cluster.program("tell mds.a damage ls")).isEqualToIgnoringWhitespace("[]");

        cluster.awaitAnswer(
                "pg ls", pgs -> pgs.findValuesAsText("state").stream().allMatch("active+clean"::equals));
        List<String> before = cluster.json("pg ls").findValuesAsText("last_deep_scrub_stamp");
        cluster.ceph("osd deep-scrub all");
        cluster.awaitAnswer(
                "pg ls", pgs -> Collections.disjoint(before, pgs.findValuesAsText("last_deep_scrub_stamp")));
        assertThat(cluster.json("pg ls").findValuesAsText("num_scrub_errors")).containsOnly("0");
    }
}
