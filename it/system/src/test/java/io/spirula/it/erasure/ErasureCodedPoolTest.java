package io.spirula.it.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.testing.InProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes to a pool with four data and two coding shards on seven OSDs, while OSDs stop and start. */
@SystemTest
@Tag(Tier.CI)
class ErasureCodedPoolTest {
    private static final int OBJECTS = 12;

    @TempDir
    Path temp;

    private final Random random = new Random(11);
    private final Map<String, byte[]> expected = new TreeMap<>();

    private static void command(Rados rados, String prefix, String arguments) {
        rados.monCommand("{\"prefix\":\"" + prefix + "\"," + arguments + "}").orThrow();
    }

    private static void createPool(Rados rados) {
        command(
                rados,
                "osd erasure-code-profile set",
                "\"name\":\"p\",\"profile\":[\"k=4\",\"m=2\",\"crush-failure-domain=osd\"]");
        command(rados, "osd pool create", "\"pool\":\"data\",\"pool_type\":\"erasure\",\"erasure_code_profile\":\"p\"");
        command(rados, "osd pool set", "\"pool\":\"data\",\"var\":\"allow_ec_overwrites\",\"val\":\"true\"");
    }

    private static InProcessCluster cluster() {
        return InProcessCluster.builder().osds(7).poolPlacementGroups(4).start();
    }

    /** Overwrites, extends, replaces or truncates each object at random. */
    private void writeAll(IoCtx io) {
        for (int i = 0; i < OBJECTS; i++) {
            String name = "object-" + i;
            byte[] before = expected.getOrDefault(name, new byte[0]);
            byte[] data = new byte[1 + random.nextInt(40_000)];
            random.nextBytes(data);
            int offset = random.nextInt(before.length + 1);
            switch (random.nextInt(5)) {
                case 0 -> {
                    io.writeFull(name, data);
                    expected.put(name, data);
                }
                case 1 -> {
                    io.truncate(Bytes.of(name), offset);
                    expected.computeIfPresent(name, (n, old) -> Arrays.copyOf(old, offset));
                }
                default -> {
                    io.write(name, offset, data);
                    byte[] after = Arrays.copyOf(before, Math.max(before.length, offset + data.length));
                    System.arraycopy(data, 0, after, offset, data.length);
                    expected.put(name, after);
                }
            }
        }
    }

    private void checkAll(IoCtx io) {
        expected.forEach((name, data) -> assertThat(io.read(name)).as(name).isEqualTo(data));
    }

    @Test
    void keepsEveryByteWhileOsdsStopAndPgsSplit() {
        try (InProcessCluster cluster = cluster();
                Rados rados = cluster.connect()) {
            createPool(rados);
            IoCtx io = rados.ioCtx("data");
            for (int osd = 0; osd < 3; osd++) {
                writeAll(io);
                cluster.stopOsd(osd);
                checkAll(io);
                writeAll(io);
                cluster.startOsd(osd);
                writeAll(io);
            }
            command(rados, "osd pool set", "\"pool\":\"data\",\"var\":\"min_size\",\"val\":\"4\"");
            cluster.stopOsd(1);
            cluster.stopOsd(2);
            checkAll(io);
            writeAll(io);
            cluster.startOsd(1);
            cluster.startOsd(2);
            command(rados, "osd pool set", "\"pool\":\"data\",\"var\":\"pg_num\",\"val\":\"8\"");
            writeAll(io);
            cluster.awaitHealthy();
            writeAll(io);
            checkAll(io);
        }
    }

    /** Returns the commands of docs/operate/erasure-coding.md, for a cluster whose OSDs are on one host. */
    private static List<String> commandsOfTheGuide() throws IOException {
        String page = Files.readString(Path.of("../../docs/operate/erasure-coding.md"));
        int start = page.indexOf("```sh\n") + 6;
        String commands = page.substring(start, page.indexOf("```", start));
        return commands.replace("crush-failure-domain=host", "crush-failure-domain=osd")
                .lines()
                .toList();
    }

    @Test
    void upstreamProgramsStoreObjectsAndImages() throws IOException {
        UpstreamCeph.require();
        try (InProcessCluster cluster = cluster()) {
            Shell shell = new Shell(Map.of("CEPH_CONF", cluster.writeConf(temp).toString()));
            for (String command : commandsOfTheGuide()) {
                shell.run("sh", "-c", command).ok();
            }
            byte[] data = new byte[9_000_000];
            random.nextBytes(data);
            Path file = Files.write(temp.resolve("file"), data);
            shell.run("rados", "-p", "data", "put", "o", file.toString()).ok();
            shell.run("rbd", "import", "--data-pool", "data", file.toString(), "images/i")
                    .ok();
            shell.run("rbd", "snap", "create", "images/i@s").ok();
            cluster.stopOsd(3);
            shell.run(
                            "rbd",
                            "bench",
                            "images/i",
                            "--io-type",
                            "write",
                            "--io-size",
                            "4K",
                            "--io-total",
                            "400K",
                            "--io-pattern",
                            "rand")
                    .ok();
            Path back = temp.resolve("back");
            shell.run("rados", "-p", "data", "get", "o", back.toString()).ok();
            assertThat(back).hasBinaryContent(data);
            Path image = temp.resolve("image");
            shell.run("rbd", "export", "images/i@s", image.toString()).ok();
            assertThat(Arrays.copyOf(Files.readAllBytes(image), data.length)).isEqualTo(data);
        }
    }
}
