package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;

/**
 * An object at the receiver of a push that supplies the parts which the push leaves out: an older version of the pushed
 * object or, for a clone, its head or another clone. The receiver refuses the push unless it has exactly this version.
 *
 * @param clean the regions in which the base equals the pushed object
 */
public record RecoveryBase(ObjectId object, EVersion version, CleanRegions clean) {
    public static final Codec<RecoveryBase> CODEC = Codec.struct(
            1,
            1,
            (b, out) -> out.put(ObjectId.CODEC, b.object)
                    .put(EVersion.CODEC, b.version)
                    .put(CleanRegions.CODEC, b.clean),
            in -> new RecoveryBase(in.get(ObjectId.CODEC), in.get(EVersion.CODEC), in.get(CleanRegions.CODEC)));
}
