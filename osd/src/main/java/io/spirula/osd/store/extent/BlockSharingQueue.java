package io.spirula.osd.store.extent;

import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.journal.JournalCommitter;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.Executor;

/**
 * The queue of the {@link ObjectStore#share} requests, which deduplicate the blocks of two objects. They run in order,
 * because a request may depend on the result of the previous one.
 */
final class BlockSharingQueue {
    private static final int MAX_SHARES = 10_000;

    /**
     * The size in bytes of an object's attributes above which further sharing waits until its rewritten onode is
     * durable. Otherwise all large onodes of an object's clones would be in memory at once.
     */
    private static final int LARGE_ATTRIBUTE_BYTES = 8 << 10;

    private record Sharing(CollectionId collection, ObjectId one, ObjectId other, IntervalSet equal) {}

    private final StoreState state;
    private final StoreLookups lookups;
    private final TransactionSubmitter submitter;
    private final Executor reactor;
    private final ArrayDeque<Sharing> shares = new ArrayDeque<>();

    BlockSharingQueue(StoreState state, StoreLookups lookups, TransactionSubmitter submitter, Executor reactor) {
        this.state = state;
        this.lookups = lookups;
        this.submitter = submitter;
        this.reactor = reactor;
    }

    void add(CollectionId collection, ObjectId one, ObjectId other, IntervalSet equal) {
        if (state.isWritable() && shares.size() < MAX_SHARES) {
            shares.add(new Sharing(collection, one, other, equal));
            if (shares.size() == 1) {
                shareNext();
            }
        }
    }

    private void shareNext() {
        if (state.isWritable()) {
            lookups.lookUp(() -> submitSharing(shares.element()), waits -> {
                if (!waits) {
                    shared();
                }
            });
        }
    }

    /** Submits the sharing of two objects' blocks. Returns whether the next one waits for its commit. */
    private boolean submitSharing(Sharing next) {
        CollectionId collection = next.collection;
        if (!hasBlocks(collection, next.one) || !hasBlocks(collection, next.other)) {
            return false;
        }
        boolean isLarge =
                Objects.requireNonNull(lookups.find(collection, next.other)).attributeBytes() > LARGE_ATTRIBUTE_BYTES;
        submitter.submitOwn(
                writer -> writer.share(
                        lookups.refOf(collection, next.one), lookups.refOf(collection, next.other), next.equal),
                isLarge ? this::shared : () -> {},
                isLarge ? JournalCommitter.ApplyUrgency.SOON : JournalCommitter.ApplyUrgency.LATER);
        return isLarge;
    }

    private void shared() {
        shares.remove();
        if (!shares.isEmpty()) {
            reactor.execute(this::shareNext);
        }
    }

    private boolean hasBlocks(CollectionId collection, ObjectId object) {
        return StoreException.unlessFailed(() -> lookups.find(collection, object))
                .filter(onode -> onode.blocks > 0)
                .isPresent();
    }
}
