package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;

/**
 * An object that the receiver of a recovery push already has, so that only the differences from it need to be pushed.
 * The base is an older version of the pushed object. For a clone, it may also be the head or another clone. The
 * receiver refuses the push unless it has exactly this version of the base.
 *
 * @param clean the regions in which the base equals the pushed object
 */
public record IncrementalPushBase(ObjectId object, EVersion version, CleanRegions clean) {
    public static final Codec<IncrementalPushBase> CODEC = Codec.struct(
            1,
            1,
            (b, out) -> out.put(ObjectId.CODEC, b.object)
                    .put(EVersion.CODEC, b.version)
                    .put(CleanRegions.CODEC, b.clean),
            in -> new IncrementalPushBase(in.get(ObjectId.CODEC), in.get(EVersion.CODEC), in.get(CleanRegions.CODEC)));
}
