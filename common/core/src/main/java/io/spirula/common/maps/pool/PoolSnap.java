package io.spirula.common.maps.pool;

import io.spirula.common.encoding.Codec;
import java.time.Instant;

/** A snapshot of a whole pool. Ceph: pool_snap_info_t. */
public record PoolSnap(long id, Instant stamp, String name) {
    public static final Codec<PoolSnap> CODEC = Codec.struct(
            2,
            2,
            (s, out) -> out.u64(s.id).time(s.stamp).string(s.name),
            in -> new PoolSnap(in.u64(), in.time(), in.string()));
}
