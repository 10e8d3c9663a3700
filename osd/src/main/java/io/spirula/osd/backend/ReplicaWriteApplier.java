package io.spirula.osd.backend;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.env.Clock;
import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.message.pg.OsdRepOpReply;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.Errno;
import io.spirula.osd.pgcore.OsdServices;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.pglog.EncodedLogEntry;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.Transaction;
import java.util.Collection;
import java.util.List;

/** The replica's side of a write: decodes the primary's sub-op, commits it to the store and replies. */
record ReplicaWriteApplier(
        PgMembership pg,
        PgStorage storage,
        PgTasks tasks,
        OsdServices osd,
        ReplicaMessageSequencer order,
        DamagedReplicaObjects copies) {
    /**
     * The error code with which a shard reports that its copy of an object is too damaged to apply the log entry of a
     * {@linkplain io.spirula.osd.pglog.EcPartialWrites partial write}. In such a reply, {@code tid} holds the write's
     * version number.
     */
    static final int NOT_CAUGHT_UP = -Errno.ESTALE;

    /**
     * Decodes the write in a primary's sub-op, and checks that the PG's log and the store accept it.
     *
     * @throws MalformedInput without any effect, if the write is damaged or invalid
     */
    PgWrite decode(OsdRepOp message) {
        PgWrite write = WriteRecord.decode(message);
        EVersion before = pg.log().head();
        for (EncodedLogEntry record : write.records()) {
            pg.requireOwn(record.entry().object());
            if (record.entry().version().compareTo(before) <= 0) {
                throw new MalformedInput("the write " + record.entry().version() + " does not follow " + before);
            }
            before = record.entry().version();
        }
        if (write.records().getLast().info() == null) {
            throw new MalformedInput("the write " + before + " has no statistics");
        }
        for (ObjectChange change : write.changes()) {
            pg.requireOwn(change.object());
            pg.requireOwn(change.changed());
            if (!isValid(change)) {
                throw new MalformedInput("the write " + before + " has an impossible change of " + change.object());
            }
        }
        return write;
    }

    private boolean isValid(ObjectChange change) {
        return switch (change) {
            case ObjectChange.Write o -> fits(o.offset(), o.data().size());
            case ObjectChange.Xor o ->
                fits(o.offset(), o.data().size()) && !pg.members().isReplicated();
            case ObjectChange.Zero o -> fits(o.offset(), o.length());
            case ObjectChange.Truncate o -> fits(0, o.size());
            default -> true;
        };
    }

    private static boolean fits(long offset, long length) {
        return offset >= 0 && length >= 0 && length <= ObjectStore.MAX_OBJECT_BYTES - offset;
    }

    /** Appends a write's entries to the PG log, and returns the PG's last_complete. */
    EVersion append(List<EncodedLogEntry> records, EVersion trimTo, Transaction transaction) {
        pg.members().appendAsReplica(records, trimTo, storage.statistics().take(records.getLast()), transaction);
        copies.note(transaction);
        return pg.members().info().lastComplete();
    }

    /**
     * Submits the transaction of a replicated write, and replies to the primary once it has committed.
     *
     * @param applies false if this OSD could not apply the changes, so that the transaction has the log entries only
     */
    void submit(OsdRepOp message, int epoch, Transaction transaction, boolean applies, EVersion lastComplete) {
        Clock clock = tasks.clock();
        long started = clock.nanoTime();
        Runnable answer = tasks.inThisInterval(() -> {
            osd.replicated(message.transaction().size(), clock.nanoTime() - started);
            reply(message, epoch, message.tid(), applies ? 0 : -Errno.EIO, lastComplete);
        });
        PooledBuffer.retain(message.transaction()); // The store itself releases no data that it compresses or defers.
        storage.store().submit(transaction.journal(WriteRecord.encodedIn(message)), () -> {
            PooledBuffer.release(message.transaction());
            answer.run();
        });
    }

    /**
     * Commits the log entries of partial writes that skipped this shard, and replies to the primary. If the message
     * also carries a write, the reply to that write serves as the acknowledgement.
     *
     * @param damaged the newest log entry of each object whose info could not be updated; these objects become missing
     */
    void submitSkipped(
            OsdRepOp message,
            int epoch,
            List<EncodedLogEntry> records,
            Collection<PgLogEntry> damaged,
            Transaction transaction) {
        pg.members().appendSkipped(records, storage.statistics().take(records.getLast()), transaction);
        damaged.forEach(entry -> pg.members().markMissingLocally(entry.object(), entry.version(), transaction));
        EVersion lastComplete = pg.members().info().lastComplete();
        storage.store().submit(transaction, tasks.inThisInterval(() -> {
            damaged.forEach(entry -> reply(message, epoch, entry.version().version(), NOT_CAUGHT_UP, lastComplete));
            if (message.tid() == InFlightWriteQueue.NO_WRITE) {
                reply(message, epoch, message.tid(), 0, lastComplete);
            }
        }));
    }

    private void reply(OsdRepOp message, int epoch, long tid, int result, EVersion lastComplete) {
        OsdRepOpReply reply = new OsdRepOpReply(
                tid,
                epoch,
                message.minEpoch(),
                message.reqId(),
                pg.id().at(message.from().shard()),
                1,
                result,
                lastComplete,
                pg.self());
        pg.send(message.from(), reply);
    }
}
