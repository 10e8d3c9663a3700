package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.osd.store.disk.BlockFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The data to write to contiguous blocks of an object. It has several parts, so that a large write need not be copied
 * when its unaligned ends are padded.
 *
 * @param first the index of the first block within the object
 * @param parts whole blocks each
 */
record BlocksToWrite(int first, int end, List<Bytes> parts) {
    private static final int BLOCK = BlockFile.BLOCK;

    static BlocksToWrite of(int first, List<Bytes> parts) {
        int end = first;
        for (Bytes part : parts) {
            end += part.size() / BLOCK;
        }
        return new BlocksToWrite(first, end, parts);
    }

    int count() {
        return end - first;
    }

    BlocksToWrite slice(int from, int to) {
        if (from == first && to == end) {
            return this;
        }
        List<Bytes> some = new ArrayList<>(1);
        int at = first;
        for (Bytes part : parts) {
            int start = Math.max(from, at);
            int stop = Math.min(to, at + part.size() / BLOCK);
            if (start < stop) {
                some.add(part.slice((start - at) * BLOCK, (stop - start) * BLOCK));
            }
            at += part.size() / BLOCK;
        }
        return new BlocksToWrite(from, to, some);
    }

    /**
     * Returns the CRC32C of each block. Most need not be computed, because the messenger computed them when it verified
     * the incoming message.
     */
    int[] sums() {
        int[] sums = new int[count()];
        int at = 0;
        for (Bytes part : parts) {
            System.arraycopy(part.sums(), 0, sums, at, part.size() / BLOCK);
            at += part.size() / BLOCK;
        }
        return sums;
    }

    /**
     * Returns the data as one heap buffer. Copies it if necessary, so that keeping the result does not keep a much
     * larger message in memory.
     */
    Bytes detached() {
        Bytes only = parts.getFirst();
        if (parts.size() == 1 && only.isOnHeap() && only.backingArray().length <= 4L * only.size()) {
            return only;
        }
        ByteBuffer all = ByteBuffer.allocate(count() * BLOCK);
        parts.forEach(part -> ScatteredBytes.gather(part, all));
        return Bytes.wrap(all.array());
    }
}
