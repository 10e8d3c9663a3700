package io.spirula.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.EntityName;
import io.spirula.it.interop.Await;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Zeroes sectors of an OSD's database. The OSD rebuilds it without ending, and the cluster restores what was lost. */
@SystemTest
@Tag(Tier.CI)
class DamagedDatabaseTest {
    private static final int OBJECTS = 400;
    private static final int SECTOR = 512;

    private VstartCluster cluster;
    private Rados rados;

    @BeforeEach
    void start() throws IOException {
        cluster = VstartCluster.start("--auth", "none");
        rados = ClientBootstrap.connect(Config.of(EntityName.client("admin"), CephConf.load(cluster.conf())));
        ceph("osd pool create P 4");
        ceph("osd pool set P pg_autoscale_mode off");
    }

    @AfterEach
    void stop() {
        rados.close();
        cluster.close();
    }

    @Test
    void lostRecordsLogEntriesDataAndOmapsComeBackFromOtherOsds() throws IOException {
        IoCtx io = fill();
        cluster.vstart("restart", "osd.0"); // writes all data to table files
        awaitClean();
        String pid = cluster.pid("osd.0");
        zeroRecordAndLogEntries(0);
        assertThat(zero(0, "objects", "data-100\\.") + zero(0, "omap", "omap-300\\."))
                .isEqualTo(2);
        cluster.shell().run("ceph", "tell", "osd.0", "compact");
        await("log last 200", log -> log.contains("this copy needs backfill"));
        awaitClean();
        assertThat(cluster.pid("osd.0")).isEqualTo(pid);
        assertThat(ceph("osd stat")).contains("3 up");

        ceph("osd pool repair P");
        await(
                "log last 200",
                log -> log.lines()
                                .filter(line -> line.matches(".* repair (ok|\\d+ errors), .*"))
                                .count()
                        >= 4);
        awaitClean();
        ceph("tell osd.0 compact");
        ceph("osd pool set P min_size 1");
        cluster.vstart("stop", "osd.1", "osd.2");
        for (int i = 0; i < OBJECTS; i++) {
            assertIsRight(io, i);
        }
        cluster.vstart("stop", "osd.0");
        assertThat(tool(0, "--op", "fsck")).contains("fsck success");
    }

    @Test
    void theOnlyCopyServesAgainOnceAnOperatorAcceptsTheLoss() throws IOException {
        ceph("config set mon mon_allow_pool_size_one true");
        ceph("osd pool set P size 1 --yes-i-really-mean-it");
        IoCtx io = fill();
        String place = ceph("osd map P " + name(200));
        String pg = place.replaceFirst("(?s).* \\((\\d+\\.\\w+)\\) -> up.*", "$1");
        int osd = Integer.parseInt(place.replaceFirst("(?s).*acting \\(\\[(\\d+).*", "$1"));
        cluster.vstart("restart", "osd." + osd);
        cluster.vstart("stop", "osd." + osd);
        zeroRecordAndLogEntries(osd);
        cluster.vstart("start", "osd." + osd);
        String incomplete = await("pg ls incomplete", list -> list.contains(pg + " "));

        cluster.vstart("stop", "osd." + osd);
        for (String group : tool(osd, "--op", "list-pgs").lines().toList()) {
            if (incomplete.contains(group + " ")) {
                assertThat(tool(osd, "--pgid", group, "--op", "mark-complete")).contains("succeeded");
            }
        }
        cluster.vstart("start", "osd." + osd);
        ceph("osd pool set P size 2");
        ceph("osd pool set P min_size 1");
        awaitClean();
        cluster.vstart("stop", "osd." + osd); // the new copies have the objects, too
        List<String> names =
                cluster.shell().run("rados", "-p", "P", "ls").ok().out().lines().toList();
        assertThat(names).hasSizeBetween(OBJECTS - 50, OBJECTS - 1);
        for (int i = 0; i < OBJECTS; i++) {
            if (names.contains(name(i))) {
                assertIsRight(io, i);
            }
        }
    }

    private IoCtx fill() {
        IoCtx io = rados.ioCtx("P");
        for (int i = 0; i < OBJECTS; i++) {
            io.writeFull(name(i), text("data", i).toArray());
            io.setOmap(Bytes.of(name(i)), Map.of(Bytes.of("key"), text("omap", i)));
        }
        return io;
    }

    private static String name(int number) {
        return "name-" + number + ".";
    }

    private static Bytes text(String kind, int number) {
        return Bytes.of(kind + "-" + number + "." + "x".repeat(600));
    }

    private static void assertIsRight(IoCtx io, int number) {
        assertThat(io.read(name(number))).isEqualTo(text("data", number).toArray());
        assertThat(io.omap(Bytes.of(name(number)))).isEqualTo(Map.of(Bytes.of("key"), text("omap", number)));
    }

    private void zeroRecordAndLogEntries(int osd) throws IOException {
        assertThat(zero(osd, "objects", "name-200\\.")).as("the record").isPositive();
        // Logs are compressed, so only the first name of each page can be found.
        assertThat(zero(osd, "pglog", "name-\\d+\\.")).as("log entries").isPositive();
    }

    /** Zeroes the sector with the first match in each table file of a column family. Returns the number of sectors. */
    private int zero(int osd, String family, String regex) throws IOException {
        int count = 0;
        try (Stream<Path> files = Files.list(cluster.directory().resolve("osd." + osd + "/store/db"))) {
            for (Path file : files.filter(f -> f.toString().endsWith(".sst")).toList()) {
                String table = Files.readString(file, StandardCharsets.ISO_8859_1);
                Matcher found = Pattern.compile(regex).matcher(table);
                if (table.contains("name" + family)
                        && found.find()) { // The file's property rocksdb.column.family.name.
                    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                        open.seek((long) found.start() / SECTOR * SECTOR);
                        open.write(new byte[SECTOR]);
                    }
                    count++;
                }
            }
        }
        return count;
    }

    private String tool(int osd, String... words) {
        Stream<String> start = Stream.of(
                VstartCluster.BIN.resolve("ceph-objectstore-tool").toString(),
                "--data-path",
                cluster.directory().resolve("osd." + osd).toString());
        return cluster.shell()
                .run(Stream.concat(start, Stream.of(words)).toList())
                .ok()
                .out();
    }

    private String ceph(String command) {
        return cluster.shell().run(("ceph " + command).split(" ")).ok().out();
    }

    private String await(String command, Predicate<String> wanted) {
        return Await.that("what is wanted of 'ceph " + command + "'", () -> cluster.ceph(command), wanted);
    }

    private void awaitClean() {
        // Several OSDs tell that a report is not from the time when the pool had one copy.
        await(
                "pg ls-by-pool P",
                list -> list.lines()
                                .filter(line -> line.matches(".* active\\+clean .*\\[\\d,\\d.*"))
                                .count()
                        == 4);
    }
}
