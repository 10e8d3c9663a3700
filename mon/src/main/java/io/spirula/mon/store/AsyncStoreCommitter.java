package io.spirula.mon.store;

/** Persists transactions in the order of the calls without blocking the caller. */
@FunctionalInterface
public interface AsyncStoreCommitter {
    /** Queues a transaction. {@code whenDurable} is called later on the owner's reactor, never during this call. */
    void commit(StoreTransaction transaction, Runnable whenDurable);
}
