package io.spirula.tools.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts a standalone gateway's process with options that change its user or that it must refuse. */
@Timeout(180)
@Tag(Tier.CI)
class DaemonLaunchTest {
    private static final int UID = 54_321;
    private static final int GID = 54_322;

    @TempDir
    Path directory;

    private String classPath = System.getProperty("java.class.path");
    private final List<Process> started = new ArrayList<>();

    @AfterEach
    void endAll() throws InterruptedException {
        for (Process process : started) {
            process.destroyForcibly().waitFor();
        }
    }

    private Process run(List<String> command) throws IOException {
        started.add(new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start());
        return started.getLast();
    }

    private Process gateway(List<String> prefix, String... options) throws IOException {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-Dspirula.home=" + directory,
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                classPath,
                RgwCommand.class.getName(),
                "--conf=" + Files.writeString(directory.resolve("ceph.conf"), "[global]\nrgw thread pool size = 9\n"),
                "--log-file=log",
                "--standalone=store"));
        command.addAll(List.of(options));
        return run(command);
    }

    /** Returns the output up to the line that tells that the gateway serves. */
    private static List<String> awaitStart(Process process) {
        return process.inputReader(StandardCharsets.UTF_8)
                .lines()
                .takeWhile(line -> !line.startsWith("S3 endpoint"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "--rgw-use-opa-authz, does not support",
        "--setuser=no-such-user, there is no user",
        "--rgw-zone=west, holds the zone default"
    })
    void anOptionThatWouldNotHoldEndsTheStart(String option, String text) throws Exception {
        Process process = gateway(List.of(), "--port=0", option);
        assertThat(awaitStart(process)).anyMatch(line -> line.contains(text));
        assertThat(process.waitFor()).isOne();
    }

    @Test
    void everyThreadAndFileBelongsToTheUserAndALowPortWorks() throws Exception {
        Prerequisites.root();
        List<String> asUser = List.of(
                "setpriv",
                "--reuid=" + UID,
                "--regid=" + GID,
                "--clear-groups",
                "sh",
                "-c",
                "test -r \"$0\" -a -x \"$1\"",
                System.getProperty("java.home"),
                String.valueOf(directory.getParent()));
        assumeTrue(run(asUser).waitFor() == 0, "other users can reach the JDK and temporary files");
        List<String> copies = new ArrayList<>(); // The class path may be in root's home directory.
        for (String entry : classPath.split(":", -1)) {
            if (!entry.isEmpty() && Files.exists(Path.of(entry))) {
                copies.add(directory.resolve("entry" + copies.size()).toString());
                assertThat(run(List.of("cp", "-rL", entry, copies.getLast())).waitFor())
                        .isZero();
            }
        }
        classPath = String.join(":", copies);
        assertThat(run(List.of("chown", "-R", UID + ":" + GID, ".")).waitFor()).isZero();

        Process process = gateway(
                List.of("setpriv", "--groups=4"),
                "--setuser=" + UID,
                "--setgroup=" + GID,
                "--setuser-match-path=.",
                "--pid-file=pid",
                "--rgw-frontends=endpoint=127.0.0."
                        + (2 + ProcessHandle.current().pid() % 250) + ":981");
        List<String> output = awaitStart(process);
        assertThat(directory.resolve("log"))
                .as("%s", output)
                .content()
                .contains("serving S3", "no effect on Spirula's programs: rgw_thread_pool_size");
        Process status = run(
                List.of("sh", "-c", "grep -shE '^(Uid|Gid|Groups|CapPrm):' /proc/" + process.pid() + "/task/*/status"));
        assertThat(status.inputReader(StandardCharsets.UTF_8).lines())
                .isNotEmpty()
                .allMatch(line ->
                        line.matches("Uid:(\t" + UID + ")+|Gid:(\t" + GID + ")+|Groups:\\s*|CapPrm:\t0+(400)?"));
        for (String file : List.of("log", "pid", "store")) {
            assertThat(Files.getAttribute(directory.resolve(file), "unix:uid")).isEqualTo(UID);
        }
    }

    @Test
    void aDaemonStaysRootIfTheMatchPathIsNotTheUsers() throws Exception {
        Prerequisites.root();
        assertThat(awaitStart(gateway(List.of(), "--port=0", "--setuser=nobody", "--setuser-match-path=.")))
                .anyMatch(line -> line.startsWith("staying root"));
        assertThat(Files.getAttribute(directory.resolve("store"), "unix:uid")).isEqualTo(0);
    }
}
