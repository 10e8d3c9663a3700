package io.spirula.tools.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VersionRulesTest {
    private final FakeDeployment fake = new FakeDeployment();

    /** Gives each host a package, as "VERSION DOWNGRADES-TO". The last one stands for the remaining hosts. */
    private void install(String... packages) {
        for (int host = 0; host < 3; host++) {
            fake.installations.put(
                    "10.0.0." + (host + 1), packages[Math.min(host, packages.length - 1)].replace(" ", " installed "));
        }
    }

    private void run(String daemon, String version) {
        String metadata = "{\"name\": \"7\", \"id\": 7, \"spirula_version\": \"" + version + "\"}";
        fake.answers.put("quorum_status", "{\"quorum_names\": [\"7\"]}");
        fake.answers.put("osd dump", "{\"osds\": [{\"osd\": 7, \"up\": 1}]}");
        if (daemon.equals("rgw")) {
            fake.answers.put(
                    "service dump",
                    "{\"services\": {\"rgw\": {\"daemons\": {\"summary\": \"\", \"41\": {\"metadata\": " + metadata
                            + "}}}}}");
        } else {
            fake.answers.put(daemon + " metadata", "[" + metadata + "]");
        }
    }

    private void upgrade(String version, String upgradesFrom) {
        fake.changes.clear();
        new RollingUpgrade(fake.deployment, Duration.ofSeconds(3), false)
                .run(FakeDeployment.release(version, upgradesFrom, 9));
        assertThat(fake.changes).anyMatch(change -> change.startsWith("install on"));
    }

    private void assertRefused(Runnable command, String reason) {
        Map<String, String> keys = Map.copyOf(fake.keys);
        assertThatThrownBy(command::run)
                .isInstanceOf(DeployException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("\n");
        assertThat(fake.changes).isEmpty();
        assertThat(fake.keys).isEqualTo(keys);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        0.1.0 0.1.0              | 0.3.0 | 0.2.0 | can't work with version 0.1.0 (h1, h2, h3)
        0.1.0~SNAPSHOT           | 0.1.0 | 0.1.0 | can't work with version 0.1.0-SNAPSHOT
        0.2.0 0.2.0              | 0.1.0 | 0.1.0 | can go back to 0.2.0 at most
        0.2.0 0.2.0,0.1.0 0.1.0  | 0.1.0 | 0.1.0 | can go back to 0.2.0 at most
        0.2.0 0.1.0,0.1.0 0.1.0  | 0.2.1 | 0.1.0 | the versions 0.1.0 (h2, h3) and 0.2.0 (h1)
        0.1.0+fix 0.1.0          | 0.2.0 | 0.1.0 | h1 has the unknown version '0.1.0+fix'
        Welcome!                 | 0.2.0 | 0.1.0 | h1 has the unknown version 'Welcome!'
        """)
    void aMixThatCannotWorkIsRefusedBeforeAnyChange(String hosts, String version, String from, String reason) {
        install(hosts.split(","));

        assertRefused(() -> upgrade(version, from), reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        0.9.0 0.9.0                         | 0.10.0 | 0.9.0
        0.2.0~rc1 0.2.0~rc1                 | 0.2.0  | 0.1.0
        0.2.0 0.2.0,0.1.0 0.1.0             | 0.2.0  | 0.1.0
        0.2.0 0.1.0,0.1.0 0.1.0             | 0.1.0  | 0.1.0
        0.2.1 0.2.0,0.2.0 0.2.0,0.1.0 0.1.0 | 0.2.1  | 0.1.0
        """)
    void aMixThatWorksIsInstalled(String hosts, String version, String from) {
        install(hosts.split(","));

        upgrade(version, from);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mon", "osd", "mds", "rgw"})
    void aRunningDaemonCountsWhateverTheHostsHaveInstalled(String daemon) {
        install("2 1");

        run(daemon, "1");
        assertRefused(() -> upgrade("3", "2"), "can't work with version 1 (" + daemon + ".7)");
        assertRefused(() -> upgrade("3", "1"), "an upgrade is unfinished");
        run(daemon, "4");
        assertRefused(() -> upgrade("3", "2"), "the newer version 4 (" + daemon + ".7)");
    }

    @Test
    void theLastVersionOfADeadOsdDoesNotCount() {
        install("2 1");
        run("osd", "1");
        fake.answers.put("osd dump", "{\"osds\": [{\"osd\": 7, \"up\": 0, \"in\": 0}]}");

        upgrade("3", "2");
    }

    @Test
    void twoDowngradesGoNoFurtherThanOne() {
        install("3 2");
        upgrade("2", "1");
        install("2 1");

        assertRefused(() -> upgrade("1", "1"), "can go back to 2 at most");
    }

    @Test
    void aBrokenManagerPreventsAnUpgradeButNotTheWayBack() {
        fake.answers.put("service dump", "no manager");
        assertRefused(() -> upgrade("2", "1"), "no manager");

        install("2 1", "1 1");
        fake.deployment.begin("h1", "");
        upgrade("1", "1");
    }

    @Test
    void daemonsThatTheUpgradeHasNotReachedAreNamed() {
        run("rgw", "1");

        upgrade("2", "1");

        assertThat(fake.printed.toString(StandardCharsets.UTF_8)).contains("still report version 1 (rgw.7)");
    }

    @ParameterizedTest
    @CsvSource({"1 installed 1, install 2 there", "3 installed 2, install 2 there", "2 unpacked 1, not completely"})
    void aNewHostNeedsTheVersionOfTheMonitorsEvenWhileAnotherIsLost(String installation, String reason) {
        run("mon", "2");
        fake.lost.add("10.0.0.3");
        fake.output = "h4 10.0.0.4";
        Runnable add = () -> new HostCommands(fake.deployment).add("10.0.0.4", false);

        fake.installations.put("10.0.0.4", installation);
        assertRefused(add, reason);
        assertThat(fake.printed.toString(StandardCharsets.UTF_8)).doesNotContain("ceph.conf");

        fake.installations.put("10.0.0.4", "2 installed 1");
        add.run();
        assertThat(fake.deployment.inventory()).containsKey("h4");
    }

    @Test
    @Tag(Tier.CI)
    void dpkgReportsTheLimitsOfTheControlFile(@TempDir Path directory) throws IOException {
        Host local = SshHost.local();
        Prerequisites.installed("dpkg", "dpkg-deb");
        String control = Files.readString(Path.of("packaging/src/main/dist/debian/DEBIAN/control"))
                .replace("@VERSION@", "7.0~rc1")
                .replaceAll("@\\w+@", "9")
                .replaceAll("(Upgrades-From:).*", "$1 5")
                .replaceAll("(Downgrades-To:).*", "$1 6");
        Files.writeString(Files.createDirectories(directory.resolve("p/DEBIAN")).resolve("control"), control);
        Files.writeString(directory.resolve("status"), "Status: install ok installed\n" + control);
        assertThat(local.run("cd " + directory + " && chmod -R 755 p && dpkg-deb --build p")
                        .code())
                .isZero();

        DebianPackage release = DebianPackage.of(directory.resolve("p.deb"), local);
        String description = local.run(
                        "export DPKG_ADMINDIR=" + directory + "\n" + HostScript.DESCRIBE_INSTALLATION.with())
                .out();
        InstalledPackage installed = InstalledPackage.of("h1", description, List.of());

        assertThat(release.upgradesFrom()).hasToString("5");
        assertThat(release.formats()).containsExactly(9);

        assertThat(installed.is(release)).isTrue();
        assertThat(installed.downgradesTo()).hasToString("6");
    }
}
