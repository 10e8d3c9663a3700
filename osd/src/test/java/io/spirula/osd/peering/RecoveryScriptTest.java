package io.spirula.osd.peering;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.pg.PgState;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.recovery.AsyncReserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/**
 * Tests how a PG gets its reservations for recovery and backfill. Each test records a script whose lines contain an
 * event, the states of the primary and of osd.2 after it, and the PG's PG_STATE_* bits.
 */
class RecoveryScriptTest {
    /** Another PG, which holds the only reservation. */
    private static final ShardPgId OTHER = ShardPgId.replica(new PgId(1, 1));

    private static final Map<Long, String> BITS = new TreeMap<>(Map.of(
            PgState.RECOVERY_WAIT, "recovery_wait",
            PgState.RECOVERING, "recovering",
            PgState.BACKFILL_WAIT, "backfill_wait",
            PgState.BACKFILLING, "backfilling",
            PgState.BACKFILL_TOOFULL, "backfill_toofull",
            PgState.FORCED_RECOVERY, "forced_recovery",
            PgState.FORCED_BACKFILL, "forced_backfill",
            PgState.CLEAN, "clean"));

    private final PeeringSimulation world = new PeeringSimulation(7, 3, 3, 2);
    private final List<String> script = new ArrayList<>();

    private SimulatedOsd replica() {
        return world.osds.get(2);
    }

    private void write(int from, int to) {
        for (int i = from; i < to; i++) {
            world.settle();
            assertThat(world.write(i, false)).isTrue();
        }
        world.settle();
    }

    private static void occupy(AsyncReserver<ShardPgId> places, int priority) {
        places.request(OTHER, priority, () -> {}, () -> {});
    }

    private void note(String what) {
        List<String> bits = new ArrayList<>();
        long state = world.primary().pg().report().stateBits();
        BITS.forEach((bit, name) -> {
            if ((state & bit) != 0) {
                bits.add(name);
            }
        });
        script.add(what + ": " + last(world.primary()) + ", " + last(replica()) + ", " + String.join("+", bits));
    }

    private static String last(SimulatedOsd osd) {
        String name = osd.pg().state().cephName();
        return name.substring(name.lastIndexOf('/') + 1);
    }

    private void settled(String what) {
        world.settle();
        note(what);
    }

    private void until(String what, BooleanSupplier reached) {
        while (!reached.getAsBoolean()) {
            assertThat(world.step()).as(world::tail).isTrue();
        }
        note(what);
    }

    private boolean primaryIs(Class<?> state) {
        return state.isInstance(world.primary().pg().state());
    }

    private void assertScript(String expected) {
        assertThat(String.join("\n", script) + "\n").isEqualTo(expected);
        world.check();
    }

    @Test
    void recoveryWaitsForTheLocalReservationAndThenForTheRemoteOne() {
        write(0, 3);
        world.crash(2);
        world.settle();
        write(0, 4);
        occupy(world.primary().local, 255);
        world.restart(2);
        occupy(replica().remote, 255);
        settled("no reservation is free");
        world.primary().local.cancel(OTHER);
        settled("the primary's reservation is free");
        replica().remote.cancel(OTHER);
        until("the replica's reservation is free", () -> primaryIs(RecoveryState.Recovering.class));
        settled("some time later");
        assertThat(world.primary().local.held()).isEmpty();
        assertThat(replica().remote.held()).isEmpty();
        assertScript("""
                no reservation is free: WaitLocalRecoveryReserved, RepNotRecovering, recovery_wait
                the primary's reservation is free: WaitRemoteRecoveryReserved, RepWaitRecoveryReserved, recovery_wait
                the replica's reservation is free: Recovering, RepRecovering, recovering
                some time later: Clean, RepNotRecovering, clean
                """);
    }

    @Test
    void aPgWithAHigherPriorityPreemptsTheReservationAndAForcedOneTakesItBack() {
        write(0, 3);
        world.crash(2);
        world.settle();
        write(0, 6);
        world.restart(2);
        until("recovery begins", () -> primaryIs(RecoveryState.Recovering.class));
        occupy(replica().remote, 220);
        until(
                "the replica's reservation is preempted",
                () -> primaryIs(RecoveryState.WaitRemoteRecoveryReserved.class));
        settled("recovery waits");
        world.primary().handle(new RecoveryEvent.ForcePriority(false, true));
        note("an operator forces recovery");
        occupy(world.primary().local, 230);
        settled("another PG asks the primary");
        replica().remote.cancel(OTHER);
        settled("the other PG is done");
        assertScript("""
                recovery begins: Recovering, RepRecovering, recovering
                the replica's reservation is preempted: WaitRemoteRecoveryReserved, RepNotRecovering, recovery_wait
                recovery waits: WaitRemoteRecoveryReserved, RepWaitRecoveryReserved, recovery_wait
                an operator forces recovery: WaitRemoteRecoveryReserved, RepWaitRecoveryReserved, recovery_wait+forced_recovery
                another PG asks the primary: WaitRemoteRecoveryReserved, RepWaitRecoveryReserved, recovery_wait+forced_recovery
                the other PG is done: Clean, RepNotRecovering, clean
                """);
    }

    @Test
    void aReservationThatIsPreemptedBeforeTheReplicaHandlesTheGrantIsRequestedAgain() {
        write(0, 3);
        world.crash(2);
        world.settle();
        write(0, 6);
        world.restart(2);
        until("the primary asks", () -> replica().pg().state() instanceof ReplicaState.RepWaitRecoveryReserved);
        occupy(replica().remote, 255);
        settled("another PG preempts the reservation");
        replica().remote.cancel(OTHER);
        settled("the other PG is done");
        assertScript("""
                the primary asks: WaitRemoteRecoveryReserved, RepWaitRecoveryReserved, recovery_wait
                another PG preempts the reservation: WaitRemoteRecoveryReserved, RepWaitRecoveryReserved, recovery_wait
                the other PG is done: Clean, RepNotRecovering, clean
                """);
    }

    @Test
    void backfillTriesAgainLaterIfTheTargetIsTooFull() {
        write(0, 10);
        world.crash(2);
        world.settle();
        write(0, 40);
        replica().tooFull = true;
        world.restart(2);
        settled("the target is too full");
        List<Runnable> retries = List.copyOf(world.primary().retries);
        assertThat(retries).hasSize(1);
        replica().tooFull = false;
        retries.getFirst().run();
        until("the target has space", () -> primaryIs(RecoveryState.Backfilling.class));
        occupy(replica().remote, 254);
        until("the target's reservation is preempted", () -> primaryIs(RecoveryState.WaitRemoteBackfillReserved.class));
        replica().remote.cancel(OTHER);
        settled("the other PG is done");
        assertScript("""
                the target is too full: NotBackfilling, RepNotRecovering, backfill_toofull
                the target has space: Backfilling, RepRecovering, backfilling
                the target's reservation is preempted: WaitRemoteBackfillReserved, RepNotRecovering, backfill_wait
                the other PG is done: Clean, RepNotRecovering, clean
                """);
    }
}
