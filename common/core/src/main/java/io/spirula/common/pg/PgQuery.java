package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.EVersion;

/**
 * A peering query that asks a peer for its PG info, for its log since a version, or for its whole log. Ceph:
 * pg_query_t.
 */
public record PgQuery(Kind kind, EVersion since, PgHistory history, int epochSent, int to, int from) {
    /** The information that a query requests. Ceph: pg_query_t's enum. */
    public enum Kind {
        INFO(0),
        LOG(1),
        MISSING(4),
        FULL_LOG(5);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        static Kind of(int code) {
            return Decoder.constant(values(), kind -> kind.code, code, "query of kind");
        }
    }

    public static final Codec<PgQuery> CODEC = Codec.struct(3, 3, PgQuery::encode, PgQuery::decode);

    private void encode(Encoder out) {
        out.u32(kind.code)
                .put(EVersion.CODEC, since)
                .put(PgHistory.CODEC, history)
                .u32(epochSent)
                .u8(to)
                .u8(from);
    }

    private static PgQuery decode(Decoder in) {
        return new PgQuery(
                Kind.of(in.i32()), in.get(EVersion.CODEC), in.get(PgHistory.CODEC), in.i32(), (byte) in.u8(), (byte)
                        in.u8());
    }
}
