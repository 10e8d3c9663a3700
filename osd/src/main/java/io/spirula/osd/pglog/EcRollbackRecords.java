package io.spirula.osd.pglog;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectChangeCodec;
import io.spirula.osd.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The undo records with which one shard of an erasure-coded PG can roll back its newest writes. If a write reaches too
 * few shards to reconstruct the object, those shards must return to the previous version. Each record is kept until all
 * shards have committed its write. The records are persisted through {@link PgMetaObject}. Ceph: ObjectModDesc, and the
 * generations of ghobject_t.
 */
public final class EcRollbackRecords {
    /** The pgmeta omap key for the version up to which all shards have committed the PG's writes. */
    public static final Bytes SETTLED_KEY = Bytes.of("_settled");

    static final Bytes PREFIX = Bytes.of("rollback/");

    private final PgMetaObject meta;
    /** The changes that undo each write, by the version of its last log entry. */
    private final TreeMap<EVersion, List<ObjectChange>> records = new TreeMap<>();

    private EVersion settled = EVersion.ZERO;

    public EcRollbackRecords(PgMetaObject meta) {
        this.meta = meta;
    }

    /**
     * Returns the version up to which all shards have committed the writes, so that these can no longer be rolled back.
     */
    public EVersion settled() {
        return settled;
    }

    private void settled(EVersion version) {
        settled = version;
        meta.put(SETTLED_KEY, EVersion.CODEC.toBytes(version));
    }

    /**
     * Returns the id of the rollback object, in which a write preserves an object's previous state. The preserved
     * object has no name, so it is not listed, scrubbed or counted. It has the object's hash, which places it in the
     * same collection.
     */
    public static ObjectId preserved(ObjectId object, EVersion write) {
        Bytes key = new Encoder(64)
                .put(EVersion.CODEC, write)
                .put(ObjectId.CODEC, object)
                .toBytes();
        return ObjectId.head(object.pool(), Bytes.EMPTY, key, Bytes.EMPTY, object.hash())
                .withSnap(1);
    }

    /** Returns whether an id is that of a rollback object; see {@link #preserved}. */
    public static boolean isPreserved(ObjectId object) {
        return object.name().isEmpty() && object.snap() == 1;
    }

    /** Records how to undo a write. */
    public void add(EVersion write, List<ObjectChange> undo) {
        if (undo.isEmpty()) {
            return;
        }
        records.put(write, undo);
        Encoder out = new Encoder(256);
        Bytes data = ObjectChangeCodec.encode(undo, ObjectId.MIN, out);
        meta.put(
                key(write),
                new Encoder(64 + data.size()).bytes(out.toBytes()).bytes(data).toBytes());
    }

    /**
     * Undoes all writes after {@code to}, the newest first. Returns which log entries were undone. A write that came
     * with a recovered or backfilled object has no record, and is not undone.
     */
    public Predicate<PgLogEntry> rollBack(EVersion to, Transaction transaction) {
        TreeMap<EVersion, List<ObjectChange>> undone = new TreeMap<>(records.tailMap(to, false));
        undone.descendingMap().forEach((write, undo) -> {
            transaction.addAll(meta.collection(), undo);
            meta.remove(key(write));
            records.remove(write);
        });
        if (to.compareTo(settled) < 0) {
            settled(to);
        }
        return entry -> {
            Map.Entry<EVersion, List<ObjectChange>> record = undone.ceilingEntry(entry.version());
            // A record stands for one entry of an object. The entry before it needs a record of its own.
            boolean isShared = entry.priorVersion().compareTo(to) > 0
                    && undone.subMap(entry.priorVersion(), entry.version()).isEmpty();
            return record != null
                    && !isShared
                    && record.getValue().stream()
                            .anyMatch(change -> change.changed().equals(entry.object()));
        };
    }

    /** Records that all shards have committed the writes up to {@code durable}. The next transaction stores that. */
    public void settle(EVersion durable) {
        if (durable.compareTo(settled) > 0) {
            settled(durable);
        }
    }

    /** Drops the rollback records of the writes up to {@code durable}, and removes their rollback objects. */
    public void trim(EVersion durable, Transaction transaction) {
        settle(durable);
        forget(durable, transaction);
    }

    /** Drops all rollback records, because the PG log is replaced. */
    public void clear(Transaction transaction) {
        if (!settled.equals(EVersion.ZERO)) {
            settled(EVersion.ZERO);
        }
        forget(EVersion.MAX, transaction);
    }

    private void forget(EVersion durable, Transaction transaction) {
        while (!records.isEmpty() && records.firstKey().compareTo(durable) <= 0) {
            Map.Entry<EVersion, List<ObjectChange>> e = records.pollFirstEntry();
            meta.remove(key(e.getKey()));
            for (ObjectChange change : e.getValue()) {
                if (change instanceof ObjectChange.Rename(ObjectId preserved, ObjectId target)) {
                    transaction.add(meta.collection(), new ObjectChange.Remove(preserved));
                }
            }
        }
    }

    /** Returns whether a write may still be rolled back, because it is not yet known to be committed on all shards. */
    public boolean canUndo(EVersion entry) {
        return !records.isEmpty() && records.firstKey().compareTo(entry) <= 0;
    }

    /** Moves the records of matching objects to another PG. */
    public void splitInto(EcRollbackRecords child, Predicate<ObjectId> moves) {
        if (!settled.equals(EVersion.ZERO)) {
            child.settled(settled);
        }
        new TreeMap<>(records).forEach((write, undo) -> {
            List<ObjectChange> theirs = new ArrayList<>();
            List<ObjectChange> ours = new ArrayList<>();
            undo.forEach(change -> (moves.test(change.object()) ? theirs : ours).add(change));
            if (!theirs.isEmpty()) {
                records.remove(write);
                meta.remove(key(write));
                add(write, ours);
                child.add(write, theirs);
            }
        });
    }

    void loadSettled(Bytes value) {
        settled = EVersion.CODEC.fromBytes(value);
    }

    void load(Bytes key, Bytes value) {
        Decoder in = new Decoder(value);
        Decoder head = new Decoder(in.bytes());
        EVersion write = new Decoder(key.slice(PREFIX.size(), key.size() - PREFIX.size())).get(EVersion.CODEC);
        records.put(write, ObjectChangeCodec.decode(head, ObjectId.MIN, in.bytes()));
    }

    private static Bytes key(EVersion write) {
        return new Encoder(32).raw(PREFIX).put(EVersion.CODEC, write).toBytes();
    }
}
