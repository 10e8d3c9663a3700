package io.spirula.osd.backend;

import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.LogEntryWithChanges;
import io.spirula.osd.peering.PgPeeringView;
import io.spirula.osd.pglog.EcPartialWrites;
import io.spirula.osd.pglog.EncodedLogEntry;
import io.spirula.osd.pglog.PgFastInfo;
import io.spirula.osd.store.ObjectChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A write to a placement group: log entries in order, each with the changes of objects that it stands for. Its encoding
 * is a {@link WriteRecord}.
 */
public final class PgWrite {

    /**
     * An empty write, used with {@link #after} to send a shard only the log entries of the partial writes that skipped
     * it.
     */
    static final PgWrite NONE = new PgWrite(List.of(), List.of());

    private final List<EncodedLogEntry> records;
    private final List<ObjectChange> changes;
    private @Nullable Collection<ObjectId> objects;

    PgWrite(List<EncodedLogEntry> records, List<ObjectChange> changes) {
        this.records = records;
        this.changes = changes;
    }

    /**
     * Creates a write from log entries and their object changes.
     *
     * @param steps at least one
     * @param info the PG's info after the write
     */
    public static PgWrite of(List<LogEntryWithChanges> steps, PgFastInfo info) {
        if (steps.size() == 1) {
            LogEntryWithChanges step = steps.getFirst();
            return new PgWrite(List.of(EncodedLogEntry.of(step.entry(), info)), step.changes());
        }
        List<EncodedLogEntry> records = new ArrayList<>(steps.size());
        List<ObjectChange> changes = new ArrayList<>();
        for (LogEntryWithChanges step : steps) {
            boolean isLast = records.size() == steps.size() - 1;
            records.add(EncodedLogEntry.of(step.entry(), isLast ? info : null));
            changes.addAll(step.changes());
        }
        return new PgWrite(records, changes);
    }

    public List<EncodedLogEntry> records() {
        return records;
    }

    /**
     * Returns the object changes of all log entries. They are empty for a replica that gets the objects by backfill or
     * recovery.
     */
    public List<ObjectChange> changes() {
        return changes;
    }

    /** Returns the objects that the write changes or reads. */
    Collection<ObjectId> objects() {
        if (objects == null) {
            objects = findObjects();
        }
        return objects;
    }

    private Collection<ObjectId> findObjects() {
        boolean isOne = records.size() == 1;
        for (ObjectChange change : changes) {
            isOne &= change.object().equals(newest().object());
        }
        if (isOne) {
            return List.of(newest().object());
        }
        Set<ObjectId> all = new LinkedHashSet<>();
        records.forEach(record -> all.add(record.entry().object()));
        changes.forEach(change -> all.add(change.object()));
        return all;
    }

    PgLogEntry newest() {
        return records.getLast().entry();
    }

    /** Returns a copy of this write that keeps its log entries, but has {@code others} as its object changes. */
    PgWrite with(List<ObjectChange> others) {
        return new PgWrite(records, others);
    }

    /** Returns this write, preceded by the log records of earlier partial writes that skipped the receiving shard. */
    PgWrite after(List<EncodedLogEntry> skipped) {
        if (skipped.isEmpty()) {
            return this;
        }
        List<EncodedLogEntry> all = new ArrayList<>(skipped);
        all.addAll(records);
        return new PgWrite(all, changes);
    }

    /** Returns the leading log records that belong to partial writes that skipped a shard; see {@link #after}. */
    List<EncodedLogEntry> skipping(int shard) {
        int count = 0;
        while (count < records.size()
                && EcPartialWrites.skips(records.get(count).entry(), shard)) {
            count++;
        }
        return records.subList(0, count);
    }

    /** Returns this write with only the log records from the given index on. */
    PgWrite from(int record) {
        return new PgWrite(records.subList(record, records.size()), changes);
    }

    /**
     * Returns this write as one replica has to receive it: with all log entries, but without the changes to objects
     * that backfill or recovery will copy later. Adds those objects to the replica's missing set.
     */
    PgWrite forMember(PgPeeringView members, PgShard member) {
        Set<ObjectId> later = new HashSet<>(0);
        for (ObjectId object : objects()) {
            if (!members.takesWritesTo(member, object)) {
                later.add(object.withSnap(ObjectId.HEAD));
            }
        }
        if (later.isEmpty()) {
            return this;
        }
        List<EncodedLogEntry> logged = new ArrayList<>(records);
        logged.removeIf(record -> !later.contains(record.entry().object().withSnap(ObjectId.HEAD)));
        members.markMissingOnPeer(member, logged);
        return with(changes.stream()
                .filter(change -> !later.contains(change.object().withSnap(ObjectId.HEAD)))
                .toList());
    }
}
