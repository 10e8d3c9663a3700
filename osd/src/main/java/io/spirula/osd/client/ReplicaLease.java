package io.spirula.osd.client;

import io.spirula.common.env.Reactor;
import io.spirula.common.message.pg.OsdReplicaLeaseReply;
import io.spirula.common.message.pg.OsdReplicaLeaseRequest;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.store.LruMap;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgTasks;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Decides, in one interval, whether a replica's copy of an object is current. The replica knows that by itself if it
 * holds a read lease, all OSDs have committed the object's last write, and its disk cannot have lost that write.
 * Otherwise it asks the primary for the object's version, and gets a lease with the answer.
 *
 * <p>After a restart, only an entry in the PG log or a clean scrub shows that the disk has not lost the write. The
 * primary renews no lease while the PG has scrub errors, or the replica misses objects.
 */
final class ReplicaLease {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

    /** The time without a read after which the lease is no longer renewed. */
    private static final Duration IDLE = Duration.ofMinutes(5);

    private static final int CONFIRMED_MAX = 256;

    private record Request(long sentNanos, Reactor.Timer timeout, Consumer<Optional<EVersion>> answer) {}

    private final PgMembership pg;
    private final PgTasks tasks;
    private final Reactor reactor;
    private final Map<Long, Request> requests = new HashMap<>();

    /** The versions that the primary has confirmed. They matter for objects of which the PG log has no entry. */
    private final Map<ObjectId, EVersion> confirmed = new LruMap<>(CONFIRMED_MAX);

    private EVersion committed = EVersion.ZERO;
    private long untilNanos;
    private long usedNanos;
    private long lastTid;

    private boolean isRenewalScheduled;

    ReplicaLease(PgMembership pg, PgTasks tasks, Reactor reactor) {
        this.pg = pg;
        this.tasks = tasks;
        this.reactor = reactor;
        untilNanos = now();
    }

    /**
     * Tells {@code done} whether a version was the object's current one at some moment since this call.
     *
     * @param stored zero if this replica lacks the object
     */
    void check(ObjectId object, EVersion stored, Consumer<Boolean> done) {
        usedNanos = now();
        if (untilNanos - usedNanos > 0 && isKnownCurrent(object, stored)) {
            done.accept(true);
            return;
        }
        ask(object, current -> {
            boolean isCurrent = current.equals(Optional.of(stored));
            if (isCurrent && pg.members().mayHaveStaleCopies()) {
                confirmed.put(object, stored);
            }
            done.accept(isCurrent);
        });
    }

    private boolean isKnownCurrent(ObjectId object, EVersion stored) {
        PgLogEntry latest = pg.log().latest(object);
        if (latest == null) {
            return !pg.members().mayHaveStaleCopies() || stored.equals(confirmed.get(object));
        }
        return latest.version().compareTo(committed) <= 0
                && stored.equals(latest.isDelete() ? EVersion.ZERO : latest.version());
    }

    private void ask(ObjectId object, Consumer<Optional<EVersion>> answer) {
        long tid = ++lastTid;
        Reactor.Timer timeout = reactor.schedule(REPLY_TIMEOUT, () -> {
            requests.remove(tid);
            answer.accept(Optional.empty());
        });
        requests.put(tid, new Request(now(), timeout, answer));
        pg.send(pg.map().primary(), new OsdReplicaLeaseRequest(tid, pg.epoch(), pg.id(), object, false));
    }

    /** Asks the primary to replace this replica's damaged copy of an object. */
    void reportDamaged(ObjectId object) {
        pg.send(pg.map().primary(), new OsdReplicaLeaseRequest(++lastTid, pg.epoch(), pg.id(), object, true));
    }

    void received(OsdReplicaLeaseReply reply) {
        Request request = requests.remove(reply.tid());
        if (request == null) {
            return;
        }
        request.timeout.cancel();
        if (reply.lease().isZero()) {
            untilNanos = now();
            request.answer.accept(Optional.empty());
            return;
        }
        untilNanos = request.sentNanos + reply.lease().toNanos();
        committed = reply.committed();
        if (reply.scrubbed()) {
            pg.members().copiesCompared();
        }
        renewAfter(reply.lease().dividedBy(2).plusSeconds(1));
        request.answer.accept(Optional.of(reply.version()));
    }

    private void renewAfter(Duration delay) {
        if (!isRenewalScheduled && now() - usedNanos < IDLE.toNanos()) {
            isRenewalScheduled = true;
            tasks.later(delay, () -> {
                isRenewalScheduled = false;
                ask(ObjectId.MIN, _ -> {});
            });
        }
    }

    private long now() {
        return tasks.clock().nanoTime();
    }
}
