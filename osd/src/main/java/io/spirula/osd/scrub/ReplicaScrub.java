package io.spirula.osd.scrub;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.pg.OsdRepScrub;
import io.spirula.common.message.pg.OsdRepScrubMap;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.scrub.ScrubMap;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import java.util.concurrent.Executor;

/**
 * A replica's part in the scrub of a PG: holds a reservation for the primary, and builds the scrub maps that it
 * requests, one range at a time. Source: osd/pg_scrubber.cc, replica_scrub.
 */
final class ReplicaScrub {
    /** The replica's states. Ceph's names: osd/scrub_machine.h. */
    private sealed interface State {
        record NotActive() implements State {}

        /** Waits until this replica has all writes up to the version that the primary has requested. */
        record ReplicaWaitUpdates(OsdRepScrub wanted) implements State {}

        record ActiveReplica(ScrubMapBuilder builder) implements State {}
    }

    private final PgMembership pg;
    private final PgStorage storage;
    private final OsdScrubResources scrubs;
    private final Executor opQueue;
    private State state = new State.NotActive();
    private boolean reserved;

    ReplicaScrub(PgMembership pg, PgStorage storage, OsdScrubResources scrubs, Executor opQueue) {
        this.pg = pg;
        this.storage = storage;
        this.scrubs = scrubs;
        this.opQueue = opQueue;
    }

    /** Takes a scrub reservation on this replica for the primary. Returns false if none is left. */
    boolean reserve() {
        if (!reserved) {
            reserved = scrubs.reserve(OsdScrubResources.Role.REPLICA);
        }
        return reserved;
    }

    /** Releases the reservation when the scrub or the interval has ended. */
    void release() {
        cancel();
        if (reserved) {
            reserved = false;
            scrubs.release(OsdScrubResources.Role.REPLICA);
        }
    }

    /**
     * Builds the scrub map that the primary requests, once this replica has the requested version. An earlier request
     * is cancelled.
     */
    void build(OsdRepScrub wanted) {
        if (!pg.isPrimary()) {
            cancel();
            state = new State.ReplicaWaitUpdates(wanted);
            updated();
        }
    }

    private void cancel() {
        if (state instanceof State.ActiveReplica s) {
            s.builder.cancel();
        }
        state = new State.NotActive();
    }

    /** Starts building the requested scrub map if this replica's last_update has reached the requested version. */
    void updated() {
        if (state instanceof State.ReplicaWaitUpdates(OsdRepScrub wanted)
                && pg.lastUpdate().compareTo(wanted.scrubTo()) >= 0) {
            ScrubRange range = new ScrubRange(wanted.start(), wanted.end());
            ScrubMapBuilder.Limits limits = scrubs.settings().reading();
            state = new State.ActiveReplica(
                    new ScrubMapBuilder(pg, storage, range, wanted.deep(), limits, opQueue, map -> send(wanted, map))
                            .start());
        }
    }

    private void send(OsdRepScrub wanted, ScrubMap map) {
        state = new State.NotActive();
        PgShard primary = pg.map().primary();
        Bytes encoded = ScrubMap.CODEC.toBytes(map);
        pg.send(primary, new OsdRepScrubMap(pg.id().at(primary.shard()), wanted.minEpoch(), pg.self(), false, encoded));
    }
}
