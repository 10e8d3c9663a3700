package io.spirula.common.pg;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;

/** The progress of one object's recovery. Ceph: ObjectRecoveryProgress. */
public record RecoveryProgress(
        boolean first, boolean dataComplete, long dataRecoveredTo, Bytes omapRecoveredTo, boolean omapComplete) {
    public static final RecoveryProgress START = new RecoveryProgress(true, false, 0, Bytes.EMPTY, false);
    public static final Codec<RecoveryProgress> CODEC = Codec.struct(
            1,
            1,
            (p, out) -> out.bool(p.first)
                    .bool(p.dataComplete)
                    .u64(p.dataRecoveredTo)
                    .bytes(p.omapRecoveredTo)
                    .bool(p.omapComplete),
            in -> new RecoveryProgress(in.bool(), in.bool(), in.u64(), in.name(), in.bool()));
}
