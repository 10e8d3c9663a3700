package io.spirula.it.interop.rbd;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.it.interop.Await;
import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the features of rbd through upstream programs, and compares the data. The OSD has its real store. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SystemTest
@Tag(Tier.CI)
class RbdFeaturesTest {
    private static final int MIB = 1 << 20;
    private static final int OBJECT = 256 << 10;
    private static final ObjectMapper JSON = new ObjectMapper();

    private static VstartCluster cluster;

    private final Random random = new Random(1);

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() throws IOException {
        UpstreamCeph.require();
        cluster = VstartCluster.start("--osds", "1");
        for (String pool : List.of("rbd", "data", "space", "mirrored")) {
            run("ceph osd pool create " + pool + " 4");
        }
        run("rbd pool init rbd");
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aCloneHasItsParentsDataAndItsOwnAlsoWhenItIsFlattened(int format) throws IOException {
        String parent = "parent" + format;
        String child = "child" + format;
        byte[] original = create(parent);
        run("rbd snap create " + parent + "@base");
        if (format == 1) {
            run("rbd snap protect " + parent + "@base");
        }
        run("rbd clone --rbd-default-clone-format " + format + " " + parent + "@base " + child);
        byte[] ofParent = write(parent, original, 0, OBJECT);
        byte[] ofChild = write(child, original, OBJECT - 100, 5000);
        assertThat(run("rbd children " + parent + "@base")).isEqualTo("rbd/" + child);
        if (format == 1) {
            assertThat(attempt("rbd snap unprotect " + parent + "@base").code()).isEqualTo(16);
        } else {
            run("rbd snap rm " + parent + "@base"); // The snapshot stays in the trash while it has a child.
        }
        assertHas(child, ofChild);

        run("rbd flatten " + child);
        if (format == 1) {
            run("rbd snap unprotect " + parent + "@base");
            run("rbd snap rm " + parent + "@base");
        }
        assertHas(parent, ofParent);
        run("rbd rm " + parent);
        assertHas(child, ofChild);
    }

    @Test
    void anImageThatShrinksAndGrowsHasZerosWhereItsSnapshotHasData() throws IOException {
        byte[] data = create("resized");
        run("rbd snap create resized@before");
        run("rbd resize --allow-shrink --size 300K resized");
        run("rbd resize --size 2M resized");
        assertHas("resized", Arrays.copyOf(Arrays.copyOf(data, 300 << 10), 2 * MIB));
        assertHas("resized@before", data);
    }

    @Test
    void theTrashKeepsAnImageUntilItIsPurged() throws IOException {
        byte[] data = create("trashed");
        String id = json("rbd info trashed").path("id").asText();
        run("rbd trash mv trashed");
        assertThat(run("rbd ls")).doesNotContain("trashed");
        assertThat(run("rbd trash ls")).isEqualTo(id + " trashed");
        run("rbd trash restore " + id);
        assertHas("trashed", data);
        run("rbd trash mv trashed");
        run("rbd trash purge --expired-before 2100-01-01");
        assertThat(run("rados -p rbd ls")).doesNotContain(id);
    }

    @Test
    void anExportInFormat2HasSnapshotsAndMetadata() throws IOException {
        History history = createWithSnapshot("exported");
        run("rbd image-meta set exported owner ann");
        Path file = directory.resolve("format2");
        run("rbd export --export-format 2 exported " + file);
        run("rbd import --export-format 2 " + file + " imported");
        assertHas("imported", history);
        assertThat(run("rbd image-meta get imported owner")).isEqualTo("ann");
    }

    @Test
    void aDeepCopyHasTheSnapshotsAlsoInAnotherLayout() throws IOException {
        History history = createWithSnapshot("original");
        run("rbd deep cp --object-size 128K --stripe-unit 16K --stripe-count 3 original copied");
        assertHas("copied", history);
    }

    @Test
    void aMigrationMovesSnapshotsAndKeepsTheWritesDuringIt() throws IOException {
        History history = createWithSnapshot("leaving");
        String id = json("rbd info leaving").path("id").asText();
        run("rbd migration prepare leaving data/arrived");
        History changed = new History(history.old(), write("data/arrived", history.now(), OBJECT - 100, 5000));
        assertHas("data/arrived", changed);
        run("rbd migration execute data/arrived");
        run("rbd migration commit data/arrived");
        assertHas("data/arrived", changed);
        assertThat(run("rbd ls")).doesNotContain("leaving");
        Await.that("trimmed", () -> run("rados -p rbd ls"), objects -> !objects.contains(id));
    }

    @Test
    void anAbortedMigrationLeavesTheImageWhereItWas() throws IOException {
        History history = createWithSnapshot("staying");
        run("rbd migration prepare staying data/abandoned");
        run("rbd migration execute data/abandoned");
        run("rbd migration abort data/abandoned");
        assertHas("staying", history);
        assertThat(run("rbd ls data")).doesNotContain("abandoned");
    }

    @Test
    void aMirroredPoolHasPeersAndMirrorsItsJournaledImages() throws IOException {
        run("rbd mirror pool enable --site-name here mirrored pool");
        String peer = run("rbd mirror pool peer add mirrored client.mirror@there");
        JsonNode info = json("rbd mirror pool info mirrored");
        assertThat(info.path("mode").asText()).isEqualTo("pool");
        assertThat(info.path("site_name").asText()).isEqualTo("here");
        assertThat(info.at("/peers/0/site_name").asText()).isEqualTo("there");
        assertThat(info.at("/peers/0/client_name").asText()).isEqualTo("client.mirror");

        byte[] data = create("--image-feature exclusive-lock,journaling mirrored/disk");
        assertThat(json("rbd info mirrored/disk").at("/mirroring/state").asText())
                .isEqualTo("enabled");
        run("rbd mirror image demote mirrored/disk");
        assertThat(attempt("rbd resize --size 2M mirrored/disk").code()).isEqualTo(30);
        run("rbd mirror image promote mirrored/disk");
        assertHas("mirrored/disk", write("mirrored/disk", data, OBJECT - 100, 5000));

        assertThat(attempt("rbd mirror pool disable mirrored").code()).isEqualTo(16);
        run("rbd mirror pool peer remove mirrored " + peer);
        run("rbd mirror pool disable mirrored");
        assertThat(json("rbd mirror pool info mirrored").path("mode").asText()).isEqualTo("disabled");
    }

    @Test
    void aStaleObjectMapIsFoundAndRebuilt() throws IOException {
        run("rbd create --size 1M --object-size 256K mapped");
        String map = "rbd_object_map." + json("rbd info mapped").path("id").asText();
        Path withoutObjects = directory.resolve("map");
        run("rados -p rbd get " + map + " " + withoutObjects);
        byte[] data = write("mapped", new byte[MIB], OBJECT, 5000);
        run("rbd object-map check mapped");
        assertThat(json("rbd info mapped").path("flags")).isEmpty();

        run("rados -p rbd put " + map + " " + withoutObjects);
        run("rbd object-map check mapped");
        assertThat(json("rbd info mapped").path("flags").toString()).contains("object map invalid");
        run("rbd object-map rebuild mapped");
        assertThat(json("rbd info mapped").path("flags")).isEmpty();
        assertHas("mapped", data);
    }

    @Test
    void diffsAndDuCountTheChangedObjectsWithAndWithoutFastDiff() throws IOException {
        byte[] data = create("counted");
        run("rbd snap create counted@old");
        write("counted", data, OBJECT + 4096, 8192);
        assertThat(extents("--from-snap old counted")).containsExactly((OBJECT + 4096) + "+8192");
        assertThat(extents("--whole-object --from-snap old counted")).containsExactly(OBJECT + "+" + OBJECT);
        assertThat(used("counted")).containsExactly(3L * OBJECT, (long) OBJECT);
        assertThat(used("--exact counted")).containsExactly(3L * OBJECT, 8192L);
        run("rbd feature disable counted fast-diff");
        assertThat(used("counted")).containsExactly(3L * OBJECT, (long) OBJECT);
    }

    @Test
    void aGroupRollsAllItsImagesBack() throws IOException {
        byte[] first = create("member");
        byte[] second = create("data/member");
        run("rbd group create machine");
        run("rbd group image add machine rbd/member");
        run("rbd group image add machine data/member");
        run("rbd group snap create machine@good");
        assertThat(json("rbd group snap ls machine").findValuesAsText("state")).containsExactly("ok");
        assertHas("member", write("member", first, 100, 3 * OBJECT));
        assertHas("data/member", write("data/member", second, 100, 5000));
        run("rbd group snap rollback machine@good");
        assertHas("member", first);
        assertHas("data/member", second);
        run("rbd group rm machine");
        assertThat(json("rbd snap ls --all member")).isEmpty();
    }

    @Test
    void namespacesKeepImagesAndUsersApart() throws IOException {
        run("rbd namespace create rbd/tenant");
        byte[] outside = create("twin");
        byte[] inside = create("rbd/tenant/twin");
        Path keyring = directory.resolve("keyring");
        cluster.shell()
                .run(
                        "ceph",
                        "auth",
                        "get-or-create",
                        "client.tenant",
                        "mon",
                        "profile rbd",
                        "osd",
                        "profile rbd pool=rbd namespace=tenant",
                        "-o",
                        keyring.toString())
                .ok();
        String asTenant = "--id tenant --keyring " + keyring;
        assertHas("twin", outside);
        assertHas(asTenant + " rbd/tenant/twin", write(asTenant + " rbd/tenant/twin", inside, 100, 5000));
        assertThat(attempt("rbd info " + asTenant + " twin").code()).isEqualTo(1);
        assertThat(attempt("rbd namespace rm rbd/tenant").code()).isEqualTo(16);
        run("rbd rm rbd/tenant/twin");
        run("rbd namespace rm rbd/tenant");
        assertThat(run("rbd namespace ls")).isEmpty();
    }

    @Test
    void sparsifyRemovesZerosAndKeepsTheRest() throws IOException {
        run("rbd create --thick-provision --size 1M --object-size 256K thick");
        byte[] data = write("thick", new byte[MIB], OBJECT, 8192);
        assertThat(used("--exact thick")).containsExactly((long) MIB);
        run("rbd sparsify thick");
        assertThat(extents("thick")).containsExactly(OBJECT + "+8192");
        assertHas("thick", data);
    }

    @Test
    void aDataPoolHasTheDataAndItsSnapshots() throws IOException {
        byte[] old = create("--data-pool data split");
        run("rbd snap create split@old");
        assertHas("split", new History(old, write("split", old, OBJECT - 100, 5000)));
        String prefix = json("rbd info split").path("block_name_prefix").asText();
        assertThat(run("rados -p data ls").lines().filter(name -> name.startsWith(prefix)))
                .hasSize(3);
        assertThat(run("rados -p rbd ls")).doesNotContain(prefix);
    }

    @Test
    void qemuImgConvertsComparesAndTakesSnapshots() throws IOException {
        requireQemu();
        byte[] data = sparseData();
        Path raw = Files.write(directory.resolve("raw"), data);
        run("qemu-img convert -f raw -O raw " + raw + " rbd:rbd/guest");
        assertHas("guest", data);
        run("qemu-img snapshot -c installed rbd:rbd/guest");
        assertThat(run("qemu-img snapshot -l rbd:rbd/guest")).contains("installed");
        byte[] changed = write("guest", data, 5000, 5000);
        String compare = "qemu-img compare " + raw + " rbd:rbd/guest";
        assertThat(attempt(compare).out()).startsWith("Content mismatch");

        Path qcow2 = directory.resolve("qcow2");
        run("qemu-img convert -O qcow2 rbd:rbd/guest " + qcow2);
        run("qemu-img compare " + Files.write(directory.resolve("changed"), changed) + " " + qcow2);
        run("qemu-img snapshot -a installed rbd:rbd/guest");
        assertThat(run(compare)).isEqualTo("Images are identical.");
    }

    @Test
    void fioVerifiesItsRandomWrites() throws IOException {
        Prerequisites.installed("fio", "/usr/bin/fio");
        run("rbd create --size 8M --object-size 256K exercised");
        String job = "fio --name=job --ioengine=rbd --pool=rbd --rbdname=exercised --rw=randwrite --bsrange=4k-64k"
                + " --iodepth=16 --verify=crc32c --verify_state_save=0 --output-format=json --output=";
        Path report = directory.resolve("report");
        run(job + report);
        run(job + report + " --verify_only"); // A new client has nothing in its cache.
        JsonNode result = parse(Files.readString(report)).at("/jobs/0");
        assertThat(result.path("error").asInt()).isZero();
        assertThat(result.at("/read/io_bytes").asLong()).isEqualTo(8 * MIB);
    }

    @Test
    @Order(1) // Snapshots that other tests have removed would free space meanwhile.
    void discardedSpaceComesBackAndIsAHoleInAnExport() throws IOException {
        requireQemu();
        byte[] data = bytes(32 * MIB);
        run("rbd import " + Files.write(directory.resolve("full"), data) + " space/disk");
        awaitUsage("df", RbdFeaturesTest::usedByPool, 32, 32);
        awaitUsage("osd df", RbdFeaturesTest::usedByStore, 32, 33);

        // Of each two objects, the first is removed. The second gets a hole and is truncated, and keeps 2 MiB.
        List<String> command = new ArrayList<>(List.of("qemu-io", "-f", "raw", "-d", "unmap", "rbd:space/disk"));
        for (int pair = 0; pair < 32; pair += 8) {
            for (int mebibyte : new int[] {pair + 5, pair + 7}) {
                command.addAll(List.of("-c", "discard " + mebibyte + "M 1M"));
                Arrays.fill(data, mebibyte * MIB, (mebibyte + 1) * MIB, (byte) 0);
            }
            command.addAll(List.of("-c", "discard " + pair + "M 4M"));
            Arrays.fill(data, pair * MIB, (pair + 4) * MIB, (byte) 0);
        }
        cluster.shell().run(command).ok();
        awaitUsage("df", RbdFeaturesTest::usedByPool, 8, 8);
        awaitUsage("osd df", RbdFeaturesTest::usedByStore, 8, 9);

        Path export = assertHas("space/disk", data);
        // rbd leaves out only objects that have no data at all.
        assertThat(Long.parseLong(run("stat -c %b " + export)) * 512).isLessThan(17 * MIB);
    }

    private static void awaitUsage(String command, ToLongFunction<JsonNode> bytes, long leastMib, long mostMib) {
        Await.that(
                leastMib + " to " + mostMib + " MiB in ceph " + command,
                () -> Long.toString(bytes.applyAsLong(json("ceph " + command))),
                used -> Long.parseLong(used) / MIB >= leastMib && Long.parseLong(used) / MIB <= mostMib);
    }

    private static long usedByPool(JsonNode df) {
        JsonNode pools = df.path("pools");
        return pools.path(pools.findValuesAsText("name").indexOf("space"))
                .at("/stats/bytes_used")
                .asLong();
    }

    private static long usedByStore(JsonNode osdDf) {
        return osdDf.at("/nodes/0/kb_used_data").asLong() << 10;
    }

    private static void requireQemu() {
        Prerequisites.installed("qemu-utils qemu-block-extra", "/usr/bin/qemu-img", "/usr/share/doc/qemu-block-extra");
    }

    /** The contents of an image's snapshot {@code old}, and of the image itself. */
    private record History(byte[] old, byte[] now) {}

    private byte[] bytes(int length) {
        byte[] data = new byte[length];
        random.nextBytes(data);
        return data;
    }

    /** Returns data for four objects, of which the third has only zeros. */
    private byte[] sparseData() {
        byte[] data = bytes(4 * OBJECT);
        Arrays.fill(data, 2 * OBJECT, 3 * OBJECT, (byte) 0);
        return data;
    }

    /** Imports an image whose third object does not exist, and returns its contents. */
    private byte[] create(String image) throws IOException {
        byte[] data = sparseData();
        run("rbd import --object-size 256K " + Files.write(directory.resolve("import"), data) + " " + image);
        return data;
    }

    private History createWithSnapshot(String image) throws IOException {
        byte[] old = create(image);
        run("rbd snap create " + image + "@old");
        return new History(old, write(image, old, 2 * OBJECT - 3000, 9000));
    }

    /** Writes random data to an image by importing a diff, and returns the new contents of the image. */
    private byte[] write(String image, byte[] before, int offset, int length) throws IOException {
        byte[] data = bytes(length);
        byte[] start = "rbd diff v1\nw".getBytes(StandardCharsets.US_ASCII);
        ByteBuffer diff = ByteBuffer.allocate(start.length + 2 * Long.BYTES + data.length + 1)
                .order(ByteOrder.LITTLE_ENDIAN);
        diff.put(start).putLong(offset).putLong(data.length).put(data).put((byte) 'e');
        Path file = Files.write(directory.resolve("diff"), diff.array());
        run("rbd import-diff " + file + " " + image);
        byte[] after = before.clone();
        System.arraycopy(data, 0, after, offset, data.length);
        return after;
    }

    private void assertHas(String image, History history) throws IOException {
        assertHas(image + "@old", history.old());
        assertHas(image, history.now());
    }

    /** Compares an export of an image with the expected contents, and returns the export. */
    private Path assertHas(String image, byte[] expected) throws IOException {
        Path file = directory.resolve("export");
        Files.deleteIfExists(file);
        run("rbd export " + image + " " + file);
        assertThat(Arrays.mismatch(Files.readAllBytes(file), expected))
                .as("the first wrong byte of " + image)
                .isEqualTo(-1);
        return file;
    }

    private static List<String> extents(String arguments) {
        List<String> extents = new ArrayList<>();
        for (JsonNode extent : json("rbd diff " + arguments)) {
            extents.add(extent.path("offset") + "+" + extent.path("length"));
        }
        return extents;
    }

    /** Returns the used bytes of each snapshot of an image, and then of the image. */
    private static List<Long> used(String arguments) {
        return json("rbd du " + arguments).findValues("used_size").stream()
                .map(JsonNode::asLong)
                .toList();
    }

    private static Shell.Result attempt(String line) {
        return cluster.shell().run(line.split(" ", -1));
    }

    private static String run(String line) {
        return attempt(line).ok().out().strip();
    }

    private static JsonNode json(String line) {
        return parse(run(line + " --format json"));
    }

    private static JsonNode parse(String text) {
        try {
            return JSON.readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
