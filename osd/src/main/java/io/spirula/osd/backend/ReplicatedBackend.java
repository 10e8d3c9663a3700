package io.spirula.osd.backend;

import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.LogEntryWithChanges;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pglog.CleanRegionsCalculator;
import io.spirula.osd.pglog.PgFastInfo;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.Transaction;
import java.util.ArrayList;
import java.util.List;

/** The backend of replicated PGs: every OSD of the PG stores a full replica of each object. Ceph: ReplicatedBackend. */
record ReplicatedBackend(PgMembership pg, PgStorage storage, InFlightWriteQueue queue, ReplicaWriteApplier applied)
        implements PgBackend {

    @Override
    public void read(
            ObjectId object, ObjectInfo.VersionAndSize info, long offset, long length, ObjectStore.ReadCallback done) {
        storage.store().read(storage.collection(), object, offset, length, done);
    }

    @Override
    public void submit(
            List<LogEntryWithChanges> steps,
            OldDataForOverwrite prepared,
            PgFastInfo info,
            EVersion trimTo,
            Runnable durable) {
        List<LogEntryWithChanges> logged = new ArrayList<>(steps.size());
        for (LogEntryWithChanges step : steps) {
            logged.add(new LogEntryWithChanges(
                    CleanRegionsCalculator.record(step.entry(), step.changes()), step.changes()));
        }
        PgWrite write = PgWrite.of(logged, info);
        long tid = queue.add(write, durable);
        WriteRecord record = new WriteRecord(write);
        OsdRepOp whole = null; // The messenger encodes a message once for all its receivers.
        for (PgShard other : queue.others()) {
            PgWrite theirs = write.forMember(pg.members(), other);
            if (theirs == write) {
                whole = whole != null
                        ? whole
                        : queue.message(tid, record, trimTo, other, queue.minLastCompleteOndisk());
                pg.send(other, whole);
            } else {
                pg.send(
                        other,
                        queue.message(tid, new WriteRecord(theirs), trimTo, other, queue.minLastCompleteOndisk()));
            }
        }
        Transaction transaction = new Transaction().addAll(storage.collection(), record.changes());
        queue.submitLocally(tid, record, trimTo, transaction);
    }

    @Override
    public void replicate(OsdRepOp message, int epoch) {
        PgWrite write = applied.decode(message);
        applied.order().lookUp(() -> applied.copies().canApply(write), applies -> {
            Transaction transaction =
                    new Transaction().addAll(storage.collection(), applies ? write.changes() : List.of());
            EVersion complete = applied.append(write.records(), message.trimTo(), transaction);
            applied.submit(message, epoch, transaction, applies, complete);
        });
    }
}
