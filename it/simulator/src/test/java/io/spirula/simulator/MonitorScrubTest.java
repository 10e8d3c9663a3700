package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that {@code mon scrub} finds differences between the monitors' stores, and the commands that end them. */
@Tag(Tier.CI)
class MonitorScrubTest extends ClusterScenario {
    private static final String KEYS = "mon_config_key";
    private static final String CHECK = "MON_STORE_DAMAGED";
    private static final String FORCE = "{\"prefix\":\"sync_force\",\"validate\":\"--yes-i-really-mean-it\"}";

    private final SimCluster cluster =
            new SimCluster(simulation, 3, 0, 0, new TreeMap<>(Map.of("mon_scrub_max_keys", "3")));
    private final Rados client = await(cluster.connect(cluster.operator()));

    MonitorScrubTest() {
        super(1);
        awaitFullQuorum();
        for (int i = 0; i < 10; i++) {
            await(set("key" + i)).orThrow();
        }
        simulation.runFor(Duration.ofSeconds(2));
    }

    @Override
    SimCluster cluster() {
        return cluster;
    }

    private void awaitFullQuorum() {
        await(
                "a full quorum",
                () -> cluster.monitors().stream()
                        .allMatch(m -> m.status().quorum().size() == 3));
    }

    private CompletableFuture<CommandResult> set(String key) {
        return command("{'prefix':'config-key set','key':'" + key + "','val':'right'}");
    }

    private CompletableFuture<CommandResult> command(String json) {
        return client.async().monCommand(json.replace('\'', '"'));
    }

    private String clusterLog() {
        return await(command("{'prefix':'log last','num':100}")).output().utf8();
    }

    private List<String> findings() {
        HealthCheck check = cluster.leader().daemon().health().checks().get(CHECK);
        return check == null ? List.of() : check.detail();
    }

    private void scrub() {
        await(command("{'prefix':'mon scrub'}")).orThrow();
        simulation.runFor(Duration.ofSeconds(10));
    }

    private void restart(SimMonitor monitor) {
        monitor.crash();
        monitor.restart();
        simulation.runFor(Duration.ofSeconds(20));
    }

    @Test
    void equalStoresPassWhileClientsWrite() {
        CompletableFuture<CommandResult> started = command("{'prefix':'mon scrub'}");
        for (int i = 0; i < 100; i++) {
            await(set("key" + i % 10)).orThrow();
        }
        await(started).orThrow();
        simulation.runFor(Duration.ofSeconds(10));
        assertThat(clusterLog()).contains("scrub ok on a,b,c").doesNotContain("mismatch");
        assertThat(findings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "0, mon_config_key, key5, wrong",
        "1, mon_config_key, key5, wrong",
        "2, mon_config_key, key5,",
        "0, mon_config_key, key55, surplus",
        "2, zzz, last, surplus"
    })
    void aStoreThatDiffersIsNamedAndAForcedSyncRepairsIt(int rank, String prefix, String key, @Nullable String value) {
        SimMonitor monitor = cluster.monitors().get(rank);
        Bytes right = monitor.store().get(prefix, key);
        StoreTransaction damage = new StoreTransaction();
        monitor.store().apply(value == null ? damage.erase(prefix, key) : damage.put(prefix, key, Bytes.of(value)));
        scrub();
        List<String> expected = List.of("mon." + monitor.name() + " differs from other monitors in " + prefix);
        assertThat(findings()).isEqualTo(expected);

        monitor.crash();
        simulation.runFor(Duration.ofSeconds(30));
        assertThat(findings()).as("while the monitor is down").isEqualTo(expected);
        monitor.restart();
        awaitFullQuorum();

        await(client.async().tellMonitor(monitor.name(), FORCE, Bytes.EMPTY)).orThrow();
        restart(monitor);
        awaitFullQuorum();
        assertThat(monitor.store().get(prefix, key)).isEqualTo(right);
        simulation.runFor(Duration.ofSeconds(15));
        assertThat(findings()).as(this::clusterLog).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "1, 2", "1, 0", "2, 0"})
    void aStoreThatDiffersIsNotCopied(int damaged, int copying) {
        cluster.monitors().get(damaged).store().apply(new StoreTransaction().erase(KEYS, "key5"));
        scrub();
        SimMonitor monitor = cluster.monitors().get(copying);
        await(client.async().tellMonitor(monitor.name(), FORCE, Bytes.EMPTY)).orThrow();
        restart(monitor);
        awaitFullQuorum();
        assertThat(monitor.store().get(KEYS, "key5")).isEqualTo(Bytes.of("right"));
    }

    @Test
    void theStoresAreComparedPeriodically() {
        cluster.monitors().get(1).store().apply(new StoreTransaction().erase(KEYS, "key5"));
        await(command("{'prefix':'config set','who':'mon','name':'mon_scrub_interval','value':'120'}"))
                .orThrow();
        simulation.runFor(Duration.ofSeconds(60));
        assertThat(findings()).isEmpty();
        simulation.runFor(Duration.ofSeconds(90));
        assertThat(findings()).hasSize(1);
    }

    @Test
    void aForcedSyncKeepsTheStoreIfOnlyAnOutdatedMonitorCouldProvideOne() {
        List<SimMonitor> monitors = cluster.monitors();
        await(client.async().tellMonitor("b", FORCE, Bytes.EMPTY)).orThrow();
        monitors.get(2).crash();
        await(set("newest")).orThrow();
        assertThat(await(client.async().tellMonitor("a", FORCE, Bytes.EMPTY)).code())
                .isEqualTo(-Errno.EBUSY);
        monitors.get(0).crash();
        monitors.get(2).restart();
        restart(monitors.get(1));
        assertThat(await(command("{'prefix':'config-key get','key':'newest'}"))
                        .output()
                        .utf8())
                .isEqualTo("right");
    }
}
