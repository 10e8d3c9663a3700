package io.spirula.common.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.device.SmartReport.Health;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SmartReportTest {
    private static String drive(String name) throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/io/spirula/common/device/drives.tsv")).stream()
                .filter(line -> line.startsWith(name + "\t"))
                .map(line -> line.substring(name.length() + 1))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ata-hdd               | GOOD    | ''
        ata-ssd               | GOOD    | ''
        ata-packed-raw-values | GOOD    | ''
        ata-behind-raid       | GOOD    | ''
        ata-one-reallocated   | GOOD    | 1 reallocated sector(s)
        ata-many-reallocated  | WARNING | 304 reallocated sector(s)
        ata-failing           | FAILING | it fails its SMART self-assessment; Reallocated_Sector_Ct has reached its \
        threshold; 1975 reallocated sector(s); 8 unreadable sector(s)
        nvme                  | GOOD    | ''
        nvme-media-errors     | GOOD    | 7 media error(s)
        nvme-failing          | FAILING | it fails its SMART self-assessment; its protection against power loss has \
        failed
        scsi                  | GOOD    | ''
        scsi-some-defects     | GOOD    | 56 reallocated sector(s)
        scsi-damaged          | WARNING | 260 reallocated sector(s); 1 uncorrected read error(s); 535 uncorrected \
        write error(s)
        raid-volume           | UNKNOWN | the disk reports no SMART status; it may be virtual, or behind a RAID \
        controller
        """)
    void realDrivesAreJudged(String name, Health health, String reason) throws IOException {
        SmartReport report = SmartReport.parse(drive(name));
        assertThat(report.health()).isEqualTo(health);
        assertThat(report.reason()).isEqualTo(reason);
    }

    @Test
    void eachKindOfDriveHasAModelAndSsdsTheirWear() throws IOException {
        assertThat(SmartReport.parse(drive("ata-hdd")))
                .isEqualTo(new SmartReport(Health.GOOD, "", "ST16000NM001G-2KK103", "SERIAL00", null, null));
        assertThat(SmartReport.parse(drive("scsi")).model()).isEqualTo("HITACHI H109060SESUN600G");
        assertThat(SmartReport.parse(drive("ata-ssd")).wear()).isEqualTo(0.19);
        assertThat(SmartReport.parse(drive("nvme")).wear()).isEqualTo(0.75);
    }

    @Test
    void aWornOrHotDriveIsNotYetFailing() throws IOException {
        String worn = drive("nvme").replace("\"percentage_used\":75", "\"percentage_used\":103");
        assertThat(SmartReport.parse(worn).reason()).isEqualTo("103% of its rated endurance is used");
        String hot = drive("nvme-failing").replace(":16,", ":2,");
        assertThat(SmartReport.parse(hot).reason()).isEqualTo("its temperature is out of range");
        assertThat(SmartReport.parse(worn).health()).isEqualTo(Health.WARNING);
        assertThat(SmartReport.parse(hot).health()).isEqualTo(Health.WARNING);
    }

    /** Attribute 197 of Crucial's MX500 is 1 now and then, for which smartctl gives it another name. */
    @Test
    void anUnreadableSectorCountsUnlessTheModelUsesItsAttributeOtherwise() {
        String json = """
            {"smart_status":{"passed":true},
             "ata_smart_attributes":{"table":[{"id":197,"name":"%s","raw":{"value":1,"string":"1"}}]}}""";
        assertThat(SmartReport.parse(json.replace("%s", "Current_Pending_Sector"))
                        .health())
                .isEqualTo(Health.WARNING);
        assertThat(SmartReport.parse(json.replace("%s", "Current_Pending_ECC_Cnt"))
                        .health())
                .isEqualTo(Health.GOOD);
    }

    @Test
    void withoutDataTheReasonSaysWhy() throws IOException {
        assertThat(SmartReport.parse(drive("cannot-open")).reason()).startsWith("Smartctl open device");
        assertThat(SmartReport.parse("{\"smartctl\":{\"exit_status\":3}}").reason())
                .contains("asleep");
        assertThat(SmartReport.parse(SmartReport.error("a\nb"))).isEqualTo(SmartReport.unknown("a?b"));
        assertThat(SmartReport.parse(" ".repeat(SmartReport.CHARS_MAX) + "{}").reason())
                .contains("more than 32 KiB");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "smartctl 6.6",
                "{\"smart_status\":{\"passed\":fal",
                "{\"smart_status\":7,\"ata_smart_attributes\":{\"table\":[1]},\"local_time\":{\"time_t\":1e30}}"
            })
    void malformedOutputRaisesNoAlarm(String output) {
        assertThat(SmartReport.parse(output).health()).isEqualTo(Health.UNKNOWN);
    }
}
