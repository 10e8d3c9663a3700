package io.spirula.rbd.internal;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.rbd.ChildImage;
import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.rbd.ParentSnapshotSpec;
import io.spirula.common.rbd.SnapshotDescription;
import io.spirula.common.types.Errno;
import io.spirula.librados.WriteOperation;
import io.spirula.librados.internal.RadosCalls;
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

    private static final int LOCK_ATTEMPTS = 10;
    private static final String FORMER_PARENT = ".rbd_former_parent";

    private final Consumer<ImageHeader> whenChildless;
    private int generation;

    /**
     * Creates a detacher for rbd clones.
     *
     * @param whenChildless is called with each parent image whose last snapshot has been removed
     */
    CloneDetacher(Consumer<ImageHeader> whenChildless) {
        this.whenChildless = whenChildless;
    }

    /** Removes an image from its parent's list of clones. Does nothing if it has no parent. */
    void detach(ImageHeader child) {
        ParentSnapshotSpec link = child.parent();
        if (link != null) {
            detach(child, link, child.isCloneOfVersion2());
        } else {
            finishUnlinking(child);
        }
    }

    /**
     * Removes the parent from the header of a flattened image, which then no longer needs it. Its metadata names the
     * parent until {@link #finishUnlinking}, so that an interruption cannot leave the parent with a clone for ever.
     */
    void beginUnlinking(ImageHeader child, ParentSnapshotSpec link) {
        Encoder record = new Encoder();
        record.put(ParentSnapshotSpec.CODEC, link);
        String text = record.bool(child.isCloneOfVersion2()).toBytes().hex();
        WriteOperation operation = new WriteOperation();
        operation.exec("rbd", "parent_detach", Bytes.EMPTY);
        operation.exec(
                "rbd",
                "metadata_set",
                new Encoder().u32(1).string(FORMER_PARENT).string(text).toBytes());
        child.pool().io().operate(Bytes.of(child.header()), operation);
    }

    /** Removes an image from the list of its former parent, if that is still to be done. */
    void finishUnlinking(ImageHeader child) {
        String text = child.pool().lookUp(child.header(), "metadata_get", FORMER_PARENT);
        if (!text.isEmpty()) {
            Decoder record = new Decoder(Bytes.ofHex(text));
            detach(child, ParentSnapshotSpec.CODEC.decode(record), record.bool());
            child.change("metadata_remove", in -> in.string(FORMER_PARENT));
        }
    }

    private void detach(ImageHeader child, ParentSnapshotSpec link, boolean isOfVersion2) {
        if (!isOfVersion2) {
            Consumer<Encoder> entry = in ->
                    in.u64(link.pool()).bytes(link.image()).u64(link.snapshot()).string(child.id());
            RadosCalls.ifExists(() -> child.pool().change("rbd_children", "remove_child", entry));
            return;
        }
        RbdPoolNamespace pool = child.pool().other(link.pool(), link.namespace());
        if (pool == null) {
            return;
        }
        ImageHeader parent = new ImageHeader(pool, link.image().utf8());

        RadosCalls.ifExists(() ->
                parent.change("child_detach", in -> in.u64(link.snapshot()).put(ChildImage.CODEC, child.asChild())));

        SnapshotDescription snapshot = parent.snapshot(link.snapshot());
        if (generation++ >= GENERATIONS_MAX) {
            return;
        }
        if (snapshot != null && snapshot.isLeftOver()) {
            // A client that may only read the parent leaves the snapshot to the parent's removal.
            RadosCalls.ignoring(Errno.EPERM, () -> RadosCalls.ifExists(() -> release(parent, snapshot)));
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
    private void release(ImageHeader parent, SnapshotDescription snapshot) {
        RbdPoolNamespace data = parent.dataPool();
        if (data == null
                || !parent.pool().mayUse(data.io())
                || parent.hasUnknownFeatures()
                || parent.has(FeatureBits.MIGRATING)) {
            return;
        }
        boolean needsLock = parent.has(FeatureBits.FAST_DIFF | FeatureBits.JOURNALING);
        ImageWatcherNotifier clients = new ImageWatcherNotifier(parent);
        for (int attempt = 0; attempt < LOCK_ATTEMPTS; attempt++) {
            try (ImageExclusiveLock lock = needsLock ? ImageExclusiveLock.tryTake(parent) : null) {
                if (!needsLock || lock != null) {
                    removeSnapshot(parent, data, snapshot.id());
                    clients.headerChanged();
                    return;
                }
            }
            // The lock owner has the object map in its memory, so it must do the work or give up the lock.
            if (clients.removeSnapshot(snapshot) != -Errno.EOPNOTSUPP) {
                break;
            }
            clients.requestLock();
        }
        if (parent.snapshot(snapshot.id()) != null) {
            LOG.info("the client that holds {} has not yet removed its snapshot {}", parent.header(), snapshot.id());
        }
    }

    /**
     * Removes an rbd snapshot that has no clones, and releases its self-managed snapshot id in the pool {@code data}.
     * The caller must hold the image's exclusive lock if the image's features require it.
     */
    void removeSnapshot(ImageHeader image, RbdPoolNamespace data, long snapshot) {
        List<Long> others = Stream.concat(image.snapshotIds().stream(), Stream.of(ImageHeader.HEAD))
                .filter(id -> id != snapshot)
                .toList();
        if (image.usesParent(snapshot) && others.stream().noneMatch(image::usesParent)) {
            detach(image);
        }
        if (image.has(FeatureBits.FAST_DIFF)) {
            long next = others.stream().filter(id -> id > snapshot).findFirst().orElse(ImageHeader.HEAD);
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
    private static void mergeObjectMap(ImageHeader image, long snapshot, long next) {
        RbdPoolNamespace pool = image.pool();
        if (!image.hasObject(image.objectMap(snapshot))) {
            return; // An earlier attempt has merged the object map.
        }
        Decoder map = image.hasValidObjectMap(snapshot) ? ObjectMap.loadEncoded(image, snapshot) : null;
        if (map != null && ObjectMap.loadEncoded(image, next) != null) {
            pool.change(image.objectMap(next), "object_map_snap_remove", in -> in.raw(map.rest()));
        } else {
            image.invalidateObjectMap(next);
        }
    }
}
