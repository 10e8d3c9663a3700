package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.layout.StripeLayout;
import io.spirula.osd.store.ObjectStore.Extent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A read-modify-write of one stripe of an erasure-coded object. Only the changed columns (byte offsets within a chunk)
 * are encoded, in whichever of two ways reads fewer chunks. A parity delta reads the data that is overwritten, and
 * yields a delta that the coding shards XOR into their bytes. A partial write reads the data that remains, and yields
 * the new coding bytes.
 */
final class StripeReadModifyWrite {
    private final StripeLayout layout;
    private final long number;
    private final List<Extent> patched;
    private final List<Extent> needed;
    private final boolean isDifference;
    /**
     * The input of the encoding, by shard position: the changed byte range of each data chunk, with the new data and
     * the old data that was read XORed together. An entry is null while the chunk has no input.
     */
    private final byte[][] chunks;
    /** The offset within a chunk of the first byte that the write changes. */
    private int from = Integer.MAX_VALUE;
    /** The offset within a chunk just past the last byte that the write changes. */
    private int to;

    /**
     * Plans the read-modify-write of one stripe, and chooses between a parity delta and a partial write.
     *
     * @param patched the ranges of the object in this stripe that get new content, in ascending order
     * @param cut the old data that the write truncates; an empty range at the object's old size if there is none
     * @param mayXor whether the coding shards can apply a parity delta
     */
    StripeReadModifyWrite(StripeLayout layout, long number, List<Extent> patched, Extent cut, boolean mayXor) {
        this.layout = layout;
        this.number = number;
        this.patched = patched;
        chunks = new byte[layout.shards()][];
        List<Extent> replaced = new ArrayList<>(2);
        for (Extent range : patched) {
            cover(range);
            append(replaced, range.offset(), Math.min(end(range), cut.offset()));
        }
        long cutEnd = Math.min(end(cut), (number + 1) * layout.width());
        if (cut.offset() < cutEnd) {
            cover(new Extent(cut.offset(), cutEnd - cut.offset()));
            append(replaced, cut.offset(), cutEnd);
        }
        from = from / layout.piece() * layout.piece();
        to = (int) layout.pieces(to);
        List<Extent> remaining = remaining(cut.offset());
        // With equal numbers, the partial write is cheaper: the coding shards need not read and XOR their old bytes.
        isDifference = mayXor && chunksWith(replaced) < chunksWith(remaining);
        needed = isDifference ? replaced : remaining;
    }

    private static long end(Extent range) {
        return range.offset() + range.length();
    }

    /** Appends a range to a list, unless it is empty. Merges it with the last range if they are adjacent. */
    private static void append(List<Extent> ranges, long start, long end) {
        if (start < end) {
            long first = !ranges.isEmpty() && end(ranges.getLast()) == start
                    ? ranges.removeLast().offset()
                    : start;
            ranges.add(new Extent(first, end - first));
        }
    }

    /**
     * Widens the byte range within the chunks that will be encoded ({@code from} to {@code to}), so that it includes a
     * changed range of the object.
     */
    private void cover(Extent range) {
        int first = (int) (range.offset() % layout.unit());
        boolean wraps = first + range.length() > layout.unit();
        from = Math.min(from, wraps ? 0 : first);
        to = Math.max(to, wraps ? layout.unit() : first + (int) range.length());
    }

    /**
     * Returns the ranges of old object data that the write leaves unchanged, but that are needed to recompute the
     * changed bytes of the coding chunks.
     *
     * @param kept the object offset at which the old data ends
     */
    private List<Extent> remaining(long kept) {
        List<Extent> all = new ArrayList<>(2);
        for (int index = 0; index < layout.code().dataChunks(); index++) {
            long chunk = number * layout.width() + (long) index * layout.unit();
            long at = chunk + from;
            long end = Math.min(chunk + to, kept);
            for (Extent range : patched) {
                append(all, at, Math.min(range.offset(), end));
                at = Math.max(at, end(range));
            }
            append(all, at, end);
        }
        return all;
    }

    /** Returns the number of chunk reads that are needed to read the given ranges of the object. */
    private long chunksWith(List<Extent> ranges) {
        long count = 0;
        for (Extent range : ranges) {
            count += (end(range) - 1) / layout.unit() - range.offset() / layout.unit() + 1;
        }
        return count;
    }

    /** Returns the stripe's number in the object. */
    long number() {
        return number;
    }

    List<Extent> patched() {
        return patched;
    }

    /** Returns the ranges of the object's old data that {@link #encode} needs. */
    List<Extent> needed() {
        return needed;
    }

    /** Returns whether {@link #encode} yields the differences of the coding chunks instead of their new bytes. */
    boolean isDifference() {
        return isDifference;
    }

    /** Returns the offset in each coding shard at which the output of {@link #encode} is written. */
    long shardOffset() {
        return number * layout.unit() + from;
    }

    /**
     * Adds new or old object data to the input of the encoding, by XORing it into the data chunks. The data must lie
     * within the byte range of the chunks that the write changes.
     *
     * @param offset the position of the data in the object
     */
    void add(long offset, Bytes data) {
        layout.visit(offset, data.size(), (index, at, skipped, size) -> {
            int position = layout.code().position(index);
            int column = (int) (at - shardOffset());
            if (chunks[position] == null) {
                chunks[position] = new byte[to - from];
                data.slice(skipped, size).copyTo(chunks[position], column);
            } else {
                data.slice(skipped, size).xorInto(chunks[position], column);
            }
        });
    }

    /**
     * Returns the changed part of each coding chunk, by shard position. All new data must have been added.
     *
     * @param old the old data of each range that {@link #needed} has returned
     */
    byte[][] encode(Map<Extent, Bytes> old) {
        for (Extent range : needed) {
            Bytes before = old.get(range);
            if (before == null || before.size() != range.length()) {
                throw new IllegalStateException("the old data at " + range + " was not read");
            }
            add(range.offset(), before);
        }
        if (isDifference) {
            return differences();
        }
        for (int i = 0; i < chunks.length; i++) {
            chunks[i] = chunks[i] == null ? new byte[to - from] : chunks[i];
        }
        layout.encode(chunks, to - from);
        return chunks;
    }

    /** Returns the parity delta of each coding chunk: the XOR of the contributions of all changed data chunks. */
    private byte[][] differences() {
        byte[][] sum = codingChunks();
        boolean isFirst = true;
        for (int position = 0; position < chunks.length; position++) {
            if (chunks[position] == null) {
                continue;
            }
            byte[][] one = isFirst ? sum : codingChunks();
            layout.code().encodeDifference(position, chunks[position], one, to - from);
            for (int i = 0; !isFirst && i < sum.length; i++) {
                if (sum[i] != null) {
                    Bytes.wrap(one[i]).xorInto(sum[i], 0);
                }
            }
            isFirst = false;
        }
        return sum;
    }

    private byte[][] codingChunks() {
        byte[][] coding = new byte[chunks.length][];
        for (int i = 0; i < coding.length; i++) {
            if (!layout.isData(i)) {
                coding[i] = new byte[to - from];
            }
        }
        return coding;
    }
}
