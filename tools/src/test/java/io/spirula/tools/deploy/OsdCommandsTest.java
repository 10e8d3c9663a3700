package io.spirula.tools.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;

class OsdCommandsTest {
    private final FakeDeployment fake = new FakeDeployment();
    private final OsdCommands osds = new OsdCommands(fake.deployment);

    private static OsdLayout at(String path) {
        return new OsdLayout(path, false, null);
    }

    private void replace(String id, String path) {
        new OsdReplacement(fake.deployment, id, at(path)).run(false);
    }

    private void osd(String uuid, String state) {
        int up = state.equals("up") ? 1 : 0;
        fake.answers.put(
                "osd dump",
                "{\"osds\": [{\"osd\": 1, \"up\": " + up + ", \"uuid\": \"" + uuid + "\", \"state\": [\"" + state
                        + "\"]}]}");
        fake.answers.put("osd new", "{\"osdid\": 1}");
        fake.answers.put("auth get-or-create-key", "{\"key\": \"AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA==\"}");
    }

    @Test
    void anOsdThatIsMarkedAsDestroyedMayStillHaveTheOnlyCopy() {
        osd("old", "destroyed");
        fake.answers.put("osd ok-to-replace", "unsafe: 1.0 is down");
        fake.answers.put("pg dump", "{\"osd_stats\": [{\"osd\": 1, \"kb\": 1}]}");
        fake.atPause = () -> {
            fake.changes.add("recovery");
            fake.answers.remove("osd ok-to-replace");
            fake.atPause = () -> osd("", "up");
        };
        replace("1", "/srv/new");
        assertThat(fake.changes).containsExactly("recovery", "osd destroy", "osd new");
    }

    @Test
    void anOsdWithTheOnlyCopyIsNotReplaced() {
        osd("old", "exists");
        fake.answers.put("osd ok-to-stop", "unsafe to stop");
        assertThatThrownBy(() -> replace("1", "/srv/new")).hasMessageContaining("unsafe to stop");
        assertThat(fake.changes).isEmpty();
    }

    @Test
    void theDiskOfAnotherOsdIsRefusedBeforeAnythingIsDestroyed() {
        // The fake host prints an empty uuid.
        fake.answers.put("osd dump", "{\"osds\": [{\"osd\": 1, \"uuid\": \"old\"}, {\"osd\": 2, \"uuid\": \"\"}]}");
        assertThatThrownBy(() -> replace("1", "/dev/sdb")).hasMessageContaining("has the data of osd.2");
        assertThat(fake.changes).isEmpty();
    }

    @Test
    void mistakesAreExplained() {
        osd("old", "up");
        assertThatThrownBy(() -> osds.add("h9", at("/srv/osd"))).hasMessageContaining("it has h1, h2, h3");
        assertThatThrownBy(() -> replace("7", "/srv/osd")).hasMessageContaining("the cluster has no osd.7");
    }

    @Test
    void aDiskThatHasARunningOsdIsLeftAlone() {
        osd("known", "up");
        fake.output = "known\nused";
        osds.add("h2", at("/dev/disk/by-id/ata-1"));
        assertThat(fake.changes).isEmpty();
    }

    @Test
    void placesWhereAnOsdCouldNotStartAreRefusedBeforeItIsCreated() {
        osd("known", "up");
        assertThatThrownBy(() -> osds.add("h1", at("/home/anna/osd"))).hasMessageContaining("can't be below /home");
        assertThatThrownBy(() -> osds.add("h1", at("/var/lib/ceph/osd/ceph-0")))
                .hasMessageContaining("can't be below /var/lib/ceph/osd");
        fake.output = "foreign\nused";
        assertThatThrownBy(() -> osds.add("h1", at("/dev/sdb"))).hasMessageContaining("of another cluster");
        assertThatThrownBy(() -> replace("1", "/dev/sdb")).hasMessageContaining("of another cluster");
        assertThat(fake.changes).isEmpty();
    }

    @Test
    void aStoppedOsdThatAPgMayNeedIsNeitherReplacedNorRemoved() {
        osd("old", "exists");
        fake.answers.put("osd ok-to-replace", "pg 1.0 is down");
        assertThatThrownBy(() -> replace("1", "/srv/new")).hasMessageContaining("1.0 is down");
        assertThat(fake.changes).isEmpty();
        assertThatThrownBy(() -> new HostCommands(fake.deployment).remove("h2")).hasMessageContaining("1.0 is down");
    }

    @Test
    void theOsdsOfAHostRunUntilTheirDataHasMoved() {
        fake.answers.put("osd safe-to-destroy", "pgs currently mapped");
        fake.atPause = () -> {
            throw new CancellationException();
        }; // It would wait for a week.
        assertThatThrownBy(() -> new HostCommands(fake.deployment).remove("h2"))
                .isInstanceOf(CancellationException.class);
        assertThat(fake.printed.toString(UTF_8)).contains("currently mapped").doesNotContain("stop osd");
    }

    @Test
    void anEncryptedOsdGetsNoPlainDiskByMistakeAndTheDoctorMissesItsKey() {
        String uuid = "5e0c1f6a-7b52-4f0e-9a41-3c8d2e6b7f10";
        osd(uuid, "up");
        osds.requireUnencrypted("1");
        fake.answers.put("osd metadata", """
    [{"id": 0}, {"id": 1, "encrypted": "1", "dmcrypt_volumes": "spirula-osd-%s"}]""".formatted(uuid));
        assertThatThrownBy(() -> osds.requireUnencrypted("1")).hasMessageContaining("--no-dmcrypt");
        assertThat(new EncryptionDiagnosis(fake.deployment).print()).isEqualTo(1);

        fake.keys.put("dm-crypt/osd/" + uuid + "/luks", "key");

        assertThatThrownBy(() -> osds.requireUnencrypted("1")).hasMessageContaining("--no-dmcrypt");
        assertThat(new EncryptionDiagnosis(fake.deployment).print()).isZero();
        assertThat(fake.printed.toString(StandardCharsets.UTF_8))
                .contains("NOT known to be on dm-crypt: osd.0", "encrypted with dm-crypt: osd.1")
                .containsOnlyOnce("DANGER");
    }
}
