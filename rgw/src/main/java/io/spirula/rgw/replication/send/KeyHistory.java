package io.spirula.rgw.replication.send;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.replication.CopyRecord;
import io.spirula.rgw.replication.ReplicationMark;
import io.spirula.rgw.replication.VersionOutline;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The marks, the versions and the records of one key, and the changes of the records that are not stored yet. It has
 * the versions from the newest one down to a copied version that is older than all marked ones.
 */
final class KeyHistory {
    private static final int FIRST_PAGE = 2;
    private static final int PAGE = 1000;
    private static final int MAX_CELLS_OF_A_COMMIT = 500;

    private final BucketLink link;
    private final Bytes key;
    private final String destination;
    private final List<ReplicationMark> marks;
    private final int limit;

    /** The sort keys of the versions that have a mark of their writing. */
    private final Set<String> written;

    /** The versions by their sort keys, so newest first. */
    private final NavigableMap<String, SourceVersion> versions = new TreeMap<>();

    /** The records for the present destination, by the sort keys of their versions. */
    private final NavigableMap<String, CopyRecord> copies = new TreeMap<>();

    /** The complete ones among the {@link #copies}, in their order at the target. */
    private final NavigableSet<Place> places = new TreeSet<>(
            Comparator.comparingLong(Place::sequence).thenComparing(Place::order, Comparator.reverseOrder()));

    /** The values of the records as they are stored, for any destination. */
    private final Map<String, Bytes> stored = new HashMap<>();

    private final Deque<RowCompareAndSet> unsaved = new ArrayDeque<>();
    private CompletableFuture<Void> saved = CompletableFuture.allOf();
    private long sequence;

    private record Place(long sequence, String order) {}

    /** Thrown if a key has more versions to look at than the limit allows. */
    static final class TooLong extends RuntimeException {
        private static final long serialVersionUID = 1;

        TooLong(int limit) {
            super("the key has more than " + limit + " versions to compare", null, false, false);
        }
    }

    private KeyHistory(BucketLink link, Bytes key, List<ReplicationMark> marks, int limit) {
        this.link = link;
        this.key = key;
        this.marks = new ArrayList<>(marks);
        this.limit = limit;
        destination = link.destination();
        written = new HashSet<>(ordersOf(ReplicationMark.Kind.WRITTEN));
    }

    /**
     * Reads a key. Fails with {@link TooLong}, or with {@link VersionReplacedException} if a version has just gone.
     *
     * @param whole whether to read all versions
     * @param limit the most versions, marks and records to read
     */
    static CompletableFuture<KeyHistory> read(BucketLink link, Bytes key, boolean whole, int limit) {
        return link.log().marksOf(key, limit).thenCompose(marks -> {
            KeyHistory history = new KeyHistory(link, key, marks, limit);
            history.requireRoom(marks.size());
            // A null version replaces an older one at any depth.
            boolean readsAll = whole
                    || history.isChecked()
                    || marks.stream().anyMatch(mark -> mark.version().isNull());
            return marks.isEmpty()
                    ? completedFuture(history)
                    : history.readVersions(readsAll)
                            .thenCompose(x -> history.requireAllRemovals())
                            .thenApply(x -> history);
        });
    }

    private void requireRoom(int count) {
        if (count > limit) {
            throw new TooLong(limit);
        }
    }

    private CompletableFuture<Void> readVersions(boolean readsAll) {
        String oldest = marks.getLast().order();
        return AsyncLoop.follow(
                ObjectListing.Query.first(key, FIRST_PAGE),
                query -> link.objects().listVersions(query).thenCompose(page -> {
                    page.entries().stream()
                            .filter(entry -> entry.key().equals(key))
                            .map(entry -> SourceVersion.of(link.configuration(), key, entry.version()))
                            .forEach(version -> versions.put(version.order(), version));
                    requireRoom(versions.size());
                    boolean more = page.truncated() && page.last().equals(key);
                    String from = query.afterVersion() == null ? "" : query.afterVersion();
                    return readRecords(from, more ? page.lastVersion() : null).thenApply(x -> {
                        boolean isEnough = !readsAll
                                && versions.tailMap(oldest, false).values().stream()
                                        .anyMatch(version -> version.isWanted() && hasOwnCopy(version));
                        int size = Math.min(PAGE, 8 * query.max());
                        return more && !isEnough
                                ? Optional.of(new ObjectListing.Query(key, Bytes.EMPTY, key, page.lastVersion(), size))
                                : Optional.empty();
                    });
                }));
    }

    /** Reads the records with sort keys from {@code first} to {@code last}, or to the end if that is null. */
    private CompletableFuture<Void> readRecords(String first, @Nullable String last) {
        return AsyncLoop.follow(
                new ScanPosition(TableSection.COPY, key, Bytes.of(first)),
                from -> link.log()
                        .table()
                        .scanUpTo(
                                from.section(),
                                key,
                                from.column(),
                                key,
                                Math.min(PAGE, versions.size() + 2 * FIRST_PAGE))
                        .thenApply(read -> {
                            Table.Page page = read.takeWhile(entry ->
                                    last == null || entry.column().utf8().compareTo(last) <= 0);
                            for (Table.Entry entry : page.entries()) {
                                CopyRecord copy = CopyRecord.CODEC.fromBytes(entry.value());
                                stored.put(entry.column().utf8(), entry.value().compact());
                                if (copy.destination().equals(destination)) {
                                    remember(entry.column().utf8(), copy);
                                    sequence = Math.max(sequence, copy.sequence());
                                }
                            }
                            requireRoom(stored.size());
                            return Optional.ofNullable(from.after(page));
                        }));
    }

    /** Fails if a marked version was removed after the marks were read, because its deletion would be overlooked. */
    private CompletableFuture<Void> requireAllRemovals() {
        if (goneVersions().isEmpty()) {
            return CompletableFuture.allOf();
        }
        Set<ReplicationMark> known = new HashSet<>(marks);
        return link.log().marksOf(key, limit).thenAccept(now -> {
            if (now.stream().anyMatch(mark -> mark.kind() == ReplicationMark.Kind.REMOVED && !known.contains(mark))) {
                throw new VersionReplacedException();
            }
        });
    }

    List<ReplicationMark> marks() {
        return marks;
    }

    /**
     * Gives a version a mark of its writing unless it has one, by which its copy is recognized even after it is gone.
     */
    void markAsWritten(SourceVersion version) {
        if (written.add(version.order())) {
            ReplicationMark mark =
                    link.log().newMark(key, version.order(), ReplicationMark.Kind.WRITTEN, version.outline());
            mark.addTo(change());
            marks.add(mark);
        }
    }

    /** Removes each mark, or notes a failure in it if its sort key has a reason. The changes must be the last ones. */
    void finishMarks(Map<String, String> reasons) {
        Instant now = link.now();
        // The fence is the first mark, so it goes last.
        for (ReplicationMark mark : marks.reversed()) {
            String reason = reasons.get(mark.order());
            if (reason == null) {
                change().remove(mark.cell());
            } else {
                mark.failed(reason, now).addTo(change());
            }
        }
    }

    /** Returns whether a mark asks for a comparison of all versions. */
    boolean isChecked() {
        return marks.stream().anyMatch(mark -> mark.kind() == ReplicationMark.Kind.CHECK);
    }

    /** Returns the versions, oldest first. */
    Collection<SourceVersion> versions() {
        return versions.descendingMap().values();
    }

    /** Returns the marked versions that no longer exist, by their sort keys. */
    Map<String, VersionOutline> goneVersions() {
        Map<String, VersionOutline> gone = new TreeMap<>();
        marks.stream()
                .filter(mark -> mark.kind() != ReplicationMark.Kind.CHECK && !versions.containsKey(mark.order()))
                .forEach(mark -> gone.put(mark.order(), mark.version()));
        return gone;
    }

    /**
     * Returns the sort keys of the records whose versions have been deleted or replaced. A version that is merely
     * missing, as after damage to the index, does not count: its copy may be all that is left of it.
     */
    List<String> obsoleteRecords() {
        Set<String> removed = ordersOf(ReplicationMark.Kind.REMOVED);
        String newestNull = Stream.concat(
                        marks.stream().filter(mark -> mark.version().isNull()).map(ReplicationMark::order),
                        versions().stream()
                                .filter(version -> version.outline().isNull())
                                .map(SourceVersion::order))
                .min(Comparator.naturalOrder())
                .orElse(null);
        return stored.entrySet().stream()
                .filter(entry -> !versions.containsKey(entry.getKey()))
                .filter(entry -> removed.contains(entry.getKey())
                        || newestNull != null
                                && newestNull.compareTo(entry.getKey()) <= 0
                                && CopyRecord.CODEC.fromBytes(entry.getValue()).isOfNull())
                .map(Map.Entry::getKey)
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    Set<String> ordersOf(ReplicationMark.Kind kind) {
        return marks.stream()
                .filter(mark -> mark.kind() == kind)
                .map(ReplicationMark::order)
                .collect(Collectors.toSet());
    }

    /** Returns the record of a complete copy, or null. */
    @Nullable
    CopyRecord copy(String order) {
        CopyRecord copy = copies.get(order);
        return copy != null && copy.isComplete() ? copy : null;
    }

    private boolean hasOwnCopy(SourceVersion version) {
        CopyRecord copy = copy(version.order());
        return copy != null && !copy.isMerged();
    }

    /** Gives a delete marker's copy to the next marker, if that was merged into it. Returns whether it was. */
    boolean passOn(String order) {
        CopyRecord copy = copy(order);
        Place above = copy == null || copy.isMerged() || !copy.etag().isEmpty()
                ? null
                : places.higher(new Place(copy.sequence(), order));
        String heir = above == null ? null : above.order;
        CopyRecord next = heir == null ? null : copy(heir);
        if (copy == null || heir == null || next == null || !next.isMerged()) {
            return false;
        }
        record(heir, new CopyRecord(destination, next.sequence(), next.isOfNull(), copy.id(), "", "", next.settings()));
        return true;
    }

    /** Returns the id of the multipart upload of a version's incomplete copy, or an empty text. */
    String upload(String order) {
        CopyRecord copy = copies.get(order);
        return copy == null ? "" : copy.upload();
    }

    /** Returns the records of complete copies, by the sort keys of their versions. */
    SortedMap<String, CopyRecord> copies() {
        SortedMap<String, CopyRecord> complete = new TreeMap<>(copies);
        complete.values().removeIf(copy -> !copy.isComplete());
        return complete;
    }

    /** Returns the wanted versions, oldest first, from the first one on that the target lacks or has out of order. */
    List<SourceVersion> unsent() {
        List<SourceVersion> wanted = wanted();
        long last = 0;
        for (int i = 0; i < wanted.size(); i++) {
            CopyRecord copy = copy(wanted.get(i).order());
            boolean isUncovered =
                    i == wanted.size() - 1 && !wanted.get(i).outline().deleteMarker();
            if (copy == null || copy.sequence() < last || copy.isMerged() && isUncovered) {
                return wanted.subList(i, wanted.size());
            }
            last = copy.sequence();
        }
        return List.of();
    }

    /** Returns the newest wanted version with a copy of its own before the {@link #unsent} ones, or null. */
    @Nullable
    SourceVersion lastSent() {
        List<SourceVersion> wanted = wanted();
        return wanted.subList(0, wanted.size() - unsent().size()).reversed().stream()
                .filter(this::hasOwnCopy)
                .findFirst()
                .orElse(null);
    }

    private List<SourceVersion> wanted() {
        return versions().stream().filter(SourceVersion::isWanted).toList();
    }

    /** Records that a version's copy is newer at the target than all other recorded ones. */
    void recordCopy(String order, boolean isOfNull, String id, String etag, CopyRecord.Settings settings) {
        record(order, new CopyRecord(destination, ++sequence, isOfNull, id, etag, "", settings));
    }

    /** Records that the target no longer has the copy without a version id, and does not need it again. */
    void mergeNullCopies() {
        copies().forEach((order, copy) -> {
            if (copy.id().equals(VersionOutline.NULL_ID)) {
                record(
                        order,
                        new CopyRecord(
                                destination,
                                copy.sequence(),
                                copy.isOfNull(),
                                CopyRecord.MERGED,
                                "",
                                "",
                                copy.settings()));
            }
        });
    }

    /** Records that a copy is out of order whatever happens to the older versions, before it is deleted. */
    void recordMisplaced(String order, CopyRecord copy) {
        record(order, new CopyRecord(destination, -1, copy.isOfNull(), copy.id(), copy.etag(), "", copy.settings()));
    }

    /** Returns the tags and locks with which the multipart upload of a version's incomplete copy has begun. */
    Optional<CopyRecord.Settings> settingsOfUpload(String order) {
        return Optional.ofNullable(copies.get(order))
                .filter(copy -> !copy.isComplete())
                .map(CopyRecord::settings);
    }

    void recordUpload(SourceVersion version, String upload, CopyRecord.Settings settings) {
        record(version.order(), new CopyRecord(destination, 0, version.outline().isNull(), "", "", upload, settings));
    }

    /** Replaces a record, or removes it if {@code copy} is null. */
    void record(String order, @Nullable CopyRecord copy) {
        CellAddress cell = CopyRecord.cell(order);
        Bytes value = copy == null ? null : CopyRecord.CODEC.toBytes(copy);
        RowCompareAndSet change = change();
        if (!change.expected().containsKey(cell)) {
            change.expect(cell, stored.get(order));
        }
        change.set(cell, value);
        stored.compute(order, (x, old) -> value);
        remember(order, copy);
    }

    private void remember(String order, @Nullable CopyRecord copy) {
        CopyRecord old = copy == null ? copies.remove(order) : copies.put(order, copy);
        if (old != null) {
            places.remove(new Place(old.sequence(), order));
        }
        if (copy != null && copy.isComplete()) {
            places.add(new Place(copy.sequence(), order));
        }
    }

    /**
     * Returns the change that the next {@link #save} commits. Each attempt ends by changing all marks, so the first
     * mark fences off an attempt that another one has overtaken.
     */
    private RowCompareAndSet change() {
        if (unsaved.isEmpty() || unsaved.getLast().values().size() >= MAX_CELLS_OF_A_COMMIT) {
            ReplicationMark fence = marks.getFirst();
            Optional<Bytes> value =
                    fence.addTo(new RowCompareAndSet(key)).values().get(fence.cell());
            unsaved.add(new RowCompareAndSet(key)
                    .expect(fence.cell(), requireNonNull(value).orElseThrow()));
        }
        return unsaved.getLast();
    }

    /**
     * Stores the changes. Fails with {@link VersionReplacedException} if another attempt has come between. After any
     * failure, all later calls fail, too: otherwise the marks of the lost changes would be removed.
     */
    CompletableFuture<Void> save() {
        saved = saved.thenCompose(x -> commitChanges());
        return saved;
    }

    private CompletableFuture<Void> commitChanges() {
        return AsyncLoop.whileTrue(() -> unsaved.isEmpty()
                ? completedFuture(false)
                : link.log().table().commit(unsaved.remove()).thenApply(held -> {
                    if (!held) {
                        throw new VersionReplacedException();
                    }
                    return true;
                }));
    }
}
