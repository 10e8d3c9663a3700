package io.spirula.tools.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostDiagnosisTest {
    private static final HostDiagnosis.ScriptRunInterval SPAN = new HostDiagnosis.ScriptRunInterval(1000, 1001);

    private static final String FINE = """
        time 1000.2
        user yes
        memory 16000000
        daemons 3
        synchronized yes
        disk /var/lib/ceph 20 1
        """;

    @Test
    void aHealthyHostHasNoFindings() {
        assertThat(HostDiagnosis.findings(FINE, SPAN)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "time 1004, true, the clock differs by 3.0 s",
        "time 998, true, the clock differs by 2.0 s",
        "user no, true, install the package",
        "synchronized no, false, no time service",
        "memory 2000000, true, 3 daemons need 3 GiB of memory",
        "disk /srv 86 1, false, used 86 % of its space",
        "disk /srv 20 99, true, used 99 % of its inodes",
        "readonly /srv, true, /srv can't be written to",
        "unmounted /srv, true, the disk of /srv is not mounted",
        "missing /srv, true, the directory behind /srv is gone",
        "failed ceph-osd@1.service, true, journalctl -u ceph-osd@1.service",
        "delayed ceph-osd@1, true, ceph-osd@1 keeps failing",
        "taken 3300, false, another program listens at port 3300",
        "conf mon hosts = 10.0.0.1, false, ceph.conf:1: ignoring the unknown option mon_hosts; did you mean mon_host?",
        "conf osd op num shards = 2, false, osd_op_num_shards has no effect",
        "conf rgw use opa authz = true, true, ceph.conf:1: Spirula does not support",
        "conf [global, true, no daemon can start: /etc/ceph/ceph.conf:1:",
    })
    void oneFactMakesOneFinding(String fact, boolean isDangerous, String text) {
        assertThat(HostDiagnosis.findings(FINE + fact, SPAN)).singleElement().satisfies(finding -> {
            assertThat(finding.text()).contains(text);
            assertThat(finding.isDangerous()).isEqualTo(isDangerous);
        });
    }

    @Test
    void centralOptionsWithoutEffectAreNamed() {
        FakeDeployment fake = new FakeDeployment();
        fake.answers.put("config dump", """
            [{"section": "osd", "name": "bluestore_cache_autotune", "value": "false"},
             {"section": "mon", "name": "mon_allow_pool_delete", "value": "true"}]""");
        new StatusAndDoctorCommands(fake.deployment, fake.deployment.out()).centralOptions();
        assertThat(fake.printed.toString(StandardCharsets.UTF_8))
                .hasLineCount(1)
                .contains("section osd: bluestore_cache_autotune has no effect");
    }
}
