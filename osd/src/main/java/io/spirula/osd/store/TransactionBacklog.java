package io.spirula.osd.store;

import io.spirula.common.types.ObjectId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The queue of submitted transactions that cannot be applied before the disk has been read or written. Transactions of
 * one collection are applied in the order of submission. Collections do not wait for each other, except that all
 * transactions wait for earlier ones of the meta collection, because placement groups may rely on the OSD maps stored
 * there.
 */
public final class TransactionBacklog {
    /** A queued transaction. */
    public static final class QueuedTransaction {
        public final Transaction transaction;
        public final Runnable committed;
        private final Set<CollectionId> collections;
        public NonBlockingStoreAttempt attempt = NonBlockingStoreAttempt.FIRST;
        /** Whether another thread is reading data that this transaction needs. */
        public boolean reading;

        private QueuedTransaction(Transaction transaction, Runnable committed) {
            this.transaction = transaction;
            this.committed = committed;
            collections = transaction.collections();
        }
    }

    private record ChangedObject(CollectionId collection, ObjectId object) {}

    private final Predicate<QueuedTransaction> applier;
    private final List<QueuedTransaction> waiting = new ArrayList<>(0);
    /** The number of queued transactions of each collection. */
    private final Map<CollectionId, Integer> counts = new HashMap<>();
    /** The number of times that queued transactions name each object. */
    private final Map<ChangedObject, Integer> objects = new HashMap<>();

    private List<Runnable> readers = new ArrayList<>(0);
    private boolean running;
    private boolean again;

    /**
     * Creates an empty transaction backlog.
     *
     * @param applier applies a transaction and returns true. It returns false, without any effect, if the transaction
     *     still has to wait; the store then calls {@link #resume} when it can be applied
     */
    public TransactionBacklog(Predicate<QueuedTransaction> applier) {
        this.applier = applier;
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Returns whether a new transaction must be queued, because it has to follow one that is in the backlog. */
    public boolean precedes(Transaction transaction) {
        return !isEmpty() && isHeld(counts.keySet(), transaction.collections());
    }

    private static boolean isHeld(Set<CollectionId> held, Set<CollectionId> wanted) {
        return held.contains(CollectionId.META) || wanted.stream().anyMatch(held::contains);
    }

    /** Returns whether a queued transaction changes the collection. */
    public boolean changes(CollectionId collection) {
        return counts.containsKey(collection);
    }

    /** Returns whether a queued transaction changes the object. */
    public boolean changes(CollectionId collection, ObjectId object) {
        return objects.containsKey(new ChangedObject(collection, object));
    }

    /** Runs {@code reader} once, after the next time that queued transactions were applied. */
    public void onProgress(Runnable reader) {
        readers.add(reader);
    }

    /** Queues a transaction and applies it as soon as possible. {@code committed} runs once it is durable. */
    public void add(Transaction transaction, Runnable committed) {
        QueuedTransaction one = new QueuedTransaction(transaction, committed);
        waiting.add(one);
        count(one, 1);
        resume();
    }

    private void count(QueuedTransaction one, int by) {
        one.collections.forEach(collection -> count(counts, collection, by));
        for (Transaction.Op op : one.transaction.ops()) {
            if (op instanceof Transaction.Change(CollectionId collection, ObjectChange change)) {
                count(objects, new ChangedObject(collection, change.object()), by);
                count(objects, new ChangedObject(collection, change.changed()), by);
            }
        }
    }

    private static <K> void count(Map<K, Integer> map, K key, int by) {
        map.merge(key, by, (a, b) -> a + b == 0 ? null : a + b);
    }

    /** Applies the queued transactions that no longer have to wait. */
    public void resume() {
        again = true;
        if (running) {
            return; // called while a transaction is applied: the loop below continues
        }
        running = true;
        boolean progress = false;
        try {
            while (again) {
                again = false;
                progress |= applyReady();
            }
        } finally {
            running = false;
        }
        if (progress) {
            List<Runnable> now = readers;
            readers = new ArrayList<>(0);
            now.forEach(Runnable::run);
        }
    }

    /** Applies the queued transactions that no longer have to wait, and returns whether there were any. */
    private boolean applyReady() {
        boolean progress = false;
        Set<CollectionId> held = new HashSet<>();
        for (int i = 0; i < waiting.size(); ) {
            QueuedTransaction one = waiting.get(i);
            if (isHeld(held, one.collections) || !applier.test(one)) {
                held.addAll(one.collections);
                i++;
            } else {
                waiting.remove(i);
                count(one, -1);
                progress = true;
            }
        }
        return progress;
    }
}
