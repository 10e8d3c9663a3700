package io.spirula.rgw.packer;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketJournal;
import io.spirula.rgw.storage.PackIntake;
import io.spirula.rgw.storage.VersionName;
import io.spirula.rgw.storage.VersionState;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.IntactShardScan;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.SparseScanTable;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.stream.DeferredFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Works through the marks of one bucket that their gateways have left: journals their versions, or packs them. */
final class MarkPass {
    private static final int PAGE = 512;

    /** The age up to which a mark is left to its gateway's backlog. */
    private static final Duration YOUNG = Duration.ofSeconds(15);

    private final BucketPacks bucket;
    private final boolean evenIfNotDue;
    private final Instant start;

    /**
     * The last attempt to pack. After a failure, the pass only adds to this gateway's backlog, which limits uploads.
     */
    private CompletableFuture<Void> packed = CompletableFuture.allOf();

    MarkPass(BucketPacks bucket, boolean evenIfNotDue) {
        this.bucket = bucket;
        this.evenIfNotDue = evenIfNotDue;
        start = bucket.now();
    }

    CompletableFuture<Void> run() {
        GatewayStore store = bucket.storage().store();
        String name = Bucket.tableOf(bucket.bucketId());
        DeferredFailure failure = new DeferredFailure();
        return failure.after(new IntactShardScan(
                        store, name, evenIfNotDue ? bucket.index() : SparseScanTable.unlessFull(store, name))
                .eachPage(TableSection.PACK_NOTE, PAGE, page -> failure.run(() -> runPage(page)))
                .thenCompose(unused -> packed));
    }

    /** A mark from the future comes from a wrong clock. */
    private boolean isOlderThan(Duration age, @Nullable Bytes mark) {
        return mark != null
                && (evenIfNotDue
                        || Duration.between(VersionName.timeOf(mark), start)
                                        .abs()
                                        .compareTo(age)
                                >= 0);
    }

    private CompletableFuture<?> runPage(List<Table.Entry> page) {
        Duration young = Collections.min(List.of(YOUNG, bucket.settings().lease()));
        List<VersionName> old = page.stream()
                .flatMap(entry ->
                        Stream.ofNullable(VersionName.ofMark(entry)).filter(name -> isOlderThan(young, entry.value())))
                .toList();
        return removeNotes(page.stream()
                        .filter(entry -> VersionName.ofMark(entry) == null)
                        .toList())
                .thenCompose(unused -> VersionState.read(bucket.index(), old))
                .thenCompose(bucket.storage().journal(bucket.bucketId())::withoutStale)
                .thenCompose(states -> pack(states.stream()
                                .filter(state -> state.isUnpacked()
                                        && isOlderThan(
                                                bucket.settings()
                                                        .delay()
                                                        .plus(bucket.settings().lease()),
                                                state.mark()))
                                .toList())
                        .thenCompose(unused -> bucket.storage()
                                .journalNow(
                                        bucket.bucketId(),
                                        states.stream()
                                                .filter(state -> !state.isUnpacked())
                                                .map(VersionState::name)
                                                .toList())
                                // The marks wait until the pool has space for the journal.
                                .exceptionallyCompose(FutureFailures.ignoring(StoreException.Full.class))));
    }

    /** Removes the notes of release 0.2. The first checkpoint marks the versions that they have listed as unpacked. */
    private CompletableFuture<Void> removeNotes(List<Table.Entry> notes) {
        return AsyncLoop.each(
                        notes.stream()
                                .flatMap(note -> PackTask.packOfNote(note).stream())
                                .distinct()
                                .toList(),
                        pack -> bucket.queue(PackTask.changed(pack)))
                .thenCompose(unused -> AsyncLoop.each(
                        notes,
                        BucketJournal.PARALLEL_COMMITS,
                        note -> bucket.index()
                                .commit(new RowCompareAndSet(note.row())
                                        .remove(new CellAddress(TableSection.PACK_NOTE, note.column())))));
    }

    private CompletableFuture<?> pack(List<VersionState> states) {
        PackIntake backlog = bucket.storage().packAdmission().intake();
        packed = packed.thenCompose(unused -> new PackMover(bucket)
                .move(states.stream()
                        .flatMap(state -> PackMover.load(state).stream())
                        .toList()));
        return packed.exceptionally(error -> {
            states.stream()
                    .map(state -> PackIntake.Unpacked.of(state.name(), requireNonNull(state.version())))
                    .filter(version -> backlog.hasRoom(version.storageClass()))
                    .forEach(version -> backlog.add(bucket.bucketId(), version));
            return null;
        });
    }
}
