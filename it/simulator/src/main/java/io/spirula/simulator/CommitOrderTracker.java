package io.spirula.simulator;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Determines which transactions of a simulated OSD's object store have survived a crash, and checks their commit order.
 *
 * <p>Each transaction also writes its sequence number to one of a few extra collections that are hidden from the OSD.
 * Transactions that use the same hidden collection commit in order. So a stored number proves that the earlier
 * transactions of that collection have committed, too. Transactions of different collections may be reordered.
 */
final class CommitOrderTracker {
    private static final long POOL = 9999;
    private static final int BITS = 2;
    private static final int LANES = 1 << BITS;
    private static final Bytes NUMBER = Bytes.of("number");

    /**
     * An unacknowledged transaction, with the index (lane) of the hidden collection that stores its sequence number.
     */
    private record PendingTransaction(Transaction transaction, Set<CollectionId> collections, int lane, long number) {
        boolean holdsBack(PendingTransaction later) {
            return !transaction.isEmpty()
                    && (collections.contains(CollectionId.META)
                            || !Collections.disjoint(collections, later.collections));
        }
    }

    private final Function<String, SimulationFailure> failure;
    private final List<PendingTransaction> unacknowledged = new ArrayList<>();
    private final long[] acknowledged = new long[LANES];
    private long submitted;

    CommitOrderTracker(Function<String, SimulationFailure> failure) {
        this.failure = failure;
    }

    private static CollectionId collection(int lane) {
        return CollectionId.of(ShardPgId.replica(new PgId(POOL, lane)));
    }

    private static ObjectId object(int lane) {
        return ObjectId.head(POOL, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("mark"), lane);
    }

    /**
     * Returns the collections of a store, except for the hidden ones that store the sequence numbers of transactions.
     */
    static List<CollectionId> collectionsOf(ObjectStore store) {
        return store.collections().stream()
                .filter(id -> id.pg() == null || id.pg().pg().pool() != POOL)
                .toList();
    }

    /** Returns the transaction that creates the hidden collections for sequence numbers in a new store. */
    static Transaction creation() {
        Transaction transaction = new Transaction();
        for (int lane = 0; lane < LANES; lane++) {
            transaction.add(new Transaction.CreateCollection(collection(lane), BITS));
        }
        return transaction;
    }

    /**
     * Records that a transaction was submitted. Returns a copy that also writes the transaction's sequence number to
     * the store. The copy of an empty transaction stays empty.
     */
    Transaction submitted(Transaction transaction) {
        Set<CollectionId> collections = transaction.collections();
        int lane = collections.stream()
                        .mapToInt(id -> id.pg() == null ? 0 : id.pg().pg().seed())
                        .sum()
                % LANES;
        unacknowledged.add(new PendingTransaction(transaction, collections, lane, ++submitted));
        Transaction copy = new Transaction().addAll(transaction.ops()).use(transaction.staged());
        Set<CollectionId> changed = copy.collections();
        collections.stream().filter(id -> !changed.contains(id)).forEach(copy::follow);
        return transaction.isEmpty()
                ? copy
                : copy.add(
                        collection(lane),
                        new ObjectChange.SetAttributes(object(lane), NUMBER, Bytes.of(Long.toString(submitted))));
    }

    boolean areAllAcknowledged() {
        return unacknowledged.isEmpty();
    }

    /** Records that a transaction has committed. Fails the run if an earlier one that must commit first has not. */
    void durable(Transaction transaction) {
        int index = 0;
        while (unacknowledged.get(index).transaction != transaction) {
            index++;
        }
        PendingTransaction one = unacknowledged.remove(index);
        if (unacknowledged.subList(0, index).stream().anyMatch(earlier -> earlier.holdsBack(one))) {
            throw failure.apply("a transaction of " + one.collections + " is durable before an earlier one");
        }
        if (!transaction.isEmpty()) {
            acknowledged[one.lane] = one.number;
        }
    }

    /**
     * Returns, in submission order, the unacknowledged transactions that a store contains after a crash. Fails the run
     * if the store has lost an acknowledged transaction.
     */
    List<Transaction> survivors(ObjectStore store) {
        long[] stored = new long[LANES];
        for (int lane = 0; lane < LANES; lane++) {
            Bytes mark = store.attribute(collection(lane), object(lane), NUMBER);
            stored[lane] = mark == null ? 0 : Long.parseLong(mark.utf8());
            if (stored[lane] < acknowledged[lane]) {
                throw failure.apply("transaction " + acknowledged[lane] + " is lost, which was acknowledged");
            }
        }
        List<Transaction> survivors = unacknowledged.stream()
                .filter(one -> !one.transaction.isEmpty() && one.number <= stored[one.lane])
                .map(PendingTransaction::transaction)
                .toList();
        survivors.forEach(this::durable);
        unacknowledged.clear();
        return survivors;
    }
}
