package io.spirula.rgw.storage;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.store.AttributeChange;
import io.spirula.rgw.store.GatewayStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Removes released blobs, as far as no copy shares them. The blobs that were written for one version, their owner, form
 * a group. Its first blob, the anchor, has a {@link SharedReference} for each copy. These rules keep each piece exactly
 * as long as somebody needs it:
 *
 * <ol>
 *   <li>A reference is added before its copy commits, and only while its source still holds the same pieces.
 *   <li>A holder first gives up its hold, then reads the others, and removes those of its pieces that they do not need.
 *   <li>It is done only when each of these others is committed and journaled, or fenced and withdrawn.
 *   <li>A blob's first piece goes with the last of its others, and the anchor's with the last hold.
 * </ol>
 */
public record SharedData(GatewayStore store, AbandonedData abandoned) {
    /** The attribute of an anchor that has had a reference. It lists the group, which the index may lose. */
    public static final String SHARED = "rgw.shared";

    /** The attribute of a blob that only copies hold. */
    public static final String RELEASED = "rgw.released";

    /** Stands for the owner's hold among the names of references. */
    static final String OWNER = "";

    private static final int PARALLEL = 8;

    /** Returns all blobs of a version with their places in their groups. */
    static List<BlobRef> withShares(List<BlobRef> blobs) {
        List<BlobRef> placed = new ArrayList<>();
        String anchor = "";
        long pieces = 0;
        for (BlobRef blob : blobs) {
            if (blob.share() != null) {
                placed.add(blob);
            } else if (blob.length() > 0) {
                anchor = anchor.isEmpty() ? blob.id() : anchor;
                placed.add(blob.with(new BlobRef.Share(anchor, OWNER, pieces, blob.length())));
                pieces += blob.pieces();
            }
        }
        return placed;
    }

    static SequencedMap<BlobAddress, List<BlobRef>> byAnchor(List<BlobRef> withShares) {
        Map<String, List<BlobRef>> byId = withShares.stream()
                .collect(Collectors.groupingBy(
                        blob -> requireNonNull(blob.share()).anchor(), LinkedHashMap::new, Collectors.toList()));
        SequencedMap<BlobAddress, List<BlobRef>> groups = new LinkedHashMap<>();
        byId.forEach(
                (anchor, group) -> groups.put(new BlobAddress(group.getFirst().place(), anchor), group));
        return groups;
    }

    /** Returns the value of {@link #SHARED} for the anchor of a version's own blobs. */
    static Bytes listOf(List<BlobRef> group) {
        return new Encoder().list(group, BlobRef.CODEC::encode).toBytes();
    }

    /** Returns the group of an anchor that has had a reference. */
    public static Optional<List<BlobRef>> groupOf(Map<String, Bytes> attributes) {
        return Optional.ofNullable(attributes.get(SHARED))
                .map(list -> new Decoder(list).list(BlobRef.CODEC::decode))
                .filter(group -> !group.isEmpty());
    }

    /** Returns the anchors of all blobs of a version. */
    public static Set<BlobAddress> anchorsOf(List<BlobRef> blobs) {
        return byAnchor(withShares(blobs)).keySet();
    }

    /**
     * Releases all blobs of a version. Returns false if it must be repeated, because an unfinished multipart upload
     * shares some of them, or because they may have been restored.
     */
    CompletableFuture<Boolean> release(List<BlobRef> blobs) {
        return AsyncLoop.map(
                        byAnchor(withShares(blobs)).entrySet(),
                        group -> release(group.getKey(), group.getValue(), Bytes.EMPTY))
                .thenApply(ended -> !ended.contains(false));
    }

    /** Releases parts one by one, because those of an older copy of a shard may have joined a group since. */
    CompletableFuture<Boolean> releaseParts(List<BlobRef> blobs) {
        return AsyncLoop.each(
                        blobs.stream().filter(blob -> blob.share() == null).toList(),
                        PARALLEL,
                        blob -> release(List.of(blob)))
                .thenCompose(x -> release(
                        blobs.stream().filter(blob -> blob.share() != null).toList()));
    }

    /** @param restored the expected value of {@link Backtrace#RESTORED} */
    private CompletableFuture<Boolean> release(BlobAddress anchor, List<BlobRef> group, Bytes restored) {
        Set<String> holds = group.stream().map(BlobRef::hold).collect(Collectors.toCollection(TreeSet::new));
        boolean isOwner = holds.remove(OWNER);
        var change = new AttributeChange(
                Map.of(Backtrace.RESTORED, restored),
                isOwner ? Map.of(RELEASED, Backtrace.SET) : Map.of(),
                holds.stream().map(SharedReference::attribute).toList());
        Function<Map<String, Bytes>, CompletableFuture<Boolean>> goOn = others -> {
            Backtrace now = new Backtrace(others);
            if (!others.isEmpty() && !now.restored().equals(restored)) {
                return now.wasRestoredAfter(abandoned.since)
                        ? completedFuture(false)
                        : release(anchor, group, now.restored());
            }
            return others.isEmpty() || others.containsKey(SHARED) && others.containsKey(RELEASED)
                    ? leave(anchor, group, SharedReference.in(others))
                    : completedFuture(true);
        };
        return (isOwner ? removeIfUnshared(group.getFirst(), restored) : completedFuture(false))
                .thenCompose(wasUnshared -> wasUnshared
                        ? removeExcept(new TreeMap<>(), anchor, group.subList(1, group.size()))
                                .thenApply(x -> true)
                        : store.attributes()
                                .changeAttributes(anchor.place(), anchor.id(), change)
                                .thenCompose(x -> attributes(anchor))
                                .thenCompose(goOn));
    }

    /** Removes an anchor without references. A rebuild finds its pieces only through the first, so that goes last. */
    private CompletableFuture<Boolean> removeIfUnshared(BlobRef anchor, Bytes restored) {
        Map<String, Bytes> unshared = Map.of(SHARED, Bytes.EMPTY, RELEASED, Bytes.EMPTY, Backtrace.RESTORED, restored);
        return (anchor.pieces() == 1 || store.repair().isEmpty()
                        ? removeFirstPiece(anchor.address(), unshared)
                        : store.attributes()
                                .changeAttributes(
                                        anchor.place(),
                                        anchor.id(),
                                        new AttributeChange(
                                                unshared, Map.of(Backtrace.DELETED, Backtrace.SET), List.of())))
                .thenCompose(held -> held && anchor.pieces() > 1 ? removeUnused(store, anchor) : completedFuture(held));
    }

    /**
     * Completes the releases of a group whose owner has released it, because their garbage entries may be lost.
     *
     * @param others the references that can be settled
     */
    public CompletableFuture<Boolean> sweep(List<BlobRef> group, List<SharedReference> others) {
        return leave(group.getFirst().address(), withShares(group), others);
    }

    /** Leaves pieces to the copies that need them, and removes the rest. */
    private CompletableFuture<Boolean> leave(BlobAddress anchor, List<BlobRef> group, List<SharedReference> others) {
        NavigableMap<Long, Long> own = SharedReference.piecesOf(group);
        List<SharedReference> heirs = others.stream()
                .filter(other -> other.pieces().entrySet().stream()
                        .anyMatch(range -> SharedReference.hasAny(own, range.getKey(), range.getValue())))
                .toList();
        // One heir of all pieces is enough, because its own release will settle the others.
        Optional<SharedReference> sole =
                heirs.stream().filter(heir -> heir.hasAll(own)).findFirst();
        return abandoned
                .settle(anchor, sole.map(List::of).orElse(heirs))
                .thenCompose(areSettled -> attributes(anchor).thenCompose(found -> {
                    if (sole.isPresent()
                            && !found.containsKey(
                                    SharedReference.attribute(sole.get().name()))) {
                        return leave(anchor, group, SharedReference.in(found));
                    }
                    NavigableMap<Long, Long> needed = new TreeMap<>();
                    SharedReference.in(found)
                            .forEach(other ->
                                    other.pieces().forEach((start, end) -> needed.merge(start, end, Math::max)));
                    return removeExcept(SharedReference.joined(needed), anchor, group)
                            .thenCompose(
                                    x -> needed.isEmpty() ? removeFirstPiece(anchor, Map.of()) : completedFuture(false))
                            .thenApply(x -> areSettled);
                }));
    }

    /** Removes the pieces of a group that are not needed, apart from the anchor's first one. */
    private CompletableFuture<Void> removeExcept(
            NavigableMap<Long, Long> needed, BlobAddress anchor, List<BlobRef> group) {
        return AsyncLoop.each(group, PARALLEL, blob -> {
            long base = requireNonNull(blob.share()).firstPiece();
            List<long[]> unneeded = new ArrayList<>();
            for (long piece = Math.max(1, blob.firstPiece()); piece < blob.pieces(); piece++) {
                if (SharedReference.hasAny(needed, base + piece, base + piece + 1)) {
                    continue;
                }
                if (unneeded.isEmpty() || unneeded.getLast()[1] < piece) {
                    unneeded.add(new long[] {piece, piece});
                }
                unneeded.getLast()[1]++;
            }
            return AsyncLoop.each(unneeded, range -> store.blobs(blob.place()).remove(blob.id(), range[0], range[1]))
                    .thenCompose(x -> blob.id().equals(anchor.id())
                            ? completedFuture(false)
                            : endFirstPiece(
                                    blob,
                                    SharedReference.hasAny(
                                            needed,
                                            base,
                                            base
                                                    + Math.ceilDiv(
                                                            requireNonNull(blob.share())
                                                                    .blobLength(),
                                                            blob.pieceBytes()))));
        });
    }

    /** A blob that outlives its owner must say so, because its backtrace names a key that no longer has it. */
    private CompletableFuture<Boolean> endFirstPiece(BlobRef blob, boolean isNeeded) {
        if (!isNeeded) {
            return removeFirstPiece(blob.address(), Map.of());
        }
        return blob.hold().equals(OWNER)
                ? store.attributes()
                        .changeAttributes(blob.place(), blob.id(), AttributeChange.setting(RELEASED, Backtrace.SET))
                : completedFuture(false);
    }

    private CompletableFuture<Map<String, Bytes>> attributes(BlobAddress blob) {
        return store.attributes().attributes(blob.place(), blob.id());
    }

    private CompletableFuture<Boolean> removeFirstPiece(BlobAddress blob, Map<String, Bytes> expected) {
        return store.attributes().removeFirstPiece(blob.place(), blob.id(), expected);
    }

    /** Marks the blob of a failed write as deleted. Returns false if it is gone, shared, or kept by a repair. */
    static CompletableFuture<Boolean> claimUnused(GatewayStore store, BlobRef blob) {
        return store.attributes()
                .changeAttributes(
                        blob.place(),
                        blob.id(),
                        new AttributeChange(
                                Map.of(Backtrace.KEPT, Bytes.EMPTY, SHARED, Bytes.EMPTY),
                                Map.of(Backtrace.DELETED, Backtrace.SET),
                                List.of()));
    }

    /** Removes a blob that nobody holds. Its first piece goes last, because only that leads to the others. */
    static CompletableFuture<Boolean> removeUnused(GatewayStore store, BlobRef blob) {
        return store.blobs(blob.place())
                .remove(blob.id(), 1, blob.pieces())
                .thenCompose(x -> store.attributes().removeFirstPiece(blob.place(), blob.id(), Map.of()));
    }
}
