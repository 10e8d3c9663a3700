package io.spirula.rgw.storage;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.journal.DamagedJournalException;
import io.spirula.rgw.journal.JournalCompaction;
import io.spirula.rgw.journal.JournalEntry;
import io.spirula.rgw.journal.JournalReader;
import io.spirula.rgw.journal.PoolJournal;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the {@linkplain io.spirula.rgw.journal journal} of one bucket in step with its index. */
public record BucketJournal(
        GatewayStore store, StoragePools pools, IdGenerator ids, BlobReservations reservations, String bucketId) {
    /** The number of commits in flight, which the driver joins into few writes. */
    public static final int PARALLEL_COMMITS = 128;

    /** The number of versions that are read at a time. A list of parts can take megabytes. */
    private static final int STATES_PER_READ = 32;

    private static final int BATCH_BYTES = 512 << 10;

    /** The kind and the name of the bucket's document that says that its index has lost entries. */
    private static final String INDEX = "index";

    private static final String ENTRIES_LOST = "entries-lost";

    /**
     * A version whose state the journal is to get, if it still has a mark.
     *
     * @param garbage the entry of the blobs that its change has released, if any
     */
    public record Update(VersionName name, @Nullable JournalEntry garbage) {}

    /**
     * The outcome of one append.
     *
     * @param done the versions that the journal now has as they were during the call
     * @param marks the changes that remove their marks
     */
    record Written(Set<VersionName> done, List<RowCompareAndSet> marks, boolean needsUpkeep) {}

    public Table index() {
        return store.table(Bucket.tableOf(bucketId));
    }

    PoolJournal in(String place) {
        return new PoolJournal(
                store,
                place,
                bucketId,
                ids.clock(),
                ids.random(),
                (run, pieces) -> records()
                        .add(new RepairRecords.Fence(
                                Bytes.EMPTY,
                                new BlobRef(place, run, pieces * BlobStore.PIECE_BYTES, BlobStore.PIECE_BYTES),
                                ids.steadyNow())));
    }

    /** Returns the journal that gets the appends: the current one, or one in the handoff pool in its place. */
    CompletableFuture<PoolJournal> writable() {
        return pools.recent().thenApply(placement -> in(store.writablePlace(placement.place("STANDARD"))));
    }

    /** Returns the journal with the checkpoint. It is in the pool of the storage class STANDARD. */
    public CompletableFuture<PoolJournal> current() {
        return pools.recent().thenApply(placement -> in(placement.place("STANDARD")));
    }

    /** Returns the journals of all pools, most of which do not exist. */
    public List<PoolJournal> all() {
        return store.repair().stream()
                .flatMap(driver -> driver.places(pools.placement()).stream())
                .map(this::in)
                .toList();
    }

    public CompletableFuture<JournalReader> read(StoreRepair.RowRange range) {
        return JournalReader.open(all(), range);
    }

    /** Returns the version of a key that has some data according to the journal. */
    public CompletableFuture<Optional<RecordedVersion>> holder(Bytes key, Set<String> holds) {
        return find(
                key,
                entry -> Optional.ofNullable(RecordedVersion.of(entry))
                        .filter(version ->
                                version.data().stream().map(BlobRef::hold).anyMatch(holds::contains)));
    }

    /**
     * Returns the doubt about some data that the index lacks, if the journal has it in a version, a group or as
     * garbage.
     */
    CompletableFuture<Optional<DoubtfulObject>> doubt(Bytes key, String hold) {
        return find(
                key,
                entry -> Optional.ofNullable(RecordedVersion.of(entry))
                        .filter(version -> version.holds(hold))
                        .map(version -> DoubtfulObject.of(key, DoubtfulObject.Reason.MISSING_IN_INDEX, version))
                        .or(() -> Optional.ofNullable(JournaledGarbage.of(entry))
                                .map(JournaledGarbage::blobs)
                                // Copies may share these blobs, so they must be released together.
                                .filter(blobs -> blobs.size() > 1
                                        && blobs.stream().map(BlobRef::hold).anyMatch(hold::equals))
                                .map(blobs -> DoubtfulObject.ofUnclaimed(key, blobs))));
    }

    private <T> CompletableFuture<Optional<T>> find(Bytes key, Function<JournalEntry, Optional<T>> match) {
        List<T> found = new ArrayList<>();
        return read(StoreRepair.RowRange.of(key, key))
                .thenCompose(row -> row.eachPage(page -> completedFuture(found.addAll(page.stream()
                        .flatMap(entry -> match.apply(entry).stream())
                        .toList()))))
                .thenApply(x -> found.stream().findFirst());
    }

    /** Creates the journal if it does not exist. */
    public CompletableFuture<PoolJournal.Basis> open(PoolJournal journal) {
        return journal.open(() -> reservations.note(bucketId));
    }

    /** Appends the states of as many of the first versions as fit into one batch. */
    CompletableFuture<Written> write(List<Update> updates, Instant coveredUntil) {
        return writable()
                .thenCompose(journal -> journal.find()
                        // A deleted bucket must not get a journal again.
                        .thenCompose(found -> found.map(CompletableFuture::completedFuture)
                                .orElseGet(() -> index().read(
                                                updates.getFirst().name.key(), List.of())
                                        .thenCompose(x -> open(journal))))
                        .thenCompose(basis -> readStates(updates)
                                .thenCompose(states -> append(journal, basis, updates, states, coveredUntil))));
    }

    private CompletableFuture<Map<VersionName, VersionState>> readStates(List<Update> updates) {
        Map<VersionName, Integer> garbageBytes = new LinkedHashMap<>();
        updates.forEach(update ->
                garbageBytes.merge(update.name, update.garbage == null ? 0 : update.garbage.size(), Integer::sum));
        List<VersionName> names = List.copyOf(garbageBytes.keySet());
        Map<VersionName, VersionState> states = new LinkedHashMap<>();
        LongAdder bytes = new LongAdder();
        return AsyncLoop.whileTrue(() -> VersionState.read(
                                index(),
                                names.subList(states.size(), Math.min(names.size(), states.size() + STATES_PER_READ)))
                        .thenApply(read -> {
                            for (VersionState state : read) {
                                bytes.add(garbageBytes.getOrDefault(state.name(), 0)
                                        + state.name().key().size()
                                        + state.bytes());
                                if (bytes.sum() > BATCH_BYTES && !states.isEmpty()) {
                                    return false;
                                }
                                states.put(state.name(), state);
                            }
                            return states.size() < names.size();
                        }))
                .thenApply(x -> states);
    }

    private CompletableFuture<Written> append(
            PoolJournal journal,
            PoolJournal.Basis basis,
            List<Update> updates,
            Map<VersionName, VersionState> states,
            Instant coveredUntil) {
        List<JournalEntry> entries = new ArrayList<>();
        for (VersionState state : states.values()) {
            Bytes mark = state.mark();
            if (mark != null) {
                Instant time = VersionName.timeOf(mark);
                entries.add(state.toEntry(time));
                Optional.ofNullable(state.recorded())
                        .flatMap(
                                version -> JournaledGarbage.groupOf(state.name().key(), version, time))
                        .ifPresent(entries::add);
            }
        }
        updates.stream()
                .filter(update -> states.containsKey(update.name))
                .flatMap(update -> Stream.ofNullable(update.garbage))
                .forEach(entries::add);
        Set<Bytes> keys = entries.stream().map(JournalEntry::key).collect(Collectors.toSet());
        return journal.append(basis, entries, coveredUntil).thenApply(appended -> {
            states.keySet()
                    .removeIf(name ->
                            keys.contains(name.key()) && !appended.keys().contains(name.key()));
            List<RowCompareAndSet> marks = states.values().stream()
                    .filter(state -> state.mark() != null && !state.isUnpacked())
                    .map(VersionState::unmarking)
                    .toList();
            return new Written(states.keySet(), marks, appended.needsUpkeep());
        });
    }

    CompletableFuture<Void> removeMarks(Written written) {
        return AsyncLoop.each(written.marks, PARALLEL_COMMITS, index()::commit);
    }

    /** Merges the segments that are due, and writes the first checkpoint. */
    public CompletableFuture<Void> compact() {
        return writable()
                .thenCompose(journal -> new JournalCompaction(journal)
                        .merge(false)
                        .thenCompose(x -> journal.find())
                        .thenCompose(
                                // The journal in the handoff pool has only the changes of an outage.
                                found -> found.filter(basis -> !basis.status().isComplete()
                                                        && !store.isHandoff(journal.place()))
                                                .isPresent()
                                        ? checkpoint(journal, false)
                                        : completedFuture(false)))
                .thenAccept(x -> {})
                .exceptionallyCompose(FutureFailures.on(DamagedJournalException.class, this::rewrite));
    }

    /** Gives an index with versions its first checkpoint, unless it has one. */
    public CompletableFuture<Void> completeIfNeeded() {
        return current()
                .thenCompose(journal -> journal.find()
                        .thenCompose(found -> found.isPresent()
                                ? found.get().status().isComplete() ? CompletableFuture.allOf() : compact()
                                : ScanPosition.start(TableSection.CURRENT)
                                        .scan(index(), 1)
                                        .thenCompose(page -> page.entries().isEmpty()
                                                ? CompletableFuture.allOf()
                                                : open(journal).thenCompose(x -> compact()))))
                .exceptionallyCompose(FutureFailures.on(DamagedJournalException.class, this::rewrite));
    }

    /** Enters the changes of an outage into the current journal, and removes the one in another placement target. */
    public CompletableFuture<Void> absorb(String place) {
        PoolJournal other = in(place);
        return other.find()
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.allOf()
                        : JournalReader.open(List.of(other), StoreRepair.RowRange.ALL)
                                .thenCompose(reader -> reader.eachPage(this::absorb))
                                .thenCompose(x -> other.remove(found.get()))
                                .thenCompose(x -> compact()))
                .exceptionallyCompose(FutureFailures.on(DamagedJournalException.class, this::rewrite));
    }

    /** Appends garbage as it is, and versions as the index has them now, because they may have changed again. */
    private CompletableFuture<Void> absorb(List<JournalEntry> page) {
        List<JournalEntry> left = new ArrayList<>(page);
        return AsyncLoop.whileTrue(() -> left.isEmpty()
                ? completedFuture(false)
                : current()
                        .thenCompose(journal -> open(journal).thenCompose(basis -> {
                            List<JournalEntry> batch = firstBatch(left);
                            return present(batch)
                                    .thenCompose(entries -> journal.append(basis, entries, Instant.EPOCH))
                                    .thenCompose(appended -> {
                                        batch.removeIf(entry -> appended.keys().contains(entry.key()));
                                        return appended.needsUpkeep()
                                                        && basis.status().isComplete()
                                                ? new JournalCompaction(journal).merge(false)
                                                : completedFuture(false);
                                    })
                                    .thenApply(x -> true);
                        })));
    }

    /** Returns a view of as many of the first entries as fit into one batch. */
    private static List<JournalEntry> firstBatch(List<JournalEntry> entries) {
        int count = 1;
        for (long bytes = entries.getFirst().size(); count < entries.size(); count++) {
            bytes += entries.get(count).size();
            if (bytes > BATCH_BYTES) {
                break;
            }
        }
        return entries.subList(0, count);
    }

    private CompletableFuture<List<JournalEntry>> present(List<JournalEntry> entries) {
        Map<VersionName, Instant> times = new LinkedHashMap<>();
        List<JournalEntry> present = new ArrayList<>();
        for (JournalEntry entry : entries) {
            if (!JournaledGarbage.isGarbage(entry)) {
                times.put(new VersionName(entry.key(), entry.name()), entry.time());
            } else {
                present.add(entry);
            }
        }
        Instant start = ids.steadyNow();
        return VersionState.read(index(), times.keySet()).thenApply(states -> {
            for (VersionState state : states) {
                Bytes mark = state.mark();
                // A later time would make the mark of a paused commit look stale, and an earlier one expire a
                // tombstone.
                present.add(state.toEntry(
                        mark != null
                                ? VersionName.timeOf(mark)
                                : state.version() == null ? start : times.getOrDefault(state.name(), start)));
            }
            return present;
        });
    }

    /** Writes the journal again if it has a head in another pool than the current one. */
    public CompletableFuture<Void> moveIfMisplaced() {
        return current()
                .thenCompose(journal -> AsyncLoop.all(
                        all(),
                        other -> store.isSamePool(other.place(), journal.place())
                                ? completedFuture(true)
                                : other.find().thenApply(Optional::isEmpty)))
                .exceptionallyCompose(FutureFailures.orElse(DamagedJournalException.class, false))
                .thenCompose(isInPlace -> isInPlace ? CompletableFuture.allOf() : rewrite());
    }

    /** Writes the journal again from the index, in the current pool. */
    public CompletableFuture<Void> rewrite() {
        return AsyncLoop.each(all(), PoolJournal::discardIfDamaged)
                .thenCompose(x -> current())
                .thenCompose(journal -> open(journal).thenCompose(x -> checkpoint(journal, true)))
                .thenAccept(isWritten -> {
                    if (!isWritten) {
                        throw new StoreException("another gateway is compacting the journal of a bucket index");
                    }
                });
    }

    /** Writes a checkpoint from the index, and then removes the journals that it makes obsolete in other pools. */
    private CompletableFuture<Boolean> checkpoint(PoolJournal journal, boolean isRepair) {
        Map<PoolJournal, PoolJournal.Basis> others = new LinkedHashMap<>();
        return AsyncLoop.each(
                        all().stream()
                                .filter(other -> !store.isSamePool(other.place(), journal.place()))
                                .toList(),
                        other -> other.find().thenAccept(found -> found.ifPresent(basis -> others.put(other, basis))))
                .thenCompose(x -> new JournalCompaction(journal)
                        .checkpoint(
                                () -> new IndexEntryStream(
                                        index(), ids, StoreRepair.RowRange.ALL, true, !others.isEmpty()),
                                isRepair,
                                isRepair || !others.isEmpty()))
                .thenCompose(isWritten -> AsyncLoop.each(
                                isWritten ? others.entrySet() : Set.of(),
                                other -> other.getKey().remove(other.getValue()))
                        .thenCompose(x -> isWritten ? records().addCheckpoint() : completedFuture(false)));
    }

    public RepairRecords records() {
        return new RepairRecords(store, bucketId);
    }

    /** Tells all gateways that the index has lost entries, or ends that report. */
    public CompletableFuture<Boolean> reportLostEntries(boolean areLost) {
        return new NamedDocumentStore(index())
                .replace(INDEX, ENTRIES_LOST, areLost ? null : "yes", areLost ? "yes" : null);
    }

    /** Returns whether a gateway has reported lost entries. Takes one read. */
    public CompletableFuture<Boolean> hasReportOfLostEntries() {
        return new NamedDocumentStore(index()).find(INDEX, ENTRIES_LOST).thenApply(Objects::nonNull);
    }

    /**
     * Returns those of some sorted states that a gateway has left to be journaled. An older copy of a shard brings back
     * marks whose changes the journal has superseded. These are removed, and the loss is reported.
     */
    public CompletableFuture<List<VersionState>> withoutStale(List<VersionState> states) {
        Map<VersionName, VersionState> marked = new LinkedHashMap<>();
        states.stream().filter(state -> state.mark() != null).forEach(state -> marked.put(state.name(), state));
        if (marked.isEmpty()) {
            return completedFuture(List.of());
        }
        Instant oldest = Collections.min(marked.values().stream()
                .map(state -> VersionName.timeOf(requireNonNull(state.mark())))
                .toList());
        List<VersionState> stale = new ArrayList<>();
        return JournalReader.since(
                        all(),
                        StoreRepair.RowRange.of(
                                states.getFirst().name().key(),
                                states.getLast().name().key()),
                        oldest)
                .thenCompose(reader -> reader.eachPage(page -> completedFuture(stale.addAll(page.stream()
                        .flatMap(entry -> Stream.ofNullable(marked.get(new VersionName(entry.key(), entry.name())))
                                .filter(state -> state.isOlderThan(entry)))
                        .toList()))))
                .thenCompose(x -> stale.isEmpty() ? completedFuture(false) : reportLostEntries(true))
                .thenCompose(x -> AsyncLoop.each(
                        stale,
                        state -> index().commit(requireNonNull(marked.remove(state.name()))
                                .unmarking())))
                .thenApply(x -> List.copyOf(marked.values()));
    }

    /** Removes the journal of a deleted bucket. */
    CompletableFuture<Void> remove() {
        return AsyncLoop.each(
                        all(),
                        journal -> journal.find()
                                .thenCompose(
                                        found -> AsyncLoop.each(found.stream().toList(), journal::remove))
                                .exceptionallyCompose(FutureFailures.on(
                                        DamagedJournalException.class,
                                        () -> journal.discardIfDamaged().thenAccept(x -> {}))))
                .thenCompose(x -> records().remove());
    }
}
