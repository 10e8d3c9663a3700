package io.spirula.rgw.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackState;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.storage.AbandonedData;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.BlobReservations;
import io.spirula.rgw.storage.DoubtfulObject;
import io.spirula.rgw.storage.GarbageEntry;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.RecordedVersion;
import io.spirula.rgw.storage.SharedData;
import io.spirula.rgw.storage.SharedReference;
import io.spirula.rgw.store.AttributeChange;
import io.spirula.rgw.store.BlobAttributes;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.StoreException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A blob, a slot or a copy's reference that a scan has found in a data pool, with what it says about itself.
 *
 * @param data an upper bound of the blob, or what stands for the slot or the reference
 * @param all what must be kept or released together with it: the group of a shared anchor, or the ranges of a reference
 * @param time the time just before its commit, if that is known
 * @param recorded the version that it was written for, if that is known
 * @param backtrace the attributes of a blob or a slot
 * @param legacy the record of release 0.1 or 0.2 that the version is from, if any
 * @param pack the pack of a slot
 */
record FoundData(
        BlobRef data,
        List<BlobRef> all,
        @Nullable Instant time,
        @Nullable RecordedVersion recorded,
        Backtrace backtrace,
        Backtrace.@Nullable VersionRecord legacy,
        @Nullable PackState pack) {
    /**
     * From the newest version to the oldest, and among the slots of one version from the best one on. An anchor
     * precedes its group.
     */
    private static final Comparator<FoundData> ORDER = Comparator.<FoundData, String>comparing(found ->
                    found.recorded == null ? "~" : found.recorded.version().order())
            .thenComparingInt(found -> -found.all.size())
            .thenComparing(FoundData::isTentative)
            .thenComparingLong(
                    found -> found.pack == null ? 0 : -found.pack.header().generation());

    private static final Backtrace NONE = new Backtrace(Map.of());
    private static final int MAX_PARTS = 10_000;

    /**
     * Reads what some data says about itself. The result is empty if it is gone or dead, or if only copies hold it and
     * it is not the anchor of other blobs.
     */
    static CompletableFuture<Optional<FoundData>> read(GatewayStore store, BlobRef data) {
        if (PackSlot.isSlot(data.address())) {
            PackStore packs = new PackStore(store);
            return packs.state(PackSlot.packOf(data.address()))
                    .thenCompose(pack -> pack.isEmpty()
                            ? completedFuture(Optional.empty())
                            : packs.entry(pack.get(), PackSlot.numberOf(data.address()))
                                    .thenApply(entry -> entry.flatMap(found -> ofSlot(pack.get(), found))));
        }
        return store.attributes().attributes(data.place(), data.id()).thenCompose(attributes -> {
            Backtrace backtrace = new Backtrace(attributes);
            if (data.share() != null) {
                return completedFuture(SharedReference.find(attributes, data.hold())
                        .map(reference -> {
                            RecordedVersion copy = reference.recorded().orElse(null);
                            return new FoundData(
                                    data,
                                    copy == null ? reference.ranges() : copy.blobs(),
                                    reference.time(),
                                    copy,
                                    NONE,
                                    null,
                                    null);
                        }));
            }
            Backtrace.VersionRecord legacy = backtrace.version();
            List<BlobRef> group = SharedData.groupOf(attributes).orElse(List.of(data));
            if (attributes.isEmpty() || attributes.containsKey(SharedData.RELEASED)) {
                return completedFuture(Optional.of(new FoundData(data, group, null, null, backtrace, null, null))
                        .filter(found -> group.size() > 1));
            }
            return (legacy == null
                            ? AbandonedData.uploaded(store, data)
                            : legacyParts(store, backtrace)
                                    .thenApply(parts -> Optional.of(new RecordedVersion(
                                            ObjectVersion.CODEC.fromBytes(legacy.version()), parts))))
                    .thenApply(recorded -> Optional.of(new FoundData(
                            data,
                            group,
                            recorded.map(found -> found.version().modified()).orElse(null),
                            recorded.orElse(null),
                            backtrace,
                            legacy,
                            null)));
        });
    }

    /** Returns the results of {@link #read} that exist, from the newest version to the oldest. */
    static List<FoundData> sorted(List<Optional<FoundData>> results) {
        return results.stream().flatMap(Optional::stream).sorted(ORDER).toList();
    }

    /** Returns whether this is the anchor of a group that only copies hold. */
    boolean isReleased() {
        return backtrace.attributes().containsKey(SharedData.RELEASED);
    }

    /** Returns whether this is a blob without a version that may belong to a group, which no copy shares yet. */
    boolean isLoose() {
        return recorded == null
                && data.share() == null
                && !backtrace.attributes().containsKey(SharedData.SHARED);
    }

    static Optional<FoundData> ofSlot(PackState pack, PackEntry entry) {
        Backtrace changes = pack.changesOf(entry.number());
        Backtrace.VersionRecord record = Objects.requireNonNullElse(changes.version(), entry.record());
        var recorded = new RecordedVersion(
                ObjectVersion.CODEC.fromBytes(record.version()).packed(entry.slot()), Bytes.EMPTY);
        return pack.isDead(entry.number())
                ? Optional.empty()
                : Optional.of(new FoundData(
                        BlobRef.of(entry.slot()),
                        recorded.data(),
                        null,
                        recorded,
                        changes,
                        pack.hasBacktraces() ? record : null,
                        pack));
    }

    /** Returns the list of parts that begins at an anchor, or an empty value unless all of it can be read. */
    private static CompletableFuture<Bytes> legacyParts(GatewayStore store, Backtrace anchor) {
        List<Bytes> parts = new ArrayList<>();
        return AsyncLoop.<Backtrace, Bytes>iterate(anchor, holder -> {
                    Backtrace.PartList list = holder.parts();
                    if (list == null || list.parts().isEmpty() || parts.size() >= MAX_PARTS) {
                        return completedFuture(LoopStep.last(Bytes.EMPTY));
                    }
                    parts.addAll(list.parts());
                    BlobAddress next = list.next();
                    return next == null
                            ? completedFuture(LoopStep.last(new Encoder()
                                    .list(parts, (part, out) -> out.raw(part))
                                    .toBytes()))
                            : store.attributes()
                                    .attributes(next.place(), next.id())
                                    .thenApply(found -> LoopStep.next(new Backtrace(found)));
                })
                .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, Bytes.EMPTY));
    }

    /** Returns false if a version's data is known to be removed or released. */
    static CompletableFuture<Boolean> exists(GatewayStore store, RecordedVersion version) {
        PackSlot slot = version.version().content().slot();
        BlobRef first = version.blobs().stream().findFirst().orElse(null);
        CompletableFuture<Boolean> exists;
        if (slot != null) {
            exists = new PackStore(store)
                    .state(slot.pack())
                    .thenApply(pack -> pack.isPresent() && !pack.get().isDead(slot.number()));
        } else if (first != null) {
            BlobRef.Share share = first.share();
            exists = store.attributes()
                    .attributes(first.place(), share == null ? first.id() : share.anchor())
                    .thenCompose(attributes -> {
                        if (share != null) {
                            return completedFuture(SharedReference.find(attributes, share.reference())
                                    .isPresent());
                        }
                        return attributes.isEmpty()
                                ? store.blobs(first.place()).exists(first.id(), 0)
                                : completedFuture(!attributes.containsKey(SharedData.RELEASED)
                                        && !new Backtrace(attributes).isDeleted());
                    });
        } else {
            exists = completedFuture(true);
        }
        return exists.exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, true));
    }

    /** Returns whether the request that has written the data may only be paused. */
    CompletableFuture<Boolean> needsFence(BlobReservations reservations, Instant now) {
        return pack == null && data.share() == null
                ? reservations.isReserved(data.id())
                : completedFuture(time != null && time.plus(GarbageEntry.FENCE).isAfter(now));
    }

    /** Returns whether this is a slot to which the index may never have referred. */
    boolean isTentative() {
        return pack != null && pack.isTentative(PackSlot.numberOf(data.address()));
    }

    /** Returns the version unless it is unknown, or the list of its parts cannot be read. */
    Optional<RecordedVersion> whole() {
        return Optional.ofNullable(recorded).filter(version -> !version.data().isEmpty());
    }

    DoubtfulObject doubt(Bytes key, DoubtfulObject.Reason reason) {
        return whole().map(version -> DoubtfulObject.of(key, reason, version))
                .orElseGet(() -> recorded == null
                        ? DoubtfulObject.ofUnclaimed(key, all)
                        : new DoubtfulObject(
                                key,
                                data.hold(),
                                DoubtfulObject.Reason.PARTS_MISSING,
                                recorded.version().id(),
                                all,
                                null));
    }

    /**
     * Keeps a failed upload or copy from removing the data, and a {@linkplain #isLoose loose} blob from being shared.
     * Returns false if it is being removed.
     */
    CompletableFuture<Boolean> keep(GatewayStore store) {
        return pack != null ? completedFuture(true) : keep(store, all);
    }

    /** Keeps the first of some blobs, or the ranges of one reference. */
    static CompletableFuture<Boolean> keep(GatewayStore store, List<BlobRef> data) {
        BlobAttributes blobs = store.attributes();
        BlobRef first = data.getFirst();
        if (first.share() == null) {
            return blobs.changeAttributes(
                    first.place(),
                    first.id(),
                    new AttributeChange(
                            Map.of(Backtrace.DELETED, Bytes.EMPTY), Map.of(Backtrace.KEPT, Backtrace.SET), List.of()));
        }
        return AsyncLoop.all(
                SharedData.anchorsOf(data),
                anchor -> blobs.attributes(anchor.place(), anchor.id())
                        .thenCompose(attributes -> SharedReference.find(attributes, first.hold())
                                .map(reference ->
                                        blobs.changeAttributes(anchor.place(), anchor.id(), reference.keeping()))
                                .orElseGet(() -> completedFuture(false))));
    }
}
