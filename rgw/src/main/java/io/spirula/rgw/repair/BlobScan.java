package io.spirula.rgw.repair;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.backtrace.BacktraceStore;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.backtrace.BlobOwner;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.packer.PackSettings;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.StoragePools;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.StoreRepair.RangeRebuild;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The first pass of a rebuild: lists the data pools, and notes the bucket's blobs whose keys lie in the damaged ranges.
 * The notes go to a scratch table, which sorts them by key and keeps the memory bounded. The table also holds the
 * position in the listing, so that an interrupted scan continues there.
 *
 * <p>The notes of a key sort as follows: its versions from the newest to the oldest, and then its other blobs. A blob
 * that a version claims as a part directly follows the note of that claim.
 */
final class BlobScan {
    /** The section of the notes. */
    static final TableSection NOTES = TableSection.CURRENT;

    /** The first byte of the column of a note about an anchor. */
    static final String VERSION = "a";

    /** The last byte of the column of a note about an anchor whose list of parts was unreadable. */
    static final String INCOMPLETE = "?";

    private static final String BLOB = "b";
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

    private final GatewayStore store;
    private final StoragePools pools;
    private final BacktraceStore backtraces;
    private final Bucket bucket;
    private final List<RangeRebuild> ranges;
    private final RepairProgress progress;
    private final Table scratch;

    BlobScan(
            GatewayStore store,
            StoragePools pools,
            BacktraceStore backtraces,
            Bucket bucket,
            List<RangeRebuild> ranges,
            RepairProgress progress) {
        this.store = store;
        this.pools = pools;
        this.backtraces = backtraces;
        this.bucket = bucket;
        this.ranges = ranges;
        this.progress = progress;
        scratch = store.table(bucket.rebuildTable());
    }

    /** Returns the column of the note that a version claims a blob. Such a note has an empty value. */
    static Bytes claim(String blobId) {
        return Bytes.of(BLOB + blobId + " ");
    }

    /** Scans to the end, and returns the scratch table. */
    CompletableFuture<Table> run() {
        return start().thenCompose(first -> AsyncLoop.iterate(
                first,
                at -> at.places.isEmpty()
                        ? CompletableFuture.completedFuture(LoopStep.last(scratch))
                        : scanPage(at).thenApply(LoopStep::next)));
    }

    /**
     * Continues an earlier scan only if it has covered the same losses, because clients have changed all other keys.
     */
    private CompletableFuture<Position> start() {
        List<String> lossIds =
                ranges.stream().map(RangeRebuild::lossId).distinct().toList();
        return backtraces
                .driver()
                .isDamaged(bucket.rebuildTable(), false)
                .thenCompose(unusable -> unusable
                        ? CompletableFuture.completedFuture(Map.<CellAddress, Bytes>of())
                        : scratch.read(Bytes.EMPTY, List.of(POSITION)))
                .thenCompose(cells -> {
                    Bytes stored = cells.get(POSITION);
                    Position earlier = stored == null ? null : Position.CODEC.fromBytes(stored);
                    if (earlier != null && earlier.lossIds.containsAll(lossIds)) {
                        progress.say("continuing the interrupted rebuild");
                        progress.addSkippedBlobs(earlier.skipped);
                        return CompletableFuture.completedFuture(earlier);
                    }
                    Position first =
                            new Position(lossIds, backtraces.driver().places(pools.placement()), Bytes.EMPTY, 0);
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

    private CompletableFuture<Position> scanPage(Position at) {
        String place = at.places.getFirst();
        return backtraces
                .driver()
                .listBlobs(place, BlobOwner.idPrefix(bucket.id()), at.cursor)
                .thenCompose(page -> AsyncLoop.each(
                                page.ids(),
                                PARALLEL,
                                id -> PackSlot.isPack(id)
                                        ? notePack(new BlobAddress(place, id))
                                        : note(new BlobAddress(place, id)))
                        .thenCompose(x -> {
                            progress.advance("data objects scanned", page.examined());
                            return save(at, at.after(page, progress.skippedBlobs()));
                        }));
    }

    private boolean isLost(Bytes key) {
        return ranges.stream().anyMatch(lost -> lost.range().contains(key));
    }

    private CompletableFuture<Void> notePack(BlobAddress address) {
        return ScannedPack.read(store, bucket, address, progress).thenCompose(found -> {
            ScannedPack pack = found.orElse(null);
            if (pack == null) {
                return CompletableFuture.allOf();
            }
            List<PackEntry> lost =
                    pack.entries().stream().filter(entry -> isLost(entry.key())).toList();
            return CompletableFuture.allOf(
                    AsyncLoop.each(lost, PARALLEL, entry -> scratch.commit(SlotNote.of(pack.state(), entry))),
                    remind(pack));
        });
    }

    /**
     * Leaves a {@link ScannedPack#reminder} at the first key of a pack that needs work, or a note if that key is lost.
     */
    private CompletableFuture<Boolean> remind(ScannedPack pack) {
        if (pack.state().isPristine() && !PackSettings.DEFAULT.isSmall(pack.entries())) {
            return CompletableFuture.completedFuture(false);
        }
        Bytes key = pack.entries().getFirst().key();
        BlobAddress address = pack.state().address();
        return isLost(key)
                ? scratch.commit(new RowCompareAndSet(key)
                        .put(new CellAddress(NOTES, Bytes.of(BLOB + address.id())), BlobAddress.CODEC.toBytes(address)))
                : store.table(bucket.table())
                        .commit(ScannedPack.reminder(key, address).evenIfSealed());
    }

    private CompletableFuture<Void> note(BlobAddress blob) {
        return backtraces
                .read(blob)
                .thenCompose(backtrace -> {
                    BlobOwner owner = backtrace.owner();
                    return owner == null || !owner.bucketId().equals(bucket.id()) || !isLost(owner.key())
                            ? CompletableFuture.completedFuture(Optional.<RowCompareAndSet>empty())
                            : RecordedVersion.read(backtraces, backtrace)
                                    .thenApply(found -> Optional.of(notes(owner.key(), blob, found.orElse(null))));
                })
                .exceptionallyCompose(error -> skipIfUnreadable(blob, error, progress))
                .thenCompose(notes -> notes.isEmpty()
                        ? CompletableFuture.allOf()
                        : scratch.commit(notes.get()).thenAccept(held -> {}));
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

    private static RowCompareAndSet notes(Bytes key, BlobAddress blob, @Nullable RecordedVersion found) {
        String column = found == null
                ? BLOB + blob.id() + "!"
                : VERSION + found.version().order() + blob.id() + (found.blobs().isEmpty() ? INCOMPLETE : "");
        RowCompareAndSet notes = new RowCompareAndSet(key)
                .put(new CellAddress(NOTES, Bytes.of(column)), BlobAddress.CODEC.toBytes(blob));
        if (found != null) {
            found.blobs().forEach(part -> notes.put(new CellAddress(NOTES, claim(part.id())), Bytes.EMPTY));
        }
        return notes;
    }
}
