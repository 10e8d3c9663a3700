package io.spirula.tools.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the tarball's {@code install.sh} and the maintainer scripts with their paths below a directory. Stand-ins
 * replace the programs that need root, and log their calls.
 */
class InstallScriptTest {
    private static final Path SOURCES = Path.of("src/main/dist");
    private static final String FUNCTIONS = """
        mkdir -p bin root/usr/lib root/usr/libexec/spirula; PATH=$PWD/bin:$PATH
        stand_in() { printf '#!/bin/sh\\n%s\\n' "$2" > "$1"; chmod +x "$1"; }
        for program in useradd setpriv pgrep getent udevadm install sync; do stand_in bin/$program true; done
        for script in shared-files keep-release; do stand_in root/usr/libexec/spirula/$script.sh true; done
        stand_in bin/id 'echo 0'
        stand_in bin/systemctl "echo \\$* >> $PWD/calls; [ \\$1 != is-enabled ]"
        unpack_and_install() {
          rm -f calls
          printf 'Version: %s\\nSpirula-Upgrades-From: %s\\n' "$1" "$2" > tarball/share/system/release
          sh tarball/install.sh
        }
        """;

    @TempDir
    Path directory;

    @BeforeEach
    void install() throws Exception {
        copy("install.sh", "tarball/install.sh");
        copy("debian/DEBIAN/preinst", "tarball/share/system/DEBIAN/preinst");
        copy("debian/DEBIAN/prerm", "tarball/share/system/DEBIAN/prerm");
        copy("debian/DEBIAN/postinst", "tarball/share/system/DEBIAN/postinst");
        assertThat(run("unpack_and_install 0.9.1 0.1.0")).endsWith("0.9.1\n");
    }

    private void copy(String source, String target) throws IOException {
        Files.createDirectories(directory.resolve(target).getParent());
        String script = Files.readString(SOURCES.resolve(source));
        Files.writeString(
                directory.resolve(target),
                script.replaceAll("(?<=[\\s=])/(?=usr/|var/|etc/|run/)", directory + "/root/"));
    }

    /** Returns the output of some commands, followed by the version that is then installed. */
    private String run(String commands) throws Exception {
        Process process = new ProcessBuilder(
                        "sh", "-c", FUNCTIONS + commands + "; grep Version root/usr/lib/spirula/installed")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @ParameterizedTest
    @CsvSource({"0.8.5, 0.1.0", "0.11.0, 0.10.0"})
    void aVersionThatMayNotWorkIsRefusedBeforeADaemonStops(String version, String upgradesFrom) throws Exception {
        String install = "unpack_and_install " + version + " " + upgradesFrom;

        assertThat(run(install))
                .contains("version " + version, "version 0.9.1, so nothing was changed")
                .endsWith("0.9.1\n");
        assertThat(directory.resolve("calls")).doesNotExist();
        assertThat(run("export SPIRULA_SKIP_VERSION_CHECK=1; " + install)).endsWith(version + "\n");
    }

    @Test
    void anUpgradeThatSkipsAReleaseNamesTheWayWithAStop() throws Exception {
        assertThat(run("unpack_and_install 0.11.0 0.10.0"))
                .contains(
                        "upgrade to 0.10.0 first, or stop the daemons on all hosts and set SPIRULA_SKIP_VERSION_CHECK=1");
    }

    @ParameterizedTest
    @CsvSource({"0.9.0, 0.1.0", "0.9.1, 0.9.1", "0.10.0~rc1, 0.9.0"})
    void aVersionThatWorksIsInstalled(String version, String upgradesFrom) throws Exception {
        assertThat(run("unpack_and_install " + version + " " + upgradesFrom)).endsWith("Version: " + version + "\n");
    }

    @Test
    void anUpgradeFromRelease01StartsNoDaemonAndNamesTheCommand() throws Exception {
        assertThat(run("rm calls; sh tarball/share/system/DEBIAN/postinst configure 0.1.0"))
                .contains("all hosts", "systemctl start ceph.target");
        assertThat(directory.resolve("calls")).content().doesNotContain("start ceph");
    }

    @Test
    void onlyTheFirstInstallationEnablesUnits() throws Exception {
        assertThat(directory.resolve("calls")).content().contains("enable ceph.target");

        run("unpack_and_install 0.9.2 0.1.0");

        assertThat(directory.resolve("calls"))
                .content()
                .contains("start ceph.target")
                .doesNotContain("enable ", "start spirula-smart.timer");
    }
}
