package io.spirula.common.maps.pool;

import io.spirula.common.encoding.Codec;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.PgId;

/** The state of the last merge of two placement groups. Ceph: pg_merge_meta_t. */
public record PgMergeMeta(
        PgId source,
        int readyEpoch,
        int lastEpochStarted,
        int lastEpochClean,
        EVersion sourceVersion,
        EVersion targetVersion) {
    public static final PgMergeMeta NONE = new PgMergeMeta(new PgId(0, 0), 0, 0, 0, EVersion.ZERO, EVersion.ZERO);
    public static final Codec<PgMergeMeta> CODEC = Codec.struct(
            1,
            1,
            (m, out) -> out.put(PgId.CODEC, m.source)
                    .u32(m.readyEpoch)
                    .u32(m.lastEpochStarted)
                    .u32(m.lastEpochClean)
                    .put(EVersion.CODEC, m.sourceVersion)
                    .put(EVersion.CODEC, m.targetVersion),
            in -> new PgMergeMeta(
                    in.get(PgId.CODEC), in.i32(), in.i32(), in.i32(), in.get(EVersion.CODEC), in.get(EVersion.CODEC)));
}
