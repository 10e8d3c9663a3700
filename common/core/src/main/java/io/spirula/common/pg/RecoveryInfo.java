package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import java.util.Map;

/**
 * Describes which parts of an object recovery copies. Ceph: ObjectRecoveryInfo.
 *
 * @param size the object's size
 * @param copySubset the byte ranges to copy
 * @param cloneSubset the byte ranges that the target can take from other clones
 * @param objectExists whether the target has a version whose clean parts may stay
 */
public record RecoveryInfo(
        ObjectId object,
        EVersion version,
        long size,
        ObjectInfo info,
        SnapSet snapSet,
        IntervalSet copySubset,
        Map<ObjectId, IntervalSet> cloneSubset,
        boolean objectExists) {
    public static final Codec<RecoveryInfo> CODEC = Codec.struct(3, 1, RecoveryInfo::encode, RecoveryInfo::decode);

    public RecoveryInfo {
        cloneSubset = SortedCollections.copy(cloneSubset);
    }

    private void encode(Encoder out) {
        out.put(ObjectId.CODEC, object)
                .put(EVersion.CODEC, version)
                .u64(size)
                .put(ObjectInfo.CODEC, info)
                .put(SnapSet.CODEC, snapSet)
                .put(IntervalSet.CODEC, copySubset)
                .map(cloneSubset, (id, m) -> m.put(ObjectId.CODEC, id), (s, m) -> m.put(IntervalSet.CODEC, s))
                .bool(objectExists);
    }

    private static RecoveryInfo decode(Decoder in, int version) {
        return new RecoveryInfo(
                in.get(ObjectId.CODEC),
                in.get(EVersion.CODEC),
                in.u64(),
                in.get(ObjectInfo.CODEC),
                in.get(SnapSet.CODEC),
                in.get(IntervalSet.CODEC),
                in.map(d -> d.get(ObjectId.CODEC), d -> d.get(IntervalSet.CODEC)),
                version >= 3 && in.bool());
    }
}
