package io.spirula.osd.backend;

import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.LoggedChange;
import io.spirula.osd.pgcore.PgContext;
import io.spirula.osd.pglog.ChangedRegions;
import io.spirula.osd.pglog.FastInfo;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.Transaction;
import java.util.ArrayList;
import java.util.List;

/** The backend of replicated PGs: every OSD of the PG stores a full replica of each object. Ceph: ReplicatedBackend. */
record ReplicatedBackend(PgContext pg, WriteQueue queue, AppliedWrites applied) implements PgBackend {

    @Override
    public void read(ObjectId object, ObjectInfo.Summary info, long offset, long length, ObjectStore.ReadDone done) {
        pg.store().read(pg.collection(), object, offset, length, done);
    }

    @Override
    public void submit(List<LoggedChange> steps, Prepared prepared, FastInfo info, EVersion trimTo, Runnable durable) {
        List<LoggedChange> logged = new ArrayList<>(steps.size());
        for (LoggedChange step : steps) {
            logged.add(new LoggedChange(ChangedRegions.record(step.entry(), step.changes()), step.changes()));
        }
        PgWrite write = PgWrite.of(logged, info);
        long tid = queue.add(write, durable);
        OsdRepOp whole = null;
        for (PgShard other : queue.others()) {
            PgWrite theirs = write.forMember(pg, other);
            OsdRepOp message = theirs == write && whole != null
                    ? whole
                    : queue.message(tid, theirs, trimTo, other, queue.minLastCompleteOndisk());
            whole = theirs == write ? message : whole;
            pg.send(other, message);
        }
        Transaction transaction = new Transaction().addAll(pg.collection(), write.changes());
        queue.submitHere(tid, write, trimTo, transaction);
    }

    @Override
    public void replicate(OsdRepOp message, int epoch) {
        PgWrite write = applied.decode(message);
        applied.order().lookUp(() -> applied.copies().canApply(write.changes()), applies -> {
            Transaction transaction = new Transaction().addAll(pg.collection(), applies ? write.changes() : List.of());
            EVersion complete = applied.append(write.records(), message.trimTo(), transaction);
            applied.submit(message, epoch, transaction, applies, complete);
        });
    }
}
