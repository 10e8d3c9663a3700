package io.spirula.tools.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.mgr.plan.HostReport;
import io.spirula.osd.store.rocks.RocksExtentStoreFactory;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VersionRulesTest {
    private static final int FORMAT = Integer.parseInt(RocksExtentStoreFactory.FORMAT);

    /** Gives each of three hosts a package, as "VERSION DOWNGRADES-TO". The last one stands for the remaining hosts. */
    private static Optional<Version> admit(String hosts, String version, String from, @Nullable String earlierLimit) {
        String[] packages = hosts.split(",");
        Map<String, HostReport.Release> running = new TreeMap<>();
        for (int host = 0; host < 3; host++) {
            String[] words = packages[Math.min(host, packages.length - 1)].split(" ");
            running.put(
                    "h" + (host + 1),
                    new HostReport.Release(words[0] + "+1", words[0] + "+1", words[words.length - 1]));
        }
        var release = new DebianPackage(
                Path.of("p.deb"), Version.parse(version), Version.parse(from), List.of(FORMAT), "amd64", 1);
        return VersionRules.admit(release, running, Optional.ofNullable(earlierLimit));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        0.1.0 0.1.0              | 0.3.0 | 0.2.0 | can't work with version 0.1.0 (h1, h2, h3)
        0.1.0~SNAPSHOT           | 0.1.0 | 0.1.0 | can't work with version 0.1.0-SNAPSHOT
        0.2.0 0.2.0              | 0.1.0 | 0.1.0 | can go back to 0.2.0 at most
        0.2.0 0.2.0,0.1.0 0.1.0  | 0.1.0 | 0.1.0 | can go back to 0.2.0 at most
        0.2.0 0.1.0,0.1.0 0.1.0  | 0.2.1 | 0.1.0 | the versions 0.1.0 (h2, h3) and 0.2.0 (h1)
        0.1.0+fix 0.1.0          | 0.2.0 | 0.1.0 | h1 has the unknown version '0.1.0+fix'
        """)
    void aMixThatCannotWorkIsRefused(String hosts, String version, String from, String reason) {
        assertThatThrownBy(() -> admit(hosts, version, from, null))
                .hasMessageContaining(reason)
                .hasMessageNotContaining("\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        0.9.0 0.9.0                         | 0.10.0 | 0.9.0 |
        0.2.0~rc1 0.2.0~rc1                 | 0.2.0  | 0.1.0 |
        0.2.0 0.2.0,0.1.0 0.1.0             | 0.2.0  | 0.1.0 |
        0.2.0 0.1.0,0.1.0 0.1.0             | 0.1.0  | 0.1.0 | 0.1.0
        0.2.1 0.2.0,0.2.0 0.2.0,0.1.0 0.1.0 | 0.2.1  | 0.1.0 |
        """)
    void aMixThatWorksIsAdmitted(String hosts, String version, String from, String limit) {
        assertThat(admit(hosts, version, from, null).map(Version::toString)).isEqualTo(Optional.ofNullable(limit));
    }

    @Test
    void twoDowngradesGoNoFurtherThanOne() {
        String limit = admit("3 2", "2", "1", null).orElseThrow().toString();
        assertThatThrownBy(() -> admit("2 1", "1", "1", limit)).hasMessageContaining("can go back to 2 at most");
    }

    @Test
    @Tag(Tier.CI)
    void aPackageGivesItsLimitsUnlessItIsDamaged(@TempDir Path directory) throws IOException {
        Prerequisites.installed("dpkg", "dpkg-deb");
        String control = Files.readString(Path.of("packaging/src/main/dist/debian/DEBIAN/control"))
                .replace("@VERSION@", "7.0~rc1")
                .replaceAll("@\\w+@", "9")
                .replaceAll("(Upgrades-From:).*", "$1 5");
        Files.writeString(Files.createDirectories(directory.resolve("p/DEBIAN")).resolve("control"), control);
        Files.writeString(
                directory.resolve("p/numbers"),
                new Random(1).ints(10_000).boxed().toList().toString());
        String build =
                "cd " + directory + " && chmod -R 755 p && dpkg-deb --build p && head -c -2000 p.deb > short.deb";
        assertThat(SshHost.execute(List.of("sh", "-c", build), InputStream.nullInputStream())
                        .code())
                .isZero();
        DebianPackage release = DebianPackage.of(directory.resolve("p.deb"));
        assertThat(release.version()).hasToString("7.0-rc1");
        assertThat(release.upgradesFrom()).hasToString("5");
        assertThat(release.formats()).containsExactly(9);
        assertThatThrownBy(() -> DebianPackage.of(directory.resolve("short.deb")))
                .hasMessageContaining("is damaged");
    }
}
