package io.spirula.osd.recovery;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.CleanRegions;
import io.spirula.common.pg.IncrementalPushBase;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pglog.MissingSet;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import java.util.Comparator;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses and verifies the base of an incremental push: an object that the receiver already has, so that only the
 * differences need to be sent ({@link IncrementalPushBase}). The sender chooses the base, and the receiver checks its
 * version against its own store. So outdated knowledge at the sender can cause a full push, but never a wrong object.
 * Ceph: calc_head_subsets and calc_clone_subsets of ReplicatedBackend.
 */
record PushBaseSelector(ObjectStore store, CollectionId collection) {
    /**
     * Returns the part of a receiver's missing set that the sender needs to plan an incremental push: the item of the
     * object and, for a clone, the items of its head and of the next older missing clone. The result is empty if the
     * whole object must be pushed.
     */
    static PgMissing describe(MissingSet missing, ObjectId object) {
        PgMissing.Item item = missing.find(object);
        if (item == null || item.cleanRegions().newObject()) {
            return PgMissing.EMPTY;
        }
        TreeMap<ObjectId, PgMissing.Item> items = new TreeMap<>();
        items.put(object, item);
        if (object.snap() != ObjectId.HEAD) {
            SortedMap<ObjectId, PgMissing.Item> older = missing.items().subMap(object.withSnap(0), object);
            if (!older.isEmpty()) {
                items.put(older.lastKey(), older.lastEntry().getValue());
            }
            PgMissing.Item ofHead = missing.find(object.withSnap(ObjectId.HEAD));
            if (ofHead != null) {
                items.put(object.withSnap(ObjectId.HEAD), ofHead);
            }
        }
        return new PgMissing(items, false);
    }

    /**
     * Chooses the base for an incremental push: the object at the receiver from which the fewest bytes differ. Returns
     * null if the whole object has to be sent. Reads the store.
     *
     * @param info the info of the sender's copy
     * @param missing the result of {@link #describe} for the receiver
     */
    @Nullable
    IncrementalPushBase choose(ObjectId object, ObjectInfo info, PgMissing missing) {
        PgMissing.Item item = missing.items().get(object);
        if (item == null || !item.need().equals(info.version())) {
            return null;
        }
        IncrementalPushBase base = item.have().equals(EVersion.ZERO)
                ? relative(object, info, missing)
                : new IncrementalPushBase(object, item.have(), item.cleanRegions());
        if (base == null) {
            return null;
        }
        boolean keepsOmap = base.clean().cleanOmap() && info.hasFlag(ObjectInfo.FLAG_OMAP);
        return keepsOmap || dirtyBytes(base, info) < info.size() ? base : null;
    }

    private static long dirtyBytes(IncrementalPushBase base, ObjectInfo info) {
        return base.clean().dirtyOffsets(info.size()).size();
    }

    /**
     * Returns a base for the incremental push of a clone that the receiver lacks: its head or the next older clone;
     * null if neither helps.
     */
    private @Nullable IncrementalPushBase relative(ObjectId clone, ObjectInfo info, PgMissing missing) {
        ObjectId head = clone.withSnap(ObjectId.HEAD);
        EVersion headVersion = BackfillInterval.of(store, collection, head);
        Bytes encoded = StoreException.unlessFailed(() -> store.attribute(collection, head, SnapSet.ATTRIBUTE))
                .orElse(null);
        SnapSet snapSet = SnapSet.read(encoded);
        int index = snapSet.clones().indexOf(clone.snap());
        if (index < 0 || headVersion.compareTo(info.version()) < 0) {
            return null; // The head here is missing, or too old to describe the clone.
        }
        IncrementalPushBase fromHead = atReceiver(
                new IncrementalPushBase(head, headVersion, CleanRegions.ofData(snapSet.sharedWithHead(clone.snap()))),
                missing);
        IncrementalPushBase fromOlder = null;
        if (index > 0) {
            ObjectId older = clone.withSnap(snapSet.clones().get(index - 1));
            CleanRegions overlap = CleanRegions.ofData(snapSet.overlapOf(older.snap()));
            fromOlder = atReceiver(
                    new IncrementalPushBase(older, BackfillInterval.of(store, collection, older), overlap), missing);
        }
        return Stream.of(fromOlder, fromHead)
                .filter(Objects::nonNull)
                .min(Comparator.comparingLong(base -> dirtyBytes(base, info)))
                .orElse(null);
    }

    /**
     * Adapts a candidate base for an incremental push to the version of that object which the receiver has. If the
     * receiver has an older version, only the regions that are unchanged since then stay clean. Returns null if the
     * receiver has no usable version.
     */
    private static @Nullable IncrementalPushBase atReceiver(IncrementalPushBase here, PgMissing missing) {
        PgMissing.Item item = missing.items().get(here.object());
        if (item == null) {
            return here.version().equals(EVersion.ZERO) ? null : here;
        }
        return item.need().equals(here.version()) && !item.have().equals(EVersion.ZERO)
                ? new IncrementalPushBase(
                        here.object(), item.have(), here.clean().intersect(item.cleanRegions()))
                : null;
    }

    /**
     * Returns whether this OSD has the base of an incremental push in the right version, and knows of no damage to it.
     * Reads the store.
     */
    boolean has(IncrementalPushBase base, MissingSet missing) {
        PgMissing.Item item = missing.find(base.object());
        return (item == null || item.have().equals(base.version()))
                && !base.version().equals(EVersion.ZERO)
                && BackfillInterval.of(store, collection, base.object()).equals(base.version());
    }
}
