package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.deployment.JoinKeyNames;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.EntityName;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.IoCtx;
import io.spirula.librados.ObjectCursor;
import io.spirula.mgr.plan.CatchUp;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.FaultTolerance;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.Layout;
import io.spirula.mgr.plan.LayoutPlan;
import io.spirula.mgr.plan.MonitorPlan;
import io.spirula.mgr.plan.NodePlan;
import io.spirula.mgr.plan.PgSummary;
import io.spirula.mgr.plan.PoolPlan;
import io.spirula.mgr.plan.RecoveryPlan;
import io.spirula.mgr.plan.RetiredDisk;
import io.spirula.mon.daemon.StoppedMonitor;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimMonitor;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the plans of the manager and of {@code spirula server} on simulated clusters, under checked clients. */
@Tag(Tier.CI)
class ServerPlansTest {
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final Layout CODE = new Layout(2, 2);

    private final Simulation simulation = new Simulation(1);

    private <T> T await(CompletableFuture<T> future) {
        return simulation.await(future, PATIENCE);
    }

    @Test
    void oneHostGrowsToFourAndIsLost() {
        int[] first = {0, 4, 8, 12};
        ServerSite site = new ServerSite(simulation, 1, 13, 4, CODE, first);
        List<FaultTolerance> hosts = new ArrayList<>();
        for (int[] further : new int[][] {{1, 2}, {5, 6}, {3}}) {
            site.add(further);
            site.settle();
            ClusterState state = site.withPlannedMonitors(first);
            assertThat(FaultTolerance.ofDisks(state).keeping()).isEqualTo(2);
            hosts.add(FaultTolerance.ofHosts(state));
        }
        assertThat(hosts)
                .containsExactly(new FaultTolerance(0, 0, 0), new FaultTolerance(1, 1, 1), new FaultTolerance(1, 1, 1));
        assertThat(PoolPlan.unplaceable(site.state())).isEmpty();
        IntStream.of(first).mapToObj(site.cluster.osds()::get).forEach(SimOsd::crash);
        site.readAll();
        assertThat(PoolPlan.unplaceable(site.state()).orElseThrow()).contains("needs 4 machines");
    }

    /** Three directories are on a device of 1 TiB. The fourth is there too, or on one of 10 TiB. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theUsableSpaceDoesNotGrowWhenADirectoryFails(boolean hasLargeDevice) {
        ServerSite site = new ServerSite(simulation, 1, 4, 1, CODE, 0, 1, 2, 3);
        for (KnownDisk disk : site.state().disks()) {
            boolean isLarge = hasLargeDevice && disk.osd() == 3;
            site.run(new KnownDisk(disk.osd(), disk.uuid(), disk.host(), isLarge ? "sdb" : "sda", disk.path())
                    .register());
            site.run(ClusterCommand.of(
                    "osd crush reweight", "name", "osd." + disk.osd(), "weight", isLarge ? 10.0 : 1.0));
        }
        long usable = FaultTolerance.usableBytes(site.state(), GatewayPools.DATA);
        assertThat(usable).isPositive();

        site.cluster.osds().get(1).crash();
        assertThat(simulation.runUntil(() -> !site.cluster.osdMap().isUp(1), PATIENCE))
                .isTrue();
        assertThat(FaultTolerance.usableBytes(site.state(), GatewayPools.DATA)).isEqualTo(usable);

        site.run(ClusterCommand.of("osd out", "ids", List.of("1")));
        assertThat(FaultTolerance.usableBytes(site.state(), GatewayPools.DATA)).isEqualTo(usable);
    }

    @Test
    void aPoolThatIsCreatedWhileTheOthersGetACopyGetsItToo() {
        ServerSite site = new ServerSite(simulation, 1, 2, 1, Layout.THREE_COPIES, 0);
        site.add(1);
        assertThat(simulation.runUntil(
                        () -> site.cluster.osdMap().pools().values().stream().anyMatch(pool -> pool.size() == 2),
                        PATIENCE))
                .isTrue();
        site.run(ClusterCommand.of("osd pool create", "pool", "late", "pg_num", 1, "size", 1));
        site.settle();
        assertThat(site.pool("late").size()).isEqualTo(2);
    }

    @Test
    void podsOnOneNodeShareAHostIfThereAreEnoughNodes() {
        ServerSite site = new ServerSite(simulation, 1, 5, 5, Layout.THREE_COPIES, 0, 1, 2, 3, 4);
        assertThat(site.schedule("abcde")).isZero();
        assertThat(site.schedule("fbcde")).as("a pod alone on another node").isZero();
        assertThat(site.schedule("aaabb")).as("too few nodes").isZero();
        assertThat(site.schedule("aabbc")).isEqualTo(2);
        assertThat(site.schedule("aabbb")).as("too few nodes again").isEqualTo(2);
        assertThat(site.schedule("aaabc")).isEqualTo(2);
        assertThat(FaultTolerance.ofHosts(site.withPlannedMonitors(0))).isEqualTo(new FaultTolerance(1, 1, 1));

        site.cluster.osds().subList(0, 3).forEach(SimOsd::crash);
        site.readAll();
        assertThat(NodePlan.next(site.state())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDiskInWhosePlaceIsANewOneGoesOnlyWhenItsDataIsRebuilt(boolean returns) {
        ServerSite site = new ServerSite(simulation, 1, 4, 3, Layout.THREE_COPIES, 0, 1, 2);
        List<SimOsd> osds = site.cluster.osds();
        KnownDisk old = site.state().disks().getFirst();
        osds.getFirst().crash();
        site.run(ClusterCommand.forOsd("osd down", 0));
        site.reportAbsent(old);
        site.add(3);
        simulation.runFor(Duration.ofSeconds(20));
        assertThat(site.weightOf(0)).as("another directory").isPositive();

        osds.get(1).crash();
        osds.get(3).crash();
        assertThat(simulation.runUntil(() -> site.cluster.osdMap().numUpOsds() == 1, PATIENCE))
                .isTrue();
        site.run(new KnownDisk(3, site.cluster.osdMap().osd(3).uuid(), old.host(), "sd3", old.path()).register());
        simulation.runFor(Duration.ofSeconds(20));
        assertThat(site.weightOf(0)).as("no successor runs").isPositive();
        osds.get(3).restart();
        site.awaitThat(() -> site.weightOf(0) == 0);
        assertThat(MonitorPlan.of(site.state()).wanted()).doesNotContain(old.monitor());
        simulation.runFor(Duration.ofMinutes(1));
        assertThat(site.cluster.osdMap().exists(0)).as("a copy is missing").isTrue();

        if (returns) {
            site.add(0);
            site.awaitThat(() -> site.weightOf(0) == 0x10000);
            site.add(1);
        } else {
            site.add(1);
            site.awaitThat(() -> !site.cluster.osdMap().exists(0));
        }
        simulation.runFor(Duration.ofSeconds(10));
        assertThat(site.state().records().keySet()).noneMatch(key -> key.startsWith("superseded"));
        site.settle();
        osds.get(2).crash();
        site.readAll();
    }

    @ParameterizedTest
    @ValueSource(strings = {"copies=3", "2+2"})
    void aRollingRestartThatWaitsForEachServerNeverPausesAPg(String text) {
        Layout layout = Layout.parse(text);
        int hosts = layout.size();
        ServerSite site = new ServerSite(
                simulation, 1, hosts, hosts, layout, IntStream.range(0, hosts).toArray());
        List<SimOsd> osds = site.cluster.osds();
        List<CatchUp> servers =
                osds.stream().map(osd -> new CatchUp(osd.crushHost())).toList();
        // The simulated monitor is on no disk.
        site.state().disks().forEach(disk -> site.run(ClusterCommand.putRecord("no-monitor/" + disk.monitor(), true)));
        assertThat(servers).allMatch(server -> site.lack(server).isEmpty());
        Set<String> reasons = new TreeSet<>();
        for (int id = 0; id < hosts; id++) {
            osds.get(id).crash();
            site.run(ClusterCommand.forOsd("osd down", id));
            site.loads.forEach(load -> load.fill(200));
            CatchUp restarted = servers.get(id);
            assertThat(servers).allMatch(server -> site.lack(server).isPresent() == (server == restarted));
            osds.get(id).restart();
            for (int round = 0; site.lack(restarted).map(reasons::add).isPresent(); round++) {
                assertThat(round).as(site.cluster::state).isLessThan(3000);
                simulation.runFor(Duration.ofMillis(50));
            }
            assertThat(site.cluster.isClean()).as(site.cluster::state).isTrue();
        }
        assertThat(reasons).anyMatch(reason -> reason.endsWith("PGs have yet to recover on this server"));
        site.readAll();
    }

    @Test
    void smallDisksAndHostsGetTheirShardsOnceTheDataFits() {
        ServerSite site = new ServerSite(simulation, 1, 13, 4, CODE, 0, 4, 8, 12);
        IntStream.of(0, 4, 8, 12).forEach(osd -> site.setTebibytes(osd, osd == 0 ? 0.2 : 10.5));
        site.settle();
        site.requireCompleteMappings();

        // The least CRUSH weight stands for 16 MiB, and each host would get a quarter of 64 MiB.
        IoCtx data = await(site.admin.ioCtx(GatewayPools.DATA));
        List<Bytes> large =
                IntStream.range(0, 8).mapToObj(i -> Bytes.of("large" + i)).toList();
        large.forEach(name -> await(data.async().writeFull(name, Bytes.wrap(new byte[4 << 20]))));
        simulation.runFor(Duration.ofSeconds(15));
        Layout layout = PoolPlan.layout(site.state()).orElseThrow();
        site.run(ClusterCommand.removeRecord("layout")); // The plans rest until the new OSDs have their weights.
        site.add(1, 2, 3);
        IntStream.of(0, 1, 2, 3, 4, 8, 12).forEach(osd -> site.run(ClusterCommand.reweight(osd, osd < 4 ? 1 : 21)));
        site.run(ClusterCommand.putRecord("layout", layout));
        site.settle();
        assertThat(FaultTolerance.ofHosts(site.withPlannedMonitors(0))).isEqualTo(new FaultTolerance(0, 0, 0));

        large.forEach(name -> await(data.async().remove(name)));
        simulation.runFor(Duration.ofSeconds(15));
        site.settle();
        assertThat(site.state().rawBytes()).isPositive();
        site.requireCompleteMappings();
        assertThat(FaultTolerance.ofHosts(site.withPlannedMonitors(0))).isEqualTo(new FaultTolerance(1, 1, 1));
        site.readAll();
    }

    @Test
    void aDiskWhoseMonitorNeverJoinsLetsTheOthersGoFirst() {
        ServerSite site = new ServerSite(simulation, 1, 2, 1, Layout.THREE_COPIES, 0, 1);
        site.readAll();
        List<String> monitors =
                site.state().disks().stream().map(KnownDisk::monitor).toList();

        for (String turn : List.of(monitors.get(0), monitors.get(1), "", monitors.get(0))) {
            site.awaitThat(() -> turn.equals(site.state().records().getOrDefault(MonitorPlan.TURN, "")));
        }
    }

    @Test
    void oneDiskGrowsToThreeCopies() {
        ServerSite site = new ServerSite(simulation, 1, 3, 1, Layout.THREE_COPIES, 0);
        site.add(1);
        site.settle();
        assertThat(site.pool(GatewayPools.DATA).minSize()).isEqualTo(2);
        assertThat(FaultTolerance.ofDisks(site.withPlannedMonitors(0))).isEqualTo(new FaultTolerance(0, 1, 1));
        site.add(2);
        site.settle();
        assertThat(FaultTolerance.ofDisks(site.withPlannedMonitors(0))).isEqualTo(new FaultTolerance(1, 1, 1));
        site.cluster.osds().getFirst().crash();
        site.readAll();
    }

    /** Another OSD restarts during the drain. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRemovedDiskTakesNoCopyWithIt(boolean isDead) {
        ServerSite site = new ServerSite(simulation, 1, 4, 1, Layout.THREE_COPIES, 0, 1, 2, 3);
        List<SimOsd> osds = site.cluster.osds();
        KnownDisk disk = site.state().disks().getLast();
        if (isDead) {
            osds.getLast().crash();
        }
        assertThat(site.unplacedWithout(3)).isEmpty();

        site.awaitThat(() -> !isDead
                || await(site.admin.monCommand(ClusterCommand.forOsd("osd ok-to-replace", 3)
                                        .json()))
                                .code()
                        == 0);
        site.order(ClusterCommand.of("orch osd rm", "osd_id", List.of("3")));
        simulation.runFor(Duration.ofMillis(200));
        osds.getFirst().crash();
        site.cluster.later(Duration.ofSeconds(20), osds.getFirst()::restart);
        if (!isDead) {
            site.awaitThat(() -> RetiredDisk.isRetired(site.state(), disk));
            assertThat(MonitorPlan.of(site.state()).wanted()).hasSize(3).doesNotContain(disk.monitor());
            osds.getLast().crash();
        }
        site.awaitThat(() -> !site.cluster.osdMap().exists(3));
        site.settle();

        assertThat(site.ask(ClusterCommand.of("health")).path("checks").fieldNames())
                .toIterable()
                .noneMatch(code -> code.matches("(OSD|PG|OBJECT)_.*"));
        assertThat(site.unplacedWithout(2)).isNotEmpty();
        osds.get(2).crash();
        site.readAll();
        assertThat(site.unplacedWithout(2)).isNotEmpty();
    }

    @Test
    void aHostInMaintenanceIsNamedAndMarkedOutOnlyAfterwards() {
        ServerSite site = new ServerSite(simulation, 1, 4, 4, Layout.THREE_COPIES, 0, 1, 2, 3);
        site.readAll();
        String host = site.cluster.osds().getLast().crushHost();
        site.run(ClusterCommand.of("config set", "who", "mon", "name", "mon_osd_down_out_interval", "value", "30"));

        site.order(ClusterCommand.of("orch host maintenance enter", "hostname", host));
        site.cluster.osds().getLast().crash();
        simulation.runFor(Duration.ofMinutes(2));
        assertThat(site.state().isInMaintenance(host)).isTrue();
        assertThat(site.cluster.osdMap().isIn(3)).isTrue();
        assertThat(site.ask(ClusterCommand.of("health", "detail", "detail"))
                        .at("/checks/HOST_IN_MAINTENANCE/detail/0/message")
                        .asText())
                .startsWith("host " + host + " is in maintenance, with osd.3");

        site.order(ClusterCommand.of("orch host maintenance exit", "hostname", host, "offline", true));
        assertThat(simulation.runUntil(() -> !site.cluster.osdMap().isIn(3), PATIENCE))
                .isTrue();
        assertThat(site.ask(ClusterCommand.of("health")).path("checks").has("HOST_IN_MAINTENANCE"))
                .isFalse();
    }

    @Test
    void halfOfTheDisksKnowEveryDecisionAndEveryWrite() {
        ServerSite site = new ServerSite(simulation, 4, 4, 1, CODE, 0, 1, 2, 3);
        site.run(ClusterCommand.of( // The checked clients are no gateways, which could write to the handoff pool.
                "osd pool application enable",
                "pool",
                GatewayPools.DATA,
                "app",
                "rados",
                "yes_i_really_mean_it",
                true));
        List<SimMonitor> monitors = site.cluster.monitors();
        monitors.getFirst().crash(); // It would lead after the recovery, with an outdated store.
        site.run(ClusterCommand.putRecord("late", true));
        site.loads.forEach(load -> load.sessions.getFirst().startBurst());
        simulation.runFor(Duration.ofMillis(2));
        site.cluster.crash();

        MonMap all = StoppedMonitor.read(monitors.get(1).store()).map();
        for (SimMonitor kept : monitors.subList(0, 2)) {
            StoppedMonitor.adopt(
                    kept.store(), all.without("c").without("d").withEpoch(all.epoch() + 1, all.lastChanged()));
            kept.restart();
        }
        site.add(0, 1);
        assertThat(site.state().records()).containsKey("late");
        assertThat(StoppedMonitor.read(monitors.getFirst().store()).committedEpoch())
                .isEqualTo(all.epoch() + 1);
        for (int round = 0; round < 10; round++) {
            await(RecoveryPlan.next(site.admin, site.state(), List.of(2, 3), await(PgSummary.read(site.admin))))
                    .forEach(site::run);
            simulation.runFor(Duration.ofSeconds(5));
        }
        site.readAll();

        monitors.subList(2, 4).forEach(SimMonitor::restart);
        site.add(2, 3);
        site.settle();
        assertThat(site.state().quorum()).containsExactly("a", "b");
        assertThat(site.pool(GatewayPools.DATA).minSize()).isEqualTo(3);
        site.readAll();
    }

    @Test
    void aRecoveryFromAnOutdatedDiskGivesNothingUp() {
        ServerSite site = new ServerSite(simulation, 1, 4, 1, CODE, 0, 1, 2, 3);
        site.cluster.osds().getFirst().crash();
        site.loads.forEach(load -> load.fill(100));
        site.cluster.osds().subList(2, 4).forEach(SimOsd::crash);
        site.add(0);
        for (int round = 0; round < 10; round++) {
            List<ClusterCommand> due = await(
                    RecoveryPlan.next(site.admin, site.state(), List.of(2, 3), await(PgSummary.read(site.admin))));
            assertThat(due).map(ClusterCommand::prefix).doesNotContain("osd lost");
            due.forEach(site::run);
            simulation.runFor(Duration.ofSeconds(5));
        }
        site.add(2, 3);
        site.settle();
        site.readAll();
    }

    @Test
    void clientsLeaveAMonitorWhoseDiskHangs() {
        SimCluster cluster = new SimCluster(simulation, 3, 1, 1, new TreeMap<>());
        assertThat(simulation.runUntil(cluster::isClean, PATIENCE)).isTrue();
        AsyncRados client = await(cluster.clientWithoutTimeouts(new SimHost(simulation, "client"))
                        .monHost("v2:10.0.0.1:3300")
                        .connectAsync())
                .async();
        cluster.monitors().getFirst().disk().hang();
        assertThat(await(client.monCommand(ClusterCommand.putRecord("key", 1).json()))
                        .code())
                .isZero();
    }

    @Test
    void theMonitorsRemoveAJoinKeyWhenItExpires() {
        SimCluster cluster = new SimCluster(simulation, 1, new TreeMap<>());
        AsyncRados client =
                await(cluster.connect(new SimHost(simulation, "client"))).async();
        EntityName name = JoinKeyNames.until(cluster.operator().now().plusSeconds(60));
        await(client.monCommand(
                        ClusterCommand.of("auth add", "entity", name.toString()).json()))
                .orThrow();
        simulation.runFor(Duration.ofSeconds(50));
        assertThat(cluster.leader().daemon().auth().entities()).containsKey(name);
        simulation.runFor(Duration.ofSeconds(20));
        assertThat(cluster.leader().daemon().auth().entities()).doesNotContainKey(name);
    }

    @Test
    void theMonitorsRemoveAJoinKeyFromAClockThatWasAhead() {
        SimCluster cluster = new SimCluster(simulation, 1, new TreeMap<>());
        AsyncRados client =
                await(cluster.connect(new SimHost(simulation, "client"))).async();
        EntityName longest = JoinKeyNames.until(cluster.operator().now().plus(JoinKeyNames.LONGEST));
        EntityName ahead = JoinKeyNames.until(cluster.operator().now().plus(Duration.ofDays(30)));
        for (EntityName name : List.of(longest, ahead)) {
            await(client.monCommand(ClusterCommand.of("auth add", "entity", name.toString())
                            .json()))
                    .orThrow();
        }
        simulation.runFor(Duration.ofSeconds(20));
        assertThat(cluster.leader().daemon().auth().entities())
                .containsKey(longest)
                .doesNotContainKey(ahead);
    }

    @Test
    void oneMachineGetsAWiderCodeThanItsFirst() {
        ServerSite site = new ServerSite(simulation, 1, 6, 1, CODE, 0, 1, 2, 3);
        site.readAll();
        site.add(4, 5);
        assertThat(site.change(new Layout(3, 2)).size()).isEqualTo(5);
        site.requireCompleteMappings();
    }

    @Test
    void aLayoutMustFitTheDisksAndHostsAndGivesTheIndexItsCopies() {
        ServerSite site = new ServerSite(simulation, 1, 9, 4, Layout.THREE_COPIES, 0, 1, 2);
        site.readAll();
        Layout wide = Layout.parse("4+3");
        assertThatThrownBy(() -> LayoutPlan.of(site.state(), wide))
                .hasMessageContainingAll("needs 7 disks", "these fit: copies=3");
        assertThatThrownBy(() -> LayoutPlan.of(site.state(), Layout.parse("copies=2")))
                .hasMessageContaining("fewer");
        site.add(4, 5, 6, 8);
        assertThatThrownBy(() -> LayoutPlan.of(site.state(), wide)).hasMessageContaining("3 with 3 disks each");
        site.add(3, 7);
        PgPool pool = site.change(wide);
        site.answerAsGateways();
        simulation.runFor(Duration.ofSeconds(30));
        assertThat(LayoutPlan.next(site.state())).as("the old pool has objects").contains(wide);
        IoCtx old = await(site.admin.ioCtx(GatewayPools.DATA));
        await(GatewayWorkload.names(old.async(), ObjectCursor.START, new ArrayList<>()))
                .forEach(name -> await(old.async().remove(Bytes.of(name))));
        site.awaitThat(() -> LayoutPlan.next(site.state()).isEmpty());
        site.settle();
        site.requireCompleteMappings();
        assertThat(site.cluster.osdMap().poolId(GatewayPools.DATA)).isNegative();
        assertThat(Layout.of(site.cluster.osdMap(), pool)).isEqualTo(wide);
        assertThat(site.pool(GatewayPools.INDEX).size()).isEqualTo(4);
        assertThat(site.pool(PoolPlan.RBD).size()).isEqualTo(3);
        assertThat(LayoutPlan.hasHad(site.state(), Layout.THREE_COPIES)).isTrue();

        site.change(CODE);
        site.answerAsGateways();
        site.awaitThat(() -> LayoutPlan.next(site.state()).isEmpty());
        site.settle();
        assertThat(site.pool(GatewayPools.INDEX).size())
                .as("a fourth host can leave")
                .isEqualTo(3);
    }

    @Test
    void theProfilesOfAnEarlierReleaseDoNotPreventALayout() {
        ServerSite site = new ServerSite(simulation, 1, 4, 1, Layout.THREE_COPIES, 0, 1, 2, 3);
        site.readAll();
        List<String> earlier = List.of("k=2", "m=2", "crush-failure-domain=osd");
        site.run(ClusterCommand.of("osd erasure-code-profile set", "name", "server-2-2", "profile", earlier));
        PgPool pool = site.change(CODE);
        assertThat(site.cluster.osdMap().erasureCodeProfiles().get(pool.erasureCodeProfile()))
                .containsEntry("plugin", "isa");
    }

    @Test
    void thePoolOfANewLayoutKeepsTheCompressionAndTheQuota() {
        ServerSite site = new ServerSite(simulation, 1, 4, 1, Layout.THREE_COPIES, 0, 1, 2, 3);
        site.readAll();
        String old = GatewayPools.DATA;
        site.run(ClusterCommand.of("osd pool set", "pool", old, "var", "compression_mode", "val", "force"));
        site.run(ClusterCommand.of("osd pool set", "pool", old, "var", "compression_required_ratio", "val", "0.5"));
        site.run(ClusterCommand.of("osd pool set-quota", "pool", old, "field", "max_bytes", "val", "1G"));
        PgPool pool = site.change(CODE);
        assertThat(pool.isErasure()).isTrue();
        assertThat(pool.options().value("compression_mode")).isEqualTo("force");
        assertThat(pool.options().value("compression_required_ratio")).isEqualTo(0.5);
        assertThat(pool.quotaMaxBytes()).isEqualTo(1L << 30);
        assertThat(pool.quotaMaxObjects()).isZero();
    }
}
