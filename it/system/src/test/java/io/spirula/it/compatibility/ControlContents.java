package io.spirula.it.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.tools.deploy.DeploymentState;
import java.nio.file.Path;

/** The state of the monitor, the manager and {@code spirula}: keys, options, CRUSH, accounts, crashes and hosts. */
record ControlContents(DiskCluster cluster) implements Contents {
    @Override
    public void prepare() {
        cluster.ceph("balancer off");
    }

    @Override
    public void write(Round round) {
        cluster.program("auth get-or-create client." + round + " mon 'allow r' osd 'allow r pool=replicated' -o "
                + keyring(round));
        cluster.ceph("config set client." + round + " rados_osd_op_timeout 77");
        cluster.ceph("osd crush add-bucket " + round + " rack");
        cluster.ceph("dashboard ac-user-create " + round + " read-only", "Correct-h0rse-battery");
        // The manager deletes reports after a year.
        cluster.ceph("crash post", """
            {"crash_id": "%s", "timestamp": "2100-01-01T00:00:00.000000Z", "entity_name": "osd.7"}""".formatted(round));
        DeploymentState.write(cluster.conf(), round.toString());
    }

    @Override
    public void checkAndChange(Round round) {
        assertThat(cluster.program("--id " + round + " --keyring " + keyring(round) + " osd crush tree"))
                .contains("rack " + round);
        assertThat(cluster.ceph("auth get client." + round)).contains("allow r pool=replicated");
        assertThat(cluster.ceph("config get client." + round + " rados_osd_op_timeout"))
                .contains("77");
        assertThat(cluster.ceph("dashboard ac-user-show " + round)).contains("read-only");
        assertThat(cluster.ceph("crash info " + round)).contains("osd.7");
        assertThat(cluster.json("balancer status").path("active").asText()).isEqualTo("false");
        DeploymentState.check(cluster.conf(), round.toString());

        assertThat(cluster.ceph("dashboard ac-user-set-roles " + round + " administrator"))
                .contains("administrator");
    }

    private Path keyring(Round round) {
        return cluster.directory.resolve(round + ".keyring");
    }
}
