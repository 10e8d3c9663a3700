package io.spirula.it.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Ansible role on hosts that have nothing but Debian. */
@SystemTest
@Tag(Tier.Nightly.ANSIBLE)
class AnsibleTest {
    /** An inventory as for ceph-ansible. Its names are not those that the hosts have. */
    private static final String INVENTORY = """
        all:
          vars:
            devices: [/srv/osd]
            ceph_conf_overrides:
              global: {osd pool default size: 2, mon_allow_pool_delete: true}
        osds:
          hosts:
            store.example.org: {ansible_host: 10.99.0.2, spirula_address: 10.99.0.2}
        mons:
          hosts:
            10.99.0.1: {monitor_address: 10.99.0.1}
        """;

    @Test
    void theRoleCreatesAClusterAndASecondRunChangesNothing(@TempDir Path directory) throws IOException {
        Path inventory = Files.writeString(directory.resolve("hosts.yml"), INVENTORY);
        try (HostLab lab = HostLab.require()) {
            lab.lab("start", "1").ok();
            lab.lab("start", "2").ok();

            assertThat(lab.playbook(inventory, "--limit", "osds"))
                    .contains("No host of this run has a monitor", "exit code 2");
            assertThat(lab.playbook(inventory, "-v")).contains("exit code 0").doesNotContain("spirula1-");
            assertThat(lab.run(1, "spirula status").ok().out())
                    .containsPattern("h1 .* mon.h1\n")
                    .containsPattern("h2 .* mon.h2 osd.0\n");
            assertThat(lab.run(2, "ceph config get osd osd_pool_default_size").out())
                    .isEqualTo("2\n");
            assertThat(lab.playbook(inventory)).contains("exit code 0").doesNotContainPattern("changed=[1-9]");
        }
    }
}
