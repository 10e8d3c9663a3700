package io.spirula.rgw.repair;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.journal.JournalEntry;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackState;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.DoubtfulObject;
import io.spirula.rgw.storage.JournaledGarbage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.RecordedVersion;
import io.spirula.rgw.storage.RepairRecords;
import io.spirula.rgw.storage.VersionName;
import io.spirula.rgw.store.RowCompareAndSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rebuild of one key. It gets the notes of a {@link BlobScan} first, then the journal's versions, and then its
 * garbage. At the end it decides about the data that none of these has claimed.
 */
final class KeyRestoration {
    /**
     * What a rebuild may believe.
     *
     * @param trustsJournal whether the journal is intact
     * @param trustsBacktraces whether the journal has no checkpoint yet, so that it lacks the versions of older
     *     releases
     * @param lateFrom the time from which an upload or a copy that the journal lacks is restored
     */
    record Evidence(boolean trustsJournal, boolean trustsBacktraces, Instant lateFrom) {}

    /** The sort key of a version that is known, or an empty one if it is deleted, and the time of its last change. */
    private record Known(String order, Instant time) {}

    private final RangeRestoration range;
    private final Evidence evidence;
    private final Bytes key;
    private final Map<String, BlobRef> unclaimed = new LinkedHashMap<>();
    private final Map<String, Known> known = new HashMap<>();

    /** The holds of the journal's versions. */
    private final Set<String> held = new HashSet<>();

    private @Nullable BucketIndexEntry entry;

    /** The null version, which is written last, because a late upload may replace it. */
    private @Nullable RecordedVersion nullVersion;

    private boolean isNullJournaled;
    private boolean hasDeletedNull;
    private String lastSlotOrder = "";

    KeyRestoration(RangeRestoration range, Evidence evidence, Bytes key) {
        this.range = range;
        this.evidence = evidence;
        this.key = key;
    }

    Bytes key() {
        return key;
    }

    private RowCompareAndSet change() {
        return new RowCompareAndSet(key);
    }

    private boolean claim(List<BlobRef> data) {
        return data.stream()
                        .filter(blob -> unclaimed.remove(blob.hold()) != null)
                        .count()
                > 0;
    }

    CompletableFuture<Void> add(JournalEntry next) {
        RepairRecords.Fence fence = BlobScan.fenceOf(next);
        if (fence != null) {
            return range.write(fence.insertion());
        }
        BlobRef noted = BlobScan.dataOf(next);
        if (noted != null) {
            if (PackSlot.isPack(noted.id())) {
                return range.write(PackTask.changed(noted.address()).insertion());
            }
            unclaimed.put(noted.hold(), noted);
            return CompletableFuture.allOf();
        }
        JournaledGarbage garbage = JournaledGarbage.of(next);
        if (garbage != null) {
            // A gateway may have journaled the garbage of a change that an earlier rebuild has undone.
            if (JournaledGarbage.isGroup(next)
                    || garbage.blobs().stream().map(BlobRef::hold).anyMatch(held::contains)) {
                return CompletableFuture.allOf();
            }
            claim(garbage.blobs());
            return discard(garbage.blobs(), garbage.deleted());
        }
        RecordedVersion recorded = RecordedVersion.of(next);
        known.put(
                next.name(),
                new Known(recorded == null ? "" : recorded.version().order(), next.time()));
        if (recorded == null) {
            return CompletableFuture.allOf();
        }
        recorded.data().forEach(blob -> held.add(blob.hold()));
        // A full pool has removed deleted data before the journal had its deletion. The scan notes a released anchor.
        boolean wasFound = claim(recorded.data()) && recorded.data().size() == 1;

        return (wasFound ? completedFuture(true) : FoundData.exists(range.store(), recorded)).thenCompose(exists -> {
            if (!exists) {
                return range.write(DoubtfulObject.about(
                                key,
                                DoubtfulObject.Reason.CHANGE_INTERRUPTED,
                                recorded.version().id())
                        .addTo(new VersionName(key, next.name()).mark(change(), range.ids())));
            }
            return evidence.trustsJournal
                    ? restore(recorded, true)
                    : recorded.version().deleteMarker()
                            ? restore(recorded, false)
                            : range.write(DoubtfulObject.of(key, DoubtfulObject.Reason.CHANGE_INTERRUPTED, recorded)
                                    .addTo(change()));
        });
    }

    private CompletableFuture<Void> restore(RecordedVersion recorded, boolean isJournaled) {
        known.putIfAbsent(
                recorded.version().name(), new Known(recorded.version().order(), Instant.EPOCH));
        if (!recorded.version().isNull()) {
            return write(recorded, isJournaled);
        }
        RecordedVersion replaced = nullVersion;
        nullVersion = recorded;
        isNullJournaled = isJournaled;
        known.compute(
                "null", (name, old) -> new Known(recorded.version().order(), old != null ? old.time : Instant.EPOCH));
        return replaced == null || replaced.version().deleteMarker()
                ? CompletableFuture.allOf()
                : range.write(DoubtfulObject.of(key, DoubtfulObject.Reason.CHANGE_INTERRUPTED, replaced)
                        .addTo(change()));
    }

    private CompletableFuture<Void> write(RecordedVersion recorded, boolean isJournaled) {
        ObjectVersion version = recorded.version();
        RowCompareAndSet change = change();
        entry = BucketIndexEntry.withVersion(entry, version, change);
        BucketIndexEntry.count(change, version, 1);
        recorded.addBody(change);
        if (!isJournaled || version.isUnpacked()) {
            Instant time = Collections.max(List.of(version.modified(), requireNonNull(known.get(version.name())).time));
            new VersionName(key, version.name()).mark(change, range.ids(), time);
        }
        range.count(version);
        return range.write(change);
    }

    /**
     * Other zones may not know of a deletion, and would send the version back. All null versions share one tombstone.
     */
    private CompletableFuture<Void> discard(List<BlobRef> blobs, @Nullable ObjectVersion deleted) {
        RowCompareAndSet change = range.garbage(blobs).addTo(change());
        if (deleted != null && !(deleted.isNull() && (nullVersion != null || hasDeletedNull))) {
            hasDeletedNull |= deleted.isNull();
            range.addTombstone(deleted, change);
        }
        return range.write(change);
    }

    /** Decides about the unclaimed data, and writes the key's entry. */
    CompletableFuture<Void> end() {
        return AsyncLoop.map(List.copyOf(unclaimed.values()), this::read)
                .thenCompose(all -> AsyncLoop.each(FoundData.sorted(all), data -> {
                    if (unclaimed.remove(data.data().hold()) == null) {
                        return CompletableFuture.allOf();
                    }
                    boolean hasOthers =
                            claim(data.whole().map(RecordedVersion::data).orElse(data.all()));
                    return !data.isReleased()
                            ? decide(data)
                            : hasOthers ? discard(data.all(), null) : CompletableFuture.allOf();
                }))
                .thenCompose(x -> nullVersion == null ? CompletableFuture.allOf() : write(nullVersion, isNullJournaled))
                .thenCompose(x -> entry == null
                        ? CompletableFuture.allOf()
                        : range.write(change().put(BucketIndexEntry.CELL, entry.toBytes())));
    }

    /** Reads a loose blob again once no copy can begin to share it. */
    private CompletableFuture<Optional<FoundData>> read(BlobRef data) {
        return range.read(data)
                .thenCompose(found -> found.filter(FoundData::isLoose)
                        .map(loose -> loose.keep(range.store()).thenCompose(x -> range.read(data)))
                        .orElseGet(() -> completedFuture(found)));
    }

    private CompletableFuture<?> decide(FoundData found) {
        RecordedVersion recorded = found.whole().orElse(null);
        PackState pack = found.pack();
        if (found.backtrace().isDeleted()) {
            return discard(
                    recorded == null ? found.all() : recorded.blobs(),
                    recorded != null && found.backtrace().isDeletedWithoutSuccessor() && evidence.trustsBacktraces
                            ? recorded.version()
                            : null);
        }
        if (recorded == null) {
            return keep(found, () -> doubt(found));
        }
        ObjectVersion version = recorded.version();
        Known other = known.get(version.name());
        boolean isNewer = other == null
                || version.isNull()
                        && (other.order.isEmpty()
                                ? version.modified().isAfter(other.time)
                                : version.order().compareTo(other.order) < 0);
        if (pack != null && (!isNewer || version.order().equals(lastSlotOrder))) {
            // The version has left this slot. If it exists, an incomplete move may still take it there.
            return !isNewer
                            && evidence.trustsJournal
                            && (pack.isComplete()
                                    || !requireNonNull(other).order.equals(version.order()))
                    ? discard(recorded.data(), null)
                    : CompletableFuture.allOf();
        }
        lastSlotOrder = pack == null ? lastSlotOrder : version.order();
        Backtrace.VersionRecord legacy = found.legacy();
        if (legacy != null) {
            return other == null
                            && evidence.trustsBacktraces
                            && !found.backtrace().isPending()
                            && !found.isTentative()
                    ? hide(version, legacy).thenCompose(x -> restore(recorded, false))
                    : doubt(found);
        }
        boolean isLate = isNewer
                && !version.modified().isBefore(evidence.lateFrom)
                && !(version.isNull() && keepsNullVersion(version.modified()));
        return keep(found, () -> isLate ? restore(recorded, false) : doubt(found));
    }

    /** A version that has changed after an upload was not replaced by it. A move into a pack can overlap the upload. */
    private boolean keepsNullVersion(Instant uploaded) {
        ObjectVersion version = nullVersion == null ? null : nullVersion.version();
        return version != null
                && (version.hasLock()
                        || requireNonNull(known.get("null"))
                                .time
                                .isAfter(uploaded.plusSeconds(version.isSmall() ? 10 : 1)));
    }

    /** The request that has written the data may still be running, and must neither commit nor remove it. */
    private CompletableFuture<Void> keep(FoundData found, Supplier<CompletableFuture<Void>> use) {
        return found.keep(range.store())
                .thenCompose(isKept -> !isKept
                        ? CompletableFuture.allOf()
                        : range.fence(key, found).thenCompose(x -> use.get()));
    }

    private CompletableFuture<Void> doubt(FoundData found) {
        return range.write(
                found.doubt(key, DoubtfulObject.Reason.CHANGE_INTERRUPTED).addTo(change()));
    }

    /**
     * Adds the delete markers that followed a noncurrent version of an older release. If nothing newer is known, adds a
     * new marker, because the version must not become current again.
     */
    private CompletableFuture<Void> hide(ObjectVersion hidden, Backtrace.VersionRecord record) {
        if (record.isCurrent()) {
            return CompletableFuture.allOf();
        }
        List<ObjectVersion> newer =
                record.newer().stream().map(ObjectVersion.CODEC::fromBytes).toList();
        boolean knowsNewer = known.values().stream()
                .anyMatch(other -> other.order.isEmpty() || other.order.compareTo(hidden.order()) < 0);
        List<ObjectVersion> markers = new ArrayList<>(newer.stream()
                .filter(other -> other.deleteMarker()
                        && !known.containsKey(other.name())
                        && !(other.isNull() && hidden.isNull()))
                .toList());
        boolean isNewestLost = !knowsNewer && (newer.isEmpty() || !markers.contains(newer.getFirst()));
        if (!knowsNewer && markers.isEmpty()) {
            markers.add(hidden.succeedingDeleteMarker(range.ids().clock().now()));
        }
        return AsyncLoop.each(markers, marker -> restore(new RecordedVersion(marker, Bytes.EMPTY), false))
                .thenCompose(x -> isNewestLost
                        ? range.write(DoubtfulObject.about(
                                        key,
                                        DoubtfulObject.Reason.NEWEST_VERSION_LOST,
                                        newer.isEmpty() ? "" : newer.getFirst().id())
                                .addTo(change()))
                        : CompletableFuture.allOf());
    }
}
