package io.spirula.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostDiagnosisTest {
    private static final String FINE = """
        user yes
        memory 16000000
        daemons 3
        synchronized yes
        disk /var/lib/ceph 20 1
        """;

    @Test
    void aHealthyHostHasNoFindings() {
        assertThat(HostDiagnosis.findings(FINE.lines().toList())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "shared-user ceph-radosgw@rgw.a, false, ceph-radosgw@rgw.a runs as the user ceph",
        "user no, true, install the package",
        "synchronized no, false, no time service",
        "memory 500000, true, 3 daemons need 768 MiB of memory",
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
        assertThat(HostDiagnosis.findings((FINE + fact).lines().toList()))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.text()).contains(text);
                    assertThat(finding.isDangerous()).isEqualTo(isDangerous);
                });
    }
}
