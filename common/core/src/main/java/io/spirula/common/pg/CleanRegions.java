package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.IntervalSet;
import java.util.Arrays;
import java.util.Map;

/**
 * The parts of an object that writes did not change. Recovery copies only the other parts. Bytes past an object's end
 * count as zeros. Attributes are never clean. Immutable. Ceph: ObjectCleanRegions.
 *
 * <p>Every PG log entry contains an instance. To save memory, the ranges are kept in one array instead of an
 * {@link IntervalSet}.
 */
public final class CleanRegions {
    /** The maximum number of clean ranges. Beyond it, the shortest ranges are treated as dirty. */
    public static final int RANGES_MAX = 16;

    /** The greatest unsigned offset. */
    private static final long END = -1;

    /** The regions of an object that is entirely dirty, so that recovery copies all of it. */
    public static final CleanRegions DIRTY = new CleanRegions(new long[0], false, true);

    /** The regions of an object whose data and omap are unchanged, so that recovery copies only its attributes. */
    public static final CleanRegions CLEAN = new CleanRegions(new long[] {0, END}, true, false);

    public static final Codec<CleanRegions> CODEC = Codec.struct(1, 1, CleanRegions::encode, CleanRegions::decode);

    /** The start and the end of each clean range, unsigned and in ascending order. */
    private final long[] bounds;

    private final boolean cleanOmap;
    private final boolean newObject;

    private CleanRegions(long[] bounds, boolean cleanOmap, boolean newObject) {
        this.bounds = bounds;
        this.cleanOmap = cleanOmap;
        this.newObject = newObject;
    }

    /**
     * Returns regions with the given clean byte ranges, limited to the longest {@link #RANGES_MAX}, and a dirty omap.
     */
    public static CleanRegions ofData(IntervalSet clean) {
        long[] bounds = clean.ranges().entrySet().stream()
                .sorted(Map.Entry.<Long, Long>comparingByValue(Long::compareUnsigned)
                        .reversed())
                .limit(RANGES_MAX)
                .sorted(Map.Entry.comparingByKey(Long::compareUnsigned))
                .flatMapToLong(range -> Arrays.stream(new long[] {range.getKey(), range.getKey() + range.getValue()}))
                .toArray();
        return new CleanRegions(bounds, false, false);
    }

    /** Returns the byte ranges that did not change. */
    public IntervalSet cleanOffsets() {
        IntervalSet clean = IntervalSet.EMPTY;
        for (int i = 0; i < bounds.length; i += 2) {
            clean = clean.plus(bounds[i], bounds[i + 1] - bounds[i]);
        }
        return clean;
    }

    /** Returns the byte ranges of an object with this size that may have changed. */
    public IntervalSet dirtyOffsets(long size) {
        return IntervalSet.of(0, size).minus(cleanOffsets());
    }

    /** Returns whether the object's omap entries and omap header are unchanged. */
    public boolean cleanOmap() {
        return cleanOmap;
    }

    /** Returns whether recovery has to copy the whole object. */
    public boolean newObject() {
        return newObject;
    }

    /** Returns a copy in which {@code length} bytes at {@code offset} are dirty. */
    public CleanRegions withDirtyData(long offset, long length) {
        return length == 0 ? this : intersect(new long[] {0, offset, offset + length, END}, true);
    }

    /** Returns a copy in which all bytes from {@code offset} on are dirty, as after a truncation. */
    public CleanRegions withDirtyDataFrom(long offset) {
        return intersect(new long[] {0, offset}, true);
    }

    /** Returns a copy in which the omap is dirty. */
    public CleanRegions withDirtyOmap() {
        return cleanOmap ? new CleanRegions(bounds, false, newObject) : this;
    }

    /** Returns the regions that are clean in both values. Ceph: ObjectCleanRegions::merge. */
    public CleanRegions intersect(CleanRegions other) {
        return other.newObject ? DIRTY : intersect(other.bounds, other.cleanOmap);
    }

    private CleanRegions intersect(long[] others, boolean otherOmapIsClean) {
        if (newObject) {
            return DIRTY;
        }
        long[] both = new long[Math.max(0, bounds.length + others.length - 2)];
        int count = 0;
        for (int i = 0, j = 0; i < bounds.length && j < others.length; ) {
            boolean endsFirst = Long.compareUnsigned(bounds[i + 1], others[j + 1]) < 0;
            long start = Long.compareUnsigned(bounds[i], others[j]) > 0 ? bounds[i] : others[j];
            long end = endsFirst ? bounds[i + 1] : others[j + 1];
            if (Long.compareUnsigned(start, end) < 0) {
                both[count++] = start;
                both[count++] = end;
            }
            i += endsFirst ? 2 : 0;
            j += endsFirst ? 0 : 2;
        }
        for (; count > 2 * RANGES_MAX; count -= 2) {
            removeShortest(both, count);
        }
        return new CleanRegions(
                count == both.length ? both : Arrays.copyOf(both, count), cleanOmap && otherOmapIsClean, false);
    }

    private static void removeShortest(long[] bounds, int count) {
        int shortest = 0;
        for (int i = 2; i < count; i += 2) {
            if (Long.compareUnsigned(bounds[i + 1] - bounds[i], bounds[shortest + 1] - bounds[shortest]) < 0) {
                shortest = i;
            }
        }
        System.arraycopy(bounds, shortest + 2, bounds, shortest, count - shortest - 2);
    }

    private void encode(Encoder out) {
        out.u32(bounds.length / 2);
        for (int i = 0; i < bounds.length; i += 2) {
            out.u64(bounds[i]).u64(bounds[i + 1] - bounds[i]);
        }
        out.bool(cleanOmap).bool(newObject);
    }

    private static CleanRegions decode(Decoder in) {
        long[] bounds = new long[2 * in.count(16)];
        for (int i = 0; i < bounds.length; i++) {
            bounds[i] = i % 2 == 0 ? in.u64() : bounds[i - 1] + in.u64();
            if (i > 0 && Long.compareUnsigned(bounds[i], bounds[i - 1]) < 0) {
                throw new MalformedInput("clean regions that overlap or are out of order");
            }
        }
        CleanRegions decoded = new CleanRegions(bounds, in.bool(), in.bool());
        // A missing set may have a million items, so they share the usual values.
        return decoded.equals(DIRTY) ? DIRTY : decoded.equals(CLEAN) ? CLEAN : decoded;
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof CleanRegions other
                && Arrays.equals(bounds, other.bounds)
                && cleanOmap == other.cleanOmap
                && newObject == other.newObject;
    }

    @Override
    public int hashCode() {
        return 4 * Arrays.hashCode(bounds) + (cleanOmap ? 2 : 0) + (newObject ? 1 : 0);
    }

    /** Returns the text that {@code pg list_unfound} shows. */
    @Override
    public String toString() {
        return "clean_offsets: " + cleanOffsets() + ", clean_omap: " + (cleanOmap ? 1 : 0) + ", new_object: "
                + (newObject ? 1 : 0);
    }
}
