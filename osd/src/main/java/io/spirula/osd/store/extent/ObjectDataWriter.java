package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.common.types.IntervalSet;
import io.spirula.osd.store.CompressionPolicy;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.PoolUsage;
import io.spirula.osd.store.disk.BlockFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Translates writes, zeros and truncations of one object, which may begin and end at any byte, into changes of whole
 * blocks. A block's bytes that are holes, or lie past the object's end, are zeros.
 */
record ObjectDataWriter(TransactionDataChanges changes, Onode onode, ExtentWriter extents) {
    private static final int BLOCK = BlockFile.BLOCK;
    private static final long END = ObjectStore.MAX_OBJECT_BYTES;

    static ObjectDataWriter of(TransactionDataChanges changes, Onode onode, long pool, CompressionPolicy compression) {
        return new ObjectDataWriter(changes, onode, new ExtentWriter(changes, onode, pool, compression));
    }

    void write(long offset, Bytes data) {
        long end = checkedEnd(offset, data.size());
        if (end > offset) {
            accounted(() -> {
                onode.size = Math.max(onode.size, end);
                writeBytes(offset, data);
            });
        }
    }

    void zero(long offset, long length) {
        long end = checkedEnd(offset, length);
        accounted(() -> clear(offset, end < onode.size ? end : END));
        onode.size = Math.max(onode.size, end);
    }

    void truncate(long size) {
        checkedEnd(0, size);
        if (size < onode.size) {
            accounted(() -> clear(size, END));
        }
        onode.size = size;
    }

    /** Returns the onode of a new clone, which shares all blocks with this object. The caller copies the omap. */
    Onode cloneAs(long number) {
        Onode clone = onode.copy(number);
        extents.shareWith(clone);
        changes.account(extents.pool(), PoolUsage.of(clone.inlineData.size(), clone.storedBytes(), 0));
        return clone;
    }

    private static long checkedEnd(long offset, long length) {
        if (offset < 0 || length < 0 || length > END || offset > END - length) {
            throw new IllegalArgumentException("an object cannot be larger than 4 GiB");
        }
        return offset + length;
    }

    private void accounted(Runnable change) {
        long small = onode.inlineData.size();
        long stored = onode.storedBytes();
        change.run();
        changes.account(extents.pool(), PoolUsage.of(onode.inlineData.size() - small, onode.storedBytes() - stored, 0));
    }

    private boolean hasData(int block) {
        return onode.inlineData.isEmpty() ? extents.at(block) != null : block == 0;
    }

    private void writeBytes(long offset, Bytes data) {
        long end = offset + data.size();
        IntervalSet holes = onode.holes();
        if (offset % BLOCK != 0 && !hasData((int) (offset / BLOCK))) {
            holes = holes.plus(offset - offset % BLOCK, BLOCK);
        }
        if (end % BLOCK != 0 && !hasData((int) (end / BLOCK))) {
            holes = holes.plus(end - end % BLOCK, BLOCK);
        }
        store(offset, data);
        onode.holes(holes.isEmpty() ? holes : holes.minus(offset, data.size()));
    }

    /** Writes data to the onode or to blocks, without updating the onode's list of holes. */
    private void store(long offset, Bytes data) {
        long end = offset + data.size();
        if (onode.blocks == 0 && end <= Onode.SMALL_BYTES) {
            onode.inlineData = patched(onode.inlineData, (int) Math.max(end, onode.inlineData.size()), offset, data);
            return;
        }
        if (!onode.inlineData.isEmpty()) {
            Bytes first = patched(onode.inlineData, BLOCK, 0, Bytes.EMPTY);
            onode.inlineData = Bytes.EMPTY;
            extents.put(BlocksToWrite.of(0, List.of(first)));
        }
        StagedData.StagedBlocks staged = changes.takeStaged(offset, data);
        if (staged == null) {
            storeInBlocks(offset, data);
            return;
        }
        int before = (int) ((long) staged.blocks().first() * BLOCK - offset);
        int behind = before + staged.blocks().count() * BLOCK;
        extents.unmap(staged.blocks().first(), staged.blocks().end());
        extents.mapAll(staged.blocks(), staged.ranges());
        storeInBlocks(offset, data.slice(0, before));
        storeInBlocks(offset + behind, data.slice(behind, data.size() - behind));
    }

    /**
     * Returns {@code old}, zero-padded to {@code length} bytes and overwritten with {@code data} at offset {@code at}.
     * Data outside that length is ignored.
     */
    private static Bytes patched(Bytes old, int length, long at, Bytes data) {
        ByteBuffer all = ByteBuffer.allocate(length).put(PooledBuffer.view(old));
        int skipped = (int) Math.max(0, -at);
        int count = (int) Math.min(data.size(), length - at) - skipped;
        ScatteredBytes.gather(data.slice(skipped, count), all.position((int) at + skipped));
        return Bytes.wrap(all.array());
    }

    /**
     * The blocks at one end of a write that it covers only in part: one block, or a compressed extent.
     *
     * @param data the new data of these blocks, or null if their old data is damaged
     */
    private record UnalignedEdge(
            BlockExtent extent, @Nullable Bytes data) {}

    private void storeInBlocks(long offset, Bytes data) {
        long end = offset + data.size();
        if (data.isEmpty()) {
            return;
        }
        UnalignedEdge head = edge(offset, offset, data);
        boolean isWithinHead = head != null && end <= (long) head.extent.end() * BLOCK;
        UnalignedEdge tail = isWithinHead ? null : edge(end, offset, data);
        int from = head == null ? (int) (offset / BLOCK) : head.extent.end();
        int to = tail == null ? (int) (end / BLOCK) : tail.extent.first();
        List<Bytes> parts = new ArrayList<>(3);
        int first = from;
        if (head != null && head.data != null) {
            parts.add(head.data);
            first = head.extent.first();
        }
        if (from < to) {
            parts.add(data.slice((int) ((long) from * BLOCK - offset), (to - from) * BLOCK));
        }
        if (tail != null && tail.data != null) {
            parts.add(tail.data);
        }
        extents.put(BlocksToWrite.of(first, parts));
    }

    /**
     * Does the read-modify-write of the partly covered block or compressed extent at one end of a write. Returns null
     * if the write is aligned there.
     */
    private @Nullable UnalignedEdge edge(long position, long offset, Bytes data) {
        int block = (int) (position / BLOCK);
        boolean isAligned = position % BLOCK == 0;
        if (isAligned && block % ExtentWriter.UNIT == 0) {
            return null;
        }
        BlockExtent old = extents.at(block);
        boolean isInCompressed = old != null && old.isCompressed() && (long) old.first() * BLOCK < position;
        if (isAligned && !isInCompressed) {
            return null;
        }
        BlockExtent extent =
                old == null ? BlockExtent.lost(block, 1) : old.isCompressed() ? old : old.clip(block, block + 1);
        long start = (long) extent.first() * BLOCK;
        long stop = (long) extent.end() * BLOCK;
        boolean keepsNothing = old == null || isZeros(start, offset) && isZeros(offset + data.size(), stop);
        Bytes kept = keepsNothing ? Bytes.EMPTY : changes.read(extent);
        if (kept != null) {
            return new UnalignedEdge(extent, patched(kept, extent.blocks() * BLOCK, offset - start, data));
        }
        extents.lose(extent);
        return isInCompressed ? edge(position, offset, data) : new UnalignedEdge(extent, null);
    }

    /** Returns whether the bytes {@code from} to {@code to} of a block are known to be zeros. */
    private boolean isZeros(long from, long to) {
        return from >= Math.min(to, onode.size) || onode.holes().contains(from, to - from);
    }

    /** Turns a range into a hole. */
    private void clear(long offset, long end) {
        int from = (int) Math.ceilDiv(offset, BLOCK);
        int to = (int) (end / BLOCK);
        long headEnd = Math.min(end, (long) from * BLOCK);
        if (from < to) {
            if (from == 0) {
                onode.inlineData = Bytes.EMPTY;
            }
            extents.unmap(from, to);
            if (!onode.holes().isEmpty()) {
                onode.holes(onode.holes().minus((long) from * BLOCK, (long) (to - from) * BLOCK));
            }
        }
        clearWithinBlock(offset, headEnd);
        clearWithinBlock(Math.max(headEnd, (long) to * BLOCK), end);
    }

    private void clearWithinBlock(long from, long to) {
        if (from >= to || !hasData((int) (from / BLOCK))) {
            return;
        }
        if (!onode.inlineData.isEmpty() && from > 0 && to >= onode.inlineData.size()) {
            onode.inlineData = onode.inlineData.slice(0, (int) Math.min(from, onode.inlineData.size()));
        } else if (!isZeros(from, to)) {
            long stop = onode.inlineData.isEmpty() ? to : Math.min(to, onode.inlineData.size());
            store(from, Bytes.zeros((int) (stop - from)));
        }
        onode.holes(onode.holes().plus(from, to - from));
    }
}
