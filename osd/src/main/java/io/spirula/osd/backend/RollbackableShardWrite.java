package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pglog.EcRollbackRecords;
import io.spirula.osd.store.ObjectChange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One shard's part of a write to an erasure-coded PG, with the changes that roll it back. A write that changes
 * attributes, appends, or overwrites little is rolled back from the saved old values. Before any other write, the whole
 * object is preserved as a clone, which shares its blocks with the object.
 *
 * @param changes the changes to apply, without any {@link ObjectChange.Xor}
 */
record RollbackableShardWrite(List<ObjectChange> changes, List<ObjectChange> undo) {
    static final RollbackableShardWrite NONE = new RollbackableShardWrite(List.of(), List.of());

    /**
     * Returns a write's changes together with the changes that roll them back.
     *
     * @param version the version of the write's last log entry
     * @param before the objects' state before the write. An object whose state is not known is preserved as a whole.
     */
    static RollbackableShardWrite of(
            EVersion version, List<ObjectChange> changes, Map<ObjectId, PreWriteObjectState> before) {
        Set<ObjectId> objects = new LinkedHashSet<>();
        changes.forEach(change -> objects.add(change.changed()));
        List<ObjectChange> all = new ArrayList<>(changes.size() + 1);
        List<ObjectChange> undo = new ArrayList<>(3);
        for (ObjectId object : objects) {
            PreWriteObjectState old = before.get(object);
            if (old == null || !undoSmall(object, old, changes, undo)) {
                ObjectId preserved = EcRollbackRecords.preserved(object, version);
                all.add(new ObjectChange.Clone(object, preserved));
                undo.add(new ObjectChange.Rename(preserved, object));
            }
        }
        for (ObjectChange change : changes) {
            all.add(change instanceof ObjectChange.Xor xor ? result(xor, before.get(xor.object())) : change);
        }
        return new RollbackableShardWrite(all, undo);
    }

    private static ObjectChange result(ObjectChange.Xor xor, @Nullable PreWriteObjectState old) {
        if (old == null) {
            throw new IllegalStateException("the old data of " + xor.object() + " was not read");
        }
        byte[] result = xor.data().toArray();
        old.data().getOrDefault(xor.offset(), Bytes.EMPTY).xorInto(result, 0);
        return new ObjectChange.Write(xor.object(), xor.offset(), Bytes.wrap(result));
    }

    /**
     * Adds to {@code undo} the changes that roll a write back by restoring the object's saved attributes and data.
     * Returns false, and adds nothing, if the saved values are not enough to undo the write.
     */
    private static boolean undoSmall(
            ObjectId object, PreWriteObjectState old, List<ObjectChange> changes, List<ObjectChange> undo) {
        if (old.size() < 0) {
            undo.add(new ObjectChange.Remove(object));
            return true;
        }
        TreeMap<Long, Bytes> data = new TreeMap<>();
        SortedMap<Bytes, Bytes> attributes = new TreeMap<>();
        Set<Bytes> added = new LinkedHashSet<>();
        boolean grows = false;
        for (ObjectChange change : changes) {
            if (!change.changed().equals(object)) {
                continue;
            }
            switch (change) {
                case ObjectChange.Touch c -> {}
                case ObjectChange.SetAttributes c ->
                    c.attributes().keySet().forEach(name -> keep(name, old, attributes, added));
                case ObjectChange.RemoveAttribute c -> keep(c.name(), old, attributes, added);
                case ObjectChange.Truncate c when c.size() >= old.size() -> grows = true;
                case ObjectChange.Xor c -> {
                    data.put(c.offset(), old.data().getOrDefault(c.offset(), Bytes.EMPTY));
                    grows |= c.offset() + c.data().size() > old.size();
                }
                case ObjectChange.Write c -> {
                    Bytes before = old.data().get(c.offset());
                    if (before == null && c.offset() < old.size()) {
                        return false;
                    }
                    data.put(c.offset(), before == null ? Bytes.EMPTY : before);
                    grows |= c.offset() + c.data().size() > old.size();
                }
                default -> {
                    return false;
                }
            }
        }
        data.forEach((offset, before) -> {
            if (!before.isEmpty()) {
                undo.add(new ObjectChange.Write(object, offset, before));
            }
        });
        if (grows) {
            undo.add(new ObjectChange.Truncate(object, old.size()));
        }
        if (!attributes.isEmpty()) {
            undo.add(new ObjectChange.SetAttributes(object, attributes));
        }
        added.forEach(name -> undo.add(new ObjectChange.RemoveAttribute(object, name)));
        return true;
    }

    private static void keep(
            Bytes name, PreWriteObjectState old, SortedMap<Bytes, Bytes> attributes, Set<Bytes> added) {
        if (name.equals(ShardPositionAttribute.ATTRIBUTE)) {
            return; // A rollback does not verify the shard, and would label one that was misplaced since as correct.
        }
        Bytes before = old.attributes().get(name);
        if (before == null) {
            added.add(name);
        } else {
            attributes.put(name, before);
        }
    }
}
