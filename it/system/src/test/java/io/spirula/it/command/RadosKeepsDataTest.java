package io.spirula.it.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.HostName;
import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.testing.InProcessCluster;
import io.spirula.tools.rados.RadosCommand;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a mistake in the command line of {@code rados} destroys no data. */
@SystemTest
@Tag(Tier.CI)
class RadosKeepsDataTest {
    private static final Bytes OBJECT = Bytes.of("o");
    private static final Bytes DATA = Bytes.of("data");
    private static final String OWN_RUN = "benchmark_data_" + HostName.full() + "_1_object0";
    private static final String OTHER_HOSTS_RUN = "benchmark_data_" + HostName.full() + "2_1_object0";

    @TempDir
    static Path temp;

    private static InProcessCluster cluster;
    private static Rados rados;
    private static Path conf;

    @BeforeAll
    static void start() {
        cluster = InProcessCluster.builder().osds(1).poolSize(1).start();
        conf = cluster.writeConf(temp);
        rados = cluster.connect();
        rados.createPool("p");
        rados.createPool("q");
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            rados.close();
            cluster.close();
        }
    }

    /** Runs a command, and returns its exit code and its errors. */
    private static String run(String line) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = RadosCommand.run(
                Stream.concat(Stream.of("-c", conf.toString()), Stream.of(line.split(" ")))
                        .toArray(String[]::new),
                Map.of(),
                InputStream.nullInputStream(),
                new PrintStream(OutputStream.nullOutputStream(), true, UTF_8),
                new PrintStream(err, true, UTF_8));
        return code + ": " + err.toString(UTF_8).strip();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-p p cp o o",
                "-p p cp o --target-pool p",
                "-p p cp o --target-nspace=",
                "-p p cp o --target-locator o",
                "-p p cp o --object-locator o --target-pool p",
                "cppool p p"
            })
    void aCopyOntoItselfIsRefused(String line) {
        IoCtx io = rados.ioCtx("p");
        io.writeFull(OBJECT, DATA);
        String result = run(line);
        assertThat(io.read(OBJECT, 0, 0)).isEqualTo(DATA);
        assertThat(result).matches("1: cannot copy (object|pool) into itself");
    }

    @Test
    void aCopyWithTheSameNameMayGoToAnotherPoolNamespaceOrLocatorKey() {
        IoCtx io = rados.ioCtx("p");
        io.writeFull(OBJECT, DATA);
        Map.of(
                        "--target-pool q", rados.ioCtx("q"),
                        "--target-nspace n", io.withNamespace("n"),
                        "--target-locator k", io.withLocatorKey(Bytes.of("k")))
                .forEach((option, target) -> {
                    assertThat(run("-p p cp o " + option)).isEqualTo("0: ");
                    assertThat(target.read(OBJECT, 0, 0)).isEqualTo(DATA);
                });
    }

    /** Fills a namespace with the objects of two interrupted benchmarks and one other object. */
    private static IoCtx withBenchmarks(String namespace) {
        IoCtx io = rados.ioCtx("q").withNamespace(namespace);
        List.of(OWN_RUN, OTHER_HOSTS_RUN, "notes").forEach(name -> io.writeFull(Bytes.of(name), DATA));
        return io;
    }

    @Test
    void theCleanupOfAnUnknownRunRemovesNothing() {
        IoCtx io = withBenchmarks("unknown");
        String result = run("-p q -N unknown cleanup --run-name mistyped");
        assertThat(io.objects()).hasSize(3);
        assertThat(result).startsWith("0: there is no run mistyped");
    }

    @Test
    void aCleanupWithoutARunKeepsTheObjectsOfOtherHosts() {
        IoCtx io = withBenchmarks("hosts");
        assertThat(run("-p q -N hosts cleanup")).isEqualTo("0: ");
        assertThat(io.objects().map(o -> o.name().utf8())).containsExactlyInAnyOrder(OTHER_HOSTS_RUN, "notes");
    }

    @Test
    void aCleanupByPrefixRemovesOnlyObjectsOfBenchmarks() {
        IoCtx io = withBenchmarks("prefix");
        String result = run("-p q -N prefix cleanup --prefix=");
        assertThat(io.objects()).hasSize(3);
        assertThat(result).startsWith("1: Specified --prefix invalid");
        assertThat(run("-p q -N prefix cleanup --prefix benchmark_data")).isEqualTo("0: ");
        assertThat(io.objects().map(o -> o.name().utf8())).containsExactly("notes");
    }
}
