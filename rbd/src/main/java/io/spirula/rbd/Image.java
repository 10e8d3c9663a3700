package io.spirula.rbd;

import static io.spirula.librados.internal.RadosCalls.refuseIf;
import static io.spirula.rbd.internal.ImageHeader.HEAD;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.rbd.SnapshotDescription;
import io.spirula.common.types.Errno;
import io.spirula.librados.CallSeries;
import io.spirula.librados.RadosException;
import io.spirula.librados.internal.RadosCalls;
import io.spirula.rbd.internal.Arguments;
import io.spirula.rbd.internal.ImageDiff;
import io.spirula.rbd.internal.ImageHeader;
import io.spirula.rbd.internal.ImageOperations;
import io.spirula.rbd.internal.ImageSnapshots;
import io.spirula.rbd.internal.ImageView;
import io.spirula.rbd.internal.OpenImage;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An open disk image, or a snapshot of one. Offsets and lengths are in bytes, and need no alignment. Ceph: rbd_image_t.
 *
 * <p>All methods block, and any number of threads may call them at once. There is no cache: a change is durable when
 * its method returns. As on a disk, a failed write may have changed any part of its range.
 *
 * <p>The first change takes the image's exclusive lock, which is passed on when another client asks for it. If the
 * owner has died, the change waits until that client's watch has expired (30 s), and blocklists the client.
 *
 * <p>Beside the errors that they list, methods throw {@link IllegalStateException} after {@link #close},
 * {@link IllegalArgumentException} for negative numbers, and {@link RadosException} if a request fails. A change fails
 * with EROFS if the image is open for reading only or the lock's owner refuses to share it, with EBUSY if a user has
 * locked the image, and with ESHUTDOWN if this client has been blocklisted.
 */
public final class Image implements AutoCloseable {
    private static final int READ_BYTES_MAX = 32 << 20;

    private final OpenImage open;
    private final ImageOperations operations;

    Image(OpenImage open) {
        this.open = open;
        operations = new ImageOperations(open);
    }

    ImageView view() {
        return open.view();
    }

    /** {@return the size of the disk in bytes} Ceph: rbd_get_size. */
    public long size() {
        return view().sizeBytes();
    }

    /** {@return the image's properties} Ceph: rbd_stat. */
    public ImageInfo info() {
        ImageView known = view();
        return ImageInfo.of(ImageView.load(known.header(), known.snapshot()));
    }

    /**
     * Reads a range. Ceph: rbd_read.
     *
     * @param offset the start
     * @param length the number of bytes
     * @return the data, which is shorter only at the end of the image
     */
    public Bytes read(long offset, int length) {
        return open.read(Arguments.bytes(offset), (int) Arguments.bytes(length));
    }

    /**
     * Fills a buffer from its position to its limit, and advances its position. Ceph: rbd_read.
     *
     * @param offset the start in the image
     * @param target the buffer
     * @return the number of bytes, which leaves room in the buffer only at the end of the image
     */
    public int read(long offset, ByteBuffer target) {
        int count = 0;
        Bytes part;
        do {
            part = read(offset + count, Math.min(target.remaining(), READ_BYTES_MAX));
            target.put(part.asReadOnlyBuffer());
            count += part.size();
        } while (part.size() == READ_BYTES_MAX && target.hasRemaining());
        return count;
    }

    /**
     * Writes data. Ceph: rbd_write.
     *
     * @param offset the start in the image
     * @param data the data
     * @throws RadosException with EINVAL, and without a change, if the data would exceed the image
     */
    public void write(long offset, Bytes data) {
        write(offset, data.asReadOnlyBuffer());
    }

    /**
     * Writes a buffer from its position to its limit, and advances its position. Ceph: rbd_write.
     *
     * @param offset the start in the image
     * @param source the buffer
     * @throws RadosException with EINVAL, and without a change, if the data would exceed the image
     */
    public void write(long offset, ByteBuffer source) {
        Objects.requireNonNull(source, "source");
        operations.write(Arguments.bytes(offset), source);
        source.position(source.limit());
    }

    /**
     * Replaces exactly a range by zeros, and frees its space. Ceph: rbd_write_zeroes.
     *
     * @param offset the start
     * @param length the number of bytes
     * @throws RadosException with EINVAL, and without a change, if the range exceeds the image
     */
    public void discard(long offset, long length) {
        operations.discard(Arguments.bytes(offset), Arguments.bytes(length));
    }

    /**
     * Extends the image with zeros. Ceph: rbd_resize2 without allow_shrink.
     *
     * @param sizeBytes the new size
     * @throws RadosException with EINVAL if the image is larger
     */
    public void resize(long sizeBytes) {
        resize(sizeBytes, false, done -> {});
    }

    /**
     * Sets the image's size. Ceph: rbd_resize2.
     *
     * @param sizeBytes the new size
     * @param mayShrink whether data beyond the new size may be deleted; snapshots keep theirs
     * @param progress gets the completed fraction, from 0 to 1, on this thread; it must not change the image
     * @throws RadosException with EINVAL if the image is larger and may not shrink
     */
    public void resize(long sizeBytes, boolean mayShrink, DoubleConsumer progress) {
        Objects.requireNonNull(progress, "progress");
        CallSeries.runInSteps(() -> operations.resize(Arguments.bytes(sizeBytes), mayShrink, progress));
    }

    /** {@return the snapshots that users have taken, the oldest first} Ceph: rbd_snap_list. */
    public List<SnapshotInfo> snapshots() {
        ImageHeader header = view().header();
        return header.snapshots().stream()
                .filter(SnapshotDescription::isOfUser)
                .map(s -> RadosCalls.orNull(() -> new SnapshotInfo(
                        s.id(),
                        s.name().utf8(),
                        s.sizeBytes(),
                        s.created(),
                        new ImageSnapshots(header).isProtected(s.id()))))
                .filter(Objects::nonNull)
                .toList();
    }

    /**
     * Takes a snapshot, after the quiesce hooks of other clients have run. Ceph: rbd_snap_create.
     *
     * @param name the snapshot's name, without '/' and '@'
     * @throws RadosException with EEXIST if the name is in use, or EDQUOT at the image's limit of snapshots
     */
    public void createSnapshot(String name) {
        CallSeries.runInSteps(() -> operations.createSnapshot(Arguments.name(name)));
    }

    /**
     * Removes a snapshot. If it has clones, its data stays until the last one is flattened or removed. Ceph:
     * rbd_snap_remove.
     *
     * @param name the snapshot's name
     * @throws RadosException with ENOENT if there is no such snapshot, or EBUSY if it is protected
     */
    public void removeSnapshot(String name) {
        Objects.requireNonNull(name, "name");
        CallSeries.runInSteps(() -> operations.removeSnapshot(name));
    }

    /**
     * Protects a snapshot from removal, unless it is protected already. Ceph: rbd_snap_protect.
     *
     * @param name the snapshot's name
     * @throws RadosException with ENOENT if there is no such snapshot, or EOPNOTSUPP without {@link Feature#LAYERING}
     */
    public void protectSnapshot(String name) {
        Objects.requireNonNull(name, "name");
        CallSeries.runInSteps(() -> operations.changeUnlocked(header -> new ImageSnapshots(header).protect(name)));
    }

    /**
     * Ends the protection of a snapshot, if it has one. Ceph: rbd_snap_unprotect.
     *
     * @param name the snapshot's name
     * @throws RadosException with ENOENT if there is no such snapshot, or EBUSY if it has clones of format 1
     */
    public void unprotectSnapshot(String name) {
        Objects.requireNonNull(name, "name");
        CallSeries.runInSteps(() -> operations.changeUnlocked(header -> new ImageSnapshots(header).unprotect(name)));
    }

    /**
     * Replaces the image's size and data by those of a snapshot. Stop the users of the disk first. After a failure, the
     * image has a mix of both states until the call is repeated. Ceph: rbd_snap_rollback_with_progress.
     *
     * @param snapshot the snapshot's name
     * @param progress gets the completed fraction, from 0 to 1, on this thread; it must not change the image
     * @throws RadosException.NotFound if there is no such snapshot
     */
    public void rollback(String snapshot, DoubleConsumer progress) {
        Objects.requireNonNull(snapshot, "snapshot");
        Objects.requireNonNull(progress, "progress");
        CallSeries.runInSteps(() -> operations.rollBack(snapshot, progress));
    }

    /**
     * Copies the data that a clone inherits, and detaches it from its parent. Other clients can write meanwhile. Does
     * nothing if the image has no parent. The time depends on the inherited data if all ancestors have a valid object
     * map, and otherwise on the image's size. Ceph: rbd_flatten_with_progress.
     *
     * @param progress gets the completed fraction, from 0 to 1, on this thread; an exception leaves the image a clone
     */
    public void flatten(DoubleConsumer progress) {
        Objects.requireNonNull(progress, "progress");
        CallSeries.runInSteps(() -> operations.flatten(progress));
    }

    /**
     * Reports the ranges that may differ from an earlier snapshot. A copy of that snapshot becomes equal to this image
     * if it gets this size and these ranges. For a consistent result, call this on a snapshot. Ceph: rbd_diff_iterate2.
     *
     * @param fromSnapshot the earlier snapshot's name, or null for all ranges with data, including inherited ones
     * @param visitor gets disjoint ranges in ascending order, on this thread; it may read the image
     * @throws RadosException with ENOENT if a snapshot is missing by the end, or EINVAL if it is not the earlier one
     */
    public void diff(@Nullable String fromSnapshot, Consumer<Extent> visitor) {
        Objects.requireNonNull(visitor, "visitor");
        ImageView known = view();
        ImageHeader header = known.header();
        ImageView to = ImageView.load(header, known.snapshot());
        ImageView from = fromSnapshot == null
                ? null
                : ImageView.load(header, header.userSnapshot(fromSnapshot).id());
        refuseIf(
                from != null && Long.compareUnsigned(from.snapshot(), to.snapshot()) > 0,
                Errno.EINVAL,
                "snapshot '" + fromSnapshot + "' is not the earlier one");
        new ImageDiff(from, to)
                .forEach(
                        change -> visitor.accept(new Extent(change.offset(), (int) change.length(), change.hasData())));
        for (ImageView layer = to.parent(); layer != null && from == null; layer = layer.parent()) {
            SnapshotDescription inherited = layer.header().snapshot(layer.snapshot());
            refuseIf(
                    inherited == null || inherited.isLeftOver(),
                    Errno.ENOENT,
                    "the image's parent has been removed meanwhile");
        }
        open.checkExists(to.snapshot());
        open.checkExists(from == null ? HEAD : from.snapshot());
    }

    /**
     * {@return the bytes of all objects that have been written since the previous snapshot} Objects count as if they
     * had no holes, and without replicas. This is the column USED of {@code rbd du}.
     */
    public long usedBytes() {
        ImageView known = view();
        ImageView to = ImageView.load(known.header(), known.snapshot());
        ImageView previous = to.snapContext().snaps().stream()
                .filter(id -> Long.compareUnsigned(id, to.snapshot()) < 0)
                .findFirst()
                .map(id -> ImageView.load(to.header(), id))
                .orElse(null);
        return new ImageDiff(previous, to).changedObjectBytes();
    }

    /** {@return the key-value pairs that users have attached to the image, sorted by key} Ceph: rbd_metadata_list. */
    public Map<String, String> metadata() {
        Map<String, String> all = new LinkedHashMap<>();
        view().header().metadata().forEach((key, value) -> all.put(key.utf8(), value.utf8()));
        return all;
    }

    /**
     * Attaches a key-value pair to the image. Ceph: rbd_metadata_set.
     *
     * @param key the key; librbd takes those that start with {@code conf_} for its options
     * @param value the value
     */
    public void setMetadata(String key, String value) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(value, "value");
        CallSeries.runInSteps(() -> operations.changeUnlocked(header ->
                header.change("metadata_set", in -> in.u32(1).string(key).string(value))));
    }

    /**
     * Removes a key-value pair, if the image has it. Ceph: rbd_metadata_remove.
     *
     * @param key the key
     */
    public void removeMetadata(String key) {
        Objects.requireNonNull(key, "key");
        CallSeries.runInSteps(
                () -> operations.changeUnlocked(header -> header.change("metadata_remove", in -> in.string(key))));
    }

    /** Waits for changes in flight, and releases the exclusive lock. A second call does nothing. Ceph: rbd_close. */
    @Override
    public void close() {
        open.close();
    }
}
