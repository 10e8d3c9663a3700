package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.testing.rados.ClusterBlueprint;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests monitors that an orchestrator starts. Each knows its own name, and the addresses of all monitors in any order.
 */
class FirstQuorumTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private Simulation simulation = new Simulation(1);
    private SimNetwork network = new SimNetwork(simulation);
    private final List<SimMonitor> monitors = new ArrayList<>();

    private void make(long seed, String members) {
        simulation = new Simulation(seed);
        network = new SimNetwork(simulation);
        SimHost operator = new SimHost(simulation, "operator");
        List<EntityAddr> addrs = IntStream.rangeClosed(1, 3)
                .mapToObj(i -> EntityAddr.msgr2("10.0.0." + i, 3300, 0))
                .toList();
        TreeMap<String, String> options = new TreeMap<>();
        options.put("mon initial members", members);
        ClusterBlueprint blueprint =
                ClusterBlueprint.of(0, "cephx", addrs, options, simulation.newRandom(), operator.now());
        Random order = new Random(seed);
        for (int rank = 0; rank < addrs.size(); rank++) {
            int self = rank;
            List<EntityAddr> hosts = new ArrayList<>(addrs);
            Collections.shuffle(hosts, order);
            monitors.add(new SimMonitor(
                    rank, blueprint, network, now -> firstMap(blueprint, now, hosts, addrs.get(self), self)));
        }
    }

    /**
     * Returns the map that {@code ceph-mon --mkfs} creates from {@code mon_host} and the monitor's own name and
     * address.
     */
    private static MonMap firstMap(
            ClusterBlueprint blueprint, Instant now, List<EntityAddr> hosts, EntityAddr own, int self) {
        List<MonInfo> known = new ArrayList<>();
        for (EntityAddr host : hosts) {
            known.add(
                    host.equals(own)
                            ? MonInfo.of(ClusterBlueprint.monitorName(self), EntityAddrs.of(host))
                            : MonInfo.unnamed(known.size(), EntityAddrs.of(host)));
        }
        return MonMap.of(blueprint.fsid(), 0, now, known);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aMonitorOfRelease01StaysOutOfTheQuorumUntilItIsUpgraded(int rank) {
        make(rank, "");
        awaitQuorumOf(3);
        SimMonitor old = monitors.get(rank);
        SimMonitor other = monitors.get((rank + 1) % 3);
        old.crash();
        old.reportRelease("0.1.0");
        old.restart();
        simulation.runFor(PATIENCE);
        int epoch = other.daemon().quorum().electionEpoch();

        simulation.runFor(PATIENCE);

        assertThat(old.daemon().quorum().quorum()).isEmpty();
        assertThat(other.daemon().quorum().quorum()).hasSize(2);
        assertThat(other.daemon().quorum().electionEpoch()).isEqualTo(epoch);
        old.crash();
        old.reportRelease("0.2.0");
        old.restart();
        awaitQuorumOf(3);
    }

    private void awaitQuorumOf(int members) {
        assertThat(simulation.runUntil(
                        () -> monitors.stream()
                                .filter(m -> m.host().isUp())
                                .map(m -> m.daemon())
                                .allMatch(s -> s.quorum().quorum().size() == members
                                        && s.monmap().map().epoch() > 0),
                        PATIENCE))
                .as("there is a quorum of " + members)
                .isTrue();
    }

    private void requireRightNames(int placed) {
        for (SimMonitor monitor : monitors) {
            if (monitor.host().isUp()) {
                MonMap map = monitor.daemon().monmap().map();
                assertThat(map.size()).isEqualTo(3);
                assertThat(map.members().stream()
                                .filter(m -> m.isPlaced() && m.name().length() == 1)
                                .map(m -> m.name() + " " + m.addrs().front().host()))
                        .as(map.print())
                        .isSubsetOf("a 10.0.0.1", "b 10.0.0.2", "c 10.0.0.3")
                        .hasSize(placed);
            }
        }
    }

    /** Starts three monitors together, with and without {@code mon_initial_members}. */
    @ParameterizedTest
    @CsvSource({"1,'a,b,c'", "2,'b,c,a'", "3,''", "4,''", "5,'a,b,c'", "6,''"})
    void threeThatStartTogetherLearnEachOthersNames(long seed, String members) {
        make(seed, members);
        awaitQuorumOf(3);
        requireRightNames(3);
    }

    @ParameterizedTest
    @CsvSource({"1,'a,b,c'", "2,''", "3,'c,b,a'", "4,''"})
    void theThirdMayComeLateAndGetsItsPlace(long seed, String members) {
        make(seed, members);
        SimMonitor late = monitors.get(new Random(seed).nextInt(3));
        late.crash();
        awaitQuorumOf(2);
        requireRightNames(2);
        late.restart();
        awaitQuorumOf(3);
        requireRightNames(3);
    }
}
