package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.layout.StripeLayout;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore.Extent;
import io.spirula.osd.store.StoreException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of an object in this OSD's store before a write.
 *
 * @param size -1 if the object does not exist
 * @param data the bytes that the write changes, by their position. Large data that is overwritten is not included.
 */
record PreWriteObjectState(long size, SortedMap<Bytes, Bytes> attributes, SortedMap<Long, Bytes> data) {
    /** The number of overwritten bytes above which a write preserves the whole object instead of the old bytes. */
    private static final long MAX_SAVED_BYTES = 64 << 10;

    /** Receives the state of the objects that a write changes, or an empty result if it cannot be read. */
    interface ReadCallback extends Consumer<Optional<Map<ObjectId, PreWriteObjectState>>> {}

    /**
     * Reads the state before a write of the objects that it changes, and verifies this OSD's shards of them and of the
     * clone sources. The result omits objects that the write replaces.
     *
     * @param versions the version that objects must have before the write; zero for one that must not exist
     */
    static void read(
            LocalShardReader own, Map<ObjectId, EVersion> versions, List<ObjectChange> changes, ReadCallback done) {
        Map<ObjectId, ObjectRoleInWrite> objects = new LinkedHashMap<>();
        for (ObjectChange change : changes) {
            if (change instanceof ObjectChange.Clone) {
                objects.putIfAbsent(change.object(), ObjectRoleInWrite.CLONED);
            }
            boolean replaces = change instanceof ObjectChange.Remove
                    || change instanceof ObjectChange.Clone
                    || change instanceof ObjectChange.Rename;
            if (replaces || objects.get(change.changed()) != ObjectRoleInWrite.REPLACED) {
                objects.put(change.changed(), replaces ? ObjectRoleInWrite.REPLACED : ObjectRoleInWrite.CHANGED);
            }
        }
        own.store().lookUp(() -> metadata(own, versions, objects), found -> {
            found.ifPresentOrElse(all -> readData(own, changes, all, done), () -> done.accept(found));
        });
    }

    /** The role of an object in a write: the source of a clone, changed, or replaced. */
    private enum ObjectRoleInWrite {
        CLONED,
        CHANGED,
        REPLACED
    }

    private static Optional<Map<ObjectId, PreWriteObjectState>> metadata(
            LocalShardReader own, Map<ObjectId, EVersion> versions, Map<ObjectId, ObjectRoleInWrite> objects) {
        Map<ObjectId, PreWriteObjectState> found = new LinkedHashMap<>();
        try {
            for (Map.Entry<ObjectId, ObjectRoleInWrite> e : objects.entrySet()) {
                ObjectId object = e.getKey();
                EVersion version = versions.get(object);
                if (e.getValue() == ObjectRoleInWrite.REPLACED && (version == null || version.equals(EVersion.ZERO))) {
                    continue; // a new object, or one that is deleted
                }
                long size = own.store().size(own.collection(), object);
                SortedMap<Bytes, Bytes> attributes =
                        size < 0 ? new TreeMap<>() : own.store().attributes(own.collection(), object);
                PreWriteObjectState old = new PreWriteObjectState(size, attributes, new TreeMap<>());
                if (!old.isIntact(own.layout(), own.position(), version)
                        || size < 0 && e.getValue() == ObjectRoleInWrite.CLONED) {
                    return Optional.empty();
                }
                if (e.getValue() == ObjectRoleInWrite.CHANGED) {
                    found.put(object, old);
                }
            }
            return Optional.of(found);
        } catch (StoreException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether the shard has the expected version, size and shard position.
     *
     * @param version the version that the shard must have, or null if that is not known
     */
    private boolean isIntact(StripeLayout layout, int position, @Nullable EVersion version) {
        if (size < 0) {
            return version == null || version.equals(EVersion.ZERO);
        }
        ObjectInfo.VersionAndSize info = ObjectInfo.VersionAndSize.read(attributes.get(ObjectInfo.ATTRIBUTE));
        return info != null
                && (version == null || version.equals(info.version()))
                && size == layout.shardSize(position, info.size())
                && ShardPositionAttribute.isRight(attributes, position);
    }

    /** Reads the old data that a write changes. */
    private static void readData(
            LocalShardReader own,
            List<ObjectChange> changes,
            Map<ObjectId, PreWriteObjectState> found,
            ReadCallback done) {
        ReadCompletionBarrier reads = new ReadCompletionBarrier();
        BiConsumer<ObjectId, Extent> read = (object, range) -> {
            PreWriteObjectState old = Objects.requireNonNull(found.get(object));
            Consumer<Bytes> keep = data -> old.data.put(range.offset(), data);
            own.store().read(own.collection(), object, range.offset(), range.length(), reads.add(keep));
        };
        Map<ObjectId, List<Extent>> written = new LinkedHashMap<>();
        Map<ObjectId, Long> bytes = new LinkedHashMap<>();
        for (ObjectChange change : changes) {
            PreWriteObjectState old = found.get(change.object());
            Extent range = old == null
                    ? null
                    : switch (change) {
                        case ObjectChange.Xor x -> old.overlap(x.offset(), x.data());
                        case ObjectChange.Write w -> old.overlap(w.offset(), w.data());
                        default -> null;
                    };
            if (range != null && change instanceof ObjectChange.Xor) {
                read.accept(change.object(), range);
            } else if (range != null) {
                written.computeIfAbsent(change.object(), o -> new ArrayList<>()).add(range);
                bytes.merge(change.object(), range.length(), Long::sum);
            }
        }
        written.forEach((object, ranges) -> {
            if (bytes.getOrDefault(object, 0L) <= MAX_SAVED_BYTES) {
                ranges.forEach(range -> read.accept(object, range));
            }
        });
        reads.then(() -> confirm(own, changes, found, done), _ -> done.accept(Optional.empty()));
    }

    /** Passes on the state, unless an onode has turned out to be damaged while old data was being read. */
    private static void confirm(
            LocalShardReader own,
            List<ObjectChange> changes,
            Map<ObjectId, PreWriteObjectState> found,
            ReadCallback done) {
        if (found.values().stream().allMatch(old -> old.data.isEmpty())) {
            done.accept(Optional.of(found));
            return;
        }
        own.store()
                .lookUp(
                        () -> own.store().unchangeable(own.collection(), touching(changes)) == null,
                        isIntact -> done.accept(isIntact ? Optional.of(found) : Optional.empty()));
    }

    /**
     * Returns a write's changes, preceded by a touch of each changed object, so that the check for damaged onodes
     * covers every object. Objects to be removed need the check too, because they are first preserved for rollback.
     */
    static List<ObjectChange> touching(List<ObjectChange> changes) {
        List<ObjectChange> all = new ArrayList<>(changes.size() + 1);
        changes.forEach(change -> all.add(new ObjectChange.Touch(change.changed())));
        all.addAll(changes);
        return all;
    }

    /** Returns the range of the old data that new data covers, or null if it covers none. */
    private @Nullable Extent overlap(long offset, Bytes covering) {
        long length = Math.min(covering.size(), size - offset);
        return length > 0 ? new Extent(offset, length) : null;
    }
}
