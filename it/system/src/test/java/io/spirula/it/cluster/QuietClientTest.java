package io.spirula.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.testing.InProcessCluster;
import io.spirula.testing.SpirulaCluster;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the client prints nothing by itself, in an application that has only the client on its class path, in a
 * JVM without options.
 */
@SpirulaCluster(osds = 1)
@Tag(Tier.Nightly.LAUNCHERS)
class QuietClientTest {
    private static final List<String> CLIENT =
            List.of("netty-buffer-", "netty-common-", "netty-resolver-", "netty-transport-", "slf4j-api-");
    private static final List<String> OUR_MODULES = List.of("crush", "common/core", "librados");

    @TempDir
    Path directory;

    /** The application that uses the client. */
    static final class Application {
        private Application() {}

        public static void main(String[] args) {
            try (Rados rados = Rados.builder().monHost(args[0]).key(args[1]).connect()) {
                IoCtx io = rados.ioCtx(args[2]);
                io.writeFull("greeting", "hello".getBytes(StandardCharsets.UTF_8));
                System.out.println(new String(io.read("greeting"), StandardCharsets.UTF_8));
            }
        }
    }

    @Test
    void anApplicationWithoutLoggingHearsNothingOfTheClient(InProcessCluster cluster, Rados rados) throws Exception {
        rados.createPool("without");
        assertThat(outputOf(cluster, "without", List.of())).isEqualTo("hello\n");
    }

    @Test
    void anApplicationWithLogbackAndNoConfigurationHearsNothingOfTheClient(InProcessCluster cluster, Rados rados)
            throws Exception {
        rados.createPool("logback");
        assertThat(outputOf(cluster, "logback", List.of("logback-"))).isEqualTo("hello\n");
    }

    private String outputOf(InProcessCluster cluster, String pool, List<String> logging)
            throws IOException, InterruptedException {
        String classPath = Stream.concat(Stream.of(application()), clientsClassPath(logging))
                .collect(Collectors.joining(File.pathSeparator));
        Path output = directory.resolve("output");
        ProcessBuilder java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        classPath,
                        Application.class.getName(),
                        cluster.monHost(),
                        cluster.adminKey(),
                        pool)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        java.environment().keySet().removeIf(name -> name.contains("JAVA") || name.contains("JDK"));
        Process process = java.start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES))
                    .as("the application ends")
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }

    /**
     * Copies the application's class to a directory of its own, because a configuration for Logback lies next to the
     * original.
     */
    private String application() throws IOException {
        String file = Application.class.getName().replace('.', '/') + ".class";
        Path copy = directory.resolve("classes").resolve(file);
        Files.createDirectories(copy.getParent());
        try (InputStream original = Application.class.getClassLoader().getResourceAsStream(file)) {
            Files.write(copy, original.readAllBytes());
        }
        return directory.resolve("classes").toString();
    }

    private static Stream<String> clientsClassPath(List<String> logging) {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> isClients(Path.of(entry), logging));
    }

    private static boolean isClients(Path entry, List<String> logging) {
        String name = entry.getFileName().toString();
        if (name.equals("classes")) { // The entry is the directory of a module that this build has compiled.
            return OUR_MODULES.stream().anyMatch(entry.subpath(0, entry.getNameCount() - 2)::endsWith);
        }
        return Stream.concat(CLIENT.stream(), logging.stream()).anyMatch(name::startsWith)
                || OUR_MODULES.stream()
                        .anyMatch(module -> name.startsWith("spirula-" + module.replace('/', '-') + "-"));
    }
}
