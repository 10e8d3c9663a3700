package io.spirula.osd.pg;

import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.Message;
import io.spirula.common.message.pg.BackfillReserve;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.peering.PeeringEffects;
import io.spirula.osd.peering.RecoveryEvent;
import io.spirula.osd.peering.ReserveMessage;
import io.spirula.osd.pgcore.OsdFullState;
import io.spirula.osd.pgcore.PgListener;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.recovery.AsyncReserver;
import io.spirula.osd.store.ObjectStore;

/**
 * A PG's reservations for recovery and backfill on this OSD, and the check that the disk has enough space for a
 * backfill.
 */
record PgReservations(PgMembership pg, PgTasks tasks, PgListener listener, OsdServicesForPg host) {
    void carryOut(PeeringEffects.ReservationRequest reservation) {
        ShardPgId id = pg.id();
        AsyncReserver<ShardPgId> local = host.recovery().local();
        AsyncReserver<ShardPgId> remote = host.recovery().remote();
        switch (reservation) {
            case PeeringEffects.ReservationRequest.RequestLocal r ->
                local.request(
                        id,
                        r.priority(),
                        later(new RecoveryEvent.LocalReserved()),
                        later(new RecoveryEvent.LocalPreempted()));
            case PeeringEffects.ReservationRequest.UpdateLocal r -> local.update(id, r.priority());
            case PeeringEffects.ReservationRequest.CancelLocal r -> local.cancel(id);
            case PeeringEffects.ReservationRequest.RequestRemote r -> {
                Runnable granted =
                        tasks.inThisInterval(() -> listener.handle(new RecoveryEvent.RemoteReserved(isTooFull())));
                remote.request(id, r.priority(), granted, later(new RecoveryEvent.RemotePreempted()));
            }
            case PeeringEffects.ReservationRequest.CancelRemote r -> {
                remote.cancel(id);
                host.recovery().expect(id, 0);
            }
            case PeeringEffects.ReservationRequest.ScheduleRetry r ->
                tasks.later(host.recovery().settings().retry(r.backfill()), () -> listener.handle(r.event()));
        }
    }

    private Runnable later(RecoveryEvent event) {
        return tasks.inThisInterval(() -> listener.handle(event));
    }

    /** Releases all reservations of a PG that leaves this OSD. */
    void removed() {
        carryOut(new PeeringEffects.ReservationRequest.CancelLocal());
        carryOut(new PeeringEffects.ReservationRequest.CancelRemote());
    }

    private boolean isTooFull() {
        return host.fullness().compareTo(OsdFullState.BACKFILLFULL) >= 0;
    }

    /**
     * Returns whether a requested backfill, together with the other backfills in flight, would fill the disk above the
     * backfillfull ratio. Ceph: OSDService::tentative_backfill_full.
     */
    boolean isTooFullFor(Message message) {
        if (!(message instanceof BackfillReserve r) || ReserveMessage.kindOf(r) != ReserveMessage.Kind.REQUEST) {
            return false;
        }
        // The request counts the bytes of whole objects, of which a shard gets only its part.
        PgPool pool = pg.pool();
        int parts = pool == null ? 1 : host.map().dataShards(pool);
        host.recovery().expect(pg.id(), Math.max(0, r.primaryBytes() - r.shardBytes()) / parts);
        ObjectStore.DiskSpaceUsage usage = host.store().usage();
        double used = (double) usage.totalBytes()
                - usage.availableBytes()
                + host.recovery().expectedBytes();
        boolean tooFull = isTooFull() || used > host.map().backfillfullRatio() * (double) usage.totalBytes();
        if (tooFull) {
            host.recovery().expect(pg.id(), 0);
        }
        return tooFull;
    }
}
