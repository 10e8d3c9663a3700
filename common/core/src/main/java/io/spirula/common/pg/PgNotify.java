package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;

/**
 * A peer's PG info and the past intervals that it knows, sent as a reply to a query or on its own initiative.
 * {@code to} and {@code from} are shards. Ceph: pg_notify_t.
 */
public record PgNotify(int queryEpoch, int epochSent, PgInfo info, int to, int from, PastIntervals pastIntervals) {
    public static final Codec<PgNotify> CODEC = Codec.struct(3, 2, PgNotify::encode, PgNotify::decode);

    private void encode(Encoder out) {
        out.u32(queryEpoch)
                .u32(epochSent)
                .put(PgInfo.CODEC, info)
                .u8(to)
                .u8(from)
                .put(PastIntervals.CODEC, pastIntervals);
    }

    private static PgNotify decode(Decoder in) {
        return new PgNotify(
                in.i32(), in.i32(), in.get(PgInfo.CODEC), (byte) in.u8(), (byte) in.u8(), in.get(PastIntervals.CODEC));
    }
}
