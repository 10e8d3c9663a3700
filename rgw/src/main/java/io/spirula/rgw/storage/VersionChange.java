package io.spirula.rgw.storage;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.store.RowCompareAndSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change of one version of a key: its creation, edit, move or removal. An overwrite changes the null version.
 *
 * @param before null if the key did not have the version
 * @param after null if the version is removed
 * @param released the blobs that the key no longer needs
 * @param row the change of the key's entries, to which the commit steps add theirs
 */
public record VersionChange(
        ObjectChangeObserver.ObjectChangeKind kind,
        @Nullable ObjectVersion before,
        @Nullable ObjectVersion after,
        List<BlobRef> released,
        RowCompareAndSet row) {
    /** Returns the change that leaves a version's blobs as they are. */
    public static VersionChange edit(ObjectVersion before, ObjectVersion after, RowCompareAndSet row) {
        return new VersionChange(ObjectChangeObserver.ObjectChangeKind.UPDATED, before, after, List.of(), row);
    }

    /** Returns the change that adds a version, in place of another one with the same name if there is one. */
    public static VersionChange insertion(
            @Nullable RecordedVersion replaced, ObjectVersion added, RowCompareAndSet row) {
        return new VersionChange(
                added.deleteMarker()
                        ? ObjectChangeObserver.ObjectChangeKind.MARKED
                        : ObjectChangeObserver.ObjectChangeKind.CREATED,
                replaced == null ? null : replaced.version(),
                added,
                replaced == null ? List.of() : replaced.blobs(),
                row);
    }

    public static VersionChange removal(RecordedVersion removed, RowCompareAndSet row) {
        return new VersionChange(
                ObjectChangeObserver.ObjectChangeKind.REMOVED, removed.version(), null, removed.blobs(), row);
    }

    public Bytes key() {
        return row.row();
    }

    /** Returns the version as it is afterwards, or as it was before its removal. */
    public ObjectVersion version() {
        return requireNonNull(after != null ? after : before);
    }

    /** Returns the slot of a pack that the version leaves, if any. */
    @Nullable
    PackSlot releasedSlot() {
        PackSlot old = before == null ? null : before.content().slot();
        return old == null || after != null && old.isSameAs(after.content().slot()) ? null : old;
    }

    /** Returns whether the change sets a lock or changes who may access a version, which no rebuild may undo. */
    boolean protects() {
        if (after == null) {
            return false;
        }
        boolean isSameData = before != null
                && (before.order().equals(after.order()) || before.etag().equals(after.etag()));
        if (before == null || !isSameData) {
            return after.hasLock();
        }
        return !before.acl().equals(after.acl())
                || !before.owner().equals(after.owner())
                || after.hasLock() && !before.locks().equals(after.locks());
    }
}
