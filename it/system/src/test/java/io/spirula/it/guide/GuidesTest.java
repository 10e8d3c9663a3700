package io.spirula.it.guide;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.interop.Shell;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.rbd.Image;
import io.spirula.rbd.Rbd;
import io.spirula.testing.InProcessCluster;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles and runs every Java example of README.md, docs/use/librados.md and docs/use/rbd.md, and runs the commands of
 * docs/use/rbd.md, docs/use/snapshots.md and docs/use/vstart.md in a shell.
 */
@Tag(Tier.Nightly.GUIDES)
class GuidesTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final String IMPORTS = """
        import static java.nio.charset.StandardCharsets.UTF_8;
        import io.spirula.common.encoding.Bytes;
        import io.spirula.common.maps.pool.SnapContext;
        import io.spirula.common.msgr.netty.NettyReactor;
        import io.spirula.common.pg.NotifyReplies;
        import io.spirula.simulator.*;
        import io.spirula.librados.*;
        import io.spirula.librados.admin.*;
        import io.spirula.librados.striper.*;
            import io.spirula.rbd.*;
        import io.spirula.testing.*;
        import org.junit.jupiter.api.Test;
        import java.io.InputStream;
        import java.nio.ByteBuffer;
        import java.nio.channels.Channels;
        import java.nio.file.*;
        import java.time.Duration;
        import java.util.*;
        import java.util.concurrent.*;
        import java.util.stream.IntStream;
        import java.util.zip.GZIPOutputStream;
        """;

    @TempDir
    static Path temp;

    private static InProcessCluster cluster;
    private static Rados rados;
    private static IoCtx io;
    private static Path conf;

    @BeforeAll
    static void start() {
        cluster = InProcessCluster.builder().osds(3).start();
        conf = cluster.writeConf(temp);
        rados = cluster.connect();
        for (String pool : List.of("data", "files")) {
            rados.createPool(pool);
        }
        io = rados.ioCtx("data");
        Surroundings.rados = rados;
        Surroundings.io = io;
        Surroundings.key = cluster.adminKey();
        Surroundings.count = 2_500;
    }

    @AfterAll
    static void stop() {
        rados.close();
        cluster.close();
    }

    @TestFactory
    Stream<DynamicTest> theExamples() throws IOException {
        List<DynamicTest> all = new ArrayList<>();
        for (String page : List.of("README.md", "docs/use/librados.md", "docs/use/rbd.md")) {
            List<String> blocks = blocks(page, "java");
            assertThat(blocks).as(page).isNotEmpty();
            for (int i = 0; i < blocks.size(); i++) {
                String block = blocks.get(i);
                String name = "Example" + all.size();
                all.add(dynamicTest(page + ", example " + (i + 1), () -> compileAndRun(name, block)));
            }
        }
        all.add(dynamicTest("what they did is there", GuidesTest::whatTheyDidIsThere));
        return all.stream();
    }

    private static void whatTheyDidIsThere() {
        assertThat(io.read("greeting")).isEqualTo(Bytes.of("hello").toArray());
        assertThat(io.xattr(Bytes.of("house"), "owner")).isEqualTo(Bytes.of("me"));
        assertThat(io.objects().filter(o -> o.name().utf8().startsWith("part-")))
                .hasSize(Surroundings.count);
        assertThat(rados.pools()).contains("data", "files");
    }

    private static void compileAndRun(String name, String block) throws Exception {
        String here = block.replaceAll("/etc/ceph/ceph.conf|/tmp/c/ceph.conf|cluster/ceph.conf", conf.toString())
                .replace("v2:10.0.0.1:3300", cluster.monHost())
                .replace("rados.createPool(\"data\");", "rados.createPool(\"data-of-" + name + "\");");
        compile(
                temp,
                name,
                IMPORTS + "public final class " + name + " extends io.spirula.it.guide.Surroundings {\n"
                        + "public static void run() throws Exception {\n" + here + "}\n}\n");
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {temp.toUri().toURL()}, GuidesTest.class.getClassLoader())) {
            loader.loadClass(name).getMethod("run").invoke(null);
        }
    }

    /** Compiles a public class into {@code directory}. */
    static void compile(Path directory, String name, String text) throws IOException {
        Path source = directory.resolve(name + ".java");
        Files.writeString(source, text);
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter complaints = new StringWriter();
        boolean compiled = compiler.getTask(
                        complaints,
                        null,
                        null,
                        List.of("-d", directory.toString(), "-cp", System.getProperty("java.class.path"), "-proc:none"),
                        null,
                        compiler.getStandardFileManager(null, null, null).getJavaFileObjects(source))
                .call();
        assertThat(compiled).as(text + complaints).isTrue();
    }

    @Test
    @SystemTest
    void theCommandsOfTheRbdGuide() throws IOException {
        String commands = blocks("docs/use/rbd.md", "sh")
                .getFirst()
                .replace("/tmp/", temp + "/")
                .replace("disks", "volumes");
        new Shell(Map.of("PATH", VstartCluster.BIN + ":" + System.getenv("PATH"), "CEPH_CONF", conf.toString()))
                .run("bash", "-euc", commands)
                .ok();
        assertThat(temp.resolve("web.raw")).hasSize(1L << 30);
    }

    @Test
    @SystemTest
    void theSnapshotsGuideRestoresAnImageAndAnObject() throws IOException {
        rados.createPool("machines");
        rados.createPool("texts");
        Rbd rbd = Rbd.of(rados.ioCtx("machines"));
        rbd.create("web", 1 << 20);
        IoCtx texts = rados.ioCtx("texts");
        Consumer<Bytes> write = data -> {
            try (Image web = rbd.open("web")) {
                web.write(0, data);
            }
            texts.writeFull(Bytes.of("notes"), data);
        };
        Shell shell = new Shell(
                Map.of("PATH", VstartCluster.BIN + ":" + System.getenv("PATH"), "CEPH_CONF", conf.toString()));
        GuidePage guide = new GuidePage("use/snapshots.md", temp);
        List<List<String>> examples = Stream.of("an image", "a pool")
                .map(subject -> guide.blocks("Take and restore a snapshot of " + subject)
                        .getFirst()
                        .replace("disks/", "machines/")
                        .replace("-p data", "-p texts")
                        .lines()
                        .toList())
                .toList();

        write.accept(Bytes.of("old"));
        // The first line of each example takes the snapshot.
        examples.forEach(lines -> shell.run("bash", "-euc", lines.getFirst()).ok());
        rados.waitForLatestOsdMap();
        write.accept(Bytes.of("new"));
        examples.forEach(lines -> shell.run("bash", "-euc", String.join("\n", lines.subList(1, lines.size())))
                .ok());

        for (String name : List.of("web", "web-monday")) {
            try (Image image = rbd.open(name)) {
                assertThat(image.read(0, 3)).as(name).isEqualTo(Bytes.of("old"));
            }
        }
        assertThat(texts.read("notes")).asString(UTF_8).isEqualTo("old");
    }

    @Test
    @SystemTest
    void theCommandsOfTheVstartGuide() throws Exception {
        String commands = blocks("docs/use/vstart.md", "sh").stream()
                .filter(b -> b.contains("vstart start"))
                .findFirst()
                .orElseThrow();
        Path directory = temp.resolve("c");
        String here = commands.replace("/tmp/c", directory.toString());
        Process shell = new ProcessBuilder("bash", "-euc", here)
                .directory(ROOT.toFile())
                .redirectErrorStream(true)
                .redirectOutput(temp.resolve("said").toFile())
                .start();
        try {
            assertThat(shell.waitFor(2, TimeUnit.MINUTES)).isTrue();
            String said = Files.readString(temp.resolve("said"));
            assertThat(shell.exitValue()).as(said).isZero();
            assertThat(said).contains("healthy after", "HEALTH_", "3 up", "pool 'files' created");
        } finally {
            shell.destroyForcibly();
            new ProcessBuilder(
                            ROOT.resolve("tools/target/spirula/bin/vstart").toString(),
                            "destroy",
                            "--dir",
                            directory.toString())
                    .start()
                    .waitFor(1, TimeUnit.MINUTES);
        }
    }

    /** Returns the code blocks of a page that are in one language. */
    static List<String> blocks(String page, String language) throws IOException {
        Matcher block = Pattern.compile("^```" + language + "\\n(.*?)^```", Pattern.DOTALL | Pattern.MULTILINE)
                .matcher(Files.readString(ROOT.resolve(page)));
        return block.results().map(r -> r.group(1)).toList();
    }
}
