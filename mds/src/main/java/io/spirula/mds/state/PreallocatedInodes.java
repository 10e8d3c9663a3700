package io.spirula.mds.state;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.ArrayList;
import java.util.List;

/**
 * The inode numbers that are preallocated to one session. The session's record stores them, so the stored ranges cover
 * all its creates that are not durable yet, and no number of another client. Ceph: prealloc_inos.
 */
final class PreallocatedInodes {
    private static final int FIRST_COUNT = 64;
    private static final int MAX_COUNT = 2048;

    /**
     * A range of preallocated inode numbers, with an exclusive end.
     *
     * @param batch the journal batch that has reserved the range
     */
    private record Range(long first, long end, long batch) {}

    private final List<Range> ranges = new ArrayList<>(2);

    /** The size of the newest range. It doubles each time, so that few numbers are wasted. */
    private int count = FIRST_COUNT / 2;

    boolean contains(long ino) {
        return ranges.stream().anyMatch(range -> range.first <= ino && ino < range.end);
    }

    /** Discards the preallocated ranges that begin below an inode number. */
    void dropBelow(long ino) {
        ranges.removeIf(range -> range.first < ino);
    }

    boolean areRunningOut() {
        return ranges.isEmpty() || ranges.size() == 1 && ranges.getFirst().end - ranges.getFirst().first <= count / 2;
    }

    /** Preallocates a range of inode numbers from {@code first} on, and returns its exclusive end. */
    long add(long first, long batch) {
        count = Math.min(2 * count, MAX_COUNT);
        ranges.add(new Range(first, first + count, batch));
        return first + count;
    }

    /** Returns the journal batch that must be durable before the next preallocated inode number is used. */
    long neededBatch() {
        return ranges.getFirst().batch;
    }

    long take() {
        Range range = ranges.removeFirst();
        if (range.first + 1 < range.end) {
            ranges.addFirst(new Range(range.first + 1, range.end, range.batch));
        }
        return range.first;
    }

    void encode(Encoder out) {
        out.list(ranges, (range, o) -> o.u64(range.first).u64(range.end));
    }

    void decode(Decoder in) {
        ranges.addAll(in.list(16, d -> new Range(d.u64(), d.u64(), 0)));
    }
}
