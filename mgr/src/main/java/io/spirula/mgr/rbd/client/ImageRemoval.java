package io.spirula.mgr.rbd.client;

import io.spirula.common.command.CommandException;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.pg.ListWatchersResponse;
import io.spirula.common.types.Errno;
import io.spirula.mgr.client.RadosCalls;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to remove an image. After all checks have passed, the image is marked as being removed in the rbd trash,
 * so that nobody can restore it. Only then is data deleted, and the trash entry is deleted last. Every step can be
 * repeated, so another attempt or {@code rbd rm} can complete an interrupted removal. Ceph: librbd's api/Trash.cc,
 * image/PreRemoveRequest.cc and image/RemoveRequest.cc.
 */
final class ImageRemoval {
    private static final Logger LOG = LoggerFactory.getLogger(ImageRemoval.class);
    /** The code of the notification that an image has left the trash. */
    private static final int IMAGE_REMOVED = 1;

    private final Clock clock;
    private final ImageObjectRemover objects;
    private final CloneDetacher clones = new CloneDetacher(this::removeUnusedParent);

    ImageRemoval(Clock clock, BooleanSupplier canceled) {
        this.clock = clock;
        objects = new ImageObjectRemover(canceled);
    }

    /**
     * Removes an image by name, as {@code rbd rm} does. Returns false if it does not exist under that name.
     *
     * @throws CommandException if the image cannot be removed, for example because it has snapshots or watchers
     */
    boolean removeNamed(RbdImage image, String name, DoubleConsumer progress) {
        TrashEntry entry = TrashEntry.of(image);
        if (entry == null ? !image.name().equals(name) : entry.source() != TrashEntry.SOURCE_REMOVING) {
            return false;
        }
        remove(image, () -> moveToTrash(image, name, entry), progress);
        return true;
    }

    /**
     * Removes an image from the rbd trash. Returns false if it is not there.
     *
     * @throws CommandException if the image cannot be removed, for example because its deferment has not ended
     */
    boolean removeTrashed(RbdImage image, DoubleConsumer progress) {
        TrashEntry entry = TrashEntry.of(image);
        if (entry == null) {
            return false;
        }
        if (clock.now().isBefore(entry.keptUntil())) {
            throw new CommandException(
                    Errno.EPERM, "its deferment ends at " + entry.keptUntil().truncatedTo(ChronoUnit.SECONDS));
        }
        if (entry.state() != TrashEntry.NORMAL && entry.state() != TrashEntry.REMOVING) {
            throw new CommandException(Errno.EBUSY, "it is being moved to or from the trash");
        }
        remove(image, () -> markAsRemoving(image, TrashEntry.NORMAL), progress);
        return true;
    }

    /**
     * Locks an rbd image, checks that it may be removed, and deletes its data and metadata.
     *
     * @param markRemoving marks the image as being removed in the rbd trash; runs before anything is deleted
     */
    private void remove(RbdImage image, Runnable markRemoving, DoubleConsumer progress) {
        RbdPoolNamespace pool = image.pool();
        if (image.exists()) {
            ImageExclusiveLock lock = lock(image);
            try (lock) {
                // The image may have changed before it was locked.
                checkWatchers(image);
                checkHeader(image);
                objects.checkCanceled();
                markRemoving.run();
                image.snapshotIds().forEach(snapshot -> removeLeftOver(image, snapshot));
                objects.removeData(image, progress);
                if (!image.snapshotIds().isEmpty()) {
                    throw new CommandException(Errno.ENOTEMPTY, "it got a snapshot while it was being removed");
                }
                clones.detach(image);
                pool.remove(image.header());
            }
        } else {
            markRemoving.run();
        }
        objects.removeJournal(image);
        pool.remove(image.objectMap(RbdImage.HEAD));
        RadosCalls.ifExists(() -> pool.change(TrashEntry.OBJECT, "trash_remove", in -> in.string(image.id())));
        pool.notifyWatchers(
                TrashEntry.OBJECT,
                1,
                out -> out.u32(IMAGE_REMOVED).string(image.id()),
                RbdPoolNamespace.NOTIFY_TIMEOUT);
    }

    private void removeLeftOver(RbdImage image, long id) {
        RbdImage.Snapshot snapshot = image.snapshot(id);
        if (snapshot != null) {
            refuseIf(!snapshot.isLeftOver(), Errno.ENOTEMPTY, "it got a snapshot while it was being removed");
            refuseIf(image.hasSeparateDataPool(), Errno.EPERM, "it has a snapshot in another pool: use the rbd tool");
            clones.removeSnapshot(image, image.pool(), id);
        }
    }

    /**
     * Checks that an image can be removed, and acquires its exclusive lock. Returns null if the image lacks the
     * exclusive-lock feature.
     */
    private static @Nullable ImageExclusiveLock lock(RbdImage image) {
        checkHeader(image);
        if (!image.has(RbdImage.EXCLUSIVE_LOCK)) {
            return null;
        }
        String held = "another client holds its lock";
        refuseIf(!ImageExclusiveLock.breakAbandoned(image), Errno.EBUSY, held);
        checkWatchers(image); // A client that has the image open is not disturbed by a lock.
        ImageExclusiveLock lock = ImageExclusiveLock.tryTake(image);
        refuseIf(lock == null, Errno.EBUSY, held);
        return lock;
    }

    private static void checkHeader(RbdImage image) {
        refuseIf(image.hasUnknownFeatures(), Errno.EROFS, "it has unknown features");
        refuseIf(image.has(RbdImage.MIGRATING), Errno.EBUSY, "it is being migrated");
        refuseIf(image.isMirrored(), Errno.EOPNOTSUPP, "it is mirrored");
        for (long id : image.snapshotIds()) {
            RbdImage.Snapshot snapshot = image.snapshot(id);
            refuseIf(snapshot != null && !snapshot.isLeftOver(), Errno.ENOTEMPTY, "it has snapshots or clones");
        }
        refuseIf(image.isInGroup(), Errno.EMLINK, "it is in a group");
    }

    private static void checkWatchers(RbdImage image) {
        for (ListWatchersResponse.Watcher watcher : image.pool().io().listWatchers(Bytes.of(image.header()))) {
            refuseIf(
                    watcher.client().number() != image.pool().rados().instanceId(),
                    Errno.EBUSY,
                    watcher.client() + " at " + watcher.addr() + " has it open");
        }
    }

    private static void refuseIf(boolean condition, int errno, String why) {
        if (condition) {
            throw new CommandException(errno, why);
        }
    }

    /**
     * Moves an image to the rbd trash, frees its name, and marks it as being removed. Ceph: librbd's
     * trash/MoveRequest.cc.
     *
     * @param begun the trash entry from an earlier attempt, or null
     */
    private void moveToTrash(RbdImage image, String name, @Nullable TrashEntry begun) {
        RbdPoolNamespace pool = image.pool();
        if (begun == null) {
            Instant now = clock.now();
            TrashEntry entry = new TrashEntry(TrashEntry.SOURCE_REMOVING, name, now, now, TrashEntry.MOVING);
            pool.change(TrashEntry.OBJECT, "trash_add", in -> entry.encode(in.string(image.id())));
        }
        String current = image.name();
        if (current.equals(name)) {
            // The name may belong to a new image as soon as its object is gone.
            if (pool.lookUp("rbd_id." + name, "get_id", "").equals(image.id())) {
                pool.remove("rbd_id." + name);
            }
            pool.change(
                    RbdPoolNamespace.DIRECTORY,
                    "dir_remove_image",
                    in -> in.string(name).string(image.id()));
        } else if (!current.isEmpty()) {
            pool.change(TrashEntry.OBJECT, "trash_remove", in -> in.string(image.id()));
            throw new CommandException(Errno.EBUSY, "it has been renamed");
        }
        markAsRemoving(
                image, begun != null && begun.state() == TrashEntry.NORMAL ? TrashEntry.NORMAL : TrashEntry.MOVING);
    }

    /**
     * Sets the state of the image's trash entry to REMOVING. Fails unless the state is {@code expected} or already
     * REMOVING.
     */
    private static void markAsRemoving(RbdImage image, int expected) {
        image.pool()
                .change(
                        TrashEntry.OBJECT,
                        "trash_state_set",
                        in -> in.string(image.id()).u8(TrashEntry.REMOVING).u8(expected));
    }

    /**
     * Removes a parent image after its last clone is gone, if the user had already deleted the parent and it stayed in
     * the rbd trash only for its clones.
     */
    private void removeUnusedParent(RbdImage parent) {
        TrashEntry entry = TrashEntry.of(parent);
        if (entry != null && entry.source() == TrashEntry.SOURCE_PARENT) {
            try {
                removeTrashed(parent, done -> {});
            } catch (CommandException refusal) {
                LOG.info("the parent {} stays in the trash: {}", parent.header(), refusal.text());
            }
        }
    }
}
