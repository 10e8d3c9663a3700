package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.LentBuffer;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.disk.BlockRange;
import io.spirula.osd.store.disk.BlockWrite;
import io.spirula.osd.store.space.BlockSpace;
import io.spirula.osd.store.space.SpaceChanges;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Blocks that are durable on the data device before a transaction refers to them. They belong to the same bytes in
 * memory at the same offset of an object, not to equal ones.
 */
final class StagedData implements ObjectStore.Staged {
    /** The whole {@linkplain ExtentWriter#UNIT units} of a write, and their places. */
    record Part(NewBlocks blocks, List<BlockRange> places) {}

    private final BlockSpace space;
    private final List<Part> parts;

    /** The number of holders. When the last one closes this object, the parts that were not used become free. */
    private int holders = 1;

    private StagedData(BlockSpace space, List<Part> parts) {
        this.space = space;
        this.parts = parts;
    }

    /** Returns the whole units of a write, or null if it has none. */
    private static @Nullable NewBlocks unitsOf(long offset, Bytes data) {
        long unit = (long) ExtentWriter.UNIT * BlockFile.BLOCK;
        long from = Math.ceilDiv(offset, unit) * unit;
        long to = (offset + data.size()) / unit * unit;
        return from >= to
                ? null
                : NewBlocks.of(
                        (int) (from / BlockFile.BLOCK), List.of(data.slice((int) (from - offset), (int) (to - from))));
    }

    /** Allocates blocks for writes. Returns null if none is worth it, or if there is no space. */
    static @Nullable StagedData allocate(BlockSpace space, List<ObjectChange.Write> writes) {
        SpaceChanges changes = space.begin();
        List<Part> parts = new ArrayList<>();
        try {
            for (ObjectChange.Write write : writes) {
                NewBlocks blocks = unitsOf(write.offset(), write.data());
                if (blocks != null) {
                    parts.add(new Part(blocks, changes.allocateAll(blocks.count())));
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

    /** Returns the writes that put the data into its places. */
    List<BlockWrite> writes() {
        List<BlockWrite> writes = new ArrayList<>();
        parts.forEach(part -> DataChanges.addWrites(part.blocks, part.places, writes));
        return writes;
    }

    /** Returns the staged part of a write, or null if there is none. */
    @Nullable
    Part find(long offset, Bytes data) {
        NewBlocks wanted = unitsOf(offset, data);
        for (Part part : parts) {
            if (wanted != null
                    && wanted.first() == part.blocks.first()
                    && LentBuffer.areSame(
                            wanted.parts().getFirst(), part.blocks.parts().getFirst())) {
                return part;
            }
        }
        return null;
    }

    /** Notes that a submitted transaction refers to a part. */
    void used(Part part) {
        parts.removeIf(other -> other == part);
    }

    /** Adds a holder, which has to close this object, too. */
    void hold() {
        holders++;
    }

    @Override
    public void close() {
        if (--holders == 0) {
            parts.forEach(part -> part.places.forEach(space::release));
            parts.clear();
        }
    }
}
