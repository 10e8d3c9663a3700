package io.spirula.rgw.storage;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.store.AttributeChange;
import io.spirula.rgw.store.BlobTable;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * One move of blobs to another placement target. Copies the stored data without decrypting it, and then switches to the
 * copies in one bucket index update, which also releases the originals. The ids of the copies are
 * {@linkplain BlobReservations reserved}, so that a failed move leaks nothing. Data that versions share is copied only
 * for the first of them.
 *
 * <p>A move fails with an {@link S3Exception} or a {@link VersionReplacedException} if its subject has changed.
 */
public final class BlobMover {
    /** The size from which several parts are copied at a time, because a move must end within a day. */
    private static final long HUGE_BYTES = 100L << 30;

    private static final int PARALLEL_PARTS = 4;

    private final ObjectStorage storage;
    private final ObjectDataContext store;
    private final BucketIndex index;
    private final String bucketId;
    private final Bytes key;
    private final List<Copy> made = new ArrayList<>();

    private record Copy(List<BlobRef> from, BlobRef to, UncommittedData data, Runnable settle) {}

    /** @param index a view whose changes neither clients nor other zones learn of */
    BlobMover(ObjectStorage storage, ObjectDataContext store, BucketIndex index, String bucketId, Bytes key) {
        this.storage = storage;
        this.store = store;
        this.index = index;
        this.bucketId = bucketId;
        this.key = key;
    }

    /** Gives a version another storage class. A version without blobs keeps its data where it is. */
    CompletableFuture<ObjectVersion> transition(BucketIndex view, ObjectVersion version, String storageClass) {
        return new VersionMove(
                        view, version, storageClass, current -> current.order().equals(version.order()))
                .run();
    }

    /** Moves a version to the pool that its storage class has now. Neither clients nor other zones learn of that. */
    public CompletableFuture<ObjectVersion> relocate(ObjectVersion version) {
        // A copy onto itself may pass the blobs on to a newer version meanwhile.
        return new VersionMove(
                        index,
                        version,
                        version.storageClass(),
                        current ->
                                current.content().place() == version.content().place()
                                        && current.etag().equals(version.etag()))
                .run();
    }

    private final class VersionMove {
        private final BucketIndex view;
        private final ObjectVersion version;
        private final String storageClass;
        private final Predicate<ObjectVersion> isSame;

        VersionMove(BucketIndex view, ObjectVersion version, String storageClass, Predicate<ObjectVersion> isSame) {
            this.view = view;
            this.version = version;
            this.storageClass = storageClass;
            this.isSame = isSame;
        }

        /** Moves the version. A gateway moves the holders of one anchor one after the other. */
        CompletableFuture<ObjectVersion> run() {
            return index.recorded(key, version)
                    .thenCompose(old -> SharedData.anchorsOf(old.blobs()).stream()
                            .findFirst()
                            .map(anchor -> index.queues()
                                    .ofTable(BlobTable.NAME)
                                    .add(Bytes.of(anchor.id()), () -> run(old, anchor)))
                            .orElseGet(() -> commit(old, List.of(), change -> {})));
        }

        private CompletableFuture<ObjectVersion> run(RecordedVersion old, BlobAddress anchor) {
            return store.driver()
                    .attributes()
                    .attributes(anchor.place(), anchor.id())
                    .thenCompose(attributes -> {
                        Bytes stored = attributes.get(MoveForwarding.ATTRIBUTE);
                        MoveForwarding forwarding = stored == null
                                ? new MoveForwarding(List.of(), List.of())
                                : MoveForwarding.CODEC.fromBytes(stored);
                        List<BlobRef> moved = forwarding.follow(old.blobs());
                        SharedCopy shared = new SharedCopy(
                                store,
                                index.names(),
                                forwarding.to(),
                                moved.size() > 1 && version.content().blob() != null ? List.of() : moved);
                        Supplier<CompletableFuture<ObjectVersion>> copy = () ->
                                copy(old, attributes.containsKey(SharedData.SHARED) ? List.of(anchor) : List.of());
                        return shared.isWorthwhile(store.placement().place(storageClass))
                                .thenCompose(isWorthwhile ->
                                        isWorthwhile && store.driver().repair().isEmpty()
                                                ? exist(moved)
                                                : completedFuture(isWorthwhile))
                                .thenCompose(shares -> !shares
                                        ? copy.get()
                                        : shared.commit(
                                                        bucketId,
                                                        key,
                                                        null,
                                                        data -> commit(old, shared.blobs(), data::adopt))
                                                .exceptionallyCompose(
                                                        FutureFailures.on(VersionReplacedException.class, copy)));
                    });
        }

        /** The restored backup of a standalone gateway lacks the pieces that only deleted versions held. */
        private CompletableFuture<Boolean> exist(List<BlobRef> ranges) {
            return AsyncLoop.all(
                    ranges,
                    range -> AsyncLoop.all(
                            () -> LongStream.range(range.firstPiece(), range.pieces())
                                    .iterator(),
                            (Long piece) -> store.driver().blobs(range.place()).exists(range.id(), piece)));
        }

        private CompletableFuture<ObjectVersion> copy(RecordedVersion old, List<BlobAddress> sharedAnchors) {
            List<List<BlobRef>> sources = old.parts().isEmpty()
                    ? List.of(old.blobs())
                    : old.parts().stream()
                            .map(UploadedPart::blobs)
                            .filter(blobs -> BlobRef.lengthOf(blobs) > 0)
                            .toList();
            Instant start = index.names().steadyNow();
            return move(
                    sources,
                    storageClass,
                    true,
                    copies -> commit(old, copies, BlobMover.this::adopt)
                            .thenCompose(moved -> store.background()
                                    .run(
                                            "record the move of shared data",
                                            () -> AsyncLoop.each(
                                                    sharedAnchors,
                                                    anchor -> forward(
                                                            anchor, new MoveForwarding(old.blobs(), copies), start)))
                                    .thenApply(x -> moved)));
        }

        /** Others may share several blobs only when the journal has their list: see {@link BucketObjects#shareable}. */
        private CompletableFuture<Boolean> forward(BlobAddress anchor, MoveForwarding forwarding, Instant start) {
            return storage.journalNow(
                            bucketId,
                            forwarding.to().size() < 2 ? List.of() : List.of(new VersionName(key, version.name())),
                            start)
                    .thenCompose(x -> store.driver()
                            .attributes()
                            .changeAttributes(
                                    anchor.place(),
                                    anchor.id(),
                                    AttributeChange.setting(
                                            MoveForwarding.ATTRIBUTE, MoveForwarding.CODEC.toBytes(forwarding))));
        }

        private CompletableFuture<ObjectVersion> commit(
                RecordedVersion old, List<BlobRef> copies, Consumer<RowCompareAndSet> adopt) {
            return view.update(
                    key,
                    version.id(),
                    (current, change) -> {
                        // Other moves may have left the version in the same class, but with other blobs.
                        S3Error.PRECONDITION_FAILED.throwUnless(isSame.test(current)
                                && current.storageClass().equals(version.storageClass())
                                && Objects.equals(
                                        version.content().blob(),
                                        current.content().blob()));
                        if (copies.isEmpty()) {
                            return current.moved(storageClass, current.content());
                        }
                        adopt.accept(change);
                        RecordedVersion next = new RecordedVersion(current, old.body()).moved(storageClass, copies);
                        if (old.body().isEmpty()) {
                            return next.version();
                        }
                        change.replace(BucketIndexEntry.body(version), old.body(), next.body());
                        return next.version()
                                .withAttribute(
                                        ObjectAttributeNames.MOVED_TO,
                                        copies.getFirst().hold());
                    },
                    old.blobs());
        }
    }

    /** Moves a part of an unfinished upload, which is stored in {@code cell}, to the pool of a storage class. */
    public CompletableFuture<Void> relocatePart(CellAddress cell, Bytes stored, String storageClass) {
        UploadedPart part = UploadedPart.CODEC.fromBytes(stored);
        return move(
                List.of(part.blobs()),
                storageClass,
                true,
                copies -> commit(
                        part.blobs(),
                        GarbageEntry.PARTS,
                        new RowCompareAndSet(key)
                                .replace(cell, stored, UploadedPart.CODEC.toBytes(part.moved(copies)))));
    }

    /**
     * Moves the existing pieces of blobs whose lengths may be only upper bounds.
     *
     * @param link gets the copies, and returns the change that makes the index refer to them instead of the originals
     */
    public CompletableFuture<Void> relocateRemains(
            List<BlobRef> blobs, String storageClass, Function<List<BlobRef>, RowCompareAndSet> link) {
        return move(
                blobs.stream().map(List::of).toList(),
                storageClass,
                false,
                copies -> commit(blobs, GarbageEntry.REPAIR, link.apply(copies)));
    }

    private CompletableFuture<Void> commit(List<BlobRef> originals, String source, RowCompareAndSet change) {
        adopt(change);
        index.discard(originals, source, change);
        return index.commit(change).thenAccept(S3Error.PRECONDITION_FAILED::throwUnless);
    }

    private void adopt(RowCompareAndSet change) {
        made.forEach(copy -> copy.data.adopt(change));
    }

    /** Copies each of some lists of ranges to one new blob. */
    private <T> CompletableFuture<T> move(
            List<List<BlobRef>> sources,
            String storageClass,
            boolean areComplete,
            Function<List<BlobRef>, CompletableFuture<T>> commit) {
        String place = store.placement().place(storageClass);
        int width = sources.stream().mapToLong(BlobRef::lengthOf).sum() < HUGE_BYTES ? 1 : PARALLEL_PARTS;
        return AsyncLoop.each(
                        sources,
                        from -> storage.reservations()
                                .reserve(bucketId, place)
                                .thenAccept(id -> made.add(new Copy(
                                        from,
                                        BlobRef.joined(place, id.id(), from),
                                        new UncommittedData(id.id(), id.deadline(), index.names()),
                                        id.settle()))))
                .thenCompose(x -> AsyncLoop.inBatches(made.iterator(), width, copy -> write(copy, areComplete)))
                .thenCompose(x -> commit.apply(made.stream().map(Copy::to).toList()))
                .thenApply(result -> {
                    made.forEach(copy -> copy.settle.run());
                    return result;
                })
                .exceptionallyCompose(this::withdraw);
    }

    /** Removes the copies, unless they may be committed, or a write whose outcome is unknown may still add to them. */
    private <T> CompletableFuture<T> withdraw(Throwable error) {
        Throwable cause = Futures.cause(error);
        boolean isSettled = !made.isEmpty()
                && (cause instanceof S3Exception
                        || cause instanceof StoreException.Full
                        || cause instanceof StoreException.Damaged);
        return store.background()
                .run(
                        "remove the copies of a failed move",
                        () -> (isSettled
                                        ? made.getFirst().data.isRefused(cause, index.table(), key)
                                        : completedFuture(false))
                                .thenCompose(isRefused -> AsyncLoop.each(
                                        isRefused ? made : List.<Copy>of(),
                                        copy -> storage.garbageCollector()
                                                .abandoned()
                                                .remove(List.of(copy.to), false)
                                                .thenRun(copy.settle))))
                .thenCompose(x -> failedFuture(cause));
    }

    private CompletableFuture<Void> write(Copy copy, boolean isComplete) {
        BlobRef to = copy.to;
        Iterable<Long> pieces = () -> LongStream.range(0, to.pieces()).iterator();
        return AsyncLoop.each(pieces, piece -> {
            copy.data.checkDeadline();
            return read(BlobRef.slice(copy.from, piece * to.pieceBytes(), to.pieceBytes()), isComplete)
                    .thenCompose(data -> data.isEmpty()
                            ? CompletableFuture.allOf()
                            : to.owner(bucketId, key).write(store.driver(), to.address(), piece, data, Map.of()));
        });
    }

    private CompletableFuture<Bytes> read(List<BlobRef> ranges, boolean isComplete) {
        BlobRef first = ranges.getFirst();
        return isComplete || first.share() != null
                ? BlobRef.read(store.driver(), ranges)
                        .exceptionallyCompose(FutureFailures.on(
                                StoreException.TableOrBlobNotFound.class,
                                () -> failedFuture(new StoreException.Damaged("blob " + first.id()
                                        + " ends before byte " + (first.offset() + first.length())))))
                : store.blobs(first.place())
                        .read(first.id(), first.firstPiece(), 0, (int) first.length())
                        .exceptionallyCompose(
                                FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, Bytes.EMPTY));
    }
}
