package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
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
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import java.util.ArrayList;
import java.util.List;

/** The backend of replicated PGs: every OSD of the PG stores a full replica of each object. Ceph: ReplicatedBackend. */
record ReplicatedBackend(PgMembership pg, PgStorage storage, InFlightWriteQueue queue, ReplicaWriteApplier applied)
        implements PgBackend {
    private static final int SEARCH_BYTES = 1 << 20;

    @Override
    public void read(
            ObjectId object, ObjectInfo.VersionAndSize info, long offset, long length, ObjectStore.ReadCallback done) {
        if (pg.members().isMissing(object)) {
            readIfBlockIsBad(object, 0, new ObjectStore.Extent(offset, length), done);
        } else {
            storage.store().read(storage.collection(), object, offset, length, done);
        }
    }

    /**
     * Reads a range of a replica that is known to be bad, if it has an unreadable block from {@code searched} on.
     * Otherwise its fault is one that checksums do not show, and any of its bytes may be wrong.
     */
    private void readIfBlockIsBad(
            ObjectId object, long searched, ObjectStore.Extent range, ObjectStore.ReadCallback done) {
        Runnable read = () -> storage.store().read(storage.collection(), object, range.offset(), range.length(), done);
        storage.store().read(storage.collection(), object, searched, SEARCH_BYTES, new ObjectStore.ReadCallback() {
            @Override
            public void done(Bytes data) {
                if (!pg.members().isMissing(object)) {
                    read.run();
                } else if (data.size() == SEARCH_BYTES) {
                    readIfBlockIsBad(object, searched + SEARCH_BYTES, range, done);
                } else {
                    done.failed(StoreException.damaged("no replica of " + object + " has the right data"));
                }
            }

            @Override
            public void failed(StoreException why) {
                read.run();
            }
        });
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
