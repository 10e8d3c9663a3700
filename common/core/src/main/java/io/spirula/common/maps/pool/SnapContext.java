package io.spirula.common.maps.pool;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import java.util.List;

/**
 * The snapshots for which a write must preserve the old data, newest first, and the id of the newest snapshot that ever
 * existed. Ceph: SnapContext.
 */
public record SnapContext(long sequence, List<Long> snaps) {
    public static final SnapContext EMPTY = new SnapContext(0, List.of());
    public static final Codec<SnapContext> CODEC = Codec.of(
            (c, out) -> out.u64(c.sequence).list(c.snaps, (s, o) -> o.u64(s)),
            in -> new SnapContext(in.u64(), in.list(Decoder::u64)));

    public SnapContext {
        snaps = List.copyOf(snaps);
    }

    /** Returns this context without removed snapshots. */
    public SnapContext without(IntervalSet removed) {
        List<Long> left = snaps.stream().filter(s -> !removed.contains(s)).toList();
        return left.size() == snaps.size() ? this : new SnapContext(sequence, left);
    }

    /** Returns whether the snapshots are in strictly descending order and none is newer than {@link #sequence}. */
    public boolean isValid() {
        if (sequence == ObjectId.HEAD || sequence == ObjectId.SNAPDIR) {
            return false;
        }
        long above = sequence;
        for (int i = 0; i < snaps.size(); i++) {
            int order = Long.compareUnsigned(snaps.get(i), above);
            if (i == 0 ? order > 0 : order >= 0) {
                return false;
            }
            above = snaps.get(i);
        }
        return true;
    }
}
