package io.spirula.osd.peering;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.ObjectId;
import io.spirula.it.support.Tier;
import io.spirula.osd.store.Transaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PeeringTest {
    private static PeeringSimulation started(int osds, int size, int minSize) {
        PeeringSimulation world = new PeeringSimulation(1, osds, size, minSize);
        world.settle();
        return world;
    }

    private static void writeAll(PeeringSimulation world, int from, int to) {
        for (int i = from; i < to; i++) {
            int object = i;
            assertThat(world.write(object, false))
                    .as(() -> "write of " + object + " taken; " + world.tail())
                    .isTrue();
            world.settle();
        }
    }

    private static void assertCleanAndRight(PeeringSimulation world) {
        assertThat(world.primary().isClean()).as(world::tail).isTrue();
        assertThat(world.primary().pg().report().stateBits()).as(world::tail).isEqualTo(PgState.ACTIVE | PgState.CLEAN);
        world.check();
    }

    @Test
    void aNewPgBecomesActiveAndClean() {
        PeeringSimulation world = started(3, 3, 2);
        assertCleanAndRight(world);
        assertThat(world.primary().pg().transitions())
                .extracting(PgPeering.PastStateTransition::to)
                .containsExactly(
                        "Reset",
                        "Started/Primary/Peering/GetInfo",
                        "Started/Primary/Active/Activating",
                        "Started/Primary/Active/Clean");
    }

    @Test
    void aNewPrimaryWaitsForTheLeaseOfOneThatWasUpButSilentWhenPeeringBegan() {
        PeeringSimulation world = started(4, 3, 2);
        writeAll(world, 0, 1);
        world.cutOff(0);
        world.publish(world.map().withOrder(List.of(1, 2, 3, 0)));
        world.settle();
        world.publish(world.map().withUp(0, false));
        world.settle();
        assertThat(world.osds.getFirst().pg().isReadable())
                .as("the old primary's lease lasts")
                .isTrue();
        assertThat(world.primary().pg().report().stateBits() & PgState.ACTIVE).isNotZero();
        assertThat(world.primary().pg().isReadable()).isFalse();
    }

    @Test
    void aStrayThatWasAskedForUnfoundObjectsDoesNotShortenTheWaitForALease() {
        PeeringSimulation world = started(4, 3, 1);
        List.of(0, 1, 3).forEach(world::crash);
        world.settle();
        writeAll(world, 0, 1);
        world.recovers = false;
        List.of(0, 1, 3).forEach(world::restart);
        world.settle();
        world.crash(2);
        world.publish(world.map().withOrder(List.of(0, 1, 3, 2)));
        world.settle();
        world.restart(2);
        world.settle();
        world.cutOff(0);
        world.publish(world.map().withUp(0, false));
        world.settle();
        assertThat(world.primary().pg().report().stateBits() & PgState.ACTIVE).isNotZero();
        assertThat(world.primary().pg().isReadable()).isFalse();
        assertThat(world.primary().pg().formerLeaseRemaining()).isEqualTo(PeeringSimulation.LEASE);
    }

    @Test
    void writesReachAllReplicas() {
        PeeringSimulation world = started(3, 3, 2);
        writeAll(world, 0, 5);
        assertThat(world.acknowledged).isEqualTo(5);
        assertCleanAndRight(world);
    }

    @Test
    void aReplicaThatIsBehindCatchesUpFromTheLog() {
        PeeringSimulation world = started(3, 3, 2);
        writeAll(world, 0, 3);
        world.crash(2);
        world.settle();
        assertThat(world.primary().pg().report().stateBits())
                .isEqualTo(PgState.ACTIVE | PgState.UNDERSIZED); // its statistics count no objects
        writeAll(world, 2, 6);
        world.restart(2);
        world.settle();
        assertCleanAndRight(world);
        assertThat(world.acknowledged).isEqualTo(7);
    }

    @Test
    void aReplicaThatIsFurtherBehindThanTheLogIsBackfilled() {
        PeeringSimulation world = started(3, 3, 2);
        writeAll(world, 0, 10);
        world.crash(2);
        world.settle();
        writeAll(world, 5, 40);
        assertThat(world.write(7, true)).isTrue();
        world.settle();
        writeAll(world, 8, 30);
        world.restart(2);
        world.settle();
        assertCleanAndRight(world);
    }

    @Test
    void aNewPrimaryTakesOver() {
        PeeringSimulation world = started(3, 3, 2);
        writeAll(world, 0, 3);
        world.crash(0);
        world.settle();
        assertThat(world.map().actingPrimary()).isEqualTo(1);
        writeAll(world, 0, 5);
        world.restart(0);
        world.settle();
        assertCleanAndRight(world);
    }

    @Test
    void fewerThanMinSizeServeNobody() {
        PeeringSimulation world = started(3, 3, 2);
        writeAll(world, 0, 3);
        world.crash(1);
        world.crash(2);
        world.settle();
        assertThat(world.write(1, false)).isFalse();
        assertThat(world.primary().pg().report().stateBits() & PgState.ACTIVE).isZero();
        assertThat(world.primary().pg().report().stateBits()).isEqualTo(PgState.PEERED | PgState.UNDERSIZED);
        assertThat(world.primary().pg().report().stats(Instant.MAX).availNoMissing())
                .containsExactly(world.primary().pg().members().self());
        world.restart(1);
        world.settle();
        writeAll(world, 1, 2);
        world.restart(2);
        world.settle();
        assertCleanAndRight(world);
    }

    @Test
    void aPgThatWasNeverActiveIsInactiveSinceItWasMade() {
        PeeringSimulation world = new PeeringSimulation(1, 3, 3, 2);
        PgStats.StateTimestamps stamps = world.primary()
                .pg()
                .report()
                .stats(SimulatedOsd.GROUP_MADE.plusSeconds(100))
                .stamps();
        assertThat(stamps.active()).isEqualTo(SimulatedOsd.GROUP_MADE);
        assertThat(stamps.clean()).isEqualTo(SimulatedOsd.GROUP_MADE);
        assertThat(stamps.becameActive()).isEqualTo(Instant.EPOCH);
    }

    @Test
    void allCrashWithWritesInFlightAndAgreeAfterwards() {
        for (int seed = 0; seed < 50; seed++) {
            PeeringSimulation world = new PeeringSimulation(seed, 3, 3, 2);
            world.settle();
            writeAll(world, 0, 3);
            for (int i = 0; i < 4; i++) {
                world.write(i, false);
            }
            for (int i = world.random.nextInt(12); i > 0; i--) {
                world.step();
            }
            for (int osd = 0; osd < 3; osd++) {
                world.crash(osd);
            }
            List<Integer> order = new ArrayList<>(List.of(0, 1, 2));
            Collections.shuffle(order, world.random);
            order.forEach(world::restart);
            world.settle();
            assertCleanAndRight(world);
        }
    }

    @Test
    void aPgIsDownWhileTheOnlyOsdThatMayHaveWritesIsDown() {
        PeeringSimulation world = started(3, 3, 1);
        writeAll(world, 0, 2);
        world.crash(1);
        world.crash(2);
        world.settle();
        writeAll(world, 0, 2); // only osd.0 has these
        world.crash(0);
        world.restart(1);
        world.restart(2);
        world.settle();
        assertThat(world.primary().pg().state()).isInstanceOf(PeeringState.Down.class);
        assertThat(world.primary().pg().report().stateBits() & PgState.DOWN).isNotZero();
        world.restart(0);
        world.settle();
        assertCleanAndRight(world);
    }

    @Test
    void anEmptyNewcomerIsBackfilledWhileOthersActForIt() {
        PeeringSimulation world = started(4, 3, 2);
        writeAll(world, 0, 30);
        world.publish(world.map().withOrder(List.of(3, 1, 2, 0)));
        world.settle();
        assertThat(world.map().acting()).as(world::tail).isEqualTo(List.of(3, 1, 2));
        assertCleanAndRight(world);
    }

    @Test
    void aStrayThatLacksAnObjectHoldsUpNobody() {
        PeeringSimulation world = started(4, 3, 2);
        writeAll(world, 0, 1);
        ObjectId object = PeeringSimulation.objectId(0);
        PgPeeringView members = world.primary().pg().members();
        Transaction transaction = new Transaction();
        members.forceMissing(PeeringSimulation.shard(3), object, members.info().lastUpdate(), transaction);
        assertThat(members.participants()).doesNotContain(PeeringSimulation.shard(3));
        assertThat(members.isDegraded(object)).isFalse();
        members.forceMissing(PeeringSimulation.shard(2), object, members.info().lastUpdate(), transaction);
        assertThat(members.isDegraded(object)).isTrue();
    }

    @Test
    @Tag(Tier.CI)
    void nothingAcknowledgedIsEverLost() {
        long first = Long.getLong("peering.seed", 0);
        int count = Integer.getInteger("peering.seeds", 60);
        for (long seed = first; seed < first + count; seed++) {
            try {
                RandomPeeringScenario.live(seed);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(
                        "seed " + seed
                                + " failed; replay with ./run-tests PeeringTest#nothingAcknowledgedIsEverLost"
                                + " -Dpeering.seed="
                                + seed + " -Dpeering.seeds=1",
                        e);
            }
        }
    }
}
