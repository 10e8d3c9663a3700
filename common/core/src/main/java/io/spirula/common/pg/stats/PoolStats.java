package io.spirula.common.pg.stats;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.ObjectStats;

/** A pool's statistics: the sum over its placement groups. Ceph: pool_stat_t. */
public record PoolStats(
        ObjectStats stats,
        long logSize,
        long ondiskLogSize,
        int up,
        int acting,
        StoreStatfs storeStats,
        int storeStatsCount) {
    public static final PoolStats ZERO = new PoolStats(ObjectStats.ZERO, 0, 0, 0, 0, StoreStatfs.ZERO, 0);
    public static final Codec<PoolStats> CODEC = Codec.struct(7, 5, PoolStats::encode, PoolStats::decode);

    private void encode(Encoder out) {
        out.put(ObjectStats.COLLECTION_CODEC, stats)
                .u64(logSize)
                .u64(ondiskLogSize)
                .u32(up)
                .u32(acting)
                .put(StoreStatfs.CODEC, storeStats)
                .u32(storeStatsCount);
    }

    private static PoolStats decode(Decoder in) {
        return new PoolStats(
                in.get(ObjectStats.COLLECTION_CODEC),
                in.u64(),
                in.u64(),
                in.i32(),
                in.i32(),
                in.get(StoreStatfs.CODEC),
                in.i32());
    }
}
