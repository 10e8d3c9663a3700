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
 * Detaches rbd clones from their parent images. Also removes a parent's snapshot that was deleted earlier and was kept
 * only for the detached clone. Ceph: librbd's image/DetachChildRequest.cc and operation/SnapshotRemoveRequest.cc.
 */
final class CloneDetacher {
    private static final Logger LOG = LoggerFactory.getLogger(CloneDetacher.class);

    /**
     * The maximum number of ancestor images that the removal of one clone cleans up. The limit prevents an endless loop
     * if corrupt image headers form a cycle of parents.
     */
    private static final int GENERATIONS_MAX = 64;

    private final Consumer<RbdImage> whenChildless;
    private int generation;

    /**
     * Creates a detacher for rbd clones.
     *
     * @param whenChildless is called with each parent image whose last snapshot has been removed
     */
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
        RbdPoolNamespace pool = child.pool().other(link.pool(), link.namespace());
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
     * Removes an rbd snapshot that has no clones, and releases its self-managed snapshot id in the pool {@code data}.
     * The caller must hold the image's exclusive lock if the image's features require it.
     */
    void removeSnapshot(RbdImage image, RbdPoolNamespace data, long snapshot) {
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
     * Merges the fast-diff state of a snapshot that is being removed into the object map of the next snapshot or the
     * head. If either object map cannot be loaded, marks the next one as invalid instead.
     */
    private static void mergeObjectMap(RbdImage image, long snapshot, long next) {
        RbdPoolNamespace pool = image.pool();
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
