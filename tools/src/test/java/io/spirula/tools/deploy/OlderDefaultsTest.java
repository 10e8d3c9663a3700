package io.spirula.tools.deploy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.auth.EntityAuth;
import io.spirula.host.setup.ClusterCommandClient;
import io.spirula.rgw.operation.DefaultOwnership;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OlderDefaultsTest {
    private static List<String> warnings(List<Map<String, Object>> options, Map<String, String> gatewayCaps) {
        Object keys = Map.of(
                "auth_dump",
                List.of(
                        Map.of("entity", "client.rgw.a", "caps", gatewayCaps),
                        Map.of("entity", "client.admin", "caps", EntityAuth.ADMIN_CAPS)));
        return new OlderDefaults(
                        (prefix, _) -> new ObjectMapper().valueToTree(prefix.equals("auth ls") ? keys : options))
                .warnings();
    }

    @Test
    void anUpgradedClusterGetsAdviceForEachDefault() {
        List<String> warnings = warnings(
                List.of(Map.of("section", "client", "name", "rgw_remote_addr_param")),
                Map.of("mon", "profile rgw", "osd", "profile rgw, allow rwx"));
        assertThat(String.join("\n", warnings))
                .hasLineCount(5)
                .contains(
                        "ceph config set global ms_cluster_mode 'secure'",
                        "ceph config set global ms_client_mode 'secure crc'",
                        "ceph config set client.rgw ms_client_mode 'secure'",
                        "rgw_trusted_proxies",
                        "ceph auth caps client.rgw.a mon 'profile rgw'");
    }

    @Test
    void aBootstrappedClusterGetsNoAdvice() {
        FakeDeployment fake = new FakeDeployment();
        fake.output = "h4 10.0.0.4";
        List<Map<String, Object>> options = new ArrayList<>(List.of(Map.of("name", "rgw_remote_addr_param")));
        ClusterCommandClient recorder = (prefix, arguments) -> {
            if (prefix.equals("config set")) {
                options.add(Map.of(
                        "section",
                        requireNonNull(arguments.get("who")),
                        "name",
                        requireNonNull(arguments.get("name"))));
            }
            return fake.deployment.cluster().run(prefix, arguments);
        };
        var deployment = new Deployment(recorder, fake.deployment.hosts(), fake.deployment.out(), () -> {});
        new HostCommands(deployment).bootstrap(deployment.hosts().apply("10.0.0.4"), "10.0.0.4");
        assertThat(warnings(options, EntityAuth.RGW_CAPS)).isEmpty();
    }

    @Test
    void aHostGetsAdviceForItsGatewaysUserAndProxies() {
        String facts = "shared-user ceph-radosgw@rgw.a\nconf [client]\nconf rgw trust forwarded https = true\n";
        var span = new HostDiagnosis.ScriptRunInterval(0, 0);
        assertThat(HostDiagnosis.findings(facts, span)).hasSize(2).noneMatch(HostDiagnosis.Finding::isDangerous);
        assertThat(HostDiagnosis.findings(facts + "conf rgw trusted proxies = 10.0.0.0/8", span))
                .singleElement()
                .asString()
                .contains("ceph-radosgw@rgw.a");
    }

    @Test
    void theOwnerOfUploadsIsMentionedUntilItIsChosen() {
        FakeDeployment fake = new FakeDeployment();
        for (String chosen : List.of("", "true", "false")) {
            fake.answers.put(
                    "service status", "{\"rgw\": {\"7\": {\"status\": {\"ownership_chosen\": \"" + chosen + "\"}}}}");
            assertThat(new OlderDefaults(fake.deployment.cluster()).warnings().contains(DefaultOwnership.ADVICE))
                    .isEqualTo(chosen.equals("false"));
        }
    }
}
