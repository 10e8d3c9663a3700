package io.spirula.tools.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class OsdActivationTest {
    private static final String ONE = "11111111-1111-4111-8111-111111111111";
    private static final String TWO = "22222222-2222-4222-8222-222222222222";
    private static final String OTHER = "99999999-9999-4999-8999-999999999999";

    private final ScriptedHosts hosts = new ScriptedHosts();
    private final FakeDeployment fake = hosts.fake;

    OsdActivationTest() {
        osds(0);
        fake.atPause = () -> osds(1);
        fake.answers.put("auth get-or-create-key", "{\"key\": \"AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA==\"}");
    }

    private void osds(int up) {
        fake.answers.put("osd dump", """
                {"epoch": 7, "osds": [{"osd": 1, "uuid": "%2$s", "up": %1$d, "up_from": 8},
                  {"osd": 2, "uuid": "%3$s", "up": %1$d, "up_from": 8}]}""".formatted(up, ONE, TWO));
    }

    private void disks(String... lines) {
        hosts.answers.put(HostScript.FIND_OSDS, (_, _) -> String.join("\n", lines));
    }

    private void activate(String... paths) {
        new OsdActivation(hosts.deployment, "h2", List.of(paths)).run();
    }

    @Test
    void ownAndMovedDisksStartAndThoseOfAnotherClusterAreLeftAlone() {
        disks(
                "osd " + ONE + " /dev/sdb",
                "block " + TWO + " /dev/sdc",
                "db " + TWO + " /dev/nvme0n1",
                "osd " + OTHER + " /dev/sdd");
        activate();

        assertThat(hosts.changes)
                .containsSubsequence(
                        "h2 START_OSD [/dev/sdb, , , 1, " + ONE + ", ]",
                        "h3 STOP_OSD [2]",
                        "h2 START_OSD [/dev/sdc, yes, /dev/nvme0n1, 2, " + TWO + ", ]")
                .noneMatch(line -> line.contains("/dev/sdd"));
        assertThat(fake.printed.toString(UTF_8)).contains("/dev/sdd has the data of a removed OSD, or of another");
        assertThat(fake.changes).isEmpty();
    }

    @Test
    void anOsdWithoutItsDatabaseDoesNotKeepTheOthersDown() {
        disks("block " + TWO + " /dev/sdc", "osd " + ONE + " /dev/sdb");
        assertThatThrownBy(this::activate).hasMessageContaining("the database of osd.2 on /dev/sdc is on no disk");
        assertThat(hosts.changes).isNotEmpty().allMatch(line -> line.contains("/dev/sdb"));
    }

    @Test
    void encryptedDisksAreUnlockedWithTheKeysOfTheMonitors() {
        String database = "33333333-3333-4333-8333-333333333333";
        String mounted = "/var/lib/ceph-dmcrypt/db-" + database;
        fake.keys.put("dm-crypt/osd/" + ONE + "/luks", "key");
        fake.keys.put("dm-crypt/osd/" + database + "/luks", "key");
        String locked =
                "luks-block %s /dev/sdb\nluks-db %s /dev/sdc\nluks-db %s /dev/sdd".formatted(ONE, database, OTHER);
        hosts.answers.put(
                HostScript.FIND_OSDS,
                (_, _) -> locked + (hosts.changes.isEmpty() ? "" : "\ndb " + ONE + " " + mounted));
        activate();

        assertThat(hosts.changes)
                .contains("h2 START_OSD [/dev/mapper/spirula-block-%s, yes, %s, 1, %1$s, ]".formatted(ONE, mounted))
                .noneMatch(line -> line.contains("/dev/sdd"));
    }

    @Test
    void aDiskThatMustNotStartIsRefusedBeforeAnyChange() {
        disks("osd " + OTHER + " /dev/sdd");
        assertThatThrownBy(() -> activate("/dev/sdd")).hasMessageContaining("of another cluster");
        assertThatThrownBy(() -> activate("/dev/sde")).hasMessageContaining("/dev/sde has no OSD");

        disks("osd " + ONE + " /dev/sdb", "osd " + ONE + " /dev/sdc");
        assertThatThrownBy(this::activate).hasMessageContaining("have the same OSD");

        disks("osd " + TWO + " /dev/sdb");
        osds(1);
        assertThatThrownBy(this::activate).hasMessageContaining("up on another host");

        hosts.answers.put(HostScript.PRINT_FSID, (_, _) -> "");
        assertThatThrownBy(this::activate).hasMessageContaining("'spirula add-host 10.0.0.2' first");
        assertThat(hosts.changes).isEmpty();
    }

    @Test
    void aServerIsToldItsOwnWay() {
        fake.keys.put("server/disk/1", ONE + " s1 sdb /mnt/disk1");
        assertThatThrownBy(() -> new OsdActivation(hosts.deployment, "s1", List.of()).run())
                .hasMessageContaining("restart it with their directories");
    }
}
