package io.spirula.it.determinism;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.simulator.run.Simulate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a seed is the same run in each JVM. Two runs in one JVM cannot show that, because the hash codes of enum
 * constants and the order of {@code Set.of} differ only between JVMs.
 */
@SystemTest
@Tag(Tier.Nightly.DETERMINISM)
class IdentityHashTest {
    private static final String ALL_EQUAL = "-XX:hashCode=2";
    private static final String COUNTED = "-XX:hashCode=3";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"--gateways 3 --seed 1", "fs --seed 1", "replication --seed 1"})
    void aRunDoesNotDependOnIdentityHashCodes(String arguments) throws Exception {
        assertThat(traces(ALL_EQUAL, arguments)).hasSize(1).isEqualTo(traces(COUNTED, arguments));
    }

    private List<String> traces(String hashCodes, String arguments) throws IOException, InterruptedException {
        ProcessBuilder java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xms512m",
                "-XX:+UnlockExperimentalVMOptions",
                hashCodes,
                "-Dlogback.configurationFile=io/spirula/simulator/silent.xml",
                "-cp",
                System.getProperty("java.class.path"),
                Simulate.class.getName());
        java.command().addAll(List.of(arguments.split(" ")));
        Path output = directory.resolve("output");
        Process process =
                java.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES))
                    .as("the simulation ends")
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        return Files.readAllLines(output).stream()
                .filter(line -> line.contains("trace"))
                .toList();
    }
}
