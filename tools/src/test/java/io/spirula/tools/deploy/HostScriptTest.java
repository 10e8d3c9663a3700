package io.spirula.tools.deploy;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs scripts in this machine's shell, as far as they need no root. */
class HostScriptTest {
    private static final OsdLayout SOME = new OsdLayout("/srv/some", false, null);

    private final Host local = SshHost.local();

    @TempDir
    Path directory;

    private static String prepare(String path) {
        return SOME.prepareScript().replace(SOME.data(), path);
    }

    @ParameterizedTest
    @EnumSource
    void theShellCanParse(HostScript script) throws IOException {
        Path file = Files.writeString(directory.resolve("script"), script.with());
        assertThat(local.run("sh -n " + file)).isEqualTo(new Host.ScriptResult(0, "", ""));
    }

    @Test
    void argumentsReachTheScriptUnchanged() {
        String text = "it's $HOME `id` \\n \"%s\" *\nEND_OF_KEYRING\n}";
        assertThat(runBelowTheDirectory(HostScript.WRITE_ADMIN_KEYRING.with(text))
                        .code())
                .isZero();
        assertThat(directory.resolve("etc/ceph.client.admin.keyring")).content().isEqualTo(text + "\n");
    }

    @Test
    void theFirstMonitorGetsAConfigurationAndBothKeysOnce() throws IOException {
        String script = HostCommands.firstMonitor("h1", "10.0.0.1", "", new SecureRandom(), Instant.EPOCH);
        Path data = directory.resolve("lib/mon/ceph-h1");
        assertThat(runBelowTheDirectory(script).out().lines())
                .containsSubsequence(
                        "ceph-mon -i h1 --mkfs --public-addr 10.0.0.1 --keyring " + data
                                + "/initial.keyring --log-file /dev/null",
                        "[mon.]",
                        "[client.admin]",
                        "systemctl enable --now ceph-mon@h1");
        Path keyring = directory.resolve("etc/ceph.client.admin.keyring");
        String key = Files.readString(keyring);
        assertThat(key).startsWith("[client.admin]").doesNotContain("[mon.]");
        assertThat(Files.getPosixFilePermissions(keyring)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(directory.resolve("etc/ceph.conf")).content().endsWith("mon_host = 10.0.0.1\n");
        assertThat(directory.resolve("etc").toFile().list()).hasSize(2);
        assertThat(data.toFile().list()).containsExactly("done");

        String again = HostCommands.firstMonitor("h1", "10.0.0.1", "", new SecureRandom(), Instant.EPOCH);
        assertThat(runBelowTheDirectory(again))
                .isEqualTo(new Host.ScriptResult(0, "systemctl enable --now ceph-mon@h1", ""));
        assertThat(keyring).hasContent(key);
    }

    @Test
    @Tag(Tier.CI)
    void aHostIsRefusedUntilCephsPackageIsPurged() throws IOException {
        Prerequisites.installed("dpkg", "dpkg-query");
        Files.createSymbolicLink(directory.resolve("ceph-mon"), Path.of("/bin/true"));
        String script = "export DPKG_ADMINDIR=" + directory + " PATH=" + directory + ":\"$PATH\"\n"
                + HostScript.PROBE_HOST.with();

        Files.writeString(
                directory.resolve("status"),
                "Package: ceph-common\nStatus: deinstall ok config-files\nArchitecture: all\nVersion: 16\n");
        Host.ScriptResult refused = local.run(script);
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.error()).contains("would delete /etc/ceph");

        Files.writeString(directory.resolve("status"), "");
        assertThat(local.run(script).code()).isZero();
    }

    @Test
    void theConfigurationOfAnotherClusterIsKept() {
        runBelowTheDirectory(HostScript.WRITE_CONF.with("fsid = 17\nmon_host = a"));
        Host.ScriptResult result = runBelowTheDirectory(HostScript.WRITE_CONF.with("fsid = 18\nmon_host = b"));
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.error()).contains("belongs to another cluster");
        assertThat(directory.resolve("etc/ceph.conf")).hasContent("fsid = 17\nmon_host = a");
    }

    @Test
    void aMetadataServerGetsItsKeyWhichItsRemovalDeletes() {
        assertThat(runBelowTheDirectory(HostScript.START_MDS.with("h1", "[mds.h1]"))
                        .out())
                .endsWith("enable --now ceph-mds@h1");
        assertThat(directory.resolve("lib/mds/ceph-h1/keyring")).hasContent("[mds.h1]");
        assertThat(runBelowTheDirectory(HostScript.REMOVE_DAEMON.with("mds", "h1"))
                        .out())
                .isEqualTo("systemctl disable --now ceph-mds@h1");
        assertThat(directory.resolve("lib/mds")).isEmptyDirectory();
    }

    @Test
    void anInstallationIsRetriedOnlyWhileDpkgIsLocked() throws IOException {
        Path file = Files.createFile(directory.resolve("a package.deb"));
        String install = HostScript.INSTALL_PACKAGE.with(file.toString());
        assertThat(local.run("dpkg() { echo corrupt; false; }\n" + install))
                .isEqualTo(new Host.ScriptResult(1, "", "corrupt"));
        assertThat(file).doesNotExist();
        Files.createFile(file);
        String lockedOnce = """
            sleep() { waited=yes; }
            dpkg() { echo 'locked by another process'; [ -n "$waited" ] && [ -e "$3" ]; }
            """;
        assertThat(local.run(lockedOnce + install).code()).isZero();
        assertThat(file).doesNotExist();
    }

    @Test
    void aPackageNeedsTheHostsArchitectureAndSpace() {
        String host = "dpkg() { echo arm64; }; df() { echo Avail; echo ' 204800'; }\n";
        assertThat(local.run(host + HostScript.CHECK_PACKAGE_FITS.with("arm64", "204800"))
                        .code())
                .isZero();
        assertThat(local.run(host + HostScript.CHECK_PACKAGE_FITS.with("amd64", "1"))
                        .problem())
                .contains("is for amd64 and the host needs arm64");
        assertThat(local.run(host + HostScript.CHECK_PACKAGE_FITS.with("arm64", "307200"))
                        .problem())
                .contains("needs 300 MiB, and /var/cache has 200 MiB free");
    }

    @Test
    @Tag(Tier.CI)
    void theLockOfDpkgIsNoticed() throws IOException {
        Prerequisites.installed("dpkg");
        String probe = "export DPKG_ADMINDIR=" + directory + "\n" + HostScript.PROBE_DPKG.with();
        assertThat(local.run(probe).problem()).isNull();
        try (FileChannel file = FileChannel.open(directory.resolve("lock-frontend"), CREATE, WRITE)) {
            file.lock();
            assertThat(local.run(probe).problem()).contains("locked");
        }
    }

    @Test
    void anEnabledGatewayMustListen() throws IOException {
        String probe = "systemctl() { echo $pid; }; journalctl() { echo unknown option; }; sleep() { pid=$later; }\n"
                + HostScript.PROBE_ENABLED_GATEWAYS.with().replace("/etc/systemd/system", directory.toString());
        assertThat(local.run(probe).problem()).isNull();

        Path wants = Files.createDirectory(directory.resolve("ceph-radosgw.target.wants"));
        Files.createSymbolicLink(wants.resolve("ceph-radosgw@rgw.h1.service"), Path.of("ceph-radosgw@.service"));
        try (var _ = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String listening = "pid=" + ProcessHandle.current().pid();
            assertThat(local.run(listening + " later=$pid\n" + probe).problem()).isNull();
            assertThat(local.run(listening + " later=$$\n" + probe).problem())
                    .endsWith("ceph-radosgw@rgw.h1.service, whose log ends with: unknown option");
        }
    }

    @Test
    void aMonitorKeepsItsWrappingKeyAndGetsItsFirstKeysFromMemory() {
        String standIn = "chown() { true; }\n";
        String script = HostCommands.firstMonitor("h1", "10.0.0.1", "file:/key", new SecureRandom(), Instant.EPOCH);

        assertThat(runBelowTheDirectory(standIn + script).out())
                .contains("--keyring /dev/shm/", "--wrapping-key file:/key", "[mon.]");
        runBelowTheDirectory(HostScript.WRITE_CONF.with("mon_host = b"));
        assertThat(runBelowTheDirectory(HostScript.PROBE_WRAPPING_KEY.with()).out())
                .isEqualTo("file:/key");
        assertThat(runBelowTheDirectory(script).code()).isZero();
        assertThat(runBelowTheDirectory(script.replace("file:/key", "file:/other"))
                        .error())
                .contains("wrapping_key is 'file:/key'");
    }

    /** Runs a script with its paths below the test's directory. Stand-ins replace the programs that need root. */
    private Host.ScriptResult runBelowTheDirectory(String script) {
        String standIns = """
            mkdir -p /etc/ceph
            systemctl() { echo systemctl "$@"; }
            install() { shift 7; mkdir -p "$1"; }
            setpriv() { shift 5; if [ "$1" = ceph-mon ]; then echo "$@"; cat "$8"; else "$@"; fi; }
            """;
        return local.run((standIns + script)
                .replace("/etc/ceph", directory + "/etc")
                .replace("/var/lib/ceph", directory + "/lib"));
    }

    @Test
    void aDryRunExaminesADirectoryAndLeavesItAlone() throws IOException {
        String script = SOME.checkScript().replace(SOME.data(), directory.toString());
        assertThat(DryRun.of(local).run(script).code()).isZero();
        assertThat(directory).isEmptyDirectory();

        Files.createFile(directory.resolve("other"));
        assertThat(DryRun.of(local).run(script).error()).contains("is not empty");
    }

    @Test
    void commandsDoNotReadTheScript() {
        assertThat(local.run("cat\necho end").out()).isEqualTo("end");
    }

    @Test
    void aMonitorThatAnotherProgramCreatedIsNotDeleted() throws IOException {
        Path store = Files.createDirectories(directory.resolve("ceph-h1/store.db"));
        String script = HostScript.START_MONITOR
                .with("h1", "10.0.0.1", "[mon.]")
                .replace("/var/lib/ceph/mon", directory.toString());
        Host.ScriptResult result = local.run(script);
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.error()).contains("did not create");
        assertThat(store).exists();
    }

    @Test
    void aDirectoryKeepsTheUuidOfItsFirstPreparation() {
        String path = directory.resolve("osd").toString();
        Host.ScriptResult first = local.run(prepare(path));
        assertThat(first.out()).hasSize(36);
        assertThat(local.run(prepare(path))).isEqualTo(first);
    }

    @Test
    void aDirectoryWithDataIsRefused() throws IOException {
        Files.writeString(directory.resolve("photo.jpg"), "x");
        Host.ScriptResult result = local.run(prepare(directory.toString()));
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.error()).contains("is not empty");
        assertThat(directory.resolve("osd_uuid")).doesNotExist();
    }

    @Test
    void factsOfThisMachineAreUnderstood() {
        double start = System.currentTimeMillis() / 1000.0;
        Host.ScriptResult facts = local.run(HostScript.COLLECT_FACTS.with());
        assertThat(facts.code()).isZero();
        assertThat(facts.out()).contains("memory ", "disk / ");
        assertThat(HostDiagnosis.findings(facts.out(), new HostDiagnosis.ScriptRunInterval(start, start + 60)))
                .noneMatch(f -> f.text().contains("clock differs"));
    }

    @Test
    void aDirectoryWithACompleteStoreIsReportedAsUsed() throws IOException {
        String uuid = local.run(prepare(directory.toString())).out();
        Files.createFile(directory.resolve("done"));
        assertThat(local.run(prepare(directory.toString())).out()).isEqualTo(uuid + "\nused");
    }

    @Test
    void aDiskThatTheOperatorMountedStaysMountedWhenItsOsdIsAddedAgain() throws IOException {
        Path disk = Files.createDirectory(directory.resolve("disk"));
        Files.createFile(disk.resolve("done"));
        Path link = Files.createSymbolicLink(directory.resolve("ceph-1"), disk);
        String mounted = "findmnt() { true; }; umount() { echo unmounted; }; systemctl() { true; }\n";
        String script = SOME.startScript("1", "uuid", "[osd.1]")
                .replace(SOME.data(), disk.toString())
                .replace("/etc/systemd", directory.toString())
                .replace("/var/lib/ceph/osd", directory.toString())
                .replace("/etc/fstab", directory + "/fstab");
        assertThat(local.run(mounted + script)).isEqualTo(new Host.ScriptResult(0, "", ""));
        assertThat(link.resolve("done")).exists();
    }

    @Test
    void aConfigurationThatIsALinkStaysOne() throws IOException {
        Path shared = Files.writeString(directory.resolve("shared"), "[global]\n\t fsid = 17\n\t mon host = a\n");
        Path link = Files.createSymbolicLink(directory.resolve("ceph.conf"), shared);
        local.run(HostScript.WRITE_CONF
                .with("[global]\nfsid = 17\nmon_host = a b")
                .replace("/etc/ceph", directory.toString()));
        assertThat(link).isSymbolicLink().content().contains("mon host = a b");
    }

    @Test
    void theFormatsOfStoresAreRead() throws IOException {
        Path store = Files.createDirectories(directory.resolve("ceph-12/store"));
        Files.writeString(store.resolve("format"), "spirula-object-store 3\n");
        Host.ScriptResult result = local.run(HostScript.DESCRIBE_INSTALLATION
                .with()
                .replace("/var/lib/ceph/osd", directory.toString())
                .replaceFirst("dpkg-query.*", "echo 1.0 half-installed"));
        InstalledPackage found = InstalledPackage.of("h1", result.out(), List.of("12"));
        assertThat(found.isComplete()).isFalse();
        assertThat(found.formats()).isEqualTo(Map.of("12", 3));
    }

    @Test
    void aMonitorIsNotEncryptedWithAKeyThatOnlyTheOperatorsShellNames() {
        String script = HostScript.START_MONITOR
                .with("h1", "10.0.0.1", "[mon.]", "")
                .replace("--mkfs", "--mkfs$SPIRULA_WRAPPING_KEY");

        assertThat(runBelowTheDirectory("export SPIRULA_WRAPPING_KEY=file:/key\n" + script)
                        .out())
                .contains("--mkfs ");
    }
}
