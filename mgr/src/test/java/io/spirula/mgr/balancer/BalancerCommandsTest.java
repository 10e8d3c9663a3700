package io.spirula.mgr.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.mgr.daemon.TestManager;
import org.junit.jupiter.api.Test;

/** Tests the answers of the balancer's commands. */
class BalancerCommandsTest {
    private final TestManager mon = new TestManager();

    @Test
    void theBalancerAnswersAsUpstreamDoes() {
        assertThat(mon.output("{\"prefix\":\"balancer status\"}"))
                .contains("\"active\": true")
                .contains("\"mode\": \"upmap\"");
        assertThat(mon.command("{\"prefix\":\"balancer optimize\",\"plan\":\"x\"}")
                        .text())
                .isEqualTo("Balancer enabled, disable to optimize manually");
        mon.command("{\"prefix\":\"balancer off\"}");
        assertThat(mon.output("{\"prefix\":\"balancer status\"}")).contains("\"active\": false");
        assertThat(mon.command("{\"prefix\":\"balancer optimize\",\"plan\":\"x\"}")
                        .text())
                .isEqualTo("No pools available");
        mon.command("{\"prefix\":\"balancer mode\",\"mode\":\"none\"}");
        assertThat(mon.command("{\"prefix\":\"balancer optimize\",\"plan\":\"x\"}")
                        .text())
                .isEqualTo("Please do \"ceph balancer mode\" to choose a valid mode first");
        assertThat(mon.command("{\"prefix\":\"balancer show\",\"plan\":\"x\"}").text())
                .isEqualTo("plan x not found");
        assertThat(mon.output("{\"prefix\":\"balancer eval\"}"))
                .isEqualTo("current cluster score 0.000000 (lower is better)\n");
    }
}
