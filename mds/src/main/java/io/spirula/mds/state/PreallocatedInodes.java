package io.spirula.mds.state;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.ArrayList;
import java.util.List;

/**
 * The unused inode numbers of one session. Its record stores them, so the stored ones include the numbers of all its
 * creations that are not durable, and none of another client. Ceph: prealloc_inos.
 */
final class PreallocatedInodes {
    private static final int FIRST_COUNT = 64;
    private static final int MAX_COUNT = 2048;

    /** @param batch the batch of the journal that has reserved the range */
    private record Range(long first, long end, long batch) {}

    private final List<Range> ranges = new ArrayList<>(2);

    /** The size of the newest range. It doubles each time, so that few numbers are wasted. */
    private int count = FIRST_COUNT / 2;

    boolean contains(long ino) {
        return ranges.stream().anyMatch(range -> range.first <= ino && ino < range.end);
    }

    /** Gives up the ranges that begin below a number. */
    void dropBelow(long ino) {
        ranges.removeIf(range -> range.first < ino);
    }

    boolean areRunningOut() {
        return ranges.isEmpty() || ranges.size() == 1 && ranges.getFirst().end - ranges.getFirst().first <= count / 2;
    }

    /** Adds a range, and returns its end. */
    long add(long first, long batch) {
        count = Math.min(2 * count, MAX_COUNT);
        ranges.add(new Range(first, first + count, batch));
        return first + count;
    }

    /** Returns the batch that has to be durable before the next number is used. */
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
