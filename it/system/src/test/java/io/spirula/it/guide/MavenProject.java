package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A Maven project in the checkout that is no part of Spirula's build.
 *
 * @param path the project's directory, relative to the checkout
 * @param jdk the JDK that builds it
 */
record MavenProject(String path, Path jdk) {
    /** The JDK of the tests. */
    static final Path JDK = Path.of(System.getProperty("java.home"));

    /** The directory of the {@code mvn} that runs the tests. */
    static final Path BIN = Path.of(System.getProperty("maven.home", "/usr"), "bin");

    Path directory() {
        return Path.of("../..", path).toAbsolutePath().normalize();
    }

    /** Runs the project's tests, and returns Maven's output. Fails if Maven does. */
    String test(Path log, String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(BIN.resolve("mvn").toString());
        command.addAll(List.of(options));
        command.addAll(List.of("-B", "-f", directory().toString(), "test"));
        ProcessBuilder maven =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        maven.environment().put("JAVA_HOME", jdk.toString());
        // Another JDK may not know the certificate of a repository's mirror.
        maven.environment()
                .put(
                        "MAVEN_OPTS",
                        "-XX:TieredStopAtLevel=1 -Djavax.net.ssl.trustStore=" + JDK.resolve("lib/security/cacerts"));
        Process process = maven.start();
        try {
            assertThat(process.waitFor(15, TimeUnit.MINUTES)).isTrue();
            String said = Files.readString(log);
            assertThat(process.exitValue()).as(said).isZero();
            return said;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
