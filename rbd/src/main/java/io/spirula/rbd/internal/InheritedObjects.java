package io.spirula.rbd.internal;

import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.types.Errno;
import io.spirula.librados.internal.RadosCalls;
import java.util.BitSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The objects of a clone in whose ranges an ancestor may have an object, according to the ancestors' object maps. All
 * other objects inherit only zeros. That stays true, because the data of snapshots does not change.
 */
final class InheritedObjects {
    private final ImageLayout layout;
    private final BitSet sparse = new BitSet();

    /** The number of objects at the clone's start that count as inherited because an ancestor has no usable map. */
    private long denseCount;

    /** Loads the maps of an image's ancestors, one at a time. */
    InheritedObjects(ImageView clone) {
        layout = clone.layout();
        long overlapBytes = clone.overlapBytes();
        for (ImageView ancestor = clone.parent(); ancestor != null; ancestor = ancestor.parent()) {
            long count = layout.objectCount(overlapBytes);
            ObjectMap map = count > ObjectMap.OBJECTS_MAX ? null : usableMap(ancestor);
            if (map == null) {
                denseCount = count;
                return;
            }
            add(ancestor.layout(), map, overlapBytes);
            overlapBytes = Math.min(overlapBytes, ancestor.overlapBytes());
        }
    }

    /** Returns an ancestor's map, or null if it is invalid, removed, or not readable with this client's key. */
    private static @Nullable ObjectMap usableMap(ImageView ancestor) {
        Supplier<@Nullable ObjectMap> load = () -> {
            // The view's flags may be old. Enabling the feature creates empty maps, which are invalid until a rebuild.
            ImageHeader header = ancestor.header();
            ObjectMap map = header.hasValidObjectMap(ancestor.snapshot()) ? ancestor.loadObjectMap() : null;
            return map != null && header.hasValidObjectMap(ancestor.snapshot()) ? map : null;
        };
        return RadosCalls.unless(Errno.EPERM, () -> RadosCalls.unless(Errno.ENOENT, load));
    }

    /** Adds whole object sets, because a striped object has parts throughout its set. */
    private void add(ImageLayout ofAncestor, ObjectMap map, long overlapBytes) {
        FileLayout striping = ofAncestor.file();
        long count = ofAncestor.objectCount(overlapBytes);
        long object = map.nextExisting(0);
        while (object < count) {
            long start = object / striping.stripeCount() * striping.periodBytes();
            long end = start + striping.periodBytes();
            sparse.set((int) layout.file().firstObjectAt(start), (int) layout.objectCount(Math.min(end, overlapBytes)));
            object = map.nextExisting(striping.firstObjectAt(end));
        }
    }

    boolean contains(long object) {
        return object < denseCount || (object < sparse.length() && sparse.get((int) object));
    }

    /** Returns the first of these objects from a number on, or {@link Long#MAX_VALUE} if there is none. */
    long next(long from) {
        if (from < denseCount) {
            return from;
        }
        return from < sparse.length() ? sparse.nextSetBit((int) from) : Long.MAX_VALUE;
    }
}
