package io.spirula.rgw.repair;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.journal.DamagedJournalException;
import io.spirula.rgw.journal.JournalEntry;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackState;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.BucketJournal;
import io.spirula.rgw.storage.DoubtfulObject;
import io.spirula.rgw.storage.GarbageEntry;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.JournalComparison;
import io.spirula.rgw.storage.KeyHoldings;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.RecordedVersion;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.storage.VersionChange;
import io.spirula.rgw.storage.VersionName;
import io.spirula.rgw.storage.VersionState;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Compares an index whose shards can be read with its journal and with the data pools, while gateways serve. A shard
 * that has lost single entries, or is an older copy, differs from them. Each difference becomes a
 * {@link DoubtfulObject}. The bucket's counters must be corrected afterwards.
 */
final class LostEntrySearch {
    private static final int PAGE = 1000;
    private static final int PARALLEL = 32;

    /** The age up to which an upload or a copy that has recorded its version is expected to commit it. */
    private static final Duration COMMIT_TIME = Duration.ofMinutes(1);

    private final ObjectStorage storage;
    private final GatewayStore store;
    private final IdGenerator ids;
    private final Bucket bucket;
    private final RepairProgress progress;
    private final Table index;

    LostEntrySearch(ObjectStorage storage, IdGenerator ids, Bucket bucket, RepairProgress progress) {
        this.storage = storage;
        this.store = storage.store();
        this.ids = ids;
        this.bucket = bucket;
        this.progress = progress;
        index = storage.index(bucket);
    }

    CompletableFuture<Void> run() {
        progress.say("comparing the index with its journal and the data pools");
        BucketJournal journal = storage.journal(bucket.id());
        BlobScan scan = new BlobScan(storage, bucket, key -> true, List.of(ids.unique()), progress);
        return journal.records()
                .eachFence(fence -> index.commit(fence.insertion().evenIfSealed()))
                .thenCompose(x -> ScanPosition.start(TableSection.VERSION)
                        .eachPage(
                                index,
                                PAGE,
                                page -> AsyncLoop.each(
                                        page.stream()
                                                .map(Table.Entry::row)
                                                .distinct()
                                                .toList(),
                                        PARALLEL,
                                        this::replaceLostNewest)))
                .thenCompose(x -> JournalComparison.run(journal, StoreRepair.RowRange.ALL, this::reconcile))
                .thenAccept(x -> {})
                .exceptionallyCompose(FutureFailures.on(DamagedJournalException.class, journal::rewrite))
                .thenCompose(x -> scan.run())
                .thenCompose(x -> scan.notes(StoreRepair.RowRange.ALL)
                        .eachPage(page -> AsyncLoop.each(
                                page.stream()
                                        .collect(Collectors.groupingBy(
                                                JournalEntry::key, LinkedHashMap::new, Collectors.toList()))
                                        .values(),
                                PARALLEL,
                                this::listUnheld)))
                .thenCompose(x -> store.dropTable(bucket.rebuildTable()))
                .thenCompose(x -> AsyncLoop.each(
                        List.of(TableSection.CURRENT, TableSection.VERSION),
                        section -> ScanPosition.start(section)
                                .eachPage(index, PAGE, page -> AsyncLoop.each(page, PARALLEL, this::listIfCollected))));
    }

    /** Keeps what only the journal has as doubtful, and then gives the journal the state of the index. */
    private CompletableFuture<?> reconcile(JournalComparison.Difference difference) {
        VersionState state = difference.indexed();
        JournalEntry entry = difference.journaled();
        RecordedVersion journaled = entry == null ? null : RecordedVersion.of(entry);
        RecordedVersion indexed = state.recorded();
        Bytes key = state.name().key();
        CompletableFuture<?> kept;
        if (journaled != null
                && indexed != null
                && journaled.version().order().equals(indexed.version().order())) {
            kept = catchUp(state, indexed, journaled);
        } else {
            boolean isUndone = indexed != null
                    && entry != null
                    && (journaled == null
                            ? entry.time().isAfter(indexed.version().modified())
                            : journaled
                                            .version()
                                            .order()
                                            .compareTo(indexed.version().order())
                                    < 0);
            kept = (indexed != null && isUndone ? listUndone(key, indexed.version()) : completedFuture(false))
                    .thenCompose(x -> journaled == null ? completedFuture(false) : listMissing(key, journaled));
        }
        return kept.thenCompose(x -> index.commit(state.name().mark(new RowCompareAndSet(key).evenIfSealed(), ids)))
                .thenCompose(x -> storage.journalNow(bucket.id(), List.of(state.name())));
    }

    /**
     * Resolves two states of one version, of which either may be the older one. The version gets the data that exists,
     * and the stricter access.
     */
    private CompletableFuture<?> catchUp(VersionState state, RecordedVersion indexed, RecordedVersion journaled) {
        return FoundData.exists(store, journaled)
                .thenCompose(exists -> FoundData.exists(store, indexed).thenCompose(stays -> {
                    RecordedVersion data =
                            exists && (!stays || indexed.version().isUnpacked()) ? journaled : indexed;
                    ObjectVersion one = indexed.version();
                    ObjectVersion other = journaled.version();
                    boolean differs =
                            !one.acl().equals(other.acl()) || !one.locks().equals(other.locks());
                    VersionChange change = state.edit(new RecordedVersion(
                            differs ? BucketIndexRepair.restricted(data.version(), bucket) : data.version(),
                            data.body()));
                    if (differs) {
                        DoubtfulObject.about(state.name().key(), DoubtfulObject.Reason.CHANGE_INTERRUPTED, one.id())
                                .addTo(change.row());
                    }
                    return storage.steps(bucket.id()).commit(change, index::commit);
                }));
    }

    private CompletableFuture<Boolean> listUndone(Bytes key, ObjectVersion version) {
        return index.commit(DoubtfulObject.about(key, DoubtfulObject.Reason.DELETION_UNDONE, version.id())
                .addTo(new RowCompareAndSet(key)));
    }

    /**
     * Lists a version that the index lacks, unless its data is gone or in other use. An older copy of the shard may
     * still have the parts of its upload. These are removed, because an abort would destroy the data.
     */
    private CompletableFuture<Boolean> listMissing(Bytes key, RecordedVersion version) {
        Set<String> holds = version.data().stream().map(BlobRef::hold).collect(Collectors.toSet());
        RowCompareAndSet change = DoubtfulObject.of(key, DoubtfulObject.Reason.MISSING_IN_INDEX, version)
                .addTo(new RowCompareAndSet(key));
        return KeyHoldings.find(index, key, holds)
                .thenCompose(holders -> holders.values().stream().allMatch(GarbageEntry.PARTS::equals)
                        ? FoundData.exists(store, version)
                        : completedFuture(false))
                .thenCompose(isMissing -> !isMissing
                        ? completedFuture(false)
                        : eachOfKey(TableSection.PART, key, entry -> {
                                    if (holds.contains(UploadedPart.CODEC
                                            .fromBytes(entry.value())
                                            .blobs()
                                            .getFirst()
                                            .hold())) {
                                        change.remove(new CellAddress(TableSection.PART, entry.column()));
                                    }
                                })
                                .thenCompose(x -> index.commit(change)));
    }

    /** Lists the noted data of one key that the key does not hold. */
    private CompletableFuture<Void> listUnheld(List<JournalEntry> notes) {
        Bytes key = notes.getFirst().key();
        List<BlobRef> noted = notes.stream()
                .map(note -> requireNonNull(BlobScan.dataOf(note)))
                .toList();
        if (PackSlot.isPack(noted.getFirst().id())) {
            return index.commit(PackTask.changed(noted.getFirst().address()).insertion())
                    .thenAccept(x -> {});
        }
        return KeyHoldings.find(index, key, noted.stream().map(BlobRef::hold).collect(Collectors.toSet()))
                .thenCompose(holders -> AsyncLoop.map(
                        noted.stream()
                                .filter(data -> !holders.containsKey(data.hold()))
                                .toList(),
                        this::read))
                .thenCompose(all -> AsyncLoop.map(
                        FoundData.sorted(all),
                        found -> stop(key, found)
                                .thenCompose(isStopped -> isStopped
                                        ? read(found.data())
                                        : completedFuture(Optional.of(found).filter(FoundData::isReleased)))))
                .thenCompose(stopped -> {
                    Set<String> seen = new HashSet<>();
                    return AsyncLoop.each(FoundData.sorted(stopped), found -> {
                        boolean isFirst = seen.add(found.data().hold());
                        found.all().forEach(blob -> seen.add(blob.hold()));
                        return isFirst && !found.isReleased() ? list(key, found.data()) : CompletableFuture.allOf();
                    });
                });
    }

    private CompletableFuture<Optional<FoundData>> read(BlobRef data) {
        return FoundData.read(store, data)
                .exceptionallyCompose(error -> BlobScan.skipIfUnreadable(data.address(), error, progress));
    }

    /** Keeps data from being committed or shared. Returns false for that of running uploads, moves and transfers. */
    private CompletableFuture<Boolean> stop(Bytes key, FoundData found) {
        PackState pack = found.pack();
        BlobRef data = found.data();
        if (pack != null || found.isReleased()) {
            return completedFuture(
                    pack != null && pack.isComplete() && !pack.mayBeDead(PackSlot.numberOf(data.address())));
        }

        Instant time = found.time();
        boolean isYoung = time == null
                ? found.isLoose()
                : time.plus(COMMIT_TIME).isAfter(ids.clock().now());
        List<GarbageEntry> entries = new ArrayList<>();
        return (isYoung ? found.needsFence(storage.reservations(), ids.steadyNow()) : completedFuture(false))
                .thenCompose(mayRun -> mayRun
                        ? completedFuture(true)
                        : eachOfKey(
                                        TableSection.GARBAGE,
                                        key,
                                        entry -> entries.add(GarbageEntry.CODEC.fromBytes(entry.value())))
                                .thenApply(x -> found.isLoose()
                                        && entries.stream()
                                                .flatMap(entry -> entry.blobs().stream())
                                                .anyMatch(blob -> blob.hold().equals(data.hold()))))
                .thenCompose(mayRun -> mayRun
                        ? completedFuture(false)
                        : found.needsFence(storage.reservations(), ids.steadyNow())
                                .thenCompose(mayCommit -> mayCommit
                                        ? storage.garbageCollector().abandoned().fence(bucket.id(), key, data)
                                        : completedFuture(false))
                                .thenCompose(x -> KeyHoldings.find(index, key, Set.of(data.hold())))
                                .thenCompose(holders -> holders.isEmpty() && found.isLoose()
                                        ? found.keep(store)
                                        : completedFuture(holders.isEmpty())));
    }

    /** Reads the data after the key, because garbage collection removes it before its entry. */
    private CompletableFuture<Boolean> list(Bytes key, BlobRef data) {
        return KeyHoldings.find(index, key, Set.of(data.hold()))
                .thenCompose(holders -> holders.isEmpty() ? read(data) : completedFuture(Optional.<FoundData>empty()))
                .thenCompose(now -> now.filter(found -> !found.backtrace().isDeleted())
                        .map(found -> index.commit(found.doubt(key, DoubtfulObject.Reason.MISSING_IN_INDEX)
                                .addTo(new RowCompareAndSet(key))))
                        .orElseGet(() -> completedFuture(false)));
    }

    /** Lists a version whose data is gone. Only data that the index has given up is removed, so it was deleted. */
    private CompletableFuture<Boolean> listIfCollected(Table.Entry entry) {
        ObjectVersion listed = ObjectVersion.CODEC.fromBytes(entry.value());
        List<VersionName> name = List.of(new VersionName(entry.row(), listed.name()));
        return (listed.content().place() == ObjectVersion.DataLayout.PARTS
                        ? VersionState.read(index, name)
                                .thenApply(states ->
                                        Optional.ofNullable(states.getFirst().recorded()))
                        : completedFuture(Optional.of(new RecordedVersion(listed, Bytes.EMPTY))))
                .thenCompose(version -> version.isEmpty()
                        ? completedFuture(false)
                        : FoundData.exists(store, version.get())
                                // A client may have deleted the version since its page was read.
                                .thenCompose(exists -> exists
                                        ? completedFuture(false)
                                        : VersionState.read(index, name)
                                                .thenApply(now -> version.get()
                                                        .equals(now.getFirst().recorded())))
                                .thenCompose(isUndone ->
                                        isUndone ? listUndone(entry.row(), listed) : completedFuture(false)));
    }

    /** Gives a key that has only noncurrent versions a delete marker, without which clients cannot reach them. */
    private CompletableFuture<Boolean> replaceLostNewest(Bytes key) {
        return index.read(key, List.of(BucketIndexEntry.CELL)).thenCompose(newest -> {
            if (!newest.isEmpty()) {
                return completedFuture(false);
            }
            RowCompareAndSet change = new RowCompareAndSet(key).expect(BucketIndexEntry.CELL, null);
            List<ObjectVersion> firstAndNull = new ArrayList<>();
            return eachOfKey(TableSection.VERSION, key, entry -> {
                        ObjectVersion version = ObjectVersion.CODEC.fromBytes(entry.value());
                        if (firstAndNull.isEmpty() || version.isNull()) {
                            firstAndNull.add(version);
                            change.expect(new CellAddress(TableSection.VERSION, entry.column()), entry.value());
                        }
                    })
                    .thenCompose(x -> {
                        if (firstAndNull.isEmpty()) { // A client has deleted the versions meanwhile.
                            return completedFuture(false);
                        }
                        ObjectVersion marker = firstAndNull
                                .getFirst()
                                .succeedingDeleteMarker(ids.clock().now());
                        ObjectVersion last = firstAndNull.getLast();
                        change.put(
                                BucketIndexEntry.CELL,
                                new BucketIndexEntry(marker, last.isNull() ? last.order() : "").toBytes());
                        DoubtfulObject.about(key, DoubtfulObject.Reason.NEWEST_VERSION_LOST, "")
                                .addTo(change);
                        return storage.steps(bucket.id())
                                .commit(VersionChange.insertion(null, marker, change), index::commit);
                    });
        });
    }

    private CompletableFuture<Void> eachOfKey(TableSection section, Bytes key, Consumer<Table.Entry> visitor) {
        return AsyncLoop.follow(
                new ScanPosition(section, key, Bytes.EMPTY),
                from -> index.scanUpTo(section, key, from.column(), key, PAGE).thenApply(page -> {
                    page.entries().forEach(visitor);
                    return Optional.ofNullable(from.after(page));
                }));
    }
}
