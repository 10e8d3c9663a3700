package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.LoggedChange;
import io.spirula.osd.pgcore.PgContext;
import io.spirula.osd.pglog.FastInfo;
import io.spirula.osd.pglog.LogRecord;
import io.spirula.osd.pglog.PartialWrites;
import io.spirula.osd.store.ChangesCodec;
import io.spirula.osd.store.ObjectChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A write to a placement group: log entries in order, each with the changes of objects that it stands for. The write is
 * encoded once; the PG's log, the replicas and the stores use the encoded form.
 */
public final class PgWrite {
    /** The two parts of the encoding: the log records with the changes, and the written data. */
    record Parts(Bytes head, Bytes data) {}

    /** An empty write. With {@link #after}, it carries only the log records of skipped partial writes. */
    static final PgWrite NONE = new PgWrite(List.of(), List.of());

    private final List<LogRecord> records;
    private final List<ObjectChange> changes;
    private @Nullable Collection<ObjectId> objects;

    private PgWrite(List<LogRecord> records, List<ObjectChange> changes) {
        this.records = records;
        this.changes = changes;
    }

    /**
     * Creates a write from log entries and their object changes.
     *
     * @param steps at least one
     * @param info the PG's info after the write
     */
    public static PgWrite of(List<LoggedChange> steps, FastInfo info) {
        if (steps.size() == 1) {
            LoggedChange step = steps.getFirst();
            return new PgWrite(List.of(LogRecord.of(step.entry(), info)), step.changes());
        }
        List<LogRecord> records = new ArrayList<>(steps.size());
        List<ObjectChange> changes = new ArrayList<>();
        for (LoggedChange step : steps) {
            boolean isLast = records.size() == steps.size() - 1;
            records.add(LogRecord.of(step.entry(), isLast ? info : null));
            changes.addAll(step.changes());
        }
        return new PgWrite(records, changes);
    }

    public List<LogRecord> records() {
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

    /** Returns the same log entries with other changes. */
    PgWrite with(List<ObjectChange> others) {
        return new PgWrite(records, others);
    }

    /** Returns this write, preceded by the log records of earlier partial writes that skipped the receiving shard. */
    PgWrite after(List<LogRecord> skipped) {
        if (skipped.isEmpty()) {
            return this;
        }
        List<LogRecord> all = new ArrayList<>(skipped);
        all.addAll(records);
        return new PgWrite(all, changes);
    }

    /** Returns the leading log records that belong to partial writes that skipped a shard; see {@link #after}. */
    List<LogRecord> skipping(int shard) {
        int count = 0;
        while (count < records.size() && PartialWrites.skips(records.get(count).entry(), shard)) {
            count++;
        }
        return records.subList(0, count);
    }

    /** Returns this write with only the log records from the given index on. */
    PgWrite from(int record) {
        return new PgWrite(records.subList(record, records.size()), changes);
    }

    /**
     * Returns the write to send to a replica: all log entries, but no changes of objects that the replica gets later by
     * backfill or recovery. Reports these objects to the PG.
     */
    PgWrite forMember(PgContext pg, PgShard member) {
        Set<ObjectId> later = new HashSet<>(0);
        for (ObjectId object : objects()) {
            if (!pg.members().takesWritesTo(member, object)) {
                later.add(object.withSnap(ObjectId.HEAD));
            }
        }
        if (later.isEmpty()) {
            return this;
        }
        List<LogRecord> logged = new ArrayList<>(records);
        logged.removeIf(record -> !later.contains(record.entry().object().withSnap(ObjectId.HEAD)));
        pg.members().getsLater(member, logged);
        return with(changes.stream()
                .filter(change -> !later.contains(change.object().withSnap(ObjectId.HEAD)))
                .toList());
    }

    Parts encode() {
        Encoder out = new Encoder(256 + 768 * records.size()).list(records, (record, o) -> o.bytes(record.encoded()));
        Bytes data = ChangesCodec.encode(changes, out);
        return new Parts(out.toBytes(), data);
    }

    /**
     * Decodes the output of {@link #encode}.
     *
     * @throws MalformedInput if the encoding is invalid
     */
    static PgWrite decode(Bytes head, Bytes data) {
        Decoder in = new Decoder(head);
        List<LogRecord> records = in.list(d -> LogRecord.decode(d.bytes()));
        return new PgWrite(records, ChangesCodec.decode(in, data));
    }
}
