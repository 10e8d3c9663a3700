package io.spirula.mgr.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.deployment.DeploymentMetadata;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InstallationTest {
    @ParameterizedTest
    @ValueSource(strings = {"--host=elsewhere", "*", "ceph-osd@?", "ceph.target", "ssh.service"})
    void aReportedUnitThatNamesNoSingleServiceIsInNoCommand(String unit) {
        Installation daemon = new Installation("osd.1", Map.of(DeploymentMetadata.UNIT, unit));
        assertThat(Installation.restart(List.of(daemon)).command()).isEmpty();
        assertThat(daemon.log("Read the log.").command()).isEmpty();
    }

    @Test
    void aDaemonCannotChooseTheProgramsThatAnAdministratorRuns() {
        Installation leader = new Installation("mon.a", Map.of(DeploymentMetadata.BIN, "/opt/spirula/bin"));
        Installation osd = new Installation(
                "osd.1", Map.of(DeploymentMetadata.BIN, "/tmp/bin", DeploymentMetadata.VSTART_DIR, "/tmp/c"));
        assertThat(osd.confirmedBy(leader).program("spirula")).isEqualTo("spirula");
        assertThat(osd.confirmedBy(leader).vstartDirectory()).isEmpty();
        assertThat(leader.confirmedBy(leader).program("spirula")).isEqualTo("/opt/spirula/bin/spirula");
    }
}
