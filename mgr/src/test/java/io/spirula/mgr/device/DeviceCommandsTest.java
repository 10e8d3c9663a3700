package io.spirula.mgr.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.mgr.MgrReport;
import io.spirula.mgr.daemon.TestManager;
import io.spirula.mon.daemon.FakeConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DeviceCommandsTest {
    private static final String GOOD = """
        {"model_name":"Disk M","serial_number":"1","smart_status":{"passed":true},\
        "nvme_smart_health_information_log":{"percentage_used":25}}""";
    private static final String FAILING = GOOD.replace("true", "false");

    private final TestManager mon = new TestManager();

    private FakeConnection boot(int osd, String host, String devices, String ids) {
        mon.osdMetadata = Map.of(
                "hostname",
                host,
                "devices",
                devices,
                "device_ids",
                ids,
                "device_models",
                "sda=Disk_M",
                "device_serials",
                "sda=1",
                "device_paths",
                "sda=/dev/disk/by-path/slot1");
        return mon.bootOsd(osd);
    }

    private void report(FakeConnection osd, Map<String, String> smart) {
        mon.toManager(
                osd,
                new MgrReport(
                        "0",
                        List.of(),
                        Bytes.EMPTY,
                        List.of(),
                        "osd",
                        smart,
                        List.of(),
                        Bytes.EMPTY,
                        MgrReport.NO_METRICS));
    }

    private String run(String prefix, String arguments) {
        return mon.output("{\"prefix\":\"" + prefix + "\"" + arguments.replace('\'', '"') + "}");
    }

    private String health() {
        mon.pass(Duration.ofSeconds(6));
        return run("health", ",'detail':'detail'");
    }

    @Test
    void aDiskIsListedWithItsPlaceDaemonsAndHealth() {
        report(boot(0, "a", "sda", "sda=M_1"), Map.of("M_1", GOOD));
        assertThat(run("device ls", ",'format':'json'")).isEqualTo("""
            [{"devid":"M_1","location":[{"host":"a","dev":"sda","path":"/dev/disk/by-path/slot1"}],\
            "daemons":["osd.0"],"wear_level":0.25,"model":"Disk M","serial":"1","size":0,"health":"good",\
            "reason":"","checked":null}]""");
        assertThat(run("device ls", "")).containsPattern("M_1 +a:sda +osd.0 +25% +good");
        assertThat(run("device info", ",'devid':'M_1'")).contains("attachment a sda /dev/disk/by-path/slot1\n");
        assertThat(health()).doesNotContain("DEVICE_HEALTH");
    }

    @Test
    void aSharedDatabaseDiskIsListedOnce() {
        boot(0, "a", "nvme0n1,sda", "nvme0n1=N_9,sda=M_1");
        boot(1, "a", "nvme0n1,sdb", "nvme0n1=N_9,sdb=M_2");
        boot(2, "b", "sda", "sda=M_3");
        assertThat(run("device ls-by-host", ",'host':'a'"))
                .containsPattern("N_9 +nvme0n1 +osd.0 osd.1 ")
                .hasLineCount(4);
        assertThat(run("device ls-by-daemon", ",'who':'osd.1'"))
                .contains("M_2", "N_9")
                .hasLineCount(3);
    }

    @Test
    void virtualDisksWithTheSameOrNoSerialNumberStayApart() {
        report(boot(0, "a", "sda", "sda=QEMU_0"), Map.of("QEMU_0", FAILING));
        boot(1, "b", "sda,vdb", "sda=QEMU_0");
        assertThat(run("device ls", ""))
                .containsPattern("QEMU_0@a +a:sda +osd.0 .* failing")
                .containsPattern("QEMU_0@b +b:sda +osd.1 +unknown: osd.1 has not reported")
                .containsPattern("vdb@b +b:vdb +osd.1 +unknown: a virtual disk");
    }

    @Test
    void aGoodDiskDoesNotHideAFailingOneInTheSameEnclosure() {
        report(boot(0, "a", "sda", "sda=USB_0"), Map.of("USB_0", GOOD));
        report(boot(1, "a", "sdb", "sdb=USB_0"), Map.of("USB_0", FAILING.replace("\"1\"", "\"2\"")));
        assertThat(health()).contains("osd.1 on a:sdb (Disk M, serial number 2)");
    }

    @Test
    void aFailingDiskIsNamedUntilItsOsdIsDestroyed() {
        report(boot(0, "a", "sda", "sda=M_1"), Map.of("M_1", FAILING));
        String line = "osd.0 on a:sda (Disk M, serial number 1): it fails its SMART self-assessment";
        assertThat(health()).contains("DEVICE_HEALTH", line);
        run("osd down", ",'ids':['0']");
        assertThat(health()).contains(line);
        run("osd destroy-actual", ",'id':0,'yes_i_really_mean_it':true");
        assertThat(health()).doesNotContain("DEVICE_HEALTH");
        assertThat(run("device ls", ",'format':'json'")).isEqualTo("[]");
    }

    @Test
    void monitoringCanBeTurnedOff() {
        report(boot(0, "a", "sda", "sda=M_1"), Map.of("M_1", FAILING));
        run("device monitoring off", "");
        assertThat(health()).doesNotContain("DEVICE_HEALTH");
        run("device monitoring on", "");
        assertThat(health()).contains("DEVICE_HEALTH");
    }

    @Test
    void anOldSampleIsShownButDoesNotVouchForTheDisk() {
        String old = GOOD.replace("}}", "},\"local_time\":{\"time_t\":86400}}");
        report(boot(0, "a", "sda", "sda=M_1"), Map.of("M_1", old));
        assertThat(run("device get-health-metrics", ",'devid':'M_1','format':'json'"))
                .isEqualTo("{\"19700102-000000\":" + old + "}");
        assertThat(run("device get-health-metrics", ",'devid':'M_1','sample':'20200101-000000','format':'json'"))
                .isEqualTo("{}");
        assertThat(run("device query-daemon-health-metrics", ",'who':'osd.0','format':'json'"))
                .isEqualTo("{\"M_1\":" + old + "}");
        assertThat(run("device ls", "")).contains("unknown: there has been no SMART data since 1970-01-02");
    }

    @Test
    void anOsdCannotReportOnTheDiskOfAnother() {
        boot(0, "a", "sda", "sda=M_1");
        report(boot(1, "b", "sda", "sda=M_2"), Map.of("M_1", FAILING));
        assertThat(health()).doesNotContain("DEVICE_HEALTH");
    }
}
