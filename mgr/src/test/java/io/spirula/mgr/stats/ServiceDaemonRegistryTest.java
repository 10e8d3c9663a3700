package io.spirula.mgr.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.Json;
import io.spirula.common.env.ManualReactor;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import io.spirula.mgr.health.GatewayHealthModule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceDaemonRegistryTest {
    private static final Duration GRACE = Duration.ofSeconds(60);

    private final ManualReactor reactor = new ManualReactor();
    private final ServiceDaemonRegistry daemons = new ServiceDaemonRegistry(reactor.clock());

    private static ServiceDaemonRegistry.DaemonName name(int id) {
        return new ServiceDaemonRegistry.DaemonName("rbd-mirror", Integer.toString(id));
    }

    private boolean register(int id, String host) {
        return register("a", id, host);
    }

    private boolean register(String key, int id, String host) {
        return daemons.register(
                name(id), EntityName.client(key), id, EntityAddr.NONE, Map.of("hostname", host), Map.of());
    }

    @Test
    void onlyItsOwnKeyReplacesAnEntry() {
        register(1, "one");
        assertThat(register("b", 1, "two")).isFalse();
        assertThat(register(1, "two")).isTrue();
    }

    @Test
    void aDaemonStaysUntilItLeavesOrFallsSilent() {
        register(1, "one");
        register(2, "one");
        register(3, "two");
        daemons.unregister(name(3), 1); // Only the daemon itself may do this.
        assertThat(daemons.statusText()).isEqualTo("\n    rbd-mirror: 3 daemons active (2 hosts)");
        daemons.unregister(name(3), 3);
        assertThat(daemons.reported(name(1), 1, Map.of("json", "fine"))).isTrue();
        reactor.pass(GRACE);
        daemons.reported(name(1), 1, null);
        reactor.pass(Duration.ofSeconds(1));
        daemons.expire(GRACE);
        assertThat(daemons.statusText()).isEqualTo("\n    rbd-mirror: 1 daemon active (1 hosts)");
        assertThat(Json.render(daemons.status(), "json").utf8()).contains("\"status\":{\"json\":\"fine\"}");
        assertThat(daemons.reported(name(2), 2, null)).isFalse();
    }

    @Test
    void theMemoryIsBounded() {
        String large = "x".repeat(1_000_000);
        assertThat(register(1, large)).isTrue();
        assertThat(register(2, large)).isFalse();
        for (int id = 2; id <= 17; id++) {
            assertThat(register("key" + id, id, large)).isEqualTo(id < 17);
        }
        daemons.clear();
        assertThat(register(2, large)).isTrue();
    }

    @Test
    void theMonitorLearnsTheVersionsOfGatewaysAndOfNoOtherService() {
        List<String> services = List.of("rgw", "rgw", "rbd-mirror");
        for (int id = 0; id < services.size(); id++) {
            var name = new ServiceDaemonRegistry.DaemonName(services.get(id), Integer.toString(id));
            Map<String, String> metadata = Map.of("id", "a", "spirula_version", "0." + id);
            daemons.register(name, EntityName.client("a"), id, EntityAddr.NONE, metadata, Map.of());
        }
        assertThat(daemons.map().gatewayVersions()).isEqualTo(Map.of("rgw.a", "0.0", "rgw.a.1", "0.1"));
    }

    @Test
    void theFailingTasksOfGatewaysBecomeOneHealthCheck() {
        for (int id = 1; id <= 2; id++) {
            var gateway = new ServiceDaemonRegistry.DaemonName(ServiceDaemonRegistry.GATEWAYS, "g" + id);
            Map<String, String> status = Map.of("failing_tasks", "cannot collect garbage: no reply");
            daemons.register(gateway, EntityName.client("rgw"), id, EntityAddr.NONE, Map.of(), status);
        }
        List<HealthCheck> checks = new ArrayList<>();

        new GatewayHealthModule(daemons).check(checks::add);

        assertThat(checks)
                .singleElement()
                .asString()
                .contains("RGW_TASK_FAILING")
                .containsOnlyOnce("no reply");
    }

    @ParameterizedTest
    @CsvSource({"uploaders_own_objects, RGW_UPLOADERS_OWN_OBJECTS", "anonymous_denials, RGW_DENY_STOPS_NO_USER"})
    void unsafeSettingsOfBucketsBecomeHealthChecks(String key, String code) {
        var gateway = new ServiceDaemonRegistry.DaemonName(ServiceDaemonRegistry.GATEWAYS, "g");
        daemons.register(gateway, EntityName.client("rgw"), 1, EntityAddr.NONE, Map.of(), Map.of(key, "3\nfix 100%"));
        List<HealthCheck> checks = new ArrayList<>();

        new GatewayHealthModule(daemons).check(checks::add);

        assertThat(checks).singleElement().asString().contains(code, "3 bucket(s)", "fix 100%", "and 2 more");
    }

    @Test
    void aBlockedTopicBecomesAHealthCheck() {
        var gateway = new ServiceDaemonRegistry.DaemonName(ServiceDaemonRegistry.GATEWAYS, "g");
        Map<String, String> status = Map.of("blocked_topics", "10.1.2.3 is not allowed");
        daemons.register(gateway, EntityName.client("rgw"), 1, EntityAddr.NONE, Map.of(), status);
        List<HealthCheck> checks = new ArrayList<>();

        new GatewayHealthModule(daemons).check(checks::add);

        assertThat(checks).singleElement().asString().contains("RGW_TOPIC_BLOCKED", "10.1.2.3");
    }

    @ParameterizedTest
    @CsvSource({"pack_backlogs, RGW_PACK_BACKLOG", "journal_backlogs, RGW_JOURNAL_BACKLOG"})
    void anOverdueBacklogBecomesAHealthCheck(String key, String check) {
        var gateway = new ServiceDaemonRegistry.DaemonName(ServiceDaemonRegistry.GATEWAYS, "g");
        daemons.register(
                gateway,
                EntityName.client("rgw"),
                1,
                EntityAddr.NONE,
                Map.of(),
                Map.of(key, "7 wait for the pool cold"));
        List<HealthCheck> checks = new ArrayList<>();

        new GatewayHealthModule(daemons).check(checks::add);

        assertThat(checks).singleElement().asString().contains(check, "pool cold");
    }
}
