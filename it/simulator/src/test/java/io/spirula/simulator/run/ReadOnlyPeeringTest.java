package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.deployment.ServerDefaults;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpActing;
import io.spirula.common.types.PgId;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.AsyncRados;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.osd.peering.PeeringState;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows a write that reaches only two of three machines through read-only intervals. The pool has the code 4+2, and
 * its primary is on the first machine.
 */
@Tag(Tier.CI)
class ReadOnlyPeeringTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration UNTIL_PEERED = Duration.ofSeconds(30);
    private static final Bytes NAME = Bytes.of("object");
    private static final Bytes OLD = Bytes.of("several stripes ".repeat(4000));
    private static final Bytes NEW = Bytes.of("further stripes ".repeat(4000));

    private final Simulation simulation = new Simulation(1);
    private final SimCluster cluster = new SimCluster(simulation, 1, 6, 3, options());
    private final AsyncRados admin = connect("admin");
    private final AsyncIoCtx reader = createPool();
    private final SimHost writer = new SimHost(simulation, "writer");
    private final List<SimOsd> first = machine(0);
    private final List<SimOsd> second = machine(1);
    private final List<SimOsd> third = machine(2);

    private static SortedMap<String, String> options() {
        TreeMap<String, String> options = new TreeMap<>(ServerDefaults.VALUES);
        options.putAll(Map.of("osd_boot_stagger", "0", "mon_osd_reporter_subtree_level", "osd"));
        return options;
    }

    private <T> T await(CompletableFuture<T> future) {
        return simulation.await(future, PATIENCE);
    }

    private AsyncRados connect(String host) {
        return await(cluster.connect(new SimHost(simulation, host))).async();
    }

    private void command(String prefix, Object... arguments) {
        await(admin.monCommand(ClusterCommand.of(prefix, arguments).json())).orThrow();
    }

    private AsyncIoCtx createPool() {
        assertThat(simulation.runUntil(cluster::isClean, PATIENCE)).isTrue();
        command(
                "osd erasure-code-profile set",
                "name",
                "code",
                "profile",
                List.of("k=4", "m=2", "crush-failure-domain=osd"));
        command("osd pool create", "pool", "p", "pg_num", 1, "pool_type", "erasure", "erasure_code_profile", "code");
        command("osd pool set", "pool", "p", "var", "pg_autoscale_mode", "val", "off");
        AsyncIoCtx io = await(admin.ioCtx("p")).async();
        simulation.runFor(Duration.ofSeconds(10));
        return io;
    }

    private UpActing members() {
        OsdMap map = cluster.osdMap();
        return map.pgToUpActing(new PgId(map.poolId("p"), 0));
    }

    /** Returns the OSDs of two neighboring shards. */
    private List<SimOsd> machine(int number) {
        return members().up().subList(2 * number, 2 * number + 2).stream()
                .map(cluster.osds()::get)
                .toList();
    }

    private Bytes read() {
        return await(reader.read(NAME, 0, OLD.size()));
    }

    /** Switches the third machine off during a write, whose client never repeats it. */
    private void writeToTwoMachines() {
        AsyncIoCtx io = await(await(cluster.connect(writer)).async().ioCtx("p")).async();
        await(io.writeFull(NAME, OLD));
        third.forEach(osd -> osd.host().stall(Duration.ofSeconds(1)));
        var _ = io.writeFull(NAME, NEW);
        simulation.runFor(Duration.ofMillis(300));
        third.forEach(SimOsd::crash);
        writer.crash();
        simulation.runFor(UNTIL_PEERED);
        assertThat(second.getFirst().pgs())
                .singleElement()
                .matches(pg -> pg.lastUpdate().version() == 2);
    }

    /** Cuts the first machine off while it settles the write for a reader, and lets the others undo the write. */
    private void settleOnOneMachine(boolean reboots) {
        first.forEach(osd -> cluster.isolate(osd, true));
        CompletableFuture<Bytes> read = reader.read(NAME, 0, OLD.size());
        third.forEach(SimOsd::restart);
        assertThat(await(read)).isEqualTo(OLD);
        if (reboots) {
            second.forEach(SimOsd::crash);
            second.forEach(SimOsd::restart);
            simulation.runFor(UNTIL_PEERED);
        }
    }

    /** Cuts the primary off so that it activates a writable interval alone, and then switches its machine off. */
    private void activateOnlyOn(List<SimOsd> machine) {
        PlacementGroup[] primary = {null};
        assertThat(simulation.runUntil(
                        () -> {
                            primary[0] = machine.getFirst().pgs().stream()
                                    .findFirst()
                                    .orElse(null);
                            return primary[0] != null
                                    && primary[0].isPrimary()
                                    && primary[0].state() instanceof PeeringState.WaitUpThru
                                    && !primary[0].map().acting().contains(UpActing.NONE);
                        },
                        PATIENCE))
                .isTrue();
        cluster.isolate(machine.getFirst(), false);
        assertThat(simulation.runUntil(() -> primary[0].state() instanceof PeeringState.Activating, PATIENCE))
                .isTrue();
        simulation.runFor(Duration.ofMillis(300));
        machine.forEach(SimOsd::crash);
        cluster.network().heal();
        simulation.runFor(UNTIL_PEERED);
    }

    private void assertCleanWith(Bytes data) {
        assertThat(simulation.runUntil(() -> cluster.osdMap().numUpOsds() == 6 && cluster.isClean(), PATIENCE))
                .as(cluster::state)
                .isTrue();
        assertThat(read()).isEqualTo(data);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriteThatOnlySomeShardsHaveSettledIsUndone(boolean reboots) {
        writeToTwoMachines();
        settleOnOneMachine(reboots);
        cluster.network().heal();
        assertCleanWith(OLD);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theShardsThatHaveSettledItStillHelpAfterTheLossOfADisk(boolean reboots) {
        writeToTwoMachines();
        settleOnOneMachine(reboots);
        third.getLast().crash();
        cluster.network().heal();
        simulation.runFor(UNTIL_PEERED);
        assertThat(read()).isEqualTo(OLD);
    }

    @Test
    void anUnfinishedActivationKeepsNoWriteThatTheOthersHaveUndoneSince() {
        writeToTwoMachines();
        cluster.network()
                .isolate(
                        first.getFirst().host(),
                        second.stream().map(SimOsd::host).toList());
        var _ = reader.read(NAME, 0, OLD.size());
        simulation.runFor(Duration.ofMillis(300));
        first.forEach(SimOsd::crash);
        simulation.runFor(Duration.ofSeconds(2));
        cluster.network().heal();
        Stream.concat(first.stream(), third.stream()).forEach(SimOsd::restart);
        activateOnlyOn(first);
        assertThat(read()).isEqualTo(OLD);
        first.forEach(SimOsd::restart);
        assertCleanWith(OLD);
    }

    @Test
    void anUnfinishedActivationUndoesNoWriteThatAReaderHasSeenSince() {
        writeToTwoMachines();
        Stream.concat(first.stream(), second.stream())
                .forEach(osd -> command("osd primary-affinity", "id", osd.id(), "weight", 0.0));
        third.forEach(SimOsd::restart);
        activateOnlyOn(third);
        assertThat(read()).isEqualTo(NEW);
        third.forEach(SimOsd::restart);
        assertCleanWith(NEW);
    }
}
