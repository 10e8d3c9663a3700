package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.testing.InProcessCluster;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the object class of docs/use/object-classes.md, and calls it as the page does. */
@Tag(Tier.Nightly.GUIDES)
class ObjectClassGuideTest {
    private static final String PAGE = "docs/use/object-classes.md";

    @Test
    void theClassIsFoundAndCalled(@TempDir Path directory) throws Exception {
        List<String> java = GuidesTest.blocks(PAGE, "java");
        GuidesTest.compile(directory, "HighScore", java.get(0));
        Path services = Files.createDirectories(directory.resolve("META-INF/services"));
        Files.writeString(
                services.resolve("io.spirula.osd.cls.ObjectClass"),
                GuidesTest.blocks(PAGE, "text").getFirst());
        GuidesTest.compile(directory, "Caller", """
                import io.spirula.common.encoding.*;
                public final class Caller {
                    public static long run(io.spirula.librados.IoCtx io) {
                        %s
                        return best;
                    }
                }
                """.formatted(java.get(1)));
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {directory.toUri().toURL()}, before)) {
            thread.setContextClassLoader(loader); // the cluster's thread inherits it
            try (InProcessCluster cluster = InProcessCluster.builder().osds(1).start();
                    Rados rados = cluster.connect()) {
                rados.createPool("games");
                assertThat(loader.loadClass("Caller")
                                .getMethod("run", IoCtx.class)
                                .invoke(null, rados.ioCtx("games")))
                        .isEqualTo(120L);
            }
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
