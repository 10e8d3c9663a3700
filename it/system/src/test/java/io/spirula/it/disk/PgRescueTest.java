package io.spirula.it.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.DirectoryTreeDeleter;
import io.spirula.common.types.EntityName;
import io.spirula.it.interop.Await;
import io.spirula.it.interop.Shell;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.osd.store.extent.StoreFsck;
import io.spirula.osd.store.rocks.RocksExtentStoreFactory;
import io.spirula.tools.objectstore.ObjectstoreTool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.ToIntBiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exports the only copies of PGs from dead OSDs, and imports them into others. Clients must read all their data. */
@SystemTest
@SuppressWarnings("NullAway.Init") // Each test starts its own kind of cluster.
class PgRescueTest {
    private static final int OBJECTS = 40;
    private static final long FAR = 100 << 20;
    private static final Bytes INDEX = Bytes.of("index");
    private static final Map<Bytes, Bytes> PAIRS = IntStream.range(0, 2500)
            .boxed()
            .collect(Collectors.toMap(i -> Bytes.of("key" + i), i -> Bytes.of("value" + i)));

    @TempDir
    Path temp;

    private VstartCluster cluster;
    private Rados rados;
    private String pg;
    private Path export;

    private void start(int osds, String... commands) throws IOException {
        cluster = VstartCluster.start("--auth", "none", "--osds", Integer.toString(osds));
        rados = ClientBootstrap.connect(Config.of(EntityName.client("admin"), CephConf.load(cluster.conf())));
        Stream.of(commands).forEach(cluster::ceph);
        pg = rados.poolId("P") + ".0";
        export = temp.resolve("export");
    }

    /** Returns the OSD with the only copy of the only PG. */
    private int startWithOneCopy() throws IOException {
        start(
                2,
                "config set mon mon_allow_pool_size_one true",
                "osd pool create P 1 --autoscale-mode off",
                "osd pool set P size 1 --yes-i-really-mean-it");
        Await.that(
                "clean",
                () -> cluster.ceph("pg ls-by-pool P"),
                list -> list.matches("(?s).* active\\+clean .*\\[\\d]p.*"));
        fill();
        return acting().getFirst();
    }

    @AfterEach
    void stop() {
        rados.close();
        cluster.close();
    }

    @Test
    @Tag(Tier.Nightly.RESCUE)
    void aPgThatWasSplitSinceComesBackWithItsSnapshotsAndOmaps() throws IOException {
        int dead = startWithOneCopy();
        int other = 1 - dead;
        io().write("sparse", FAR, data(1));
        io().setOmap(INDEX, PAIRS);
        cluster.vstart("stop", "osd." + other);
        cluster.ceph("osd set noout");
        io().createSnapshot("newer"); // an epoch that the other OSD lacks
        io().writeFull("last", data(2));
        cluster.kill("osd." + dead);
        assertThat(tool(dead, "export", "--pgid", pg, "--dry-run").err()).contains("Export successful");
        save(dead, pg);
        assertThat(Files.size(export)).isLessThan(FAR / 2);
        assertThat(load(other).err()).contains("> OSD's epoch");

        cluster.vstart("start", "osd." + other);
        giveUp(dead);
        cluster.ceph("osd pool set P pg_num 4");
        Await.that("split", () -> cluster.ceph("osd pool ls detail"), text -> text.contains("pg_num 4 "));
        cluster.vstart("stop", "osd." + other);
        badImportsLeaveNothing(other);
        load(other).ok();
        assertThat(load(other).err()).contains("already exists");
        cluster.vstart("start", "osd." + other);
        verify();
        assertThat(io().omap(INDEX)).isEqualTo(PAIRS);
        assertThat(io().read(Bytes.of("sparse"), FAR, 1 << 20)).isEqualTo(Bytes.wrap(data(1)));
        assertThat(io().read("last")).isEqualTo(data(2));
        scrub();

        cluster.vstart("stop", "osd." + other);
        Path parent = temp.resolve("parent");
        tool(other, "export-remove", "--pgid", pg, "--file", parent.toString()).ok();
        assertThat(load(other).code()).as("the children exist").isEqualTo(12);
        tool(other, "import", "--file", parent.toString()).ok();
        tool(other, "fsck").ok();
        cluster.vstart("start", "osd." + other);
        verify();
    }

    private void badImportsLeaveNothing(int osd) throws IOException {
        byte[] whole = Files.readAllBytes(export);
        Path bad = temp.resolve("bad");
        Files.write(bad, Arrays.copyOf(whole, whole.length - 1));
        assertThat(tool(osd, "import", "--file", bad.toString()).err()).contains("truncated");
        byte[] flipped = whole.clone();
        flipped[whole.length / 2] ^= 1;
        Files.write(bad, flipped);
        assertThat(tool(osd, "import", "--file", bad.toString()).err()).contains("damaged");
        tool(osd, "import", "--file", export.toString(), "--dry-run").ok();

        Process killed = new ProcessBuilder(
                        VstartCluster.BIN.resolve("ceph-objectstore-tool").toString(),
                        "--data-path=" + directory(osd),
                        "--op=import")
                .start();
        killed.getOutputStream().write(whole, 0, whole.length - 1); // returns when it has read the most part
        killed.getOutputStream().flush();
        killed.toHandle().destroyForcibly();
        killed.onExit().join();
        assertThat(tool(osd, "list-pgs").ok().out()).doesNotContain(pg);
        cluster.vstart("start", "osd." + osd);
        assertThat(cluster.ceph("tell osd." + osd + " status")).contains("\"num_pgs\": 0");
        cluster.vstart("stop", "osd." + osd);
    }

    @Test
    @Tag(Tier.CI)
    void aShardMakesAnErasureCodedPgReadableAgain() throws IOException {
        start(
                4,
                "osd erasure-code-profile set E k=2 m=1 crush-failure-domain=osd",
                "osd pool create P 1 1 erasure E --autoscale-mode off",
                "osd pool set P allow_ec_overwrites true",
                "osd pool set P min_size 2");
        fill();
        List<Integer> acting = acting();
        int spare = 6 - acting.stream().mapToInt(Integer::intValue).sum();
        cluster.kill("osd." + acting.get(0), "osd." + acting.get(1));
        save(acting.get(1), pg + "s1");
        cluster.vstart("stop", "osd." + spare);
        load(spare).ok();
        giveUp(acting.get(0));
        giveUp(acting.get(1));
        cluster.vstart("start", "osd." + spare);
        verify();
    }

    @Test
    @Tag(Tier.Nightly.RESCUE)
    void aDamagedObjectIsLeftOutOnlyByForceAndIsThenUnfound() throws IOException {
        int dead = startWithOneCopy();
        int other = 1 - dead;
        byte[] rotten = new byte[1 << 20];
        System.arraycopy("this rots".getBytes(UTF_8), 0, rotten, 500_000, 9);
        io().writeFull("rotten", rotten);
        cluster.vstart("stop", "osd." + dead);
        assertThat(damage(dead, "this rots")).isPositive();
        assertThat(tool(dead, "export", "--pgid", pg, "--file", export.toString())
                        .err())
                .contains("\"rotten\"", "--force");
        assertThat(temp).isEmptyDirectory();
        assertThat(tool(dead, "export-remove", "--pgid", pg, "--file", export.toString(), "--force")
                        .err())
                .contains("Left out", "\"rotten\"", "was not removed");

        giveUp(dead);
        cluster.vstart("stop", "osd." + other);
        load(other).ok();
        cluster.vstart("start", "osd." + other);
        verify();
        assertThat(cluster.ceph("pg " + pg + " list_unfound")).contains("rotten");
    }

    @Test
    @Tag(Tier.CI)
    void aStoreWithABadJournalOnAFullDiskIsExportedToANewOsd() throws IOException {
        int dead = startWithOneCopy();
        int other = 1 - dead;
        io().setXattr(Bytes.of("late"), "name", Bytes.of("the last record"));
        cluster.kill("osd." + dead);
        assertThat(damage(dead, "the last record")).isPositive();
        try (SmallDisk disk = SmallDisk.mount(temp, directory(dead), 1024)) {
            cluster.shell()
                    .run(
                            "sh",
                            "-c",
                            "cd $0; fallocate -l 2G rest; cat /dev/zero > last",
                            disk.directory().toString());
            assertThat(Files.getFileStore(disk.directory()).getUsableSpace()).isZero();
            String state = "find " + disk.directory() + " -printf '%p %s %T@\\n'";
            String before = cluster.shell().run("sh", "-c", state).ok().out();
            assertThat(tool(dead, "list").ok().out()).contains("\"o1\"");
            assertThat(tool(dead, "export", "--pgid", pg, "--file", export.toString())
                            .ok()
                            .err())
                    .contains("warning: ");
            assertThat(tool(dead, "fsck").code()).isEqualTo(1);
            assertThat(cluster.shell().run("sh", "-c", state).ok().out()).isEqualTo(before);
            cluster.shell().run("chown", "nobody", disk.directory() + "/store").ok();
            assertThat(tool(dead, "repair").err()).contains("runuser -u nobody");
        }

        giveUp(dead);
        cluster.ceph("osd pool set P pg_num 2");
        Await.that("split", () -> cluster.ceph("osd pool ls detail"), text -> text.contains("pg_num 2 "));
        cluster.vstart("stop", "osd." + other);
        cluster.ceph("osd down " + other);
        cluster.ceph("osd destroy " + other + " --yes-i-really-mean-it");
        DirectoryTreeDeleter.delete(directory(other).resolve("store"));
        cluster.shell()
                .run(VstartCluster.BIN.resolve("ceph-osd").toString(), "-i", "" + other, "--mkfs")
                .ok();
        cluster.vstart("start", "osd." + other);
        assertThat(cluster.ceph("osd dump")).doesNotContain("destroyed");
        cluster.vstart("stop", "osd." + other);
        assertThat(load(other).err()).contains("lacks maps");
        tool(other, "import", "--file", export.toString(), "--force").ok();
        cluster.vstart("start", "osd." + other);
        verify();
    }

    @Test
    @Tag(Tier.Nightly.RESCUE)
    void anImportCompressesAsThePoolSays() throws IOException {
        int osd = startWithOneCopy();
        byte[] text = "text".repeat(8 << 20).getBytes(UTF_8);
        cluster.ceph("osd pool set P compression_mode force");
        io().writeFull("text", text);
        cluster.vstart("stop", "osd." + osd);
        tool(osd, "export-remove", "--pgid", pg, "--file", export.toString()).ok();

        load(osd).ok();

        StoreFsck.Result checked = RocksExtentStoreFactory.check(directory(osd).resolve("store"), _ -> {});
        assertThat(checked.problems()).isZero();
        assertThat(checked.bytes()).isLessThan(text.length);
        cluster.vstart("start", "osd." + osd);
        assertThat(Bytes.wrap(io().read("text"))).isEqualTo(Bytes.wrap(text));
        verify();
    }

    @Test
    @Tag(Tier.Nightly.RESCUE)
    void aForcedExportGoesOnBehindDamagedRecordsAndIsIncomplete() throws IOException {
        int dead = startWithOneCopy();
        int other = 1 - dead;
        IntStream.range(0, 400).forEach(i -> io().setXattr(Bytes.of("r" + i), "name", Bytes.of("record " + i + ".")));
        cluster.vstart("restart", "osd." + dead); // writes all records to table files
        cluster.vstart("stop", "osd." + dead);
        assertThat(damage(dead, "record 200.")).isPositive();
        assertThat(tool(dead, "export", "--pgid", pg, "--dry-run").err()).contains("--force");
        assertThat(tool(dead, "export", "--pgid", pg, "--file", export.toString(), "--force")
                        .ok()
                        .err())
                .contains("incomplete");

        giveUp(dead);
        cluster.vstart("stop", "osd." + other);
        load(other).ok();
        tool(other, "mark-complete", "--pgid", pg).ok();
        cluster.vstart("start", "osd." + other);
        assertThat(io().objects().count()).isBetween(300L, 400L + OBJECTS - 1);
    }

    /** Changes the first byte of a text in all files of a store. Returns the number of files that have it. */
    private int damage(int osd, String text) throws IOException {
        int count = 0;
        try (Stream<Path> files = Files.walk(directory(osd).resolve("store"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                int at = Files.readString(file, ISO_8859_1).indexOf(text);
                if (at >= 0) {
                    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                        open.seek(at);
                        open.write('?');
                    }
                    count++;
                }
            }
        }
        return count;
    }

    private IoCtx io() {
        return rados.ioCtx("P").withTimeout(Duration.ofMinutes(2));
    }

    private static byte[] data(int number) {
        byte[] bytes = new byte[number == 0 ? 9 << 20 : number * 3001];
        new Random(number).nextBytes(bytes);
        return bytes;
    }

    private void fill() {
        IoCtx io = io();
        for (int i = 0; i < OBJECTS; i++) {
            io.writeFull("o" + i, data(i));
            io.setXattr(Bytes.of("o" + i), "number", Bytes.of("n" + i));
        }
        io.createSnapshot("before");
        for (int i = 0; i < OBJECTS; i += 2) {
            io.truncate(Bytes.of("o" + i), 0);
        }
    }

    private void verify() {
        IoCtx io = io();
        for (int i = 0; i < OBJECTS; i++) {
            assertThat(Bytes.wrap(io.read("o" + i))).isEqualTo(i % 2 == 0 ? Bytes.EMPTY : Bytes.wrap(data(i)));
            assertThat(Bytes.wrap(io.atSnapshot("before").read("o" + i))).isEqualTo(Bytes.wrap(data(i)));
            assertThat(io.xattr(Bytes.of("o" + i), "number")).isEqualTo(Bytes.of("n" + i));
        }
    }

    private void scrub() {
        cluster.ceph("config set osd osd_scrub_auto_repair false"); // A repair would hide damage.
        Await.that("clean", () -> cluster.ceph("pg stat"), text -> text.startsWith("4 pgs: 4 active+clean"));
        cluster.ceph("osd pool deep-scrub P");
        Pattern never = Pattern.compile("\"last_deep_scrub\": ?\"0'0\"");
        String pgs = Await.that(
                "scrubbed",
                () -> cluster.ceph("pg dump pgs -f json"),
                never.asPredicate().negate());
        assertThat(pgs).contains("last_deep_scrub").doesNotContain("inconsistent");
    }

    private List<Integer> acting() {
        String osds = cluster.ceph("pg map " + pg).replaceFirst("(?s).*acting \\[(.*?)].*", "$1");
        return Stream.of(osds.split(",")).map(Integer::valueOf).toList();
    }

    private void giveUp(int osd) {
        cluster.ceph("osd down " + osd);
        cluster.ceph("osd out " + osd);
        cluster.ceph("osd lost " + osd + " --yes-i-really-mean-it");
    }

    private void save(int osd, String id) {
        tool(osd, "export", "--pgid", id, "--file", export.toString()).ok();
    }

    private Shell.Result load(int osd) {
        return tool(osd, "import", "--file", export.toString());
    }

    private Path directory(int osd) {
        return cluster.directory().resolve("osd." + osd);
    }

    private Shell.Result tool(int osd, String operation, String... options) {
        List<String> words = Stream.concat(
                        Stream.of("--data-path", directory(osd).toString(), "--op", operation), Stream.of(options))
                .toList();
        return run(words, (out, err) -> ObjectstoreTool.run(words, InputStream.nullInputStream(), out, err));
    }

    private static Shell.Result run(List<String> words, ToIntBiFunction<PrintStream, PrintStream> program) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = program.applyAsInt(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
        return new Shell.Result(words, code, out.toString(UTF_8), err.toString(UTF_8));
    }
}
