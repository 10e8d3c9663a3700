package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.types.IntervalSet;

/**
 * The parts of an object that a write did not change. Recovery copies only the other parts. Ceph: ObjectCleanRegions.
 *
 * @param cleanOffsets the byte ranges that did not change
 */
public record CleanRegions(IntervalSet cleanOffsets, boolean cleanOmap, boolean newObject) {
    /** The value for a write that changed the whole object. */
    public static final CleanRegions DIRTY = new CleanRegions(IntervalSet.EMPTY, false, true);

    public static final Codec<CleanRegions> CODEC = Codec.struct(
            1,
            1,
            (r, out) ->
                    out.put(IntervalSet.CODEC, r.cleanOffsets).bool(r.cleanOmap).bool(r.newObject),
            in -> new CleanRegions(in.get(IntervalSet.CODEC), in.bool(), in.bool()));
}
