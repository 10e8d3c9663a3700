package io.spirula.osd.recovery;

import io.spirula.common.pg.SnapSet;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pgcore.PgStorage;
import java.util.List;
import java.util.function.Supplier;

/**
 * Restores the sharing of equal data among an object's clones after backfill and repair, which copy each clone as a
 * whole.
 */
record CloneExtentSharing(PgStorage storage) {
    /**
     * Shares equal extents between a recovered head or clone and its neighbors in the snap set. A clone that arrives
     * before its head is handled when the head arrives.
     */
    void arrived(ObjectId object) {
        ObjectId head = object.withSnap(ObjectId.HEAD);
        Supplier<SnapSet> read = () -> SnapSet.read(storage.readableAttribute(head, SnapSet.ATTRIBUTE));
        storage.store().lookUp(read, clones -> share(object, head, clones));
    }

    private void share(ObjectId arrived, ObjectId head, SnapSet snapSet) {
        List<Long> clones = snapSet.clones();
        for (int i = clones.size() - 1; i >= 0; i--) {
            ObjectId clone = head.withSnap(clones.get(i));
            ObjectId newer = i + 1 < clones.size() ? head.withSnap(clones.get(i + 1)) : head;
            if (arrived.equals(head) || arrived.equals(clone) || arrived.equals(newer)) {
                storage.store().share(storage.collection(), newer, clone, snapSet.overlapOf(clones.get(i)));
            }
        }
    }
}
