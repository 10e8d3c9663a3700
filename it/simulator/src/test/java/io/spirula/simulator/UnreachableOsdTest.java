package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.types.EntityAddrs;
import io.spirula.it.support.Tier;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests in the simulator which OSDs stay down behind a firewall, what health says, and how they return. */
@Tag(Tier.CI)
class UnreachableOsdTest {
    private static final Duration NOTICED = Duration.ofSeconds(110);

    private final Simulation simulation = new Simulation(7);

    @SuppressWarnings("NullAway.Init")
    private SimCluster cluster;

    private void boot(int osds, int hosts) {
        cluster = new SimCluster(simulation, 1, osds, hosts, new TreeMap<>());
        awaitAllUp();
        simulation.runFor(Duration.ofSeconds(10));
    }

    private SimOsd osd(int id) {
        return cluster.osds().get(id);
    }

    private OsdMapEntry row(int id) {
        return cluster.osdMap().osd(id);
    }

    private void block(SimHost from, SimHost to, IntPredicate ports, boolean sparesEstablished) {
        cluster.network().block(new SimNetwork.FirewallRule(from, to, ports, sparesEstablished));
    }

    /** Drops the packets that other hosts send to an OSD's ports. */
    private void blockInbound(int id, IntPredicate ports, boolean sparesEstablished) {
        cluster.osds().stream()
                .filter(other -> !other.crushHost().equals(osd(id).crushHost()))
                .forEach(other -> block(other.host(), osd(id).host(), ports, sparesEstablished));
    }

    private List<String> details() {
        HealthCheck check = cluster.leader().daemon().health().checks().get("OSD_UNREACHABLE");
        return check == null ? List.of() : check.detail();
    }

    private List<Integer> down() {
        return cluster.osds().stream()
                .map(SimOsd::id)
                .filter(cluster.osdMap()::isDown)
                .toList();
    }

    private void awaitAllUp() {
        assertThat(simulation.runUntil(() -> cluster.isClean() && details().isEmpty(), Duration.ofSeconds(45)))
                .as("all OSDs are up and reachable: %s %s", cluster.state(), details())
                .isTrue();
    }

    private void heal() {
        cluster.network().heal();
        awaitAllUp();
    }

    private static String at(EntityAddrs addrs) {
        return addrs.front().hostPort();
    }

    @Test
    void anOsdBehindAFirewallStaysDownEvenAfterARestartAndReturnsByItself() {
        boot(3, 3);
        OsdMapEntry before = row(2);
        blockInbound(2, _ -> true, false);
        simulation.runFor(NOTICED);
        assertThat(down()).containsExactly(2);
        assertThat(details())
                .containsExactly("osd.2 on osd.2 is down, inbound: osd.0 on osd.0, osd.1 on osd.1 cannot reach it at "
                        + at(before.client()) + " (public), " + at(before.cluster()) + " (cluster), "
                        + at(before.heartbeatFront()) + " (front heartbeat), " + at(before.heartbeatBack())
                        + " (back heartbeat)");
        osd(2).crash();
        osd(2).restart();
        simulation.runFor(NOTICED);
        assertThat(row(2).info().upFrom()).isEqualTo(before.info().upFrom());
        assertThat(details()).singleElement().asString().startsWith("osd.2 on osd.2 is down, inbound");
        heal();
    }

    @ParameterizedTest
    @CsvSource({"public, false", "public, true", "cluster, false"})
    void oneBlockedPortTakesAnOsdDownAlthoughHeartbeatsPass(String role, boolean sparesEstablished) {
        boot(3, 3);
        EntityAddrs blocked = role.equals("public") ? row(1).client() : row(1).cluster();
        blockInbound(1, port -> port == blocked.front().port(), sparesEstablished);
        simulation.runFor(NOTICED);
        assertThat(down()).containsExactly(1);
        assertThat(details()).singleElement().asString().endsWith("it at " + at(blocked) + " (" + role + ")");
        heal();
    }

    @Test
    void osdsOfOneHostDoNotVouchForEachOther() {
        boot(6, 3);
        int upFrom = row(2).info().upFrom();
        blockInbound(2, _ -> true, false);
        simulation.runFor(NOTICED);
        assertThat(down()).containsExactly(2);
        assertThat(row(2).info().upFrom()).isEqualTo(upFrom);
        heal();
    }

    @Test
    void anOsdThatReachesNoPeerIsNamedAndTakesNoPeerDown() {
        boot(3, 3);
        block(osd(0).host(), osd(1).host(), _ -> true, false);
        block(osd(0).host(), osd(2).host(), _ -> true, false);
        simulation.runFor(NOTICED);
        assertThat(down()).isEmpty();
        assertThat(details())
                .singleElement()
                .asString()
                .startsWith("osd.0 on osd.0 is up, outbound: it cannot reach osd.1")
                .contains(at(row(1).heartbeatFront()), at(row(2).heartbeatBack()));
        heal();
    }

    @Test
    void theOneOsdThatCannotConnectKeepsNoHealthyOsdDown() {
        boot(3, 3);
        block(osd(0).host(), osd(1).host(), _ -> true, true);
        osd(1).host().stall(Duration.ofSeconds(40));
        assertThat(simulation.runUntil(() -> down().contains(1), NOTICED)).isTrue();
        assertThat(simulation.runUntil(() -> down().isEmpty(), Duration.ofSeconds(30)))
                .isTrue();
    }

    @Test
    void aFirewallOnAllHostsTakesNoOsdDownThatStillHasItsConnections() {
        boot(3, 3);
        int epoch = cluster.osdMap().epoch();
        cluster.osds().forEach(osd -> blockInbound(osd.id(), _ -> true, true));
        simulation.runFor(NOTICED.multipliedBy(2));
        assertThat(cluster.osdMap().epoch()).isEqualTo(epoch);
        assertThat(details()).hasSize(3);
        heal();
    }

    @Test
    void ofTwoHostsNeitherGoesDownButHealthNamesThePort() {
        boot(2, 2);
        blockInbound(1, _ -> true, false);
        simulation.runFor(NOTICED);
        assertThat(down()).isEmpty();
        assertThat(details()).singleElement().asString().contains("osd.1 is up, inbound", at(row(1).client()));
        heal();
    }

    @Test
    void anOsdWhoseReportsDoNotReachTheManagerIsNamed() {
        boot(3, 3);
        block(osd(1).host(), cluster.leader().host(), port -> port != 3300, false);
        simulation.runFor(NOTICED);
        assertThat(details())
                .singleElement()
                .asString()
                .startsWith("osd.1 on osd.1 is up, outbound: its reports do not reach the manager at 10.0.0.1:");
        heal();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnreachableOsdBootsAfterAPowerFailureAlthoughNoPeerReturns(boolean peersReturn) {
        boot(3, 3);
        blockInbound(2, _ -> true, false);
        simulation.runFor(NOTICED);
        cluster.crash();
        cluster.network().heal();
        cluster.restart(peersReturn ? Set.of() : Set.of(osd(0), osd(1)));
        assertThat(simulation.runUntil(osd(2)::isActive, Duration.ofSeconds(45)))
                .isTrue();
    }
}
