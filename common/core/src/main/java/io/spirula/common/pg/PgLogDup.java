package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.EVersion;
import java.util.List;

/** A write whose entry was trimmed from the log. It is kept to recognize repeated requests. Ceph: pg_log_dup_t. */
public record PgLogDup(ReqId reqId, EVersion version, long userVersion, int returnCode, List<OpReturn> opReturns) {
    public static final Codec<PgLogDup> CODEC = Codec.struct(2, 1, PgLogDup::encode, PgLogDup::decode);

    public PgLogDup {
        opReturns = List.copyOf(opReturns);
    }

    private void encode(Encoder out) {
        out.put(ReqId.CODEC, reqId)
                .put(EVersion.CODEC, version)
                .u64(userVersion)
                .u32(returnCode)
                .list(opReturns, (r, l) -> l.put(OpReturn.CODEC, r));
    }

    private static PgLogDup decode(Decoder in, int version) {
        return new PgLogDup(
                in.get(ReqId.CODEC),
                in.get(EVersion.CODEC),
                in.u64(),
                in.i32(),
                version >= 2 ? in.list(d -> d.get(OpReturn.CODEC)) : List.of());
    }
}
