package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.storage.ObjectVersion.DataLayout;
import io.spirula.rgw.storage.ObjectVersion.DataLocation;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * One move of blobs to another placement target. Copies the stored data without decrypting it, and then switches to the
 * copies in one bucket index update, which also makes the originals garbage. Until then, the copies have garbage
 * collection entries, so that a failed move leaks nothing.
 *
 * <p>A move fails with an {@link S3Exception} or a {@link VersionReplacedException} if its subject has changed.
 */
public final class BlobMover {
    /** The size from which several parts are copied at a time, because a move must end within a day. */
    private static final long HUGE_BYTES = 100L << 30;

    private static final int PARALLEL_PARTS = 4;

    private final ObjectDataContext store;
    private final BucketIndex index;
    private final String bucketId;
    private final Bytes key;
    private final List<GarbageEntry.PreUploadGcEntry> intents = new ArrayList<>();

    BlobMover(ObjectDataContext store, BucketIndex index, String bucketId, Bytes key) {
        this.store = store;
        this.index = index;
        this.bucketId = bucketId;
        this.key = key;
    }

    /** Gives a version another storage class. A version without blobs of its own keeps its data where it is. */
    CompletableFuture<ObjectVersion> transition(ObjectVersion version, String storageClass) {
        return moveVersion(
                index, version, storageClass, current -> current.order().equals(version.order()));
    }

    /** Moves a version to the pool that its storage class has now. Neither clients nor other zones learn of that. */
    public CompletableFuture<ObjectVersion> relocate(ObjectVersion version) {
        // A copy onto itself may pass the blobs on to a newer version meanwhile.
        return moveVersion(
                index.unobserved(),
                version,
                version.storageClass(),
                current -> current.content().place() == version.content().place()
                        && current.etag().equals(version.etag()));
    }

    private CompletableFuture<ObjectVersion> moveVersion(
            BucketIndex view, ObjectVersion version, String storageClass, Predicate<ObjectVersion> isSame) {
        CompletableFuture<Bytes> body = version.content().place() == DataLayout.PARTS
                ? index.body(key, version)
                : CompletableFuture.completedFuture(Bytes.EMPTY);
        return body.thenCompose(listed -> {
            List<UploadedPart> parts = listed.isEmpty() ? List.of() : UploadedPart.all(listed);
            BlobRef single = version.content().blob();
            List<BlobRef> blobs = single != null
                    ? List.of(single)
                    : parts.stream().map(UploadedPart::blob).toList();
            return move(
                    blobs,
                    storageClass,
                    true,
                    copies -> view.update(key, version.id(), (current, change) -> {
                        // Other moves may have left the version in the same class, but with other blobs.
                        S3Error.PRECONDITION_FAILED.throwUnless(isSame.test(current)
                                && current.storageClass().equals(version.storageClass())
                                && Objects.equals(single, current.content().blob()));
                        exchange(blobs, change);
                        if (parts.isEmpty()) {
                            return current.moved(
                                    storageClass,
                                    single == null ? current.content() : DataLocation.of(copies.getFirst()));
                        }
                        change.replace(
                                BucketIndexEntry.body(version),
                                listed,
                                UploadedPart.toBytes(UploadedPart.moved(parts, copies)));
                        return current.moved(storageClass, current.content())
                                .withAttribute(
                                        ObjectAttributeNames.MOVED_TO,
                                        copies.getFirst().id());
                    }));
        });
    }

    /** Moves a part of an unfinished upload, which is stored in {@code cell}, to the pool of a storage class. */
    public CompletableFuture<Void> relocatePart(CellAddress cell, Bytes stored, String storageClass) {
        UploadedPart part = UploadedPart.CODEC.fromBytes(stored);
        List<BlobRef> blobs = List.of(part.blob());
        return move(
                blobs,
                storageClass,
                true,
                copies -> commit(
                        blobs,
                        new RowCompareAndSet(key)
                                .replace(cell, stored, UploadedPart.CODEC.toBytes(part.moved(copies.getFirst())))));
    }

    /**
     * Moves the existing pieces of blobs whose lengths are only upper bounds.
     *
     * @param link gets the copies, and returns the change that makes the index refer to them instead of the originals
     */
    public CompletableFuture<Void> relocateRemains(
            List<BlobRef> blobs,
            String storageClass,
            Function<List<BlobRef>, CompletableFuture<RowCompareAndSet>> link) {
        return move(
                blobs, storageClass, false, copies -> link.apply(copies).thenCompose(change -> commit(blobs, change)));
    }

    private CompletableFuture<Void> commit(List<BlobRef> originals, RowCompareAndSet change) {
        exchange(originals, change);
        return index.commit(change).thenAccept(S3Error.PRECONDITION_FAILED::throwUnless);
    }

    private void exchange(List<BlobRef> originals, RowCompareAndSet change) {
        intents.forEach(intent -> intent.adopt(change));
        index.discard(originals, change);
    }

    private <T> CompletableFuture<T> move(
            List<BlobRef> blobs,
            String storageClass,
            boolean areComplete,
            Function<List<BlobRef>, CompletableFuture<T>> commit) {
        String place = store.placement().place(storageClass);
        List<BlobRef> copies = blobs.stream()
                .map(from -> new BlobRef(place, index.names().blob(bucketId), from.length(), from.pieceBytes()))
                .toList();
        int width = blobs.stream().mapToLong(BlobRef::length).sum() < HUGE_BYTES ? 1 : PARALLEL_PARTS;
        return AsyncLoop.inBatches(
                        IntStream.range(0, blobs.size()).iterator(),
                        width,
                        i -> copy(blobs.get(i), copies.get(i), areComplete))
                .thenCompose(x -> commit.apply(copies))
                .exceptionallyCompose(this::withdraw);
    }

    /** Makes the copies due for collection, unless a write whose outcome is unknown may still add to them. */
    private <T> CompletableFuture<T> withdraw(Throwable error) {
        Throwable cause = Futures.cause(error);
        List<GarbageEntry.PreUploadGcEntry> settled = cause instanceof S3Exception
                        || cause instanceof StoreException.Full
                        || cause instanceof StoreException.Damaged
                ? intents
                : List.of();
        return store.background()
                .run(
                        "remove the copies of a failed move",
                        () -> AsyncLoop.each(
                                settled,
                                intent -> index.table()
                                        .commit(intent.withdraw(key).evenIfSealed())))
                .thenCompose(x -> CompletableFuture.failedFuture(cause));
    }

    private CompletableFuture<Void> copy(BlobRef from, BlobRef to, boolean isComplete) {
        GarbageEntry.PreUploadGcEntry intent =
                GarbageEntry.PreUploadGcEntry.of(to, index.names().steadyNow());
        intents.add(intent);
        Iterable<Long> pieces = () -> LongStream.range(0, from.pieces()).iterator();
        return index.table()
                .commit(intent.announce(key))
                .thenCompose(x -> AsyncLoop.each(pieces, piece -> copyPiece(from, piece, to, isComplete)));
    }

    private CompletableFuture<Void> copyPiece(BlobRef from, long piece, BlobRef to, boolean isComplete) {
        long offset = piece * from.pieceBytes();
        int length = (int) Math.min(from.pieceBytes(), from.length() - offset);
        return store.blobs(from.place())
                .read(from.id(), piece, 0, length)
                .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, Bytes.EMPTY))
                .thenCompose(data -> {
                    if (isComplete && data.size() != length) {
                        throw new StoreException.Damaged(
                                "blob " + from.id() + " ends before byte " + (offset + length));
                    }
                    return data.isEmpty()
                            ? CompletableFuture.allOf()
                            : to.owner(bucketId, key).write(store.blobs(to.place()), to.id(), piece, data);
                });
    }
}
