package io.spirula.osd.client;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.pg.OsdReplicaLeaseReply;
import io.spirula.common.message.pg.OsdReplicaLeaseRequest;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.backend.PgWriteReplicator;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.ObjectContextCache;
import io.spirula.osd.pgcore.OsdServices;
import io.spirula.osd.pgcore.PgListener;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgTasks;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The primary's side of reads from replicas: answers the requests of each {@link ReplicaLease}. */
public final class ReplicaLeaseGranter {
    /** The most requests that wait for their objects. Further ones are sent to the primary as ordinary reads. */
    private static final int WAITING_MAX = 64;

    private final PgMembership pg;
    private final ObjectContextCache contexts;
    private final PgTasks tasks;
    private final PgListener listener;
    private final OsdServices osd;
    private final PgWriteReplicator writes;

    /** Whether a scrub in this interval has found all replicas equal. */
    private boolean scrubbed;

    private int waiting;

    public ReplicaLeaseGranter(
            PgMembership pg,
            ObjectContextCache contexts,
            PgTasks tasks,
            PgListener listener,
            OsdServices osd,
            PgWriteReplicator writes) {
        this.pg = pg;
        this.contexts = contexts;
        this.tasks = tasks;
        this.listener = listener;
        this.osd = osd;
        this.writes = writes;
    }

    /** Notes that a scrub has found all replicas equal. */
    public void scrubbedClean() {
        scrubbed = true;
    }

    /** Handles the end of the interval. */
    public void reset() {
        scrubbed = false;
        waiting = 0;
    }

    /**
     * Answers a request of this interval.
     *
     * @throws MalformedInput if the object belongs to another PG
     */
    public void received(int from, OsdReplicaLeaseRequest request) {
        ObjectId object = request.object();
        PgShard replica = pg.members().others().stream()
                .filter(member -> member.osd() == from)
                .findAny()
                .orElse(null);
        if (object.equals(ObjectId.MIN) || replica == null || waiting >= WAITING_MAX || !isSettled(object)) {
            reply(from, replica, request, EVersion.MAX);
            return;
        }
        pg.requireOwn(object);
        ObjectContext context = contexts.load(object);
        waiting++;
        Runnable locked = tasks.inThisInterval(() -> {
            waiting--;
            boolean isSound = isSettled(object) && !context.isDamaged() && !context.isDisputed();
            if (isSound && request.damaged() && context.exists()) {
                listener.reportDamagedCopy(replica, object);
            }
            reply(from, replica, request, isSound ? context.summary().version() : EVersion.MAX);
            context.release();
        });
        if (context.acquire(true, false, locked)) {
            locked.run();
        }
    }

    /** Returns whether all OSDs have an object's last write. To wait for that would delay the writes that follow. */
    private boolean isSettled(ObjectId object) {
        PgLogEntry latest = pg.log().latest(object);
        return pg.isActive()
                && pg.members().missingAnywhere(object) == null
                && (latest == null || writes.isDurable(latest.version()));
    }

    /**
     * Returns whether a replica may serve. It cannot know by itself of copies that a scrub or a check has found bad.
     */
    private boolean mayGrant(PgShard replica) {
        return pg.isActive()
                && pg.members().info().stats().stats().get(Counter.SCRUB_ERRORS) == 0
                && pg.members().missingAt(replica).isEmpty();
    }

    private void reply(int to, @Nullable PgShard replica, OsdReplicaLeaseRequest request, EVersion version) {
        Duration lease = replica != null && mayGrant(replica) ? pg.members().shareLease() : Duration.ZERO;
        osd.sendToOsd(
                to,
                new OsdReplicaLeaseReply(
                        request.tid(), pg.epoch(), pg.id(), lease, writes.lastDurable(), version, scrubbed));
    }
}
