package io.spirula.tools.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs scripts in this machine's shell, as far as they need no root. */
class ScriptsTest {
    private static final OsdLayout SOME = new OsdLayout("/srv/some", false, null);

    private final Host local = SshHost.local();

    @TempDir
    Path folder;

    static Stream<String> all() {
        return Stream.of(
                Scripts.probe(),
                Scripts.configuration("[global]\nfsid = 1"),
                HostCommands.firstMonitor("h1", "10.0.0.1", new SecureRandom(), Instant.EPOCH),
                Scripts.monitor("h1", "10.0.0.1", "[mon.]"),
                OsdScripts.prepare(SOME),
                OsdScripts.start("1", "uuid", SOME, "[osd.1]"),
                Scripts.install("/root/spirula.deb"),
                Installation.SCRIPT,
                Doctor.script());
    }

    private static String prepare(String path) {
        return OsdScripts.prepare(SOME).replace(SOME.data(), path);
    }

    @ParameterizedTest
    @MethodSource("all")
    void theShellCanParse(String script) throws IOException {
        Path file = Files.writeString(folder.resolve("script"), script);
        assertThat(local.run("sh -n " + file)).isEqualTo(new Host.Result(0, "", ""));
    }

    @Test
    void commandsDoNotReadTheScript() {
        assertThat(local.run("cat\necho end").out()).isEqualTo("end");
    }

    @Test
    void aMonitorThatAnotherProgramCreatedIsNotDeleted() throws IOException {
        Path store = Files.createDirectories(folder.resolve("ceph-h1/store.db"));
        String script = Scripts.monitor("h1", "10.0.0.1", "[mon.]").replace("/var/lib/ceph/mon", folder.toString());
        Host.Result result = local.run(script);
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.error()).contains("did not create");
        assertThat(store).exists();
    }

    @Test
    void aFolderKeepsTheUuidOfItsFirstPreparation() {
        String path = folder.resolve("osd").toString();
        Host.Result first = local.run(prepare(path));
        assertThat(first.out()).hasSize(36);
        assertThat(local.run(prepare(path))).isEqualTo(first);
    }

    @Test
    void aFolderWithDataIsRefused() throws IOException {
        Files.writeString(folder.resolve("photo.jpg"), "x");
        Host.Result result = local.run(prepare(folder.toString()));
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.error()).contains("is not empty");
        assertThat(folder.resolve("osd_uuid")).doesNotExist();
    }

    @Test
    void factsOfThisMachineAreUnderstood() {
        double start = System.currentTimeMillis() / 1000.0;
        Host.Result facts = local.run(Doctor.script());
        assertThat(facts.code()).isZero();
        assertThat(facts.out()).contains("memory ", "disk / ");
        assertThat(Doctor.findings(facts.out(), new Doctor.Span(start, start + 60)))
                .noneMatch(f -> f.text().contains("clock differs"));
    }

    @Test
    void aFolderWithACompleteStoreIsReportedAsUsed() throws IOException {
        String uuid = local.run(prepare(folder.toString())).out();
        Files.createFile(folder.resolve("done"));
        assertThat(local.run(prepare(folder.toString())).out()).isEqualTo(uuid + "\nused");
    }

    @Test
    void aDiskThatTheOperatorMountedStaysMountedWhenItsOsdIsAddedAgain() throws IOException {
        Path disk = Files.createDirectory(folder.resolve("disk"));
        Files.createFile(disk.resolve("done"));
        Path link = Files.createSymbolicLink(folder.resolve("ceph-1"), disk);
        String mounted = "findmnt() { true; }; umount() { echo unmounted; }; systemctl() { true; }\n";
        String script = OsdScripts.start("1", "uuid", SOME, "[osd.1]")
                .replace(SOME.data(), disk.toString())
                .replace("/etc/systemd", folder.toString())
                .replace("/var/lib/ceph/osd", folder.toString())
                .replace("/etc/fstab", folder + "/fstab");
        assertThat(local.run(mounted + script)).isEqualTo(new Host.Result(0, "", ""));
        assertThat(link.resolve("done")).exists();
    }

    @Test
    void aConfigurationThatIsALinkStaysOne() throws IOException {
        Path shared = Files.writeString(folder.resolve("shared"), "[global]\n\t fsid = 17\n\t mon host = a\n");
        Path link = Files.createSymbolicLink(folder.resolve("ceph.conf"), shared);
        local.run(Scripts.configuration("[global]\nfsid = 17\nmon_host = a b").replace("/etc/ceph", folder.toString()));
        assertThat(link).isSymbolicLink().content().contains("mon host = a b");
    }

    @Test
    void theFormatsOfStoresAreRead() throws IOException {
        Path store = Files.createDirectories(folder.resolve("ceph-12/store"));
        Files.writeString(store.resolve("format"), "spirula-object-store 3\n");
        Host.Result result = local.run(Installation.SCRIPT
                .replace("/var/lib/ceph/osd", folder.toString())
                .replaceFirst("dpkg-query.*", "echo 1.0 half-installed"));
        Installation found = Installation.of(result.out(), List.of("12"));
        assertThat(found.isComplete()).isFalse();
        assertThat(found.formats()).isEqualTo(Map.of("12", 3));
    }
}
