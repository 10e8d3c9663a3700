package io.spirula.rgw.replication.send;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.replication.CopyRecord;
import io.spirula.rgw.replication.ReplicationMark;
import io.spirula.rgw.replication.VersionOutline;
import io.spirula.rgw.storage.ObjectVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks at one key at the target before anything is written there, and corrects the key's records. It finds the copies
 * that have no record: those of a request whose answer was lost, of a gateway that died, or from before the rule.
 */
final class CopySearch {
    /** The error of a comparison between the times of both sides. HTTP has whole seconds. */
    private static final Duration MARGIN = Duration.ofSeconds(3);

    private static final VersionOutline MERGED = new VersionOutline(CopyRecord.MERGED, true, 0, "", Instant.EPOCH);

    /** The bounds of the time that a request which was in flight at the removal of its version may still take. */
    private static final Duration LONGEST_REQUEST = Duration.ofMinutes(5);

    private static final long SLOWEST_BYTES_PER_SECOND = 100_000;

    private static final int FIRST_PAGE = 16;
    private static final int PAGE = 1000;

    /** The most pages of one listing that may have no further version of the key. */
    private static final int MAX_IDLE_PAGES = 100;

    private final BucketLink link;
    private final TargetBucket remote;
    private final Bytes key;
    private final KeyHistory history;
    private final boolean isWhole;
    private final int limit;

    /** The versions of the key at the target as far as they have been read, newest first. */
    private final List<VersionOutline> found = new ArrayList<>();

    private int pages;

    /** The time of each marked version's oldest mark. */
    private final Map<VersionOutline, Instant> firstMarked = new HashMap<>();

    /** Whether the target has said that its current version is a delete marker, which may hide copies. */
    private boolean isMarkerCurrent;

    /** Thrown if the target has lost a copy, so that all versions of the key have to be compared. */
    static final class CopyLost extends RuntimeException {
        private static final long serialVersionUID = 1;

        CopyLost() {
            super("the target has lost a copy", null, false, false);
        }
    }

    /** @param isWhole whether the history has all versions, and all their copies are to be checked */
    CopySearch(BucketLink link, Bytes key, KeyHistory history, boolean isWhole, int limit) {
        this.link = link;
        this.remote = link.remote();
        this.key = key;
        this.history = history;
        this.isWhole = isWhole;
        this.limit = limit;
        history.marks()
                .forEach(mark -> firstMarked.merge(mark.version(), mark.since(), (a, b) -> a.isBefore(b) ? a : b));
    }

    /** Corrects the records, and returns the target's current version unless it has none or a delete marker. */
    CompletableFuture<Optional<VersionOutline>> run() {
        return remote.head(key, "", () -> isMarkerCurrent = true).thenCompose(head -> {
            Optional<VersionOutline> current = head.map(TargetBucket.Head::version);
            CompletableFuture<Void> read = needsListing(current) ? list() : CompletableFuture.allOf();
            return read.thenCompose(x -> {
                        // MinIO leaves some keys out of its listings.
                        current.filter(version -> found.stream()
                                        .noneMatch(other -> other.id().equals(version.id())))
                                .ifPresent(found::addFirst);
                        return dropLostCopies(current);
                    })
                    .thenCompose(x -> adoptVersions())
                    .thenCompose(x -> adoptGoneVersions(head))
                    .thenApply(x -> current);
        });
    }

    /** Returns whether the target's current version leaves open which copies it has. */
    private boolean needsListing(Optional<VersionOutline> current) {
        if (!remote.isVersioned()) {
            return false;
        }
        List<SourceVersion> unsent = history.unsent();
        Set<String> written = history.ordersOf(ReplicationMark.Kind.WRITTEN);
        Map<String, VersionOutline> gone = unrecordedGoneVersions();
        if (isWhole && !(history.copies().isEmpty() && gone.isEmpty())
                || unsent.stream().anyMatch(version -> history.copy(version.order()) != null)
                || !written.containsAll(gone.keySet())) {
            return true;
        }
        if (current.isPresent()) {
            return owner(current.get()) == null;
        }
        return Stream.concat(unsent.stream().map(SourceVersion::outline), gone.values().stream())
                        .anyMatch(VersionOutline::deleteMarker)
                || isMarkerCurrent
                || unsent.size() > 1
                || history.lastSent() != null;
    }

    private Map<String, VersionOutline> unrecordedGoneVersions() {
        Map<String, VersionOutline> gone = history.goneVersions();
        gone.keySet().removeIf(order -> history.copy(order) != null);
        return gone;
    }

    /** Lists the key's versions down to the copy of the last version that was sent, or all of them. */
    private CompletableFuture<Void> list() {
        boolean isAll = isWhole || !unrecordedGoneVersions().isEmpty();
        CopyRecord anchor = anchor();
        Set<String> seen = new HashSet<>();
        return AsyncLoop.follow(
                        "",
                        markers -> remote.list(key, markers, markers.isEmpty() ? FIRST_PAGE : PAGE)
                                .thenApply(page -> {
                                    // Some servers repeat the marker's version on the next page.
                                    page.entries().stream()
                                            .filter(entry -> entry.key().equals(key)
                                                    && seen.add(entry.version().id()))
                                            .forEach(entry -> found.add(entry.version()));
                                    if (found.size() > limit) {
                                        throw new KeyHistory.TooLong(limit);
                                    }
                                    if (++pages > found.size() + MAX_IDLE_PAGES) {
                                        throw new S3ClientException("the target's listing does not advance");
                                    }
                                    boolean isDone = !page.entries().stream()
                                                    .allMatch(
                                                            entry -> entry.key().equals(key))
                                            || !isAll && anchor != null && seen.contains(anchor.id());
                                    return Optional.ofNullable(isDone ? null : page.next());
                                }))
                .thenCompose(x -> isWhole || anchor == null || seen.contains(anchor.id())
                        ? completedFuture(true)
                        : remote.has(key, anchor.id()))
                .thenAccept(exists -> {
                    if (!exists) {
                        throw new CopyLost();
                    }
                });
    }

    private @Nullable CopyRecord anchor() {
        SourceVersion last = history.lastSent();
        return last == null ? null : history.copy(last.order());
    }

    /**
     * Drops the records of lost copies, and those of all newer versions, which are therefore sent again while their
     * copies stay. A source that was restored from a backup also misses copies, and must delete nothing.
     */
    private CompletableFuture<Void> dropLostCopies(Optional<VersionOutline> current) {
        if (!isWhole) {
            return CompletableFuture.allOf();
        }
        Set<String> listed = found.stream().map(VersionOutline::id).collect(Collectors.toSet());
        return AsyncLoop.each(history.versions(), version -> {
            CopyRecord copy = history.copy(version.order());
            CompletableFuture<Boolean> exists = copy == null || copy.isMerged() || listed.contains(copy.id())
                    ? completedFuture(true)
                    : remote.isVersioned() ? remote.has(key, copy.id()) : completedFuture(current.isPresent());
            return exists.thenAccept(isThere -> {
                if (isThere || copy == null) {
                    return;
                }
                history.record(version.order(), null);
                if (remote.isVersioned() && copy.sequence() >= 0) { // Otherwise it was being moved.
                    history.versions().stream()
                            .map(SourceVersion::order)
                            .filter(newer -> newer.compareTo(version.order()) < 0 && history.copy(newer) != null)
                            .forEach(newer -> history.record(newer, null));
                }
            });
        });
    }

    /** Returns the sort key of the version whose recorded copy this is, or null. */
    private @Nullable String owner(VersionOutline version) {
        return owners().get(identity(remote, version.id(), version.etag()));
    }

    private Map<String, String> owners() {
        Map<String, String> owners = new HashMap<>();
        history.copies().forEach((order, copy) -> owners.put(identity(remote, copy.id(), copy.etag()), order));
        return owners;
    }

    /** Returns what tells a copy from other versions of its key: its id, or its ETag in a bucket without versions. */
    static String identity(TargetBucket remote, String id, String etag) {
        return remote.isVersioned() ? id : etag;
    }

    /** Finds the copies of the first unsent versions among the target's versions above the last known copy. */
    private CompletableFuture<Void> adoptVersions() {
        List<SourceVersion> unsent = history.unsent();
        CopyRecord anchor = anchor();
        List<VersionOutline> candidates = found.stream()
                .takeWhile(version -> anchor == null || !version.id().equals(anchor.id()))
                .toList()
                .reversed();
        if (unsent.isEmpty() || candidates.isEmpty()) {
            return CompletableFuture.allOf();
        }
        Map<String, String> owners = owners();
        VersionOutline top = candidates.getLast();
        return align(unsent, candidates, owners)
                .thenCompose(copies -> copies.size() < unsent.size()
                                || isCredible(unsent.get(copies.size() - 1), copies.getLast(), top, owners)
                        ? completedFuture(copies)
                        : align(unsent, List.of(top), owners))
                .thenCompose(copies -> AsyncLoop.each(
                        IntStream.range(0, copies.size()).boxed().toList(), i -> adopt(unsent.get(i), copies.get(i))));
    }

    /**
     * Returns whether the last version's match may lie below the target's newest version. An equal object there may
     * instead be the copy of an earlier version whose deletion was not replicated, unless the versions above it came
     * later.
     */
    private boolean isCredible(
            SourceVersion version, VersionOutline copy, VersionOutline top, Map<String, String> owners) {
        return copy.equals(top)
                || version.outline().isSameAs(copy)
                || owners.containsKey(copy.id())
                || isClearlyNewer(remote, version.outline(), top) && !owners.containsKey(top.id());
    }

    /** Returns whether a version at the target was written after one here, beyond any doubt about the clocks. */
    static boolean isClearlyNewer(TargetBucket remote, VersionOutline here, VersionOutline there) {
        return !hasTimeOf(here, there) && remote.delay(here, there).compareTo(MARGIN) > 0;
    }

    /**
     * Returns whether a version at the target is too old to be the copy of one here. The time of an imported version is
     * from another clock, and may lie after that of its mark.
     */
    private boolean isClearlyOlder(VersionOutline here, VersionOutline there) {
        Duration early = Duration.between(firstMarked.getOrDefault(here, here.modified()), here.modified());
        return !hasTimeOf(here, there)
                && remote.delay(here, there)
                        .plus(MARGIN)
                        .plus(early.isPositive() ? early : Duration.ZERO)
                        .isNegative();
    }

    /** Returns whether a version has been imported from another one, and so has a time of the target's clock. */
    private static boolean hasTimeOf(VersionOutline here, VersionOutline there) {
        return here.etag().equals(there.etag())
                && here.modified().getEpochSecond() == there.modified().getEpochSecond();
    }

    /** Returns the copies of as many versions from the first one on as the candidates have in the same order. */
    private CompletableFuture<List<VersionOutline>> align(
            List<SourceVersion> versions, List<VersionOutline> candidates, Map<String, String> owners) {
        List<VersionOutline> copies = new ArrayList<>();
        Map<Integer, Integer> mergedFrom = new HashMap<>(); // Each count takes a pass over the versions.
        return AsyncLoop.each(candidates, candidate -> {
                    if (copies.size() == versions.size()) {
                        return CompletableFuture.allOf();
                    }
                    int merged = candidate.deleteMarker()
                            ? 0
                            : mergedFrom.computeIfAbsent(copies.size(), from -> mergedMarkers(versions, from));
                    SourceVersion version = versions.get(copies.size() + merged);
                    String owner = owners.get(identity(remote, candidate.id(), candidate.etag()));
                    return (owner == null ? isCopy(version, candidate) : completedFuture(owner.equals(version.order())))
                            .thenAccept(matches -> {
                                if (matches) {
                                    copies.addAll(Collections.nCopies(merged, MERGED));
                                    copies.add(candidate);
                                }
                            });
                })
                .thenApply(x -> copies);
    }

    /** Returns the number of delete markers from an index on that hide nothing, and lie below an object. */
    private int mergedMarkers(List<SourceVersion> versions, int from) {
        SourceVersion below = from > 0 ? versions.get(from - 1) : history.lastSent();
        int count = (int) versions.subList(from, versions.size()).stream()
                .takeWhile(version -> version.outline().deleteMarker())
                .count();
        return (below == null || below.outline().deleteMarker()) && from + count < versions.size() ? count : 0;
    }

    private CompletableFuture<Boolean> isCopy(SourceVersion version, VersionOutline candidate) {
        VersionOutline own = version.outline();
        if (own.isSameAs(candidate) && !own.isNull()) {
            return completedFuture(true);
        }
        if (!own.hasShapeOf(candidate) || isClearlyOlder(own, candidate)) {
            return completedFuture(false);
        }
        if (own.deleteMarker()) {
            return completedFuture(true);
        }
        return link.find(key, version)
                .thenCompose(whole -> remote.head(key, candidate.id()).thenCompose(head -> {
                    if (head.isEmpty() || !hasSameMetadata(whole, head.get().headers())) {
                        return completedFuture(false);
                    }
                    // The ETag of the same data differs with other parts, and with some kinds of encryption.
                    return own.etag().equals(candidate.etag())
                            ? completedFuture(true)
                            : link.hasSameData(key, whole, candidate.id());
                }));
    }

    /** Returns whether a response has a version's headers, and no other user-defined metadata. */
    static boolean hasSameMetadata(ObjectVersion version, Headers headers) {
        return Stream.concat(
                        version.headers().keySet().stream(),
                        headers.names().stream().filter(name -> name.startsWith("x-amz-meta-")))
                .allMatch(name -> isSameValue(version.headers().get(name), headers.get(name)));
    }

    /**
     * Compares the values of a header. Servers encode those that are not ASCII in different ways, and drop empty ones.
     */
    static boolean isSameValue(@Nullable String own, @Nullable String other) {
        if (own == null || other == null) {
            return (own == null || own.isBlank()) && (other == null || other.isBlank());
        }
        return !own.matches("[ -~]*") || own.replace(" ", "").equals(other.replace(" ", ""));
    }

    private CompletableFuture<Void> adopt(SourceVersion version, VersionOutline copy) {
        CopyRecord earlier = history.copy(version.order());
        CompletableFuture<CopyRecord.Settings> settings;
        if (earlier != null && earlier.id().equals(copy.id())) {
            settings = completedFuture(earlier.settings());
        } else if (copy.deleteMarker()) {
            settings = completedFuture(CopyRecord.Settings.NONE);
        } else {
            settings = link.find(key, version)
                    .thenCompose(whole -> remote.tags(key, copy.id())
                            .thenCompose(tags -> settingsOf(
                                    copy,
                                    tags.equals(whole.tags())
                                            ? CopyRecord.Settings.of(whole).tags()
                                            : VersionEdit.UNKNOWN_TAGS)));
        }
        return settings.thenCompose(known -> adopt(version.order(), version.outline(), copy, known));
    }

    /** Returns the settings of a copy that is being adopted. Its retention is left out, and so is sent again. */
    private CompletableFuture<CopyRecord.Settings> settingsOf(VersionOutline copy, String tags) {
        CompletableFuture<Optional<TargetBucket.Head>> head = link.bucket().objectLock() && !copy.deleteMarker()
                ? remote.head(key, copy.id())
                : completedFuture(Optional.empty());
        return head.thenApply(found -> new CopyRecord.Settings(
                tags, "", "", found.isPresent() && found.get().hasLegalHold()));
    }

    /** Records a copy, after it has aborted an upload that the copy makes useless. */
    private CompletableFuture<Void> adopt(
            String order, VersionOutline version, VersionOutline copy, CopyRecord.Settings settings) {
        return VersionUpload.abort(remote, key, history.upload(order))
                .thenRun(() -> history.recordCopy(order, version.isNull(), copy.id(), copy.etag(), settings));
    }

    /** Records the copies of versions that were removed here before their copies had records. */
    private CompletableFuture<Void> adoptGoneVersions(Optional<TargetBucket.Head> head) {
        Set<String> owned = new HashSet<>(owners().keySet());
        Set<String> written = history.ordersOf(ReplicationMark.Kind.WRITTEN);
        Map<String, VersionOutline> byId = new HashMap<>();
        found.forEach(version -> byId.put(version.id(), version));
        boolean hidesEtag = head.isPresent() && head.get().headers().has(VersionUpload.ENCRYPTION);
        return AsyncLoop.each(unrecordedGoneVersions().entrySet(), entry -> {
            String order = entry.getKey();
            VersionOutline gone = entry.getValue();
            // Of a version that was sent, only the last request can lack its record.
            int depth = written.contains(order) ? 1 : FIRST_PAGE;
            boolean hasOtherEtag = hidesEtag || history.upload(order).startsWith(VersionUpload.WITH_EQUAL_PARTS);
            Stream<VersionOutline> equal = found.stream()
                    .limit(depth)
                    .filter(candidate -> gone.hasShapeOf(candidate)
                            && !isClearlyOlder(gone, candidate)
                            && !isAfterLastChange(candidate)
                            && (gone.etag().equals(candidate.etag())
                                    || (hasOtherEtag || hasInheritedEtag(gone, candidate)) && written.contains(order)));
            return Stream.concat(Stream.ofNullable(byId.get(gone.id())).filter(gone::isSameAs), equal)
                    .filter(candidate -> owned.add(identity(remote, candidate.id(), candidate.etag())))
                    .findFirst()
                    .map(copy -> settingsOf(copy, "").thenCompose(settings -> adopt(order, gone, copy, settings)))
                    .orElse(CompletableFuture.allOf());
        });
    }

    /** Returns whether a version may have the ETag of a multipart object that it was copied from, and no parts. */
    private static boolean hasInheritedEtag(VersionOutline here, VersionOutline there) {
        return here.etag().contains("-") && !there.etag().contains("-");
    }

    /**
     * Returns whether a version at the target is too new to be the copy of a removed one. Then this bucket has been
     * restored from a backup, and the version has been written since.
     */
    private boolean isAfterLastChange(VersionOutline there) {
        Instant last = history.marks().stream()
                .map(ReplicationMark::since)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        Duration transfer = LONGEST_REQUEST.plusSeconds(there.size() / SLOWEST_BYTES_PER_SECOND);
        return remote.delay(new VersionOutline("", false, 0, "", last), there).compareTo(transfer) > 0;
    }
}
