package io.spirula.tools.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.device.SmartReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskListingTest {
    private static final String DISKS = """
        {"blockdevices":[\
        {"kname":"sda","type":"disk","size":1073741824,"model":"M","serial":"A","pttype":"gpt","children":[{}]},\
        {"kname":"sdb","type":"disk","size":1073741824,"model":"M","serial":"B","fstype":null,"mountpoint":null},\
        {"kname":"sdc","type":"disk","size":1073741824,"model":"M","serial":"C","fstype":"zfs_member"},\
        {"kname":"vda","type":"disk","size":1073741824,"model":null,"children":[{"mountpoint":"/"}]},\
        {"kname":"rbd0","type":"disk","size":1073741824},{"kname":"sr0","type":"rom","size":1073741824}]}
        sda {"model_name":"Disk M","serial_number":"A","smart_status":{"passed":false}}
        sdb {"model_name":"Disk M","serial_number":"B","smart_status":{"passed":true}}""";

    private final FakeDeployment fake = new FakeDeployment();

    @BeforeEach
    void answer() {
        fake.output = DISKS;
        osd(1, "sda", "A");
    }

    private void osd(int up, String dev, String serial) {
        fake.answers.put("osd dump", "{\"osds\":[{\"osd\":0,\"up\":" + up + "}]}");
        fake.answers.put("device ls", """
            [{"location":[{"host":"h1.example.com","dev":"%s"}],"daemons":["osd.0"],"model":"Disk M","serial":"%s",
              "size":1073741824,"health":"good","reason":""}]""".formatted(dev, serial));
    }

    private List<String> rows(int code) {
        assertThat(new DiskListing(fake.deployment).print("h1")).isEqualTo(code);
        return fake.printed
                .toString(UTF_8)
                .lines()
                .skip(1)
                .map(line -> line.strip().replaceAll("  +", "|"))
                .toList();
    }

    @Test
    void eachDiskHasItsUseAndItsHealth() {
        assertThat(rows(0))
                .containsExactly(
                        "h1|sda|1 GiB|Disk M|A|osd.0|failing: it fails its SMART self-assessment",
                        "h1|sdb|1 GiB|Disk M|B|free|good",
                        "h1|sdc|1 GiB|M|C|has zfs_member|unknown: " + SmartReport.NOT_INSTALLED,
                        "h1|vda|1 GiB|-|-|mounted on /|unknown: " + SmartReport.VIRTUAL);
    }

    @Test
    void theDiskOfAStoppedOsdIsFoundUnderItsNewName() {
        osd(0, "sdb", "A");
        assertThat(rows(0)).anyMatch(row -> row.matches("h1.sda.*osd.0.*")).contains("h1|sdb|1 GiB|Disk M|B|free|good");
    }

    @Test
    void aDiskThatIsGoneIsNotMistakenForItsSuccessor() {
        osd(0, "sdb", "OLD");
        assertThat(rows(0))
                .contains(
                        "h1|sdb|1 GiB|Disk M|B|free|good",
                        "h1|sdb|1 GiB|Disk M|OLD|osd.0|missing: the host no longer has this disk");
    }

    @Test
    void ofAHostThatDoesNotAnswerTheClusterKnowsTheOsdsDisks() {
        fake.lost.add("10.0.0.1");
        assertThat(rows(1))
                .containsExactly(
                        "h1|sda|1 GiB|Disk M|A|osd.0|good",
                        "h1 does not answer, so only the disks of its OSDs are listed.");
    }

    @Test
    void aHostWithoutSshIsNoError() {
        fake.keys.clear();
        assertThat(rows(0)).first().isEqualTo("h1|sda|1 GiB|Disk M|A|osd.0|good");
    }

    @Test
    void anUnknownHostIsRefused() {
        assertThatThrownBy(() -> new DiskListing(fake.deployment).print("h9"))
                .hasMessage("the cluster has no host h9; it has h1, h2, h3");
    }

    @Test
    void theTimerKeepsAVerdictWhileTheDiskSleepsAndForgetsARemovedDisk(@TempDir Path root) throws IOException {
        String timer = Files.readString(Path.of("packaging/src/main/dist/debian/usr/libexec/spirula/read-smart.sh"));
        Files.writeString(root.resolve("timer"), timer.replaceAll("/(run/|sys/|dev/\\$)", root + "$0"));
        String listing = HostScript.LIST_DISKS.with().replaceAll("/(run/|sys/|dev/\\$)", root + "$0");
        String script = """
            set -e; cd ROOT; PATH=ROOT:$PATH
            mkdir -p run/spirula-smart sys/block/sda dev; touch dev/sda run/spirula-smart/sda-6.json
            echo 7 > sys/block/sda/diskseq
            echo 'echo "\\"smart_status\\" $*"' > smartctl; chmod +x smartctl; sh timer
            echo 'echo asleep; exit 3' > smartctl; sh timer
            basename -a run/spirula-smart/*.json
            set +e; lsblk() { echo '{}'; }
            """.replace("ROOT", root.toString());
        assertThat(SshHost.local().run(script + listing).out().lines())
                .containsExactly(
                        "sda-7.json",
                        "{}",
                        "sda \"smart_status\" " + String.join(" ", SmartReport.OPTIONS) + " " + root + "/dev/sda");
    }
}
