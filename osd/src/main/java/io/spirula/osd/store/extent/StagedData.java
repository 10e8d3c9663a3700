package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.disk.BlockRange;
import io.spirula.osd.store.disk.BlockWrite;
import io.spirula.osd.store.space.AllocatorTransaction;
import io.spirula.osd.store.space.BlockAllocator;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Data that was written to the data device ahead of the transaction that will refer to it. To use the staged blocks, a
 * write in that transaction must have the same buffer instance and offset; equal contents are not enough.
 */
final class StagedData implements ObjectStore.StagedWrites {
    /**
     * The aligned {@linkplain ExtentWriter#UNIT 64 KiB units} of a staged write, and the device ranges allocated for
     * them.
     */
    record StagedBlocks(BlocksToWrite blocks, List<BlockRange> ranges) {}

    private final BlockAllocator space;
    private final List<StagedBlocks> parts;

    /**
     * The reference count of this object. When it drops to 0, the staged blocks that no transaction has used are freed.
     */
    private int holders = 1;

    private StagedData(BlockAllocator space, List<StagedBlocks> parts) {
        this.space = space;
        this.parts = parts;
    }

    /** Returns the part of a write that consists of aligned 64 KiB units, or null if there is none. */
    private static @Nullable BlocksToWrite unitsOf(long offset, Bytes data) {
        long unit = (long) ExtentWriter.UNIT * BlockFile.BLOCK;
        long from = Math.ceilDiv(offset, unit) * unit;
        long to = (offset + data.size()) / unit * unit;
        return from >= to
                ? null
                : BlocksToWrite.of(
                        (int) (from / BlockFile.BLOCK), List.of(data.slice((int) (from - offset), (int) (to - from))));
    }

    /**
     * Allocates device blocks for staging writes. Returns null if no write covers an aligned 64 KiB unit, or if there
     * is no space.
     */
    static @Nullable StagedData allocate(BlockAllocator space, List<ObjectChange.Write> writes) {
        AllocatorTransaction changes = space.begin();
        List<StagedBlocks> parts = new ArrayList<>();
        try {
            for (ObjectChange.Write write : writes) {
                BlocksToWrite blocks = unitsOf(write.offset(), write.data());
                if (blocks != null) {
                    parts.add(new StagedBlocks(blocks, changes.allocateAll(blocks.count())));
                }
            }
            changes.keepTaken();
            return parts.isEmpty() ? null : new StagedData(space, parts);
        } catch (StoreException e) {
            return null; // The transaction waits for space, or reports the error.
        } finally {
            changes.abort();
        }
    }

    /** Returns the device writes that store the staged data in its allocated blocks. */
    List<BlockWrite> writes() {
        List<BlockWrite> writes = new ArrayList<>();
        parts.forEach(part -> TransactionDataChanges.addWrites(part.blocks, part.ranges, writes));
        return writes;
    }

    /** Returns the staged part of a write, or null if there is none. */
    @Nullable
    StagedBlocks find(long offset, Bytes data) {
        BlocksToWrite wanted = unitsOf(offset, data);
        for (StagedBlocks part : parts) {
            if (wanted != null
                    && wanted.first() == part.blocks.first()
                    && PooledBuffer.areSame(
                            wanted.parts().getFirst(), part.blocks.parts().getFirst())) {
                return part;
            }
        }
        return null;
    }

    /** Hands staged blocks over to a submitted transaction, so that {@link #close} does not free them. */
    void used(StagedBlocks part) {
        parts.removeIf(other -> other == part);
    }

    /** Increments the reference count. Each call needs a matching {@link #close}. */
    void hold() {
        holders++;
    }

    @Override
    public void close() {
        if (--holders == 0) {
            parts.forEach(part -> part.ranges.forEach(space::release));
            parts.clear();
        }
    }
}
