package io.spirula.rgw.packer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackState;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.store.StoreException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A pack whose own move is complete, as its attributes and its directory describe it.
 *
 * @param entries the entries of the slots whose bodies take space, dead or not
 */
record PackInspection(BucketPacks bucket, PackState state, List<PackEntry> entries) {
    /** A pack is compacted when one in this many of its bytes is garbage. */
    private static final int SPARSE = 4;

    /** The size of a pack's attributes from which it is compacted, because they slow down each further change. */
    private static final int ATTRIBUTE_BYTES = 64 << 10;

    /**
     * Reads a pack. Completes its move if that was interrupted, and removes it if it is empty. The result is empty if
     * the pack does not exist afterwards.
     */
    static CompletableFuture<Optional<PackInspection>> of(BucketPacks bucket, BlobAddress pack) {
        PackStore packs = bucket.packs();
        return packs.state(pack).thenCompose(found -> {
            PackState state = found.orElse(null);
            if (state == null) {
                return completedFuture(Optional.empty());
            }
            if (!state.header().bucketId().equals(bucket.bucketId())) {
                throw new StoreException("pack " + pack.id() + " belongs to another bucket");
            }
            if (state.isEmpty()) {
                return packs.remove(pack).thenApply(unused -> Optional.empty());
            }
            return packs.directory(state).thenCompose(entries -> {
                if (entries.isEmpty()) {
                    return completedFuture(Optional.empty());
                }
                return state.isComplete()
                        ? completedFuture(Optional.of(new PackInspection(bucket, state, entries)))
                        : new MoveCompletion(bucket, pack, entries)
                                .takeOver(state.header().generation())
                                .thenCompose(unused -> of(bucket, pack));
            });
        });
    }

    BlobAddress address() {
        return state.address();
    }

    /** Returns the approximate size of the directory and the attributes in memory, in bytes. */
    long metadataBytes() {
        return state.attributeBytes()
                + entries.stream()
                        .mapToLong(entry -> (entry.weight() - entry.slot().length()) / 2)
                        .sum();
    }

    /** Returns the entries of the slots that are not known to be dead. */
    List<PackEntry> remaining() {
        return entries.stream().filter(entry -> !state.isDead(entry.number())).toList();
    }

    /** Returns whether a compaction is worth its cost now. In a full pool, any garbage is. */
    boolean isSparse() {
        long all = 0;
        long garbage = 0;
        for (PackEntry entry : entries) {
            int bytes = entry.slot().length() + entry.record().version().size();
            all += bytes;
            garbage += state.mayBeDead(entry.number()) ? bytes : 0;
        }
        return SPARSE * garbage >= all
                || state.attributeBytes() > ATTRIBUTE_BYTES
                || garbage > 0 && bucket.isFull(address().place());
    }

    boolean isSmall() {
        return bucket.settings().isSmall(entries);
    }
}
