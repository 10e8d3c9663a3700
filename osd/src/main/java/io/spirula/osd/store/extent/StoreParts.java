package io.spirula.osd.store.extent;

import io.spirula.osd.store.disk.BlockIo;
import io.spirula.osd.store.journal.Committer;
import io.spirula.osd.store.journal.WriteBack;
import io.spirula.osd.store.kv.ReactorReads;
import io.spirula.osd.store.space.BlockSpace;

/** The parts of an open {@link ExtentStore} that its transactions read and change. */
record StoreParts(
        ReactorReads reads,
        Catalog catalog,
        Pending pending,
        DataReader reader,
        BlockSpace space,
        PoolTotals pools,
        BlockIo io,
        Committer committer,
        WriteBack writeBack) {
    /**
     * Waits until the database has all submitted changes of the omap with the key prefix {@code number}. Within an
     * attempt, throws {@code NotInMemory} instead of blocking.
     */
    void settleOmap(long number) {
        long change = pending.omapChange(number);
        awaitApplied(change, change);
    }

    /** Waits like {@link #settleOmap} until the database has all changes that were submitted. */
    void settleAll() {
        awaitApplied(Pending.class, pending.newest());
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
