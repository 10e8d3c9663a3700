package io.spirula.rgw.storage;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.store.AttributeChange;
import io.spirula.rgw.store.BlobAttributes;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One copy's share of the data of another version: see {@link SharedData}. */
final class SharedCopy {
    private static final int MAX_ANCHORS = 16;

    /** An OSD writes all attributes with each change, so a copy writes its own data if they are this large. */
    private static final int MAX_ATTRIBUTE_BYTES = 1 << 20;

    private static final int DATA_PER_ATTRIBUTE_BYTE = 4;

    private final GatewayStore store;
    private final IdGenerator ids;
    private final BackgroundTasks background;
    private final String name;

    /** The ranges with the holds of the source. */
    private final List<BlobRef> source;

    /** The anchors that are known to list their groups. */
    private final Set<BlobAddress> listing = new HashSet<>();

    /** The blobs that were written for the source. */
    private final List<BlobRef> group;

    /**
     * @param whole the blobs of a version
     * @param source some of the ranges that {@link SharedData#withShares} has returned for them
     */
    SharedCopy(ObjectDataContext context, IdGenerator ids, List<BlobRef> whole, List<BlobRef> source) {
        group = whole.stream()
                .filter(blob -> blob.share() == null && blob.length() > 0)
                .toList();
        this.store = context.driver();
        this.background = context.background();
        this.ids = ids;
        this.source = source;
        name = ids.unique().substring(0, 24);
    }

    /** Returns the ranges as the copy refers to them. */
    List<BlobRef> blobs() {
        return source.stream()
                .map(blob -> blob.with(requireNonNull(blob.share()).heldBy(name)))
                .toList();
    }

    /** Returns whether the data is in the pool of a placement target, and sharing it is cheaper than copying it. */
    CompletableFuture<Boolean> isWorthwhile(String place) {
        Set<BlobAddress> anchors = SharedData.byAnchor(source).keySet();
        long limit = Math.min(MAX_ATTRIBUTE_BYTES, BlobRef.lengthOf(source) / DATA_PER_ATTRIBUTE_BYTE);
        return source.isEmpty()
                        || anchors.size() > MAX_ANCHORS
                        || store.isHandoff(store.writablePlace(place)) // The anchors could not take the reference.
                        || !source.stream().allMatch(blob -> store.isSamePool(blob.place(), place))
                ? completedFuture(false)
                : AsyncLoop.all(
                        anchors,
                        anchor -> store.attributes()
                                .attributes(anchor.place(), anchor.id())
                                .thenApply(found -> {
                                    if (found.containsKey(SharedData.SHARED)) {
                                        listing.add(anchor);
                                    }
                                    return found.values().stream()
                                                    .mapToLong(Bytes::size)
                                                    .sum()
                                            < limit;
                                }));
    }

    /**
     * Records the copy's destination with the data, and then commits the copy. Fails with
     * {@link VersionReplacedException} if the source has released the data.
     *
     * @param copy the version that will be committed, from which a rebuild can restore it; null for a part or a move
     */
    <T> CompletableFuture<T> commit(
            String bucketId,
            Bytes key,
            @Nullable RecordedVersion copy,
            Function<UncommittedData, CompletableFuture<T>> use) {
        Instant now = ids.steadyNow();
        boolean isRepairable = store.repair().isPresent();
        Bytes recorded = copy == null || !isRepairable ? Bytes.EMPTY : RecordedVersion.CODEC.toBytes(copy);
        List<BlobRef> ranges = copy == null && isRepairable ? blobs() : List.of();
        UncommittedData data = new UncommittedData(name, now.plus(GarbageEntry.LONGEST_UPLOAD), ids);
        Map<BlobAddress, SharedReference> added = new LinkedHashMap<>();
        return AsyncLoop.each(SharedData.byAnchor(source).entrySet(), ofAnchor -> {
                    BlobAddress anchor = ofAnchor.getKey();
                    var reference = new SharedReference(
                            name,
                            bucketId,
                            key,
                            now,
                            SharedReference.piecesOf(ofAnchor.getValue()),
                            recorded,
                            ranges,
                            false);
                    added.put(anchor, reference);
                    return (isRepairable
                                    ? new RepairRecords(store, bucketId).addSource(anchor.id())
                                    : completedFuture(false))
                            .thenCompose(x ->
                                    add(anchor, ofAnchor.getValue().getFirst().hold(), reference.toBytes()));
                })
                .thenCompose(x -> use.apply(data))
                .exceptionallyCompose(error -> background
                        .run(
                                "withdraw the reference of a failed copy",
                                () -> data.isRefused(error, store.table(Bucket.tableOf(bucketId)), key)
                                        .thenCompose(isRefused -> AsyncLoop.each(
                                                isRefused ? added.entrySet() : Set.of(),
                                                each -> store.attributes()
                                                        .changeAttributes(
                                                                each.getKey().place(),
                                                                each.getKey().id(),
                                                                each.getValue().withdrawal()))))
                        .thenCompose(x -> failedFuture(error)));
    }

    /**
     * Adds the reference while the source still has its own, so that no data is shared that is being removed. A repair
     * that has not found the list of a group keeps its blobs one by one, so they must not be shared afterwards.
     */
    private CompletableFuture<Void> add(BlobAddress anchor, String ofSource, Bytes reference) {
        BlobAttributes attributes = store.attributes();
        Map<String, Bytes> ofOwner =
                new TreeMap<>(Map.of(SharedData.RELEASED, Bytes.EMPTY, Backtrace.DELETED, Bytes.EMPTY));
        if (group.size() > 1) {
            ofOwner.put(Backtrace.KEPT, Bytes.EMPTY);
        }
        CompletableFuture<Map<String, Bytes>> expected = ofSource.equals(SharedData.OWNER)
                ? completedFuture(ofOwner)
                : attributes
                        .attributes(anchor.place(), anchor.id())
                        .thenApply(found -> Map.of(
                                SharedReference.attribute(ofSource),
                                found.getOrDefault(SharedReference.attribute(ofSource), Backtrace.SET)));
        Map<String, Bytes> values = new TreeMap<>(Map.of(SharedReference.attribute(name), reference));
        if (ofSource.equals(SharedData.OWNER) && !listing.contains(anchor)) {
            values.put(SharedData.SHARED, SharedData.listOf(store.repair().isPresent() ? group : List.of()));
        }
        return expected.thenCompose(holds -> attributes.changeAttributes(
                        anchor.place(), anchor.id(), new AttributeChange(holds, values, List.of())))
                .thenAccept(held -> {
                    if (!held) {
                        throw new VersionReplacedException();
                    }
                });
    }
}
