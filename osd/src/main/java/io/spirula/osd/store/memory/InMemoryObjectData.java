package io.spirula.osd.store.memory;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.types.IntervalSet;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An object's data in memory, as a map of blocks by number. A missing block reads as zeros. Blocks share the arrays of
 * the writes that they come from.
 */
public final class InMemoryObjectData {
    public static final int BLOCK = 4096;

    private final TreeMap<Long, Bytes> blocks = new TreeMap<>();
    /** The numbers of damaged blocks, which fail the verification of their checksum when they are read. */
    private final TreeSet<Long> damaged = new TreeSet<>();

    /** The ranges that were written and not zeroed since. */
    private IntervalSet written = IntervalSet.EMPTY;

    private long size;

    public InMemoryObjectData copy() {
        InMemoryObjectData copy = new InMemoryObjectData();
        copy.blocks.putAll(blocks);
        copy.damaged.addAll(damaged);
        copy.written = written;
        copy.size = size;
        return copy;
    }

    public long size() {
        return size;
    }

    public void write(long offset, Bytes data) {
        PooledBuffer.keep(data);
        long end = Math.addExact(offset, data.size());
        for (long at = offset; at < end; ) {
            long number = at / BLOCK;
            int from = (int) (at % BLOCK);
            int length = (int) Math.min(BLOCK - from, end - at);
            Bytes piece = data.slice((int) (at - offset), length);
            if (from == 0 && at + length >= Math.min(size, at + BLOCK)) {
                damaged.remove(number); // nothing of the old block is left
            }
            blocks.put(number, length == BLOCK ? piece : patched(number, from, piece));
            at += length;
        }
        size = Math.max(size, end);
        if (!written.contains(offset, data.size())) {
            written = written.plus(offset, data.size());
        }
    }

    public void zero(long offset, long length) {
        long end = Math.addExact(offset, length);
        clear(offset, end);
        size = Math.max(size, end);
    }

    public void truncate(long newSize) {
        if (newSize < size) {
            clear(newSize, size);
        }
        size = newSize;
    }

    /**
     * Damages the block that contains {@code offset}. Returns false if there is no such block, or if it is damaged
     * already.
     */
    public boolean damage(long offset) {
        long number = offset / BLOCK;
        Bytes block = blocks.get(number);
        if (block == null || !damaged.add(number)) {
            return false;
        }
        byte[] changed = block.toArray();
        changed[0] ^= 1;
        blocks.put(number, Bytes.wrap(changed));
        return true;
    }

    public boolean isDamaged() {
        return !damaged.isEmpty();
    }

    /**
     * Reads up to {@code length} bytes; 0 or less reads up to the end.
     *
     * @throws StoreException if the range has a damaged block
     */
    public Bytes read(long offset, long length) {
        long end = length <= 0 || length > size - offset ? size : offset + length;
        if (offset < end
                && !damaged.subSet(offset / BLOCK, true, (end - 1) / BLOCK, true)
                        .isEmpty()) {
            throw new StoreException(StoreException.Kind.DAMAGED, "a block's checksum is wrong");
        }
        return peek(offset, length);
    }

    /** Reads like {@link #read}, without verifying checksums. */
    public Bytes peek(long offset, long length) {
        long end = length <= 0 || length > size - offset ? size : offset + length;
        if (offset >= end) {
            return Bytes.EMPTY;
        }
        byte[] out = new byte[Math.toIntExact(end - offset)];
        blocks.subMap(offset / BLOCK, true, (end - 1) / BLOCK, true).forEach((number, block) -> {
            long start = Math.max(offset, number * BLOCK);
            long stop = Math.min(end, (number + 1) * BLOCK);
            block.slice((int) (start - number * BLOCK), (int) (stop - start)).copyTo(out, (int) (start - offset));
        });
        return Bytes.wrap(out);
    }

    public List<ObjectStore.Extent> extents() {
        List<ObjectStore.Extent> all = new ArrayList<>();
        written.ranges().forEach((from, length) -> all.add(new ObjectStore.Extent(from, length)));
        return all;
    }

    /** Returns the number of bytes that the blocks take. */
    public long stored() {
        return (long) blocks.size() * BLOCK;
    }

    /** Returns the number of bytes that were written and not zeroed since. */
    long writtenBytes() {
        return written.size();
    }

    private void clear(long offset, long end) {
        if (offset >= end) {
            return;
        }
        written = written.minus(offset, end - offset);
        long first = offset / BLOCK;
        long last = (end - 1) / BLOCK;
        for (long number : List.copyOf(blocks.subMap(first, true, last, true).keySet())) {
            long from = Math.max(offset, number * BLOCK);
            long to = Math.min(end, (number + 1) * BLOCK);
            if (to - from == BLOCK || from == number * BLOCK && to >= size) {
                blocks.remove(number);
                damaged.remove(number);
            } else {
                int at = (int) (from % BLOCK);
                blocks.put(number, patched(number, at, Bytes.zeros((int) (to - from))));
            }
        }
    }

    private Bytes patched(long number, int at, Bytes piece) {
        Bytes old = blocks.get(number);
        byte[] block = old == null ? new byte[BLOCK] : old.toArray();
        piece.copyTo(block, at);
        return Bytes.wrap(block);
    }
}
