package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.librados.Rados;
import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a cluster of which a majority of the monitors get new stores, and so start an empty cluster with its fsid. */
@Tag(Tier.CI)
class RecreatedMonitorsTest extends ClusterScenario {
    private static final String KEYS = "mon_config_key";
    private static final Duration LONG = Duration.ofSeconds(90);

    private final SimCluster cluster = new SimCluster(simulation, 3, 1, 1, new TreeMap<>());
    private final SimMonitor survivor = cluster.monitors().getFirst();
    private final List<SimMonitor> lost = cluster.monitors().subList(1, 3);
    private Rados client = await(cluster.connect(cluster.operator()));

    RecreatedMonitorsTest() {
        super(1);
        awaitQuorumOf(cluster.monitors());
        command("{'prefix':'config-key set','key':'real','val':'real'}");
        simulation.runFor(Duration.ofSeconds(2));
    }

    @Override
    SimCluster cluster() {
        return cluster;
    }

    private void command(String json) {
        await(client.async().monCommand(json.replace('\'', '"'))).orThrow();
    }

    private void awaitQuorumOf(List<SimMonitor> members) {
        await(
                "a quorum",
                () -> members.stream().allMatch(m -> m.status().quorum().size() == members.size()));
    }

    private void recreateLostMonitors() {
        lost.forEach(SimMonitor::crash);
        lost.forEach(SimMonitor::replaceDisk);
        lost.forEach(SimMonitor::restart);
    }

    private void startEmptyCluster() {
        survivor.crash();
        recreateLostMonitors();
        awaitQuorumOf(lost);
        client = await(cluster.connect(cluster.operator()));
    }

    private static long version(SimMonitor monitor) {
        return monitor.store().number("paxos", "last_committed");
    }

    @ParameterizedTest
    @CsvSource({"0, false", "40, false", "40, true"})
    void theLastRealStoreIsKeptAndSpreadsOnceTheOthersAreEmptyAgain(int changes, boolean isSyncForced) {
        startEmptyCluster();
        for (int i = 0; i < changes; i++) {
            command("{'prefix':'config-key set','key':'other','val':'" + i + "'}");
        }
        if (isSyncForced) {
            survivor.store().apply(new StoreTransaction().put("mon_sync", "force_sync", 1));
        }
        long version = version(survivor);
        survivor.restart();
        simulation.runFor(LONG);
        assertThat(survivor.store().get(KEYS, "real")).isEqualTo(Bytes.of("real"));
        assertThat(version(survivor)).isEqualTo(version);
        assertThat(lost).allMatch(m -> m.status().quorum().size() == 2);

        recreateLostMonitors();
        awaitQuorumOf(cluster.monitors());
        assertThat(cluster.monitors())
                .allSatisfy(m -> assertThat(m.store().get(KEYS, "real")).isEqualTo(Bytes.of("real")));
    }

    @Test
    void anOsdTakesNoMapOfTheEmptyCluster() {
        SimOsd osd = cluster.osds().getFirst();
        await("the OSD is active", osd::isActive);
        command("{'prefix':'osd pool create','pool':'p','pg_num':1}");
        await("the OSD has the PG", () -> !osd.pgs().isEmpty());
        simulation.runFor(Duration.ofSeconds(10));
        var collections = List.copyOf(osd.store().collections());
        int epoch = cluster.osdMap().epoch();

        startEmptyCluster();
        while (cluster.osdMap().epoch() < epoch + 5) {
            command("{'prefix':'osd set','key':'noscrub'}");
            command("{'prefix':'osd unset','key':'noscrub'}");
        }
        osd.crash();
        osd.restart();
        simulation.runFor(LONG);
        assertThat(osd.store().collections()).isEqualTo(collections);
    }
}
