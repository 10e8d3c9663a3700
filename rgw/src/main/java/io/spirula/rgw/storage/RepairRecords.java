package io.spirula.rgw.storage;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BlobOwner;
import io.spirula.rgw.store.BlobTable;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** What the repair of a bucket's index must know besides its journal. It is one row of the {@link BlobTable}. */
public record RepairRecords(BlobTable table, String bucketId) {

    private static final CellAddress CHECKPOINTED = new CellAddress(TableSection.SETTING);

    /**
     * Data whose writer has been canceled, and may only be paused.
     *
     * @param key the key whose fence this is a copy of; empty for a run of the journal
     */
    public record Fence(Bytes key, GarbageEntry entry) {
        public static final Codec<Fence> CODEC = Codec.of(
                (fence, out) -> out.bytes(fence.key).put(GarbageEntry.CODEC, fence.entry),
                in -> new Fence(in.bytes(), in.get(GarbageEntry.CODEC)));

        public Fence(Bytes key, BlobRef data, Instant now) {
            this(key, new GarbageEntry(now.plus(GarbageEntry.FENCE), List.of(data), ""));
        }

        public BlobRef data() {
            return entry.blobs().getFirst();
        }

        /** Returns the change of the index that keeps the upload or the copy from committing. */
        public RowCompareAndSet insertion() {
            return new RowCompareAndSet(key)
                    .put(GarbageEntry.fenceCell(data().hold()), GarbageEntry.CODEC.toBytes(entry));
        }
    }

    public RepairRecords(GatewayStore store, String bucketId) {
        this(new BlobTable(store), bucketId);
    }

    private RowCompareAndSet change() {
        return new RowCompareAndSet(Bytes.of(bucketId));
    }

    CompletableFuture<Boolean> addCheckpoint() {
        return table.commit(change().put(CHECKPOINTED, Backtrace.SET));
    }

    /** Returns whether the bucket has ever had a checkpoint, even if its journal is lost. */
    public CompletableFuture<Boolean> hasHadCheckpoint() {
        return table.find(Bytes.of(bucketId), CHECKPOINTED).thenApply(value -> !value.isEmpty());
    }

    /** Records that the bucket shares a blob, if that was written for another one. */
    CompletableFuture<Boolean> addSource(String blobId) {
        String prefix = BlobOwner.idPrefixOfBlob(blobId);
        CellAddress cell = new CellAddress(TableSection.SETTING, Bytes.of(prefix));
        return prefix.equals(BlobOwner.idPrefix(bucketId))
                ? completedFuture(false)
                : table.find(Bytes.of(bucketId), cell)
                        .thenCompose(known -> known.isEmpty()
                                ? table.commit(change().put(cell, Backtrace.SET))
                                : completedFuture(false));
    }

    /**
     * Returns the {@linkplain BlobOwner#idPrefix prefixes} of the other buckets whose blobs this one has ever shared.
     */
    public CompletableFuture<Set<String>> sources() {
        Set<String> found = new TreeSet<>();
        return each(
                        TableSection.SETTING,
                        entry -> completedFuture(!entry.column().isEmpty()
                                && found.add(entry.column().utf8())))
                .thenApply(x -> found);
    }

    /** Stores a fence before the index gets it, so that a repair can restore it. */
    public CompletableFuture<Boolean> add(Fence fence) {
        return table.commit(change().put(GarbageEntry.cell(fence.data().hold()), Fence.CODEC.toBytes(fence)));
    }

    /** Passes the fences of the bucket's keys to a visitor, one after the other. */
    public CompletableFuture<Void> eachFence(Function<Fence, CompletableFuture<?>> visitor) {
        return each(TableSection.GARBAGE, entry -> {
            Fence fence = Fence.CODEC.fromBytes(entry.value());
            return fence.key.isEmpty() ? CompletableFuture.allOf() : visitor.apply(fence);
        });
    }

    private CompletableFuture<Void> each(TableSection section, Function<Table.Entry, CompletableFuture<?>> visitor) {
        Bytes row = Bytes.of(bucketId);
        return table.each(
                new ScanPosition(section, row, Bytes.EMPTY),
                entry -> entry.row().equals(row),
                visitor);
    }

    /** Removes the due fences of all buckets, and the pieces of runs that have arrived meanwhile. */
    static CompletableFuture<Void> expireFences(ObjectStorage storage, Instant now) {
        BlobTable table = new BlobTable(storage.store());
        return table.each(ScanPosition.start(TableSection.GARBAGE), entry -> true, entry -> {
            Fence fence = Fence.CODEC.fromBytes(entry.value());
            BlobRef data = fence.data();
            return fence.entry.due().isAfter(now)
                    ? CompletableFuture.allOf()
                    : (fence.key.isEmpty()
                                    ? storage.journal(entry.row().utf8())
                                            .in(data.place())
                                            .removeIfUnlisted(data.id(), () -> completedFuture(data.pieces()))
                                    : CompletableFuture.allOf())
                            .thenCompose(x -> table.commit(new RowCompareAndSet(entry.row())
                                    .remove(GarbageEntry.cell(data.hold()), entry.value())));
        });
    }

    /** Removes the records of a deleted bucket, apart from its fences. */
    CompletableFuture<Void> remove() {
        return each(
                TableSection.SETTING,
                entry -> table.commit(change().remove(new CellAddress(TableSection.SETTING, entry.column()))));
    }
}
