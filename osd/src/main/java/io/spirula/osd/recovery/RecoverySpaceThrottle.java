package io.spirula.osd.recovery;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.maps.OsdState;
import io.spirula.common.message.pg.OsdPgPush;
import io.spirula.common.pg.PushOp;
import io.spirula.osd.peering.RecoveryEvent;
import io.spirula.osd.pgcore.FreeSpaceLedger;
import io.spirula.osd.pgcore.OsdServices;
import io.spirula.osd.pgcore.PgListener;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.pgcore.SpaceRequirement;
import io.spirula.osd.store.ObjectStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Holds back recovered data for which this OSD has no space, in the order of its arrival. Senders have a limited number
 * of chunks in flight, which bounds the queue.
 */
final class RecoverySpaceThrottle {
    private static final Duration RETRY = Duration.ofMillis(250);

    private record WaitingPush(SpaceRequirement need, Runnable store) {}

    private final PgMembership pg;
    private final PgTasks tasks;
    private final PgListener listener;
    private final OsdServices osd;
    private final ArrayDeque<WaitingPush> waiting = new ArrayDeque<>(0);

    RecoverySpaceThrottle(PgMembership pg, PgTasks tasks, PgListener listener, OsdServices osd) {
        this.pg = pg;
        this.tasks = tasks;
        this.listener = listener;
        this.osd = osd;
    }

    void reset() {
        waiting.clear();
    }

    /**
     * Returns whether the OSD map marks any of the PG's OSDs as full. Then only objects that clients wait for are
     * recovered.
     */
    boolean isAnyMemberFull() {
        return isFull(pg.self().osd()) || pg.members().others().stream().anyMatch(other -> isFull(other.osd()));
    }

    private boolean isFull(int id) {
        return osd.map().osd(id).has(OsdState.FULL);
    }

    /**
     * Runs {@code store} once this OSD has enough free space for the pushed data, which is usually within this call.
     */
    void whenFree(OsdPgPush message, Runnable store) {
        whenFree(message.pushes(), store);
    }

    void whenFree(PushOp push, Runnable store) {
        whenFree(List.of(push), store);
    }

    private static SpaceRequirement need(PushOp push) {
        long metadata = ObjectStore.weight(push.omapEntries()) + ObjectStore.weight(push.attributes());
        return new SpaceRequirement(push.data().size() + metadata, metadata, 0);
    }

    private static SpaceRequirement need(List<PushOp> pushes) {
        return pushes.stream().map(RecoverySpaceThrottle::need).reduce(SpaceRequirement.NONE, SpaceRequirement::plus);
    }

    /**
     * Reserves local space for pushes. Returns the callback that releases it, once the store accounts for the data
     * itself.
     */
    Runnable claim(List<PushOp> pushes) {
        return osd.space().claimHere(need(pushes));
    }

    private void whenFree(List<PushOp> pushes, Runnable store) {
        SpaceRequirement need = need(pushes);
        if (waiting.isEmpty() && fits(need)) {
            store.run();
            return;
        }
        pushes.forEach(push -> PooledBuffer.keep(push.data()));
        waiting.add(new WaitingPush(need, store));
        if (waiting.size() == 1) {
            tasks.later(RETRY, this::retry);
        }
    }

    private boolean fits(SpaceRequirement need) {
        return osd.space().fitsHere(need, FreeSpaceLedger.FillLimit.HALF_OF_THE_REST);
    }

    private void retry() {
        while (!waiting.isEmpty() && fits(waiting.getFirst().need)) {
            try {
                waiting.removeFirst().store.run();
            } catch (MalformedInput e) {
                pg.logError("dropping a malformed push: " + e.getMessage());
            }
        }
        if (!waiting.isEmpty()) {
            tasks.later(RETRY, this::retry);
            if (!osd.space().hasClaims()) { // On a small disk, a chunk may not fit although the OSD is not full.
                listener.handle(new RecoveryEvent.TooFull());
            }
        }
    }
}
