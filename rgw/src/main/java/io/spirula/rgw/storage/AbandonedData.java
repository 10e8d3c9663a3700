package io.spirula.rgw.storage;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.backtrace.BlobOwner;
import io.spirula.rgw.journal.JournalReader;
import io.spirula.rgw.journal.JournalStatus;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides about the data of uploads, copies and moves whose gateways may have died, during one pass of garbage
 * collection. Absence from the index proves nothing by itself. So such data is removed only when its commit is fenced
 * and its shard has all that the journal has; otherwise it becomes a {@link DoubtfulObject}.
 */
public final class AbandonedData {
    private static final int PARALLEL = 16;

    private final ObjectStorage storage;
    private final GatewayStore store;
    private final BucketRegistry buckets;
    private final IdGenerator ids;

    /** The start of the pass. */
    final Instant since;

    /** Whether a shard has differed from the journal, by the bucket's id and the shard's range. */
    private final Map<List<Object>, CompletableFuture<Boolean>> differences = new LruMap<>(1000);

    private @Nullable CompletableFuture<Set<String>> bucketIds;

    AbandonedData(ObjectStorage storage, BucketRegistry buckets, IdGenerator ids) {
        this.storage = storage;
        this.store = storage.store();
        this.buckets = buckets;
        this.ids = ids;
        since = ids.steadyNow();
    }

    private Table index(String bucketId) {
        return store.table(Bucket.tableOf(bucketId));
    }

    /** Returns the blobs of a reservation that are not committed, by their keys. */
    public CompletableFuture<Map<BlobRef, Bytes>> uncommitted(BlobReservations.Reservation reservation) {
        Map<BlobRef, Bytes> found = new LinkedHashMap<>();
        return AsyncLoop.each(
                        reservation.isOfPacks() ? List.<String>of() : reservation.allIds(),
                        PARALLEL,
                        id -> store.attributes()
                                .attributes(reservation.place(), id)
                                .thenCompose(attributes -> {
                                    BlobOwner owner = new Backtrace(attributes).owner();
                                    return owner == null || attributes.containsKey(SharedData.RELEASED)
                                            ? CompletableFuture.allOf()
                                            : unlessDeleted(
                                                            reservation.bucketId(),
                                                            KeyHoldings.find(
                                                                    index(reservation.bucketId()),
                                                                    owner.key(),
                                                                    Set.of(id)),
                                                            Map.of())
                                                    .thenAccept(holders -> found.compute(
                                                            new BlobRef(
                                                                    reservation.place(),
                                                                    id,
                                                                    owner.maxLength(),
                                                                    owner.pieceBytes()),
                                                            (blob, old) -> holders.isEmpty() ? owner.key() : null));
                                }))
                .thenApply(x -> found);
    }

    /** Makes the uploads of a reservation fail that have not committed, and removes their data. */
    public CompletableFuture<Void> cancel(BlobReservations.Reservation reservation) {
        String bucketId = reservation.bucketId();
        return unlessDeleted(
                        bucketId, index(bucketId).read(Bytes.EMPTY, List.of()).thenApply(cells -> false), true)
                .thenCompose(isDeleted -> isDeleted ? removeJournal(bucketId) : CompletableFuture.allOf())
                .thenCompose(x -> uncommitted(reservation))
                .thenCompose(blobs ->
                        AsyncLoop.each(blobs.entrySet(), blob -> cancel(bucketId, blob.getValue(), blob.getKey())))
                .thenCompose(x -> AsyncLoop.each(
                        reservation.isOfPacks() ? reservation.allIds() : List.<String>of(),
                        PARALLEL,
                        id -> queueIfPresent(bucketId, new BlobAddress(reservation.place(), id))));
    }

    /**
     * Removes the journal of a deleted bucket. First releases the shared groups that it lists, because their garbage
     * entries may be lost, and their blobs would then be taken for failed uploads.
     */
    CompletableFuture<Void> removeJournal(String bucketId) {
        BucketJournal journal = storage.journal(bucketId);
        return JournalReader.salvage(journal.all(), StoreRepair.RowRange.ALL)
                .thenCompose(reader -> reader.filter(JournaledGarbage::isGroup)
                        .eachPage(page -> AsyncLoop.each(
                                page,
                                PARALLEL,
                                entry -> releaseIfShared(requireNonNull(JournaledGarbage.of(entry))
                                        .blobs()))))
                .thenCompose(x -> journal.remove());
    }

    private CompletableFuture<Boolean> releaseIfShared(List<BlobRef> group) {
        BlobRef anchor = group.getFirst();
        return store.attributes()
                .attributes(anchor.place(), anchor.id())
                .thenCompose(found -> found.containsKey(SharedData.SHARED)
                        ? new SharedData(store, this).release(group)
                        : completedFuture(true));
    }

    /** A pack may have arrived after its task has ended, or has been lost with a shard. */
    private CompletableFuture<Void> queueIfPresent(String bucketId, BlobAddress pack) {
        PackStore packs = new PackStore(store);
        return packs.state(pack)
                .thenCompose(found -> found.isEmpty()
                        ? completedFuture(true)
                        : unlessDeleted(
                                bucketId,
                                index(bucketId)
                                        .commit(PackTask.changed(pack)
                                                .insertion()
                                                .evenIfSealed()),
                                false))
                .thenCompose(stays -> stays ? CompletableFuture.allOf() : packs.remove(pack));
    }

    private CompletableFuture<Void> cancel(String bucketId, Bytes key, BlobRef data) {
        return unlessDeleted(bucketId, fence(bucketId, key, data).thenApply(x -> false), true)
                .thenCompose(isDeleted ->
                        isDeleted ? remove(List.of(data), true) : removeFenced(bucketId, key, List.of(data), false));
    }

    /** Keeps an upload or a copy from committing. */
    public CompletableFuture<Boolean> fence(String bucketId, Bytes key, BlobRef data) {
        var fence = new RepairRecords.Fence(key, data, ids.steadyNow());
        return (store.repair().isPresent() ? new RepairRecords(store, bucketId).add(fence) : completedFuture(false))
                .thenCompose(x -> index(bucketId).commit(fence.insertion().evenIfSealed()));
    }

    /**
     * Removes data that can no longer be committed, unless its key holds it.
     *
     * @param isDeleted whether the bucket is deleted, so that no repair needs the data
     */
    public CompletableFuture<Void> removeFenced(String bucketId, Bytes key, List<BlobRef> data, boolean isDeleted) {
        BlobRef first = data.getFirst();
        return KeyHoldings.find(index(bucketId), key, Set.of(first.hold()))
                .thenCompose(holders -> !holders.isEmpty()
                        ? CompletableFuture.allOf()
                        : (isDeleted || store.repair().isEmpty()
                                        ? completedFuture(Optional.<DoubtfulObject>empty())
                                        : doubt(bucketId, key, data))
                                .thenCompose(doubt -> doubt.isEmpty()
                                        ? remove(data, isDeleted)
                                        : index(bucketId)
                                                .commit(doubt.get()
                                                        .addTo(new RowCompareAndSet(key))
                                                        .evenIfSealed())
                                                .thenAccept(x -> {})));
    }

    /** Returns the doubt about data that exists, and that the index lacks although it may have had it. */
    private CompletableFuture<Optional<DoubtfulObject>> doubt(String bucketId, Bytes key, List<BlobRef> data) {
        BlobRef first = data.getFirst();
        BucketJournal journal = storage.journal(bucketId);
        return store.attributes().attributes(first.place(), first.id()).thenCompose(attributes -> {
            Optional<SharedReference> reference = SharedReference.find(attributes, first.hold());
            if (first.share() == null
                    ? attributes.isEmpty()
                            || attributes.containsKey(SharedData.RELEASED)
                            || attributes.containsKey(Backtrace.DELETED)
                    : reference.isEmpty()) {
                return completedFuture(Optional.empty());
            }
            boolean isKept = reference.map(SharedReference::isKept).orElse(attributes.containsKey(Backtrace.KEPT));
            List<BlobRef> all = reference
                    .map(SharedReference::ranges)
                    .or(() -> SharedData.groupOf(attributes))
                    .orElse(data);
            Supplier<CompletableFuture<Optional<DoubtfulObject>>> list = () -> reference
                    .map(found -> completedFuture(found.recorded()))
                    .orElseGet(() -> uploaded(store, first))
                    .thenApply(recorded -> Optional.of(recorded.map(version ->
                                    DoubtfulObject.of(key, DoubtfulObject.Reason.CHANGE_INTERRUPTED, version))
                            .orElseGet(() -> DoubtfulObject.ofUnclaimed(key, all))));
            return journal.doubt(key, first.hold())
                    .thenCompose(journaled -> journaled.isPresent()
                            ? completedFuture(journaled)
                            : (isKept
                                            ? completedFuture(true)
                                            : mayHaveLost(
                                                    journal,
                                                    key,
                                                    reference
                                                            .map(SharedReference::time)
                                                            .orElse(Instant.MAX)))
                                    .thenCompose(mayHaveLost ->
                                            mayHaveLost ? list.get() : completedFuture(Optional.empty())));
        });
    }

    /** Returns whether a key's shard differs from the journal, or whether the index was rebuilt since a time. */
    private CompletableFuture<Boolean> mayHaveLost(BucketJournal journal, Bytes key, Instant since) {
        return store.repair()
                .orElseThrow()
                .shardOf(Bucket.tableOf(journal.bucketId()), key)
                .thenCompose(shard -> journal.read(shard).thenCompose(reader -> {
                    if (reader.isDivided()) {
                        return journal.rewrite()
                                .thenCompose(x -> failedFuture(
                                        new StoreException("the journal of a bucket index has moved to another pool")));
                    }
                    return reader.status()
                                    .filter(status -> status.rebuilt()
                                            .plus(JournalStatus.TAKEOVER)
                                            .isAfter(since))
                                    .isPresent()
                            ? completedFuture(true)
                            : differences.computeIfAbsent(
                                    List.of(journal.bucketId(), shard),
                                    x -> JournalComparison.run(
                                            journal, shard, difference -> CompletableFuture.allOf()));
                }));
    }

    /** Returns the version that the upload of a blob has recorded in its last piece, if it has come so far. */
    public static CompletableFuture<Optional<RecordedVersion>> uploaded(GatewayStore store, BlobRef blob) {
        return AsyncLoop.iterate(
                0L,
                piece -> store.repair()
                        .orElseThrow()
                        .attributes(blob.place(), blob.id(), piece)
                        .thenApply(attributes -> {
                            Bytes recorded = attributes.get(Backtrace.UPLOAD);
                            return recorded == null && !attributes.isEmpty() && piece + 1 < blob.pieces()
                                    ? LoopStep.next(piece + 1)
                                    : LoopStep.last(
                                            Optional.ofNullable(recorded).map(RecordedVersion.CODEC::fromBytes));
                        }));
    }

    /**
     * Removes unused blobs, or withdraws a reference. The attributes are read last, because a release sets them first.
     *
     * @param isDeleted whether the bucket is deleted, so that no repair can have restored the data meanwhile
     */
    CompletableFuture<Void> remove(List<BlobRef> data, boolean isDeleted) {
        return AsyncLoop.each(
                data,
                blob -> store.attributes().attributes(blob.place(), blob.id()).thenCompose(attributes -> {
                    if (blob.share() != null) {
                        return SharedReference.find(attributes, blob.hold())
                                .filter(reference -> isDeleted || !reference.isKept())
                                .map(reference -> store.attributes()
                                        .changeAttributes(blob.place(), blob.id(), reference.withdrawal()))
                                .orElseGet(() -> completedFuture(false));
                    }
                    boolean isUnused =
                            !attributes.containsKey(SharedData.SHARED) && !attributes.containsKey(SharedData.RELEASED);
                    return (isUnused
                                            && !isDeleted
                                            && !attributes.isEmpty()
                                            && store.repair().isPresent()
                                    ? SharedData.claimUnused(store, blob)
                                    : completedFuture(isUnused))
                            .thenCompose(held -> held ? SharedData.removeUnused(store, blob) : completedFuture(false));
                }));
    }

    /**
     * Makes sure that each of some references is held by its key and journaled, or else fenced and withdrawn. Returns
     * false if an unfinished multipart upload holds one, which no journal has.
     */
    CompletableFuture<Boolean> settle(BlobAddress anchor, List<SharedReference> references) {
        Map<List<Object>, List<SharedReference>> byKey = references.stream()
                .collect(Collectors.groupingBy(
                        each -> List.of(each.bucketId(), each.key()), LinkedHashMap::new, Collectors.toList()));
        return AsyncLoop.map(byKey.values(), ofKey -> settleKey(anchor, ofKey, true))
                .thenApply(settled -> !settled.contains(false));
    }

    private CompletableFuture<Boolean> settleKey(
            BlobAddress anchor, List<SharedReference> references, boolean cancels) {
        Instant start = ids.steadyNow();
        String bucketId = references.getFirst().bucketId();
        Bytes key = references.getFirst().key();
        Set<String> names = references.stream().map(SharedReference::name).collect(Collectors.toSet());
        return unlessDeleted(bucketId, KeyHoldings.find(index(bucketId), key, names), Map.of())
                .thenCompose(holders -> {
                    List<SharedReference> unheld = references.stream()
                            .filter(each -> !holders.containsKey(each.name()))
                            .toList();
                    if (cancels && !unheld.isEmpty()) {
                        // A copy may commit just before its fence.
                        return AsyncLoop.each(unheld, each -> cancel(bucketId, key, each.on(anchor)))
                                .thenCompose(x -> settleKey(anchor, references, false));
                    }
                    List<VersionName> versions = holders.values().stream()
                            .filter(holder -> !holder.equals(KeyHoldings.OTHER) && !holder.equals(GarbageEntry.PARTS))
                            .distinct()
                            .map(holder -> new VersionName(key, holder))
                            .toList();
                    return storage.journalNow(bucketId, versions, start)
                            .thenApply(x -> !holders.containsValue(GarbageEntry.PARTS));
                });
    }

    /**
     * Returns the result of an access to an index, or {@code otherwise} if that is gone with its bucket and not lost.
     */
    private <T> CompletableFuture<T> unlessDeleted(String bucketId, CompletableFuture<T> access, T otherwise) {
        return access.exceptionallyCompose(
                error -> !(Futures.cause(error) instanceof StoreException.TableOrBlobNotFound)
                        ? failedFuture(error)
                        : bucketIds()
                                .thenCompose(known ->
                                        known.contains(bucketId) ? failedFuture(error) : completedFuture(otherwise)));
    }

    /** Lists the buckets once, when an index is first found missing. */
    private CompletableFuture<Set<String>> bucketIds() {
        if (bucketIds == null) {
            Set<String> found = new HashSet<>();
            bucketIds = buckets.each(bucket -> completedFuture(found.add(bucket.id())))
                    .thenCompose(x -> buckets.orphans())
                    .thenApply(orphans -> {
                        orphans.forEach(bucket -> found.add(bucket.id()));
                        return found;
                    });
        }
        return bucketIds;
    }
}
