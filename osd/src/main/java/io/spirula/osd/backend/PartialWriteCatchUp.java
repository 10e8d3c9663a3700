package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pglog.EcPartialWrites;
import io.spirula.osd.pglog.EcRollbackRecords;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies the log entries of {@linkplain EcPartialWrites partial writes} that skipped this OSD's shard. Only the object
 * info changes.
 *
 * <p>If the shard lacks the info that the primary had before the write, it is outdated, and recovery replaces it. If
 * peering finds that, the primary learns it with the next write of the PG.
 */
public final class PartialWriteCatchUp {
    private PartialWriteCatchUp() {}

    /**
     * Reads the encoded infos of the entries' objects. Objects that are damaged or absent are left out.
     *
     * @param pending changes that are not submitted yet, and may undo writes to the objects
     */
    public static Map<ObjectId, Bytes> readInfos(
            PgStorage storage, List<PgLogEntry> entries, List<ObjectChange> pending) {
        Map<ObjectId, Bytes> infos = new TreeMap<>();
        for (PgLogEntry entry : entries) {
            infos.computeIfAbsent(entry.object(), object -> info(storage, object, pending));
        }
        return infos;
    }

    private static @Nullable Bytes info(PgStorage storage, ObjectId object, List<ObjectChange> pending) {
        ObjectId stored = object;
        for (ObjectChange change : pending.reversed()) {
            if (!change.changed().equals(stored)) {
                continue;
            }
            if (change instanceof ObjectChange.SetAttributes set
                    && set.attributes().containsKey(ObjectInfo.ATTRIBUTE)) {
                return set.attributes().get(ObjectInfo.ATTRIBUTE);
            } else if (change instanceof ObjectChange.Remove) {
                return null;
            } else if (change instanceof ObjectChange.Rename) {
                stored = change.object();
            }
        }
        return storage.readableAttribute(stored, ObjectInfo.ATTRIBUTE);
    }

    /**
     * Updates the object infos of this shard for partial writes that skipped it, and records rollback information for
     * writes that may still be rolled back.
     *
     * <p>An object is left unchanged if its local info is not the one that the write started from: its shard is stale
     * or damaged, and must not appear current.
     *
     * @param infos the result of {@link #readInfos}
     * @return the objects that were left unchanged, each with its newest log entry
     */
    public static SortedMap<ObjectId, PgLogEntry> apply(
            PgMembership pg,
            PgStorage storage,
            List<PgLogEntry> entries,
            Map<ObjectId, Bytes> infos,
            Transaction transaction) {
        EcRollbackRecords rollbacks = pg.log().rollbacks();
        Map<ObjectId, Bytes> newest = new TreeMap<>(infos);
        SortedMap<ObjectId, PgLogEntry> damaged = new TreeMap<>();
        for (PgLogEntry entry : entries) {
            Bytes before = newest.remove(entry.object());
            Bytes after = before == null ? null : EcPartialWrites.infoAfter(entry, before);
            if (before == null || after == null) {
                damaged.put(entry.object(), entry);
                continue;
            }
            newest.put(entry.object(), after);
            if (entry.version().compareTo(rollbacks.settled()) > 0) {
                rollbacks.add(entry.version(), List.of(setInfo(entry.object(), before)));
            }
        }
        newest.forEach((object, info) -> transaction.add(storage.collection(), setInfo(object, info)));
        return damaged;
    }

    private static ObjectChange setInfo(ObjectId object, Bytes info) {
        return new ObjectChange.SetAttributes(object, ObjectInfo.ATTRIBUTE, info);
    }
}
