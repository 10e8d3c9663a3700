package io.spirula.osd.backend;

import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.message.pg.OsdRepOpReply;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pgcore.PgListener;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pglog.EcPartialWrites;
import io.spirula.osd.store.Transaction;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;

/**
 * The primary's writes in flight. A write completes, in order, once this OSD and all replicas or shards that it
 * involves have committed it. Ceph: the repop queue of PrimaryLogPG.
 */
final class InFlightWriteQueue {
    /** The tid of a sub-op that carries only log entries, and whose reply no write waits for. */
    static final long NO_WRITE = 0;

    /**
     * The replicas or shards to which the primary sends writes in one peering interval, and the last_complete_ondisk
     * that each has reported.
     */
    private record ReplicaCommitProgress(int intervalStart, List<PgShard> others, EVersion[] lastCompleteOndisk) {
        static final ReplicaCommitProgress NONE = new ReplicaCommitProgress(0, List.of(), new EVersion[0]);
    }

    private static final class Write {
        private final long tid;
        private final EVersion version;
        private final Collection<ObjectId> objects;
        private final Runnable durable;
        private final BitSet awaited; // one bit for each other member
        private boolean local;

        Write(long tid, PgWrite write, BitSet awaited, Runnable durable) {
            this.tid = tid;
            version = write.newest().version();
            objects = write.objects();
            this.awaited = awaited;
            this.durable = durable;
        }

        boolean isDone() {
            return local && awaited.isEmpty();
        }
    }

    private final PgMembership pg;
    private final PgStorage storage;
    private final PgListener listener;
    private final ArrayDeque<Write> queue = new ArrayDeque<>();
    private ReplicaCommitProgress members = ReplicaCommitProgress.NONE;
    private EVersion lastDurable = EVersion.ZERO;
    private EVersion localOndisk = EVersion.ZERO;
    private long lastTid;

    InFlightWriteQueue(PgMembership pg, PgStorage storage, PgListener listener) {
        this.pg = pg;
        this.storage = storage;
        this.listener = listener;
    }

    /**
     * Starts an interval with this OSD as the primary. Writes of the previous one are dropped.
     *
     * @param others the other OSDs of the PG that get writes
     */
    void start(int intervalStart, List<PgShard> others, EVersion lastUpdate) {
        queue.clear();
        EVersion[] complete = new EVersion[others.size()];
        Arrays.fill(complete, EVersion.ZERO);
        members = new ReplicaCommitProgress(intervalStart, List.copyOf(others), complete);
        lastDurable = lastUpdate;
        localOndisk = lastUpdate;
    }

    /** Drops all writes in flight without completing them, because the peering interval has ended. */
    void stop() {
        queue.clear();
        members = ReplicaCommitProgress.NONE;
    }

    /** Returns the replicas or shards to which the primary sends writes. */
    List<PgShard> others() {
        return members.others;
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /**
     * Returns the version up to which all writes have been committed by every OSD that they involve. Ceph:
     * last_update_ondisk.
     */
    EVersion lastDurable() {
        return lastDurable;
    }

    /**
     * Returns the version up to which no OSD of the PG misses an object. Logs may be trimmed up to it. Ceph:
     * min_last_complete_ondisk.
     */
    EVersion minLastCompleteOndisk() {
        EVersion min = localOndisk;
        for (EVersion v : members.lastCompleteOndisk) {
            min = v.compareTo(min) < 0 ? v : min;
        }
        return min;
    }

    /** Queues a write, and returns the tid with which the replicas acknowledge it. */
    long add(PgWrite write, Runnable durable) {
        long tid = ++lastTid;
        BitSet awaited = new BitSet(members.others.size());
        for (int i = 0; i < members.others.size(); i++) {
            awaited.set(
                    i,
                    !EcPartialWrites.skips(write.newest(), members.others.get(i).shard()));
        }
        queue.add(new Write(tid, write, awaited, durable));
        return tid;
    }

    /** Builds the sub-op that tells a replica or shard to apply a write. */
    OsdRepOp message(long tid, WriteRecord write, EVersion trimTo, PgShard to, EVersion durable) {
        WriteRecord.Segments parts = write.segments();
        PgLogEntry newest = write.newest();
        return new OsdRepOp(
                tid,
                pg.epoch(),
                members.intervalStart,
                newest.reqId(),
                pg.id().at(to.shard()),
                ObjectId.MIN, // the log entries name the objects
                1,
                newest.version(),
                parts.head(),
                OsdRepOp.NO_STATS,
                trimTo,
                ObjectId.MIN,
                ObjectId.MIN,
                pg.self(),
                false,
                durable,
                parts.data());
    }

    /** Submits this OSD's part of a write: its changes in {@code transaction}, and its log entries. */
    void submitLocally(long tid, WriteRecord write, EVersion trimTo, Transaction transaction) {
        pg.members()
                .appendAsPrimary(write.entries(), trimTo, storage.statistics().now(), transaction);
        EVersion complete = pg.members().info().lastComplete();
        storage.store().submit(transaction.journal(write.encoded()), () -> committedLocally(tid, complete));
    }

    /** Notes that a write is durable on this OSD. */
    void committedLocally(long tid, EVersion lastComplete) {
        for (Write w : queue) {
            if (w.tid == tid) {
                w.local = true;
                if (lastComplete.compareTo(localOndisk) > 0) {
                    localOndisk = lastComplete;
                }
                complete();
                return;
            }
        }
    }

    /** Handles a replica's commit reply, and completes the writes that no longer wait for any OSD. */
    void acknowledged(OsdRepOpReply reply) {
        int index = members.others.indexOf(reply.from());
        if (index < 0 || Integer.compareUnsigned(reply.epoch(), members.intervalStart) < 0) {
            return; // of an earlier interval
        }
        EVersion complete = reply.lastCompleteOndisk();
        if (complete.compareTo(members.lastCompleteOndisk[index]) > 0) {
            members.lastCompleteOndisk[index] = complete;
        }
        if (reply.result() == ReplicaWriteApplier.NOT_CAUGHT_UP) {
            pg.log().after(complete).stream()
                    .filter(entry -> entry.version().version() == reply.tid())
                    .forEach(entry -> listener.reportDamagedCopy(reply.from(), entry.object()));
            return;
        }
        for (Write w : queue) {
            if (w.tid == reply.tid()) {
                if (reply.result() < 0) {
                    w.objects.forEach(object -> listener.reportDamagedCopy(reply.from(), object));
                }
                w.awaited.clear(index);
                complete();
                return;
            }
        }
    }

    private void complete() {
        while (!queue.isEmpty() && queue.getFirst().isDone()) {
            Write first = queue.remove();
            lastDurable = first.version;
            first.durable.run();
        }
    }
}
