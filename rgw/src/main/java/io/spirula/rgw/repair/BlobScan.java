package io.spirula.rgw.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.backtrace.BlobOwner;
import io.spirula.rgw.journal.DamagedJournalException;
import io.spirula.rgw.journal.EntryStream;
import io.spirula.rgw.journal.JournalEntry;
import io.spirula.rgw.journal.PoolJournal;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackState;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.packer.PackSettings;
import io.spirula.rgw.storage.AbandonedData;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketJournal;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.RepairRecords;
import io.spirula.rgw.storage.SharedData;
import io.spirula.rgw.storage.SharedReference;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The first pass of a rebuild: lists the data pools, and notes the bucket's data whose keys lie in some ranges. The
 * notes go to a scratch table, which sorts them by key and keeps the memory bounded. The table also holds the position
 * in the listing, so that an interrupted scan continues there.
 */
final class BlobScan {
    private static final TableSection NOTES = TableSection.CURRENT;

    /** The start of a note's name, which sorts before those of a journal's entries. */
    private static final String NOTE = "!";

    private static final String FENCE = "!";

    private static final int PAGE = 1000;
    private static final CellAddress POSITION = new CellAddress(TableSection.SETTING);
    private static final int PARALLEL = 32;

    /**
     * The state of a scan.
     *
     * @param lossIds the losses whose ranges the scan covers
     * @param places the placement targets that remain, of which the first is being listed
     * @param skipped the number of blobs so far whose backtraces could not be read
     */
    private record Position(List<String> lossIds, List<String> places, Bytes cursor, long skipped) {
        static final Codec<Position> CODEC = Codec.of(
                (at, out) -> out.list(at.lossIds, (id, o) -> o.string(id))
                        .list(at.places, (place, o) -> o.string(place))
                        .bytes(at.cursor)
                        .u64(at.skipped),
                in -> new Position(in.list(Decoder::string), in.list(Decoder::string), in.bytes(), in.u64()));

        Position after(StoreRepair.BlobPage page, long skippedNow) {
            Bytes next = page.next();
            return next == null
                    ? new Position(lossIds, places.subList(1, places.size()), Bytes.EMPTY, skippedNow)
                    : new Position(lossIds, places, next, skippedNow);
        }
    }

    /**
     * What the attributes of one blob say.
     *
     * @param keys the keys that may hold the blob or one of its references
     * @param released the blob's group if it is a released anchor
     * @param others the references of keys that are not wanted
     */
    private record Noted(Map<BlobRef, Bytes> keys, List<BlobRef> released, List<SharedReference> others) {}

    private final ObjectStorage storage;
    private final GatewayStore store;
    private final StoreRepair driver;
    private final Bucket bucket;
    private final Predicate<Bytes> isWanted;
    private final List<String> lossIds;
    private final RepairProgress progress;
    private final Table scratch;
    private final AbandonedData abandoned;

    /** @param lossIds the names of the losses that the wanted keys belong to */
    BlobScan(
            ObjectStorage storage,
            Bucket bucket,
            Predicate<Bytes> isWanted,
            List<String> lossIds,
            RepairProgress progress) {
        this.storage = storage;
        this.store = storage.store();
        this.driver = store.repair().orElseThrow();
        this.bucket = bucket;
        this.isWanted = isWanted;
        this.lossIds = lossIds;
        this.progress = progress;
        scratch = store.table(bucket.rebuildTable());
        abandoned = storage.garbageCollector().abandoned();
    }

    /** Returns the fence that an entry of {@link #notes} stands for, or null for another entry. */
    static RepairRecords.@Nullable Fence fenceOf(JournalEntry entry) {
        return entry.name().startsWith(NOTE + FENCE) ? RepairRecords.Fence.CODEC.fromBytes(entry.value()) : null;
    }

    /** Returns the data that a note other than a fence stands for, or null for an entry of a journal. */
    static @Nullable BlobRef dataOf(JournalEntry entry) {
        return entry.name().startsWith(NOTE) ? BlobRef.CODEC.fromBytes(entry.value()) : null;
    }

    /** Returns the notes of a finished scan as entries that merge with those of a journal. */
    EntryStream notes(StoreRepair.RowRange range) {
        return new EntryStream() {
            private @Nullable ScanPosition position = new ScanPosition(NOTES, range.from(), Bytes.EMPTY);

            @Override
            public CompletableFuture<List<JournalEntry>> next() {
                ScanPosition from = position;
                return from == null
                        ? EMPTY.next()
                        : from.scan(scratch, PAGE).thenApply(read -> {
                            Table.Page page = read.takeWhile(note -> !range.endsBefore(note.row()));
                            position = from.after(page);
                            return page.entries().stream()
                                    .map(note -> new JournalEntry(
                                            note.row(), NOTE + note.column().utf8(), Instant.EPOCH, true, note.value()))
                                    .toList();
                        });
            }
        };
    }

    /** Scans to the end. */
    CompletableFuture<Void> run() {
        return new RepairRecords(store, bucket.id())
                .sources()
                .thenCompose(sources -> start().thenCompose(first -> AsyncLoop.follow(
                        first,
                        at -> at.places.isEmpty()
                                ? completedFuture(Optional.empty())
                                : scanPage(at, sources).thenApply(Optional::of))));
    }

    /** Notes the fences of the wanted keys. */
    CompletableFuture<Void> noteFences() {
        return new RepairRecords(store, bucket.id())
                .eachFence(fence ->
                        note(fence.key(), FENCE + fence.data().hold(), RepairRecords.Fence.CODEC.toBytes(fence)));
    }

    /**
     * Continues an earlier scan only if it has covered the same losses, because clients have changed all other keys.
     */
    private CompletableFuture<Position> start() {
        // The removal of the table may have been interrupted.
        return scratch.read(Bytes.EMPTY, List.of(POSITION))
                .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, Map.of()))
                .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, Map.of()))
                .thenCompose(cells -> cells.isEmpty()
                        ? completedFuture(cells)
                        : driver.isDamaged(bucket.rebuildTable(), false)
                                .thenApply(unusable -> unusable ? Map.<CellAddress, Bytes>of() : cells))
                .thenCompose(cells -> {
                    Bytes stored = cells.get(POSITION);
                    Position earlier = stored == null ? null : Position.CODEC.fromBytes(stored);
                    if (earlier != null && earlier.lossIds.containsAll(lossIds)) {
                        progress.say("continuing the interrupted rebuild");
                        progress.addSkippedBlobs(earlier.skipped);
                        return CompletableFuture.completedFuture(earlier);
                    }
                    Position first =
                            new Position(lossIds, driver.places(storage.pools().placement()), Bytes.EMPTY, 0);
                    return store.dropTable(bucket.rebuildTable())
                            .thenCompose(x -> store.createTable(bucket.rebuildTable()))
                            .thenCompose(x -> save(null, first));
                });
    }

    private CompletableFuture<Position> save(@Nullable Position before, Position after) {
        Bytes expected = before == null ? null : Position.CODEC.toBytes(before);
        return scratch.commit(
                        new RowCompareAndSet(Bytes.EMPTY).replace(POSITION, expected, Position.CODEC.toBytes(after)))
                .thenApply(held -> {
                    if (!held) {
                        throw new StoreException("another repair of the bucket is running");
                    }
                    return after;
                });
    }

    private CompletableFuture<Position> scanPage(Position at, Set<String> sources) {
        String place = at.places.getFirst();
        String own = BlobOwner.idPrefix(bucket.id());
        return driver.listBlobs(place, sources.isEmpty() ? own : "", at.cursor)
                .thenCompose(page -> AsyncLoop.each(page.ids(), PARALLEL, id -> {
                            BlobAddress blob = new BlobAddress(place, id);
                            boolean isOwn = id.startsWith(own);
                            if (PackSlot.isPack(id)) {
                                return isOwn ? notePack(blob) : CompletableFuture.allOf();
                            }
                            if (PoolJournal.isPart(id)) {
                                return removeIfUnlisted(blob);
                            }
                            return isOwn || sources.contains(BlobOwner.idPrefixOfBlob(id))
                                    ? note(blob)
                                    : CompletableFuture.allOf();
                        })
                        .thenCompose(x -> {
                            progress.advance("data objects scanned", page.examined());
                            return save(at, at.after(page, progress.skippedBlobs()));
                        }));
    }

    private CompletableFuture<Void> removeIfUnlisted(BlobAddress run) {
        return AsyncLoop.each(
                storage.journal(bucket.id()).all().stream()
                        .filter(journal -> store.isSamePool(journal.place(), run.place()))
                        .toList(),
                journal -> journal.removeIfUnlisted(run.id())
                        .exceptionallyCompose(FutureFailures.ignoring(DamagedJournalException.class)));
    }

    private CompletableFuture<Void> notePack(BlobAddress address) {
        PackStore packs = new PackStore(store);
        return packs.state(address)
                .thenCompose(found -> AsyncLoop.each(
                        found.filter(pack -> pack.header().bucketId().equals(bucket.id())).stream()
                                .toList(),
                        pack -> packs.directory(pack).thenCompose(entries -> notePack(pack, entries))))
                .exceptionallyCompose(
                        error -> skipIfUnreadable(address, error, progress).thenAccept(x -> {}));
    }

    /** Also queues a pack that needs work, because its tasks may be lost. A note stands for the task if its row is. */
    private CompletableFuture<?> notePack(PackState pack, List<PackEntry> entries) {
        RowCompareAndSet task = PackTask.changed(pack.address()).insertion();
        CompletableFuture<?> queued = pack.isPristine() && !PackSettings.DEFAULT.isSmall(entries)
                ? CompletableFuture.allOf()
                : isWanted.test(task.row())
                        ? note(
                                task.row(),
                                new BlobRef(
                                        pack.address().place(), pack.address().id(), 0, BlobStore.PIECE_BYTES))
                        : store.table(bucket.table()).commit(task.evenIfSealed());
        return queued.thenCompose(x -> AsyncLoop.each(
                entries.stream().filter(entry -> !pack.isDead(entry.number())).toList(),
                BucketJournal.PARALLEL_COMMITS,
                entry -> note(entry.key(), BlobRef.of(entry.slot()))));
    }

    private CompletableFuture<?> note(BlobAddress blob) {
        return driver.attributes(blob.place(), blob.id())
                .thenApply(attributes -> {
                    BlobOwner owner = new Backtrace(attributes).owner();
                    List<BlobRef> group = SharedData.groupOf(attributes).orElse(List.of());
                    boolean isReleased = attributes.containsKey(SharedData.RELEASED);
                    Map<BlobRef, Bytes> keys = new LinkedHashMap<>();
                    if (owner != null && owner.bucketId().equals(bucket.id()) && (!isReleased || group.size() > 1)) {
                        keys.put(
                                new BlobRef(blob.place(), blob.id(), owner.maxLength(), owner.pieceBytes()),
                                owner.key());
                    }
                    List<SharedReference> others = new ArrayList<>();
                    for (SharedReference reference : SharedReference.in(attributes)) {
                        if (reference.bucketId().equals(bucket.id()) && isWanted.test(reference.key())) {
                            keys.put(reference.on(blob), reference.key());
                        } else {
                            others.add(reference);
                        }
                    }
                    return Optional.of(new Noted(keys, isReleased ? group : List.of(), others));
                })
                .exceptionallyCompose(error -> skipIfUnreadable(blob, error, progress))
                .thenCompose(found -> AsyncLoop.each(
                        found.stream().toList(),
                        noted -> AsyncLoop.each(noted.keys.entrySet(), data -> note(data.getValue(), data.getKey()))
                                .thenCompose(x -> noted.released.isEmpty() ? completedFuture(false) : sweep(noted))));
    }

    /** The lost entries may have included a release that had begun. Other damage must not stop this repair. */
    private CompletableFuture<Boolean> sweep(Noted noted) {
        return new SharedData(store, abandoned)
                .sweep(noted.released, noted.others)
                .exceptionallyCompose(error -> Stream.of(
                                        StoreException.Damaged.class,
                                        StoreException.TableOrBlobNotFound.class,
                                        StoreException.Full.class,
                                        DamagedJournalException.class)
                                .anyMatch(kind -> kind.isInstance(Futures.cause(error)))
                        ? completedFuture(false)
                        : failedFuture(error));
    }

    private CompletableFuture<Boolean> note(Bytes key, BlobRef data) {
        return note(key, data.hold(), BlobRef.CODEC.toBytes(data));
    }

    private CompletableFuture<Boolean> note(Bytes key, String name, Bytes value) {
        return isWanted.test(key)
                ? scratch.commit(new RowCompareAndSet(key)
                        .put(new CellAddress(NOTES, Bytes.of(name)), value)
                        .oneOfMany())
                : completedFuture(false);
    }

    /** Reports a blob whose backtrace is damaged, which must not keep the other objects from being restored. */
    static <T> CompletableFuture<Optional<T>> skipIfUnreadable(
            BlobAddress blob, Throwable error, RepairProgress progress) {
        Throwable cause = Futures.cause(error);
        if (!(cause instanceof StoreException.Damaged || cause instanceof MalformedInput)) {
            return CompletableFuture.failedFuture(cause);
        }
        progress.addSkippedBlobs(1);
        progress.say("skipping the blob " + blob.id() + ", whose backtrace cannot be read: " + cause.getMessage());
        return CompletableFuture.completedFuture(Optional.empty());
    }
}
