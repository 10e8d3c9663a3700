package io.spirula.mgr.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.control.DeploymentMetadata;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InstallationTest {
    @ParameterizedTest
    @ValueSource(strings = {"--host=elsewhere", "*", "ceph-osd@?", "poweroff.target"})
    void aReportedUnitThatNamesNoSingleServiceIsInNoCommand(String unit) {
        Installation daemon = new Installation("osd.1", Map.of(DeploymentMetadata.UNIT, unit));
        assertThat(Installation.restart(List.of(daemon)).command()).isEmpty();
        assertThat(daemon.log("Read the log.").command()).isEmpty();
    }
}
