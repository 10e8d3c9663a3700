package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.deployment.S3Pools;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpActing;
import io.spirula.crush.CrushMap;
import io.spirula.it.support.Tier;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.DiskSize;
import io.spirula.mgr.plan.FaultTolerance;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.Layout;
import io.spirula.mgr.plan.LayoutChoice;
import io.spirula.mgr.plan.MediaPlan;
import io.spirula.mgr.plan.MonitorPlan;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the plans for SSDs beside hard disks, and for disks that change their size, under checked clients. */
@Tag(Tier.CI)
class MixedMediaTest {
    private static final Layout CODE = new Layout(2, 2);

    private final Simulation simulation = new Simulation(1);

    /** Returns a cluster whose first OSDs are hard disks. The others have yet to start. */
    private ServerSite withHardDisks(int hardDisks, int further, int hosts, Layout layout) {
        int[] first = IntStream.range(0, hardDisks).toArray();
        ServerSite site = new ServerSite(simulation, 1, hardDisks + further, hosts, layout, first);
        IntStream.of(first)
                .forEach(osd -> MediaPlan.reclassify(site.state(), osd, "hdd").forEach(site::run));
        return site;
    }

    private void addSsds(ServerSite site, double tebibytes, int... osds) {
        for (int osd : osds) {
            site.cluster.osds().get(osd).configure(Map.of("osd_crush_initial_weight", Double.toString(tebibytes)));
        }
        site.add(osds);
        settle(site);
    }

    private void settle(ServerSite site) {
        simulation.runFor(Duration.ofSeconds(30));
        site.settle();
    }

    private static List<List<Integer>> members(ServerSite site, String pool) {
        OsdMap map = site.cluster.osdMap();
        return map.poolToUpActing(map.poolId(pool)).stream()
                .map(UpActing::acting)
                .toList();
    }

    @Test
    void anSsdTakesTheIndexAndMovesNoData() {
        ServerSite site = withHardDisks(9, 3, 3, new Layout(4, 2));
        var data = members(site, S3Pools.DATA);
        long usable = FaultTolerance.usableBytes(site.state(), S3Pools.DATA);
        FaultTolerance ofHosts = FaultTolerance.ofHosts(site.state());

        addSsds(site, 0.1, 9);
        assertThat(members(site, S3Pools.INDEX))
                .allSatisfy(
                        pg -> assertThat(pg).startsWith(9).map(osd -> osd % 3).containsExactlyInAnyOrder(0, 1, 2));
        assertThat(MediaPlan.describe(site.state()).orElseThrow()).contains("9 hard disks", "1 of 3 copies on the SSD");

        addSsds(site, 0.1, 10, 11);
        assertThat(members(site, S3Pools.INDEX)).allSatisfy(pg -> assertThat(pg).containsExactlyInAnyOrder(9, 10, 11));
        assertThat(members(site, S3Pools.INDEX)).map(List::getFirst).contains(9, 10, 11);
        assertThat(members(site, S3Pools.DATA)).isEqualTo(data);
        assertThat(FaultTolerance.usableBytes(site.state(), S3Pools.DATA)).isEqualTo(usable);
        assertThat(FaultTolerance.ofHosts(site.state())).isEqualTo(ofHosts);
        assertThat(MonitorPlan.of(site.withPlannedMonitors(0, 1, 2, 3, 4)).wanted())
                .hasSize(5)
                .containsAll(site.state().disks().stream()
                        .skip(9)
                        .map(KnownDisk::monitor)
                        .toList());

        for (int lost : List.of(9, 10)) {
            site.cluster.osds().get(lost).crash();
        }
        site.run(ClusterCommand.of("osd out", "ids", List.of("9", "10")));
        settle(site);
        assertThat(members(site, S3Pools.INDEX))
                .allSatisfy(
                        pg -> assertThat(pg).startsWith(11).map(osd -> osd % 3).containsExactlyInAnyOrder(0, 1, 2));
        site.readAll();
    }

    @Test
    void aFullSsdSpillsOverAndTheBalancerLeavesItAlone() {
        ServerSite site = withHardDisks(4, 1, 1, CODE);
        site.run(ClusterCommand.of(
                "config set", "who", "global", "name", "mgr/balancer/upmap_max_deviation", "value", "0"));
        site.run(ClusterCommand.of("balancer on"));
        addSsds(site, 0.1, 4);
        simulation.runFor(Duration.ofMinutes(3));
        assertThat(members(site, S3Pools.INDEX)).allMatch(pg -> pg.getFirst() == 4);
        assertThat(members(site, S3Pools.DATA)).noneMatch(pg -> pg.contains(4));
        int epoch = site.cluster.osdMap().epoch();
        simulation.runFor(Duration.ofMinutes(3));
        assertThat(site.cluster.osdMap().epoch()).isEqualTo(epoch);

        site.readAll();
        SimOsd ssd = site.cluster.osds().get(4);
        ssd.resizeDisk((ssd.usage().totalBytes() - ssd.usage().availableBytes()) * 10 / 8);
        settle(site);
        assertThat(members(site, S3Pools.INDEX)).anyMatch(pg -> pg.contains(4)).allMatch(pg -> pg.size() == 3);
        assertThat(ssd.usage().availableBytes())
                .isGreaterThanOrEqualTo(ssd.usage().totalBytes() / 4);

        ssd.resizeDisk(SimOsd.DISK_BYTES);
        settle(site);
        assertThat(members(site, S3Pools.INDEX)).allMatch(pg -> pg.getFirst() == 4);
        site.readAll();
    }

    @Test
    void aSecondMachineWithOnlySsdsGetsACopyOfEverything() {
        ServerSite site = new ServerSite(simulation, 1, 8, 2, Layout.THREE_COPIES, 0, 2, 4);
        Stream.of(0, 2, 4)
                .forEach(osd -> MediaPlan.reclassify(site.state(), osd, "hdd").forEach(site::run));
        addSsds(site, 0.1, 6);
        addSsds(site, 0.5, 1, 3, 5);
        assertThat(members(site, S3Pools.INDEX)).allMatch(pg -> pg.stream().anyMatch(osd -> osd % 2 == 0));
        simulation.runFor(Duration.ofMinutes(11));
        settle(site);
        for (String pool : List.of(S3Pools.INDEX, S3Pools.DATA)) {
            assertThat(members(site, pool))
                    .allSatisfy(pg -> assertThat(pg).map(osd -> osd % 2).contains(0, 1));
        }
        site.readAll();
    }

    @Test
    void aPrimaryAffinityCausesNoEndlessChanges() {
        ServerSite site = withHardDisks(4, 1, 1, CODE);
        addSsds(site, 0.1, 4);
        site.run(ClusterCommand.of("osd primary-affinity", "id", 4, "weight", 0.0));
        settle(site);
        int epoch = site.cluster.osdMap().epoch();
        simulation.runFor(Duration.ofMinutes(1));
        assertThat(site.cluster.osdMap().epoch()).isEqualTo(epoch);
    }

    @Test
    void aFurtherLayoutLiesOnTheHardDisks() {
        ServerSite site = withHardDisks(6, 1, 1, CODE);
        addSsds(site, 0.1, 6);
        assertThat(LayoutChoice.of(site.state()).layout()).isEqualTo(new Layout(3, 2));
        site.readAll();
        site.change(new Layout(3, 2));
        assertThat(members(site, S3Pools.DATA + ".3-2")).noneMatch(pg -> pg.contains(6));
    }

    @Test
    void aRuleOfTheOperatorKeepsItsMeaning() {
        ServerSite site = withHardDisks(4, 1, 1, CODE);

        site.run(ClusterCommand.of(
                "osd crush rule create-replicated", "name", "racks", "root", "default", "type", "rack"));
        addSsds(site, 0.1, 4);
        CrushMap crush = site.cluster.osdMap().crushMap();
        assertThat(crush.takes(crush.ruleId("racks"))).containsExactly(crush.itemId("default"));
        assertThat(members(site, S3Pools.DATA)).noneMatch(pg -> pg.contains(4));
        assertThat(members(site, S3Pools.INDEX)).allMatch(pg -> pg.getFirst() == 4);
        site.readAll();
    }

    @Test
    void aLayoutThatNeedsTheSsdKeepsIt() {
        ServerSite site = withHardDisks(4, 0, 1, CODE);
        MediaPlan.reclassify(site.state(), 3, "ssd").forEach(site::run);
        settle(site);
        assertThat(MediaPlan.describe(site.state()).orElseThrow()).contains("too few");
        site.requireCompleteMappings();
    }

    @Test
    void ssdsThatOutgrowTheHardDisksGetDataAgain() {
        ServerSite site = withHardDisks(4, 2, 1, CODE);
        addSsds(site, 0.1, 4);
        addSsds(site, 10, 5);
        simulation.runFor(Duration.ofMinutes(11));
        settle(site);
        site.run(ClusterCommand.of("osd pool create", "pool", "later", "pg_num", 8));
        assertThat(members(site, "later")).anyMatch(pg -> pg.contains(5));
        assertThat(members(site, S3Pools.DATA)).anyMatch(pg -> pg.contains(5));
        assertThat(site.cluster.osdMap().pgUpmap()).isEmpty();
        site.requireCompleteMappings();
        site.readAll();
    }

    @Test
    void aWeightFollowsTheSizeUnlessTheOperatorHasSetIt() {
        ServerSite site = withHardDisks(4, 0, 1, CODE);
        site.setTebibytes(1, 0.25);
        for (long bytes : List.of(SimOsd.DISK_BYTES, 3 * SimOsd.DISK_BYTES, 2 * SimOsd.DISK_BYTES)) {
            for (int osd : List.of(0, 1)) {
                site.cluster.osds().get(osd).resizeDisk(bytes);
                new DiskSize(osd, site.cluster.osdMap().osd(osd).uuid(), bytes)
                        .report(site.state())
                        .ifPresent(site::run);
            }
            settle(site);
            assertThat(site.weightOf(0)).isEqualTo(bytes >> 24);
            assertThat(site.weightOf(1)).isEqualTo(0x4000);
        }
        site.readAll();
    }
}
