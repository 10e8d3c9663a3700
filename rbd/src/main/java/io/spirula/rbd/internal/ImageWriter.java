package io.spirula.rbd.internal;

import static io.spirula.rbd.internal.ImageHeader.HEAD;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.rbd.ObjectStates;
import io.spirula.common.types.Errno;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.CallSeries;
import io.spirula.librados.IoCtxRuntime;
import io.spirula.librados.RadosException;
import io.spirula.librados.WriteOperation;
import io.spirula.librados.internal.RadosCalls;
import io.spirula.rbd.internal.ImageLayout.ObjectExtent;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Changes the data objects of an image together with its object maps. It is valid while the client owns the exclusive
 * lock and the header stays the same. Writes and copy-ups may run concurrently; the other methods remove objects, and
 * must run alone. Ceph: librbd's io/ObjectRequest.cc, io/CopyupRequest.cc and operation/TrimRequest.cc.
 */
final class ImageWriter {
    private static final Bytes ZEROS = Bytes.zeros(4096);

    final ImageView view;

    private final ImageLayout layout;
    private final UnansweredWrites unanswered;
    private final @Nullable ObjectMap map;
    private final AtomicReference<@Nullable InheritedObjects> inherited;

    ImageWriter(ImageView view, UnansweredWrites unanswered) {
        this.view = view;
        this.unanswered = unanswered;
        layout = view.layout();
        inherited = new AtomicReference<>();
        if (view.hasValidObjectMap()) {
            ObjectMap.lock(view.header());
        }
        map = view.loadObjectMap();
        if (map == null && view.hasValidObjectMap()) {
            view.header().invalidateObjectMap(HEAD);
            new ImageWatcherNotifier(view.header()).headerChanged();
        }
    }

    /** Creates the writer for the requests of one window. */
    private ImageWriter(ImageWriter shared, RequestWindow window) {
        view = shared.view.withData(window.io());
        layout = shared.layout;
        unanswered = shared.unanswered;
        map = shared.map;
        inherited = shared.inherited;
    }

    boolean hasObjectMap() {
        return map != null;
    }

    /** Fails with EINVAL unless a range lies within the image. */
    void checkRange(long offset, long length) {
        if (offset > view.sizeBytes() - length) {
            throw RadosException.of(
                    Errno.EINVAL,
                    length + " bytes at offset " + offset + " exceed the image's size of " + view.sizeBytes()
                            + " bytes");
        }
    }

    /** Writes a buffer's remaining bytes, without changing its position. */
    void write(long offset, ByteBuffer source) {
        forEachExtent(offset, source.remaining(), (own, extent) -> {
            byte[] data = new byte[extent.length()];
            layout.forEachPart(
                    extent,
                    (at, from, length) -> source.get(source.position() + (int) (at - offset), data, from, length));
            boolean isWhole = extent.length() == layout.objectSize();
            return own.change(
                    extent.object(),
                    isWhole,
                    op -> isWhole ? op.writeFull(Bytes.wrap(data)) : op.write(extent.offset(), Bytes.wrap(data)));
        });
    }

    /** Replaces a range by zeros, and frees its space. */
    void discard(long offset, long length) {
        forEachExtent(offset, length, ImageWriter::discard);
    }

    private CompletableFuture<Void> discard(ObjectExtent extent) {
        long object = extent.object();
        boolean isTail = extent.offset() + extent.length() == layout.bytesBefore(object, view.sizeBytes());
        boolean isWhole = isTail && extent.offset() == 0;
        // Zeroing does not create an object, and may not count as a change. The object map expects both.
        UnaryOperator<WriteOperation> steps = op -> isTail
                ? op.create(false).truncate(extent.offset())
                : op.create(false).zero(extent.offset(), extent.length());
        if (mayExist(object) ? inherits(object) : mayInheritData(object)) {
            return change(object, isWhole, steps); // Without an object, the parent's data would reappear.
        }
        if (isWhole || !mayExist(object)) {
            return remove(object);
        }
        return RadosCalls.ifAbsent(
                change(object, false, op -> steps.apply(op.assertExists())), CompletableFuture::allOf);
    }

    /** Removes the data beyond a smaller size. */
    void trim(long sizeBytes, DoubleConsumer progress) {
        long first = layout.file().firstObjectAt(sizeBytes);
        forEachExtent(sizeBytes, view.sizeBytes() - sizeBytes, (own, extent) -> {
            long object = extent.object();
            progress.accept((double) (object - first) / (view.objectCount() - first));
            if (extent.offset() > 0) {
                return own.discard(extent);
            }
            // A later flatten would not copy this range, which the snapshots still inherit.
            return hasSnapshots() && mayInheritData(object)
                    ? own.copyUpIfAbsent(object).thenCompose(done -> own.remove(object))
                    : own.remove(object);
        });
    }

    /**
     * Copies the parent's data into the missing ones of the next {@code count} objects that may inherit data.
     *
     * @return the object at which to continue, or {@link Long#MAX_VALUE} at the end
     */
    long flatten(long firstObject, int count) {
        InheritedObjects objects = inheritedObjects();
        long next = objects.next(firstObject);
        // The manager runs many tasks at once, so each gets a quarter of the memory.
        long cost = (view.header().pool().isManager() ? 4L : 1L) * view.requestBytes();
        try (RequestWindow copies = new RequestWindow(view.data(), cost)) {
            ImageWriter own = new ImageWriter(this, copies);
            for (int i = 0; i < count && next != Long.MAX_VALUE; i++) {
                long object = next;
                copies.add(() -> own.copyUpIfAbsent(object));
                next = objects.next(object + 1);
            }
        }
        return next;
    }

    /** Gives all objects the data that they have in a snapshot of the same size. */
    void rollBack(ImageView snapshot, DoubleConsumer progress) {
        ObjectMap old = snapshot.loadObjectMap();
        forEachExtent(0, view.sizeBytes(), (own, extent) -> {
            long object = extent.object();
            progress.accept((double) object / view.objectCount());
            if (old != null && !old.mayExist(object)) {
                return own.remove(object);
            }
            return view.versions(object).thenCompose(versions -> {
                int wanted = versions.at(snapshot.snapshot());
                if (wanted == versions.at(HEAD)) {
                    return CompletableFuture.allOf();
                }
                return wanted == ObjectVersions.ABSENT
                        ? own.remove(object)
                        : mark(object, ObjectStates.EXISTS)
                                .thenCompose(
                                        marked -> own.send(object, new WriteOperation().rollback(snapshot.snapshot())));
            });
        });
    }

    private void forEachExtent(
            long offset, long length, BiFunction<ImageWriter, ObjectExtent, CompletableFuture<Void>> change) {
        checkRange(offset, length);
        try (RequestWindow changes = new RequestWindow(view.data(), view.requestBytes())) {
            ImageWriter own = new ImageWriter(this, changes);
            layout.forEachExtent(offset, length, extent -> changes.add(() -> change.apply(own, extent)));
        } catch (RadosException e) {
            throw CallSeries.afterWrites(e);
        }
    }

    /**
     * Changes an object. A clone's missing object first gets the parent's data.
     *
     * @param isWhole whether the steps replace all data, so that only snapshots need that of the parent
     */
    private CompletableFuture<Void> change(long object, boolean isWhole, UnaryOperator<WriteOperation> steps) {
        Supplier<CompletableFuture<Void>> write = () -> send(object, steps.apply(new WriteOperation()));
        boolean mayExist = mayExist(object);
        return mark(object, ObjectStates.EXISTS).thenCompose(marked -> {
            if (!inherits(object) || (isWhole && !hasSnapshots())) {
                return write.get();
            }
            Supplier<CompletableFuture<Void>> first = () -> copyUp(object).thenCompose(copied -> write.get());
            return mayExist
                    ? RadosCalls.ifAbsent(send(object, steps.apply(new WriteOperation().assertExists())), first)
                    : first.get();
        });
    }

    private CompletableFuture<Void> copyUpIfAbsent(long object) {
        return mayExist(object)
                ? RadosCalls.ifAbsent(
                        CompletableFuture.allOf(view.objects().stat(view.objectName(object))), () -> copyUp(object))
                : copyUp(object);
    }

    /**
     * Creates an object with the parent's data, unless it exists by then or is not needed. The write has an empty snap
     * context, so that the object also appears in all snapshots.
     */
    private CompletableFuture<Void> copyUp(long object) {
        return view.readParent(view.inherited(new ObjectExtent(object, 0, layout.objectSize())))
                .thenCompose(data -> {
                    int end = endOfData(data);
                    // Zeros that hide a grandparent's data need an object: other clients still read through the old
                    // ancestors after a flatten, and would find that data once the parent is removed.
                    boolean mayHideData = !data.isEmpty()
                            && Objects.requireNonNull(view.parent()).parent() != null;
                    if (end == 0 && !mayHideData) {
                        return CompletableFuture.allOf();
                    }
                    WriteOperation operation = new WriteOperation();
                    operation.exec("rbd", "copyup", data.slice(0, end));
                    AsyncIoCtx io = IoCtxRuntime.onReactor(view.data().withSnapContext(SnapContext.EMPTY));
                    return markEverywhere(object)
                            .thenCompose(marked -> unanswered.send(io, view.objectName(object), operation));
                });
    }

    /** Returns the length without the zeros at the end. Most objects of a sparse parent have nothing else. */
    private static int endOfData(Bytes data) {
        int end = data.size();
        while (end >= ZEROS.size()
                && data.slice(end - ZEROS.size(), ZEROS.size()).startsWith(ZEROS)) {
            end -= ZEROS.size();
        }
        while (end > 0 && data.get(end - 1) == 0) {
            end--;
        }
        return end;
    }

    /** Marks an object as new in the oldest object map, and as unchanged in all later ones that lack it. */
    private CompletableFuture<Void> markEverywhere(long object) {
        CompletableFuture<Void> marked = CompletableFuture.allOf();
        if (!view.has(FeatureBits.OBJECT_MAP)) {
            return marked;
        }
        int unchanged = view.has(FeatureBits.FAST_DIFF) ? ObjectStates.EXISTS_CLEAN : ObjectStates.EXISTS;
        List<Long> snapshots = view.snapContext().snaps();
        for (long snapshot : snapshots) {
            int state = snapshot == snapshots.getLast() ? ObjectStates.EXISTS : unchanged;
            marked = marked.thenCompose(earlier -> markInSnapshot(snapshot, object, state));
        }
        ObjectMap head = map;
        return head == null
                ? marked
                : marked.thenCompose(earlier -> head.update(
                        object, ObjectStates.NONEXISTENT, hasSnapshots() ? unchanged : ObjectStates.EXISTS));
    }

    /**
     * Marks an object in a snapshot's map, unless the map is missing, damaged or too short. No client uses such a map.
     */
    private CompletableFuture<Void> markInSnapshot(long snapshot, long object, int state) {
        CompletableFuture<Void> update =
                ObjectMap.store(view.header(), snapshot, object, ObjectStates.NONEXISTENT, state);
        return update.exceptionallyCompose(
                error -> switch (RadosException.of(error).errno()) {
                    case Errno.ENOENT, Errno.EINVAL, Errno.ERANGE -> CompletableFuture.allOf();
                    default -> update;
                });
    }

    private CompletableFuture<Void> remove(long object) {
        if (!mayExist(object)) {
            return CompletableFuture.allOf();
        }
        return mark(object, ObjectStates.PENDING)
                .thenCompose(marked ->
                        RadosCalls.ifAbsent(send(object, new WriteOperation().remove()), CompletableFuture::allOf))
                .thenCompose(removed -> mark(object, ObjectStates.NONEXISTENT));
    }

    private CompletableFuture<Void> send(long object, WriteOperation operation) {
        return unanswered.send(view.objects(), view.objectName(object), operation);
    }

    private CompletableFuture<Void> mark(long object, int state) {
        return map == null ? CompletableFuture.allOf() : map.update(object, ObjectMap.ANY, state);
    }

    private boolean mayExist(long object) {
        return map == null || map.mayExist(object);
    }

    private boolean inherits(long object) {
        return layout.bytesBefore(object, view.overlapBytes()) > 0;
    }

    /** Returns whether an ancestor may have data in an object's range. The first call blocks. */
    private boolean mayInheritData(long object) {
        return inherits(object) && inheritedObjects().contains(object);
    }

    private InheritedObjects inheritedObjects() {
        InheritedObjects known = inherited.get();
        if (known == null) {
            known = new InheritedObjects(view);
            inherited.set(known);
        }
        return known;
    }

    private boolean hasSnapshots() {
        return !view.snapContext().snaps().isEmpty();
    }
}
