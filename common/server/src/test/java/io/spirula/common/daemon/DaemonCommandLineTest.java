package io.spirula.common.daemon;

import static io.spirula.common.config.OsdConf.OSD_DATA;
import static io.spirula.common.config.OsdConf.OSD_UUID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.config.ConfigException;
import io.spirula.common.types.EntityType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DaemonCommandLineTest {
    private static final String UUID = "1b7b3c1e-0000-4000-8000-000000000001";

    @TempDir
    Path directory;

    private DaemonCommandLine parse(EntityType type, String... words) throws Exception {
        Path conf = Files.writeString(directory.resolve("ceph.conf"), "[global]\nlog to file = true\n");
        return DaemonCommandLine.parse(List.of(words), type, Set.of("--monmap"), Map.of("CEPH_CONF", conf.toString()));
    }

    /**
     * Tests the command lines of packages' systemd units and of deployment tools: cephadm, Rook, ceph-ansible, Juju,
     * Proxmox.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "-f --cluster ceph --id a --setuser ceph --setgroup ceph",
                "-n mon.a -f --setuser ceph --setgroup ceph --default-log-to-file=false --default-log-to-stderr=true"
                        + " --default-log-stderr-prefix=debug --default-mon-cluster-log-to-file=false"
                        + " --default-mon-cluster-log-to-stderr=true",
                "--fsid=" + UUID + " --keyring=/etc/ceph/keyring-store/keyring --default-log-to-stderr=true"
                        + " --default-err-to-stderr=true --default-mon-cluster-log-to-stderr=true"
                        + " --default-log-stderr-prefix=debug --default-log-to-file=false"
                        + " --default-mon-cluster-log-to-file=false"
                        + " --mon-host=[v2:10.0.0.1:3300,v1:10.0.0.1:6789] --mon-initial-members=a,b,c --id=a"
                        + " --setuser=ceph --setgroup=ceph --foreground --public-addr=10.0.0.1"
                        + " --setuser-match-path=/var/lib/ceph/mon/ceph-a/store.db --public-bind-addr=10.1.0.1",
                "--cluster ceph --setuser ceph --setgroup ceph -i a --mon-data /var/lib/ceph/mon/ceph-a"
                        + " --public-addr 10.0.0.1 -d --max-open-files 131072",
                "-i a --no-mon-config --log-to-file=false --no-log-to-stderr --debug_ms=1",
            })
    void monitorsStartWithTheArgumentsOfPackagesAndDeploymentTools(String line) throws Exception {
        DaemonCommandLine options = parse(EntityType.MON, line.split(" "));
        assertThat(options.mkfs()).isFalse();
        assertThat(options.config().name()).hasToString("mon.a");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-f --cluster ceph --id 0 --setuser ceph --setgroup ceph",
                "-n osd.0 -f --setuser ceph --setgroup ceph --default-log-to-file=false --default-log-to-stderr=true"
                        + " --default-log-stderr-prefix=debug",
                "--foreground --id 0 --fsid " + UUID + " --setuser ceph --setgroup ceph"
                        + " --crush-location=root=default|host=a --default-log-to-stderr=true"
                        + " --default-err-to-stderr=true --default-mon-cluster-log-to-stderr=true"
                        + " --default-log-stderr-prefix=debug --default-log-to-file=false"
                        + " --default-mon-cluster-log-to-file=false --ms-learn-addr-from-peer=false",
                "-i 0 --osd-max-backfills 1 --osd_recovery_max_active=1 --osd-memory-target=4G --no-bluefs-buffered-io",
            })
    void osdsStartWithTheArgumentsOfPackagesAndDeploymentTools(String line) throws Exception {
        DaemonCommandLine options = parse(
                EntityType.OSD,
                Arrays.stream(line.split(" ")).map(w -> w.replace('|', ' ')).toArray(String[]::new));
        assertThat(options.mkfs()).isFalse();
        assertThat(options.config().name()).hasToString("osd.0");
    }

    @Test
    void storesAreMadeWithTheArgumentsOfDeploymentTools() throws Exception {
        DaemonCommandLine mon = parse(
                EntityType.MON,
                ("--mkfs -i a --fsid " + UUID + " -c /dev/null --monmap /tmp/monmap --keyring /tmp/keyring"
                                + " --setuser ceph --setgroup ceph")
                        .split(" "));
        assertThat(mon.mkfs()).isTrue();
        assertThat(mon.values()).containsEntry("--monmap", "/tmp/monmap");
        assertThat(mon.fsid()).hasToString(UUID);
        DaemonCommandLine osd = parse(
                EntityType.OSD,
                ("--cluster ceph --osd-objectstore bluestore --mkfs -i 0 --monmap /var/lib/ceph/osd/ceph-0/monmap"
                                + " --keyfile - --osdspec-affinity all --osd-data /var/lib/ceph/osd/ceph-0/ --osd-uuid "
                                + UUID + " --setuser ceph --setgroup ceph")
                        .split(" "));
        assertThat(osd.mkfs()).isTrue();
        assertThat(osd.config().get(OSD_DATA)).isEqualTo("/var/lib/ceph/osd/ceph-0/");
        assertThat(osd.config().get(OSD_UUID)).isEqualTo(UUID);
    }

    @Test
    void anUnknownArgumentIsReportedWithUpstreamsMessage() {
        assertThatThrownBy(() -> parse(EntityType.OSD, "-i", "0", "--nonsense", "1"))
                .isInstanceOf(ConfigException.class)
                .hasMessage("unrecognized arg --nonsense");
        assertThatThrownBy(() -> parse(EntityType.MON, "-i", "a", "--nonsense", "1"))
                .isInstanceOf(ConfigException.class)
                .hasMessage("too many arguments: [--nonsense]");
    }

    @Test
    void whereNoKeyringIsFoundItIsSaidWhereItWasLookedFor() throws Exception {
        String list = directory.resolve("a keyring") + "," + directory.resolve("b");
        DaemonCommandLine options = parse(EntityType.OSD, "-i", "0", "--keyring", list);
        assertThatThrownBy(() -> options.keyring("unused"))
                .isInstanceOf(ConfigException.class)
                .hasMessage("unable to find a keyring on " + list + ": (2) No such file or directory");
        Files.writeString(
                directory.resolve("a keyring"), "[osd.0]\n\tkey = AQDmkbtjAAAAABAAzTgLjYbL2Qk9tpXP0oWOsQ==\n");
        assertThat(Objects.requireNonNull(
                        options.keyring("unused").key(options.config().name())))
                .isNotNull();
    }
}
