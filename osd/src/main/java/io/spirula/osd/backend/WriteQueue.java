package io.spirula.osd.backend;

import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.message.pg.OsdRepOpReply;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pgcore.PgContext;
import io.spirula.osd.pglog.PartialWrites;
import io.spirula.osd.store.Transaction;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;

/**
 * A primary's writes that are not durable on all members yet. A write is completed once this OSD and every other member
 * that it does not skip have it on disk, and after all earlier writes. Ceph: the repop queue of PrimaryLogPG.
 */
final class WriteQueue {
    /** The number of a message that no write waits for. */
    static final long NO_WRITE = 0;

    /** The other members of one interval, each with the version up to which it is complete on disk. */
    private record Members(int intervalStart, List<PgShard> others, EVersion[] lastCompleteOndisk) {
        static final Members NONE = new Members(0, List.of(), new EVersion[0]);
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

    private final PgContext pg;
    private final ArrayDeque<Write> queue = new ArrayDeque<>();
    private Members members = Members.NONE;
    private EVersion lastDurable = EVersion.ZERO;
    private EVersion localOndisk = EVersion.ZERO;
    private long lastTid;

    WriteQueue(PgContext pg) {
        this.pg = pg;
    }

    /**
     * Starts an interval with this OSD as the primary. Writes of the previous one are dropped.
     *
     * @param others the other members that get writes
     */
    void start(int intervalStart, List<PgShard> others, EVersion lastUpdate) {
        queue.clear();
        EVersion[] complete = new EVersion[others.size()];
        Arrays.fill(complete, EVersion.ZERO);
        members = new Members(intervalStart, List.copyOf(others), complete);
        lastDurable = lastUpdate;
        localOndisk = lastUpdate;
    }

    /** Ends the interval: no write is completed any more. */
    void stop() {
        queue.clear();
        members = Members.NONE;
    }

    /** Returns the other members, which get writes. */
    List<PgShard> others() {
        return members.others;
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /**
     * Returns the version up to which all members have all writes on disk, except those that skip them. Ceph:
     * last_update_ondisk.
     */
    EVersion lastDurable() {
        return lastDurable;
    }

    /**
     * Returns the version up to which no member misses an object. Logs may be trimmed up to it. Ceph:
     * min_last_complete_ondisk.
     */
    EVersion minLastCompleteOndisk() {
        EVersion min = localOndisk;
        for (EVersion v : members.lastCompleteOndisk) {
            min = v.compareTo(min) < 0 ? v : min;
        }
        return min;
    }

    /** Adds a write, and returns the number by which the members acknowledge it. */
    long add(PgWrite write, Runnable durable) {
        long tid = ++lastTid;
        BitSet awaited = new BitSet(members.others.size());
        for (int i = 0; i < members.others.size(); i++) {
            awaited.set(
                    i,
                    !PartialWrites.skips(write.newest(), members.others.get(i).shard()));
        }
        queue.add(new Write(tid, write, awaited, durable));
        return tid;
    }

    /** Returns the message that has a member apply a write. */
    OsdRepOp message(long tid, PgWrite write, EVersion trimTo, PgShard to, EVersion durable) {
        PgWrite.Parts parts = write.encode();
        PgLogEntry newest = write.newest();
        return new OsdRepOp(
                tid,
                pg.epoch(),
                members.intervalStart,
                newest.reqId(),
                pg.id().at(to.shard()),
                newest.object(),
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
    void submitHere(long tid, PgWrite write, EVersion trimTo, Transaction transaction) {
        pg.members().appendAsPrimary(write.records(), trimTo, pg.statistics().now(), transaction);
        EVersion complete = pg.members().info().lastComplete();
        pg.store().submit(transaction, () -> committedHere(tid, complete));
    }

    /** Notes that a write is durable on this OSD. */
    void committedHere(long tid, EVersion lastComplete) {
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

    /** Notes that a write is durable at another member. */
    void acknowledged(OsdRepOpReply reply) {
        int index = members.others.indexOf(reply.from());
        if (index < 0 || Integer.compareUnsigned(reply.epoch(), members.intervalStart) < 0) {
            return; // of an earlier interval
        }
        EVersion complete = reply.lastCompleteOndisk();
        if (complete.compareTo(members.lastCompleteOndisk[index]) > 0) {
            members.lastCompleteOndisk[index] = complete;
        }
        if (reply.result() == AppliedWrites.NOT_CAUGHT_UP) {
            pg.log().after(complete).stream()
                    .filter(entry -> entry.version().version() == reply.tid())
                    .forEach(entry -> pg.isDamagedAt(reply.from(), entry.object()));
            return;
        }
        for (Write w : queue) {
            if (w.tid == reply.tid()) {
                if (reply.result() < 0) {
                    w.objects.forEach(object -> pg.isDamagedAt(reply.from(), object));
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
