package io.spirula.tools.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Installs empty packages below a directory, with the real dpkg and the scripts that guard an upgrade. */
@Tag(Tier.CI)
class PackageUpgradeTest {
    private static final Path FILES = Path.of("src/main/dist/debian");
    private static final String FUNCTIONS = """
        pack() {
          mkdir -p "$3/DEBIAN" && chmod -R 755 "$3"
          printf 'Package: %s\\nVersion: %s\\nSpirula-Upgrades-From: %s\\n' "$1" "$2" "${4-0.1.0}" > "$3/DEBIAN/control"
          printf 'Architecture: all\\nMaintainer: m\\nDescription: d\\n' >> "$3/DEBIAN/control"
          dpkg-deb -Znone --build "$3" > /dev/null
        }
        hooked() { dpkg --force-not-root --force-bad-path --log=log --pre-invoke="$(cat hook)" "$@"; }
        export DPKG_ROOT="$PWD/root" DPKG_ADMINDIR="$PWD/root/db"
        """;

    @TempDir
    Path directory;

    @BeforeEach
    void install() throws Exception {
        Prerequisites.installed("dpkg", "dpkg-deb");
        String script = Files.readString(FILES.resolve("usr/libexec/spirula/check-version.sh"));
        Files.writeString(directory.resolve("check-version.sh"), script);
        String hook = Files.readAllLines(FILES.resolve("etc/dpkg/dpkg.cfg.d/spirula")).stream()
                .filter(line -> line.contains("check-version.sh"))
                .findFirst()
                .orElseThrow();
        Files.writeString(
                directory.resolve("hook"), hook.replace("pre-invoke=", "").replace("/usr/libexec/spirula", "."));
        assertThat(run("chmod +x check-version.sh; mkdir -p root/db; pack spirula 0.2.1 a; hooked -i a.deb"))
                .endsWith("0.2.1");
    }

    /** Returns the output of some commands, followed by the version that is then installed. */
    private String run(String commands) throws Exception {
        Process process = new ProcessBuilder(
                        "sh", "-c", FUNCTIONS + commands + "; dpkg-query --show --showformat '${Version}' spirula")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @ParameterizedTest
    @ValueSource(strings = {"--install many/old.deb many/z.deb", "--unpack --recursive many"})
    void anEarlierMinorReleaseIsRefused(String arguments) throws Exception {
        assertThat(run("pack spirula 0.1.0 many/old; pack other 1 many/z; hooked " + arguments))
                .contains("version 0.1.0 may be unable to read the data of version 0.2.1, so nothing was changed")
                .endsWith("0.2.1");
    }

    @Test
    void anUpgradeThatSkipsARequiredReleaseIsRefused() throws Exception {
        assertThat(run("pack spirula 0.4.0 b 0.3.0; hooked -i b.deb"))
                .contains("version 0.4.0 can't work with version 0.2.1")
                .endsWith("0.2.1");
    }

    @Test
    void otherPackagesAndVersionsThatWorkAreInstalled() throws Exception {
        assertThat(run("pack other 0.0.1 b; hooked -i b.deb")).contains("Setting up other");
        assertThat(run("pack spirula 0.2.0 b; hooked -i b.deb")).endsWith("0.2.0");
        assertThat(run("pack spirula 0.3.0 b 0.2.0; hooked -i b.deb")).endsWith("0.3.0");
    }

    @Test
    void theDaemonsStopWhenAnInterruptedInstallationIsRepeated() throws Exception {
        String output = run("""
            mkdir -p bin b/DEBIAN; cp %s/DEBIAN/pre* b/DEBIAN; pack spirula 0.2.2 b
            echo 'echo systemctl $*' > bin/systemctl; touch bin/dpkg-maintscript-helper; chmod +x bin/*
            sed -i 's/ok installed/reinstreq half-installed/' root/db/status
            PATH=$PWD/bin:$PATH; hooked --force-script-chrootless -i b.deb""".formatted(FILES.toAbsolutePath()));

        assertThat(output).contains("systemctl stop ceph.target").endsWith("0.2.2");
    }

    @Test
    void theRollingUpgradeAndTheOperatorCanGoBack() throws Exception {
        assertThat(run("pack spirula 0.1.0 b; hooked -i b.deb"))
                .contains("go back with the 'spirula upgrade' of 0.2.1")
                .endsWith("0.2.1");
        assertThat(run("pack spirula 0.0.1 b; export SPIRULA_SKIP_VERSION_CHECK=1; hooked -i b.deb"))
                .endsWith("0.0.1");
    }
}
