package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.it.interop.OurCeph;
import io.spirula.it.support.Tier;
import io.spirula.librados.EventPage;
import io.spirula.librados.EventPosition;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.testing.InProcessCluster;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the hook and the reader of docs/use/hooks.md, and uses them with the commands of the page. */
@Tag(Tier.Nightly.GUIDES)
class HooksGuideTest {
    private static final String PAGE = "docs/use/hooks.md";

    @TempDir
    Path directory;

    private void compile() throws Exception {
        List<String> java = GuidesTest.blocks(PAGE, "java");
        GuidesTest.compile(directory, "ArchiveGuard", java.get(0));
        Path services = Files.createDirectories(directory.resolve("META-INF/services"));
        Files.writeString(
                services.resolve("io.spirula.osd.hook.ObjectHook"),
                GuidesTest.blocks(PAGE, "text").getFirst());
        GuidesTest.compile(directory, "Reader", """
                import io.spirula.common.event.*;
                import io.spirula.librados.*;
                public final class Reader {
                    public static EventPosition run(IoCtx io) {
                        %s
                        return position;
                    }
                }
                """.formatted(java.get(1)));
    }

    private static void runCommands(Path conf) throws Exception {
        for (String block : GuidesTest.blocks(PAGE, "sh")) {
            for (String line : block.lines().toList()) {
                List<String> words = new ArrayList<>(List.of(line.split(" ")));
                assertThat(words.removeFirst()).isEqualTo("ceph");
                OurCeph.run(conf, words.toArray(String[]::new)).ok();
            }
        }
    }

    @Test
    void theHookRefusesAndTheReaderReads() throws Exception {
        compile();
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {directory.toUri().toURL()}, before)) {
            thread.setContextClassLoader(loader); // the cluster's thread inherits it
            try (InProcessCluster cluster = InProcessCluster.builder().osds(1).start();
                    Rados rados = cluster.connect()) {
                rados.createPool("data");
                runCommands(cluster.writeConf(directory));
                IoCtx io = rados.ioCtx("data");
                for (String name : List.of("archive/1", "other")) {
                    io.writeFull(Bytes.of(name), Bytes.of("text"));
                }
                io.remove(Bytes.of("other"));
                assertThatThrownBy(() -> io.remove(Bytes.of("archive/1")))
                        .isInstanceOfSatisfying(
                                RadosException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EPERM));
                EventPage all = io.events(EventPosition.START, 100);
                assertThat(all.events().stream().map(event -> event.kind() + " " + event.object()))
                        .containsExactlyInAnyOrder("CREATE archive/1", "CREATE other", "DELETE other");
                assertThat(loader.loadClass("Reader")
                                .getMethod("run", IoCtx.class)
                                .invoke(null, io))
                        .isEqualTo(all.next());
            }
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
