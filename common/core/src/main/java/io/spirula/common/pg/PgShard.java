package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.types.ShardPgId;

/**
 * One member of a placement group: an OSD, and its shard in an erasure-coded PG ({@link ShardPgId#NO_SHARD} in a
 * replicated one). Ceph: pg_shard_t.
 */
public record PgShard(int osd, int shard) implements Comparable<PgShard> {
    public static final Codec<PgShard> CODEC =
            Codec.struct(1, 1, (s, out) -> out.u32(s.osd).u8(s.shard), in -> new PgShard(in.i32(), (byte) in.u8()));

    public static PgShard replica(int osd) {
        return new PgShard(osd, ShardPgId.NO_SHARD);
    }

    @Override
    public int compareTo(PgShard other) {
        int byOsd = Integer.compare(osd, other.osd);
        return byOsd != 0 ? byOsd : Integer.compare(shard, other.shard);
    }

    /** Returns the OSD and its shard as text: {@code 3}, or {@code 3(1)} for shard 1. */
    @Override
    public String toString() {
        return shard == ShardPgId.NO_SHARD ? Integer.toString(osd) : osd + "(" + shard + ")";
    }
}
