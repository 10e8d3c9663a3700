package io.spirula.rgw.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.backtrace.BacktraceStore;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackState;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.packer.IndexedVersion;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.Table;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The part of a {@link LostEntrySearch} that compares the slots of a pack with an index that is in use. */
record PackComparison(
        GatewayStore store, IdGenerator ids, BacktraceStore backtraces, Bucket bucket, RepairProgress progress) {
    CompletableFuture<Void> run(BlobAddress address) {
        return ScannedPack.read(store, bucket, address, progress)
                .thenCompose(found -> found.map(this::compare).orElseGet(CompletableFuture::allOf));
    }

    /**
     * Reads the pack's state before and after the index, because a request marks a slot before and after its commit.
     */
    private CompletableFuture<Void> compare(ScannedPack pack) {
        PackState before = pack.state();
        List<PackEntry> entries = pack.entries();
        CompletableFuture<?> reminded = before.isPristine()
                ? CompletableFuture.allOf()
                : index().commit(ScannedPack.reminder(entries.getFirst().key(), before.address()));
        return reminded.thenCompose(unused -> IndexedVersion.ofEntries(index(), entries))
                .thenCompose(indexed -> new PackStore(store)
                        .state(before.address())
                        .thenCompose(after -> after.isEmpty() || !before.isComplete()
                                ? CompletableFuture.allOf()
                                : AsyncLoop.each(
                                        IntStream.range(0, entries.size())
                                                .boxed()
                                                .toList(),
                                        i -> compare(entries.get(i), indexed.get(i), before, after.get()))));
    }

    private CompletableFuture<Boolean> compare(
            PackEntry entry, IndexedVersion indexed, PackState before, PackState after) {
        PackSlot slot = entry.slot();
        if (indexed.isDoubtful(slot)) {
            return completedFuture(false);
        }
        if (before.changesOf(slot.number()).isDeleted() && indexed.version() != null) {
            return list(entry, DoubtfulObject.Reason.DELETION_UNDONE, List.of());
        }
        if (indexed.isIn(slot) || after.mayBeDead(slot.number())) {
            return completedFuture(false);
        }
        ObjectVersion elsewhere = indexed.version();
        if (elsewhere != null) {
            return catchUp(slot, indexed, elsewhere.content().slot());
        }
        // The mark comes last, because compaction gives up a marked slot that the index does not list.
        return list(entry, DoubtfulObject.Reason.MISSING_IN_INDEX, List.of(RecordedVersion.referenceTo(slot)))
                .thenCompose(listed -> backtraces.markDoubtful(slot.address()));
    }

    /**
     * Points a version to its slot if an older copy of a shard has brought back a location that the version had left.
     */
    private CompletableFuture<Boolean> catchUp(PackSlot slot, IndexedVersion indexed, @Nullable PackSlot other) {
        if (other == null) {
            return index().commit(indexed.moveTo(slot));
        }
        PackStore packs = new PackStore(store);
        return packs.state(other.pack()).thenCompose(found -> {
            if (found.isEmpty() || found.get().isDead(other.number())) {
                return index().commit(indexed.moveTo(slot));
            }
            // A complete pack has the version, so this copy must not outlive its deletion.
            BitSet own = new BitSet();
            own.set(slot.number());
            return !found.get().isComplete()
                    ? completedFuture(false)
                    : packs.markDead(slot.pack(), own, ids.unique())
                            .thenCompose(marked -> index().commit(ScannedPack.reminder(indexed.key(), slot.pack())));
        });
    }

    private CompletableFuture<Boolean> list(PackEntry entry, DoubtfulObject.Reason reason, List<BlobRef> blobs) {
        String versionId =
                ObjectVersion.CODEC.fromBytes(entry.record().version()).id();
        DoubtfulObject doubt =
                new DoubtfulObject(entry.key(), entry.slot().address().id(), reason, versionId, blobs);
        return index().commit(
                        ScannedPack.reminder(entry.key(), entry.slot().pack()).put(doubt.cell(), doubt.toBytes()));
    }

    private Table index() {
        return store.table(bucket.table());
    }
}
