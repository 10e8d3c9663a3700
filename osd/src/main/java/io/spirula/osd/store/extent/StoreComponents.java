package io.spirula.osd.store.extent;

import io.spirula.osd.store.disk.BlockIo;
import io.spirula.osd.store.journal.DeferredWriteBack;
import io.spirula.osd.store.journal.JournalCommitter;
import io.spirula.osd.store.kv.NonBlockingDatabaseReader;
import io.spirula.osd.store.space.BlockAllocator;

/** The parts of an open {@link ExtentStore} that its transactions read and change. */
record StoreComponents(
        NonBlockingDatabaseReader reads,
        OnodeCatalog catalog,
        UnappliedOnodes pending,
        ExtentMapReader reader,
        BlockAllocator space,
        PoolUsageTotals pools,
        BlockIo io,
        JournalCommitter committer,
        DeferredWriteBack writeBack) {
    /**
     * Waits until all submitted changes of the omap with the key prefix {@code number} have been applied to the
     * database. In a {@link io.spirula.osd.store.NonBlockingStoreAttempt}, throws {@code CacheMissException} instead of
     * blocking.
     */
    void settleOmap(long number) {
        long change = pending.omapChange(number);
        awaitApplied(change, change);
    }

    /**
     * Waits until all submitted changes have been applied to the database. In a
     * {@link io.spirula.osd.store.NonBlockingStoreAttempt}, throws {@code CacheMissException} instead of blocking.
     */
    void settleAll() {
        awaitApplied(UnappliedOnodes.class, pending.newest());
    }

    private void awaitApplied(Object key, long change) {
        if (!committer.hasApplied(change)) {
            reads.fromDisk(key, () -> {
                committer.awaitApplied(change);
                return null;
            });
        }
    }
}
