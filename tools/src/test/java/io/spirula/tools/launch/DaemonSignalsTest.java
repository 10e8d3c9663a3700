package io.spirula.tools.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.types.EntityName;
import io.spirula.it.support.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a daemon's process with the signals that administrators, systemd, log rotation and closed terminals send. */
@Tag(Tier.Nightly.LAUNCHERS)
class DaemonSignalsTest {
    private static final long PATIENCE_SECONDS = 120;
    private static final String REOPENED = "received SIGHUP";

    @TempDir
    Path directory;

    private Path log;
    private final List<Process> started = new ArrayList<>();

    @BeforeEach
    void configure() throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        log = directory.resolve("daemon.log");
        Path keyring = directory.resolve("keyring");
        EntityAuth key =
                new EntityAuth(CryptoKey.generate(new SecureRandom(), Instant.EPOCH), Map.of("mon", "allow *"));
        Files.writeString(
                keyring, Keyring.EMPTY.with(EntityName.parse("mon."), key).print());
        Files.writeString(directory.resolve("ceph.conf"), """
                [global]
                fsid = 11111111-2222-3333-4444-555555555555
                mon initial members = a
                mon host = v2:127.0.0.1:%d
                auth cluster required = none
                auth service required = none
                auth client required = none
                keyring = %s
                log file = %s
                mon data = %s
                osd data = %s
                """.formatted(
                        port, keyring, log, directory.resolve("mon"), directory.resolve("osd")));
    }

    @AfterEach
    void endAll() throws InterruptedException {
        for (Process process : started) {
            process.destroyForcibly().waitFor();
        }
    }

    private Process start(Class<?> program, String id, String... more) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "--default-signal", // Programs that run in the background may ignore SIGHUP or SIGINT.
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:TieredStopAtLevel=1",
                "-Dspirula.home=" + directory,
                "-cp",
                System.getProperty("java.class.path"),
                program.getName(),
                "-c",
                directory.resolve("ceph.conf").toString(),
                "-i",
                id));
        command.addAll(List.of(more));
        Process process = new ProcessBuilder(command)
                .redirectOutput(directory.resolve("out").toFile())
                .start();
        started.add(process);
        return process;
    }

    private static void signal(String name, Process process) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    private void await(Process process, String line) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (!Files.exists(log) || !Files.readString(log).contains(line)) {
            assertThat(process.isAlive()).as("the daemon lives").isTrue();
            assertThat(System.nanoTime()).as("'%s' in the log", line).isLessThan(deadline);
            LockSupport.parkNanos(10_000_000);
        }
    }

    @ParameterizedTest
    @CsvSource({"MonCommand, a, ceph-mon, TERM", "OsdCommand, 0, ceph-osd, INT"})
    void aDaemonOpensItsLogAgainAtSighupAndEndsInOrderWhenTold(String main, String id, String name, String end)
            throws Exception {
        Class<?> program = Class.forName(DaemonSignalsTest.class.getPackageName() + "." + main);
        Files.createDirectories(directory.resolve("mon"));
        Process mkfs = start(program, id, "--mkfs");
        assertThat(mkfs.waitFor()).isZero();
        Process daemon = start(program, id, "-f");
        awaitName(daemon, name);
        daemon.getErrorStream().close(); // Simulates a closed terminal: further output causes a broken pipe.

        for (int rotation = 1; rotation <= 2; rotation++) {
            Path old = directory.resolve("daemon.log." + rotation);
            if (Files.exists(log)) {
                Files.move(log, old);
            }
            signal("HUP", daemon);
            await(daemon, REOPENED);
        }

        signal(end, daemon);
        assertThat(daemon.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(daemon.exitValue()).isZero();
        assertThat(Files.readString(log)).contains("stopping on request");
        assertThat(Files.readString(directory.resolve("daemon.log.2"))).contains(REOPENED);
    }

    /** Waits until the process has its own name. From then on it handles signals, and log rotation finds it. */
    private static void awaitName(Process daemon, String name) throws IOException {
        Path comm = Path.of("/proc", Long.toString(daemon.pid()), "comm");
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (!Files.readString(comm).strip().equals(name)) {
            assertThat(System.nanoTime()).as("the process is called " + name).isLessThan(deadline);
            LockSupport.parkNanos(10_000_000);
        }
    }
}
