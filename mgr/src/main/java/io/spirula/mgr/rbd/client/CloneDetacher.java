package io.spirula.mgr.rbd.client;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.librados.IoCtx;
import io.spirula.mgr.client.RadosCalls;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detaches clones from their parents, and removes the snapshots that only these clones have kept. Ceph: librbd's
 * image/DetachChildRequest.cc and operation/SnapshotRemoveRequest.cc.
 */
final class CloneDetacher {
    private static final Logger LOG = LoggerFactory.getLogger(CloneDetacher.class);

    /** The maximum number of ancestor images that one removal cleans up, because corrupt headers may form a cycle. */
    private static final int GENERATIONS_MAX = 64;

    private final Consumer<RbdImage> whenChildless;
    private int generation;

    /** @param whenChildless receives each parent that has lost its last snapshot */
    CloneDetacher(Consumer<RbdImage> whenChildless) {
        this.whenChildless = whenChildless;
    }

    /** Removes an image from its parent's list of clones. Does nothing if it has no parent. */
    void detach(RbdImage child) {
        RbdImage.Parent link = child.parent();
        if (link == null) {
            return;
        }
        IoCtx io = child.pool().io();
        if (!child.isCloneOfVersion2()) {
            Consumer<Encoder> entry = in -> in.u64(link.pool())
                    .string(link.image())
                    .u64(link.snapshot())
                    .string(child.id());
            RadosCalls.ifExists(() -> child.pool().change("rbd_children", "remove_child", entry));
            return;
        }
        RbdPool pool = child.pool().other(link.pool(), link.namespace());
        if (pool == null) {
            return;
        }
        RbdImage parent = new RbdImage(pool, link.image());
        Consumer<Encoder> spec = in -> in.u64(io.poolId()).string(child.id()).bytes(io.namespace());
        RadosCalls.ifExists(() ->
                parent.change("child_detach", in -> in.u64(link.snapshot()).struct(2, 1, spec)));
        RbdImage.Snapshot snapshot = parent.snapshot(link.snapshot());
        if (generation++ >= GENERATIONS_MAX) {
            return;
        }
        if (snapshot != null && snapshot.isLeftOver()) {
            RadosCalls.ifExists(() -> release(parent, snapshot));
        }
        List<Long> remaining = RadosCalls.orNull(parent::snapshotIds);
        if (remaining == null || remaining.isEmpty()) {
            whenChildless.accept(parent);
        }
    }

    /**
     * Removes a parent image's trashed snapshot after its last clone is gone, if that is possible now. Otherwise the
     * snapshot stays until the parent is removed.
     */
    private void release(RbdImage parent, RbdImage.Snapshot snapshot) {
        if (parent.hasUnknownFeatures() || parent.has(RbdImage.MIGRATING) || parent.hasSeparateDataPool()) {
            return;
        }
        boolean needsLock = parent.has(RbdImage.FAST_DIFF | RbdImage.JOURNALING);
        try (ImageExclusiveLock lock = needsLock ? ImageExclusiveLock.tryTake(parent) : null) {
            if (needsLock && lock == null) {
                // The lock owner has the object map in its memory, so it must do the work.
                new ImageWatcherNotifier(parent).removeSnapshot(snapshot);
            } else {
                removeSnapshot(parent, parent.pool(), snapshot.id());
                new ImageWatcherNotifier(parent).headerChanged();
            }
        }
        if (parent.snapshot(snapshot.id()) != null) {
            LOG.info("the client that holds {} has not yet removed its snapshot {}", parent.header(), snapshot.id());
        }
    }

    /**
     * Removes a snapshot that has no clones, and frees its id in the pool {@code data}. The caller holds the image's
     * lock if it needs one.
     */
    void removeSnapshot(RbdImage image, RbdPool data, long snapshot) {
        List<Long> others = Stream.concat(image.snapshotIds().stream(), Stream.of(RbdImage.HEAD))
                .filter(id -> id != snapshot)
                .toList();
        if (image.usesParent(snapshot) && others.stream().noneMatch(image::usesParent)) {
            detach(image);
        }
        if (image.has(RbdImage.FAST_DIFF)) {
            long next = others.stream().filter(id -> id > snapshot).findFirst().orElse(RbdImage.HEAD);
            mergeObjectMap(image, snapshot, next);
        }
        image.pool().remove(image.objectMap(snapshot));
        RadosCalls.ifExists(() -> data.io().removeSelfManagedSnapshot(snapshot));
        RadosCalls.ifExists(() -> image.change("snapshot_remove", in -> in.u64(snapshot)));
    }

    /**
     * Merges the fast-diff state of a snapshot that is being removed into the next object map, or invalidates that map
     * if either cannot be loaded.
     */
    private static void mergeObjectMap(RbdImage image, long snapshot, long next) {
        RbdPool pool = image.pool();
        if (!image.hasObject(image.objectMap(snapshot))) {
            return; // An earlier attempt has merged the object map.
        }
        Decoder map = image.hasValidObjectMap(snapshot) ? ImageObjectRemover.loadMap(image, snapshot) : null;
        if (map != null && ImageObjectRemover.loadMap(image, next) != null) {
            pool.change(image.objectMap(next), "object_map_snap_remove", in -> in.raw(map.rest()));
        } else {
            image.invalidateObjectMap(next);
        }
    }
}
