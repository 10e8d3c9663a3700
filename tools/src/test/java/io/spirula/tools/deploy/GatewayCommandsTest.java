package io.spirula.tools.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.tools.deploy.GatewayCommands.Frontend;
import org.junit.jupiter.api.Test;

class GatewayCommandsTest {
    private final ScriptedHosts hosts = new ScriptedHosts();
    private final FakeDeployment fake = hosts.fake;
    private final GatewayCommands gateways = new GatewayCommands(hosts.deployment);

    @Test
    void aGatewayThatNeverListensFailsWithItsLog() {
        fake.answers.put("auth get-or-create-key", "{\"key\": \"AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA==\"}");
        hosts.answers.put(HostScript.PROBE_GATEWAY, (_, ports) -> "!" + ports + " is in use");

        assertThatThrownBy(() -> gateways.add("h2", new Frontend(null, "/etc/ceph/s3.pem", null)))
                .hasMessageContaining("[rgw.h2, 443] is in use");
        assertThat(hosts.changes)
                .singleElement()
                .asString()
                .endsWith("beast ssl_port=443 ssl_certificate=/etc/ceph/s3.pem]");
    }

    @Test
    void aGatewayIsAddedOnlyOnceHealthWouldReportItsLoss() {
        fake.answers.put("auth get-or-create-key", "{\"key\": \"AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA==\"}");
        Frontend frontend = new Frontend(8000, null, null);
        fake.answers.put("rgw gateway ls", "[{\"name\": \"rgw.h2\", \"up\": false}]");
        assertThatThrownBy(() -> gateways.add("h2", frontend)).hasMessageContaining("has not reported to the manager");

        fake.answers.put("rgw gateway ls", "[{\"name\": \"rgw.h2\", \"up\": true}]");
        gateways.add("h2", frontend);
    }

    @Test
    void aPortThatCephConfWouldOverrideIsRefused() {
        hosts.answers.put(HostScript.CHECK_GATEWAY, (_, _) -> "beast port=80");

        assertThatThrownBy(() -> gateways.add("h2", new Frontend(8000, null, null)))
                .hasMessageContaining("would override");
        assertThat(fake.changes).isEmpty();
    }

    @Test
    void aRemovedHostTakesItsGatewayAlong() {
        fake.answers.put("auth ls", "[{\"entity\": \"client.rgw.h3\"}]");
        fake.answers.put("rgw gateway ls", """
                [{"name": "rgw.h2", "host": "h2"}, {"name": "rgw.h3", "host": "h3"}]""");
        new HostCommands(hosts.deployment).remove("h3");

        assertThat(hosts.changes).contains("h3 REMOVE_GATEWAY [rgw.h3]");
        assertThat(fake.changes).containsOnlyOnce("auth rm", "rgw gateway rm");
    }
}
