package io.spirula.rgw.backtrace;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.Backtrace.VersionRecord;
import io.spirula.rgw.backtrace.BucketIndexFormat.Part;
import io.spirula.rgw.backtrace.BucketIndexFormat.Version;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.ForwardingTable;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.stream.BackgroundTasks;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bucket index whose commits also update the backtraces of the versions that they add, change, hide or remove. The
 * versions are found by comparing a change's preconditions with its new values, so a change must expect the old value
 * of each version that it writes.
 *
 * <p>A failure to mark a backtrace fails the commit before it starts. A failure after the commit is only logged: the
 * backtrace then stays pending or incomplete, and a rebuild reports the version as doubtful.
 */
public record BacktraceKeepingTable(ClaimRevokingTable table, BacktraceStore backtraces, BackgroundTasks background)
        implements ForwardingTable {
    private static final String TASK = "update the backtrace of an object";

    /** A version in a change, and whether it is in the cell of the current version. */
    private record PlacedVersion(Version version, boolean isCurrent) {}

    /** A version with blobs as it is before or after a change. */
    private record AnchoredVersion(PlacedVersion placed, List<Part> parts) {}

    /** Keeps a rebuild from restoring an uncommitted upload of a key, after a deletion that has found nothing. */
    public CompletableFuture<Boolean> revokeClaim(Bytes key) {
        return table.revoke(key);
    }

    @Override
    public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        return commit(change, null);
    }

    /** Commits a change. If an upload is given, it writes the data and the record of the new current version. */
    CompletableFuture<Boolean> commit(RowCompareAndSet change, @Nullable ProvisionalUpload upload) {
        Map<String, PlacedVersion> before = versions(change, change.expected());
        Map<String, PlacedVersion> after = versions(change, change.values());
        before.entrySet().removeIf(e -> e.getValue().equals(after.get(e.getKey())) && after.remove(e.getKey()) != null);
        String neighbour = changedNeighbour(change, before, after);
        if (neighbour == null
                && Stream.concat(before.values().stream(), after.values().stream())
                        .noneMatch(placed -> placed.version.hasBlobs())) {
            return table.commit(change);
        }
        Version current = after.values().stream()
                .filter(PlacedVersion::isCurrent)
                .map(PlacedVersion::version)
                .findFirst()
                .orElse(null);
        boolean adds = after.values().stream()
                .anyMatch(now -> !now.version.deleteMarker() && !before.containsKey(now.version.order()));
        Map<String, List<Part>> partsRead = new HashMap<>();
        return anchors(change, before, change.expected(), partsRead)
                .thenCompose(old -> anchors(change, after, change.values(), partsRead)
                        .thenCompose(now -> new MarkedCommit(change, old, now, current, neighbour, adds).run(upload)));
    }

    /** The commit of a change that concerns backtraces. */
    private final class MarkedCommit {
        private final RowCompareAndSet change;
        private final Map<BlobAddress, AnchoredVersion> before;
        private final Map<BlobAddress, AnchoredVersion> after;

        /** The version that the change writes as the current one, if any. */
        private final @Nullable Version current;

        private final @Nullable String neighbour;

        /** Whether the change adds an object, which then replaces the versions that it removes. */
        private final boolean addsObject;

        private final String mark = backtraces.newMark();

        /** The backtraces of the versions that stay, as they were before the commit. */
        private final Map<BlobAddress, Backtrace> earlier = new HashMap<>();

        MarkedCommit(
                RowCompareAndSet change,
                Map<BlobAddress, AnchoredVersion> before,
                Map<BlobAddress, AnchoredVersion> after,
                @Nullable Version current,
                @Nullable String neighbour,
                boolean addsObject) {
            this.change = change;
            this.before = before;
            this.after = after;
            this.current = current;
            this.neighbour = neighbour;
            this.addsObject = addsObject;
        }

        CompletableFuture<Boolean> run(@Nullable ProvisionalUpload upload) {
            Supplier<CompletableFuture<Void>> unmark = () -> forAll(before.keySet(), anchor -> refresh(anchor, before));
            CompletableFuture<Void> marked = CompletableFuture.allOf(
                    before.keySet().stream().map(this::markPending).toArray(CompletableFuture[]::new));
            CompletableFuture<Void> prepared = upload == null
                    ? marked
                    : CompletableFuture.allOf(
                                    marked,
                                    upload.write(Objects.requireNonNull(current).stored()))
                            .exceptionallyCompose(error -> {
                                background.start(TASK, unmark);
                                return CompletableFuture.failedFuture(error);
                            });
            return prepared.thenCompose(x -> table.commit(change))
                    // After other errors the change may still be applied, so the marks must stay.
                    .exceptionallyCompose(error -> Futures.cause(error) instanceof StoreException.Full
                            ? unmark.get().thenCompose(x -> CompletableFuture.failedFuture(error))
                            : CompletableFuture.failedFuture(error))
                    .thenCompose(held -> (held ? record(upload != null) : unmark.get()).thenApply(x -> held));
        }

        /**
         * Marks an anchor, and meanwhile reads its backtrace if its version stays. A blob that the OSDs cannot access
         * must not keep its object from being deleted or replaced.
         */
        private CompletableFuture<?> markPending(BlobAddress anchor) {
            return after.containsKey(anchor)
                    ? CompletableFuture.allOf(
                            backtraces.readForUpdate(anchor).thenAccept(found -> earlier.put(anchor, found)),
                            backtraces.markPending(anchor, mark))
                    : backtraces
                            .markPending(anchor, mark)
                            .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, false));
        }

        /** Records the outcome of a change that was committed. */
        private CompletableFuture<Void> record(boolean hasProvisionalRecord) {
            before.keySet().stream()
                    .filter(anchor -> !after.containsKey(anchor))
                    // The pending mark already keeps the version from being revived, so the client need not wait.
                    .forEach(anchor ->
                            background.start(TASK, () -> backtraces.markDeleted(anchor, hasSuccessor(anchor), mark)));
            if (hasProvisionalRecord) { // The pending mark also covers the version that has become noncurrent.
                before.keySet().stream()
                        .filter(after::containsKey)
                        .forEach(anchor -> background.start(TASK, () -> update(anchor)));
            }
            return CompletableFuture.allOf(
                    forAll(hasProvisionalRecord ? Set.of() : after.keySet(), this::update),
                    neighbour == null
                            ? CompletableFuture.allOf()
                            : background.run(TASK, () -> backtraces.refreshOlder(table, change.row(), neighbour)));
        }

        /** Returns whether the version of a removed anchor is overwritten by an object, or lives on in other blobs. */
        private boolean hasSuccessor(BlobAddress anchor) {
            String order =
                    Objects.requireNonNull(before.get(anchor)).placed.version.order();
            return addsObject
                    || after.values().stream()
                            .anyMatch(now -> now.placed.version.order().equals(order));
        }

        /** Reads the index only if the change does not tell the new record, or if another record has come between. */
        private CompletableFuture<Boolean> update(BlobAddress anchor) {
            AnchoredVersion now = Objects.requireNonNull(after.get(anchor));
            AnchoredVersion old = before.get(anchor);
            boolean isCurrent = now.placed.isCurrent;
            if (current == null || !isCurrent && (old == null || !old.placed.isCurrent)) {
                List<BlobAddress> former = before.entrySet().stream()
                        .filter(e -> old == null
                                && e.getValue().placed.version.order().equals(now.placed.version.order()))
                        .map(Map.Entry::getKey)
                        .toList();
                return AsyncLoop.each(former, from -> backtraces.inheritNewer(from, anchor, now.parts, mark))
                        .thenCompose(x -> refresh(anchor, after));
            }
            List<Bytes> newer = current.hasBlobs() ? List.of() : List.of(current.stored());
            VersionRecord record = new VersionRecord(now.placed.version.stored(), isCurrent, newer);
            return backtraces
                    .record(
                            anchor,
                            earlier.getOrDefault(anchor, Backtrace.NONE),
                            record,
                            now.parts,
                            old == null ? null : mark)
                    .thenCompose(held ->
                            held || old == null ? CompletableFuture.completedFuture(held) : refresh(anchor, after));
        }

        private CompletableFuture<Boolean> refresh(BlobAddress anchor, Map<BlobAddress, AnchoredVersion> versions) {
            Version version = Objects.requireNonNull(versions.get(anchor)).placed.version;
            return backtraces.refresh(table, change.row(), version, anchor, mark);
        }

        private CompletableFuture<Void> forAll(
                Set<BlobAddress> anchors, Function<BlobAddress, CompletableFuture<Boolean>> update) {
            return CompletableFuture.allOf(anchors.stream()
                    .map(anchor -> background.run(TASK, () -> update.apply(anchor)))
                    .toArray(CompletableFuture[]::new));
        }
    }

    /** Returns, by sort key, the versions among the old or the new values of the cells that a change writes. */
    private Map<String, PlacedVersion> versions(RowCompareAndSet change, Map<CellAddress, Optional<Bytes>> cells) {
        Map<String, PlacedVersion> found = new TreeMap<>();
        cells.forEach((cell, value) -> {
            boolean isCurrent = cell.section() == TableSection.CURRENT;
            if ((isCurrent || cell.section() == TableSection.VERSION)
                    && value.isPresent()
                    && change.values().containsKey(cell)) {
                Version version = backtraces.format().version(value.get());
                found.put(version.order(), new PlacedVersion(version, isCurrent));
            }
        });
        return found;
    }

    /**
     * Returns the sort key of a delete marker that a change adds, or of a version that it removes, if the key has other
     * versions. The record of an older version may list it. Returns null if there is none, or if the change hides or
     * uncovers that older version, whose record is then written anyway.
     */
    private static @Nullable String changedNeighbour(
            RowCompareAndSet change, Map<String, PlacedVersion> before, Map<String, PlacedVersion> after) {
        if (change.values().keySet().stream().noneMatch(cell -> cell.section() == TableSection.VERSION)) {
            return null;
        }
        boolean movesBlobs = before.values().stream()
                .anyMatch(old -> old.version.hasBlobs()
                        && new PlacedVersion(old.version, !old.isCurrent).equals(after.get(old.version.order())));
        return Stream.concat(
                        before.values().stream().filter(old -> !after.containsKey(old.version.order())),
                        after.values().stream()
                                .filter(now -> now.version.deleteMarker() && !before.containsKey(now.version.order())))
                .filter(placed -> !(movesBlobs && placed.isCurrent))
                .map(placed -> placed.version.order())
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns the versions that have blobs by their anchors. Reads the lists of parts that {@code cells} lacks.
     *
     * @param partsRead the lists that were read for this change, by the sort keys of their versions
     */
    private CompletableFuture<Map<BlobAddress, AnchoredVersion>> anchors(
            RowCompareAndSet change,
            Map<String, PlacedVersion> versions,
            Map<CellAddress, Optional<Bytes>> cells,
            Map<String, List<Part>> partsRead) {
        Map<BlobAddress, AnchoredVersion> found = new LinkedHashMap<>();
        return AsyncLoop.each(versions.values(), placed -> {
                    Version version = placed.version;
                    Optional<Bytes> body = version.body() == null
                            ? Optional.empty()
                            : cells.getOrDefault(version.body(), Optional.empty());
                    List<Part> known =
                            body.isPresent() ? backtraces.partsOf(body.get()) : partsRead.get(version.order());
                    return (known != null
                                    ? CompletableFuture.completedFuture(known)
                                    : backtraces.partsInIndex(table, change.row(), version))
                            .thenAccept(parts -> {
                                partsRead.put(version.order(), parts);
                                BlobAddress anchor = BacktraceStore.anchor(version, parts);
                                if (anchor != null) {
                                    found.put(anchor, new AnchoredVersion(placed, parts));
                                }
                            });
                })
                .thenApply(x -> found);
    }
}
