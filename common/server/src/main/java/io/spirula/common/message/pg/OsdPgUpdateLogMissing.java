package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ShardPgId;
import java.util.List;

/**
 * Adds log entries that have no transaction to a replica's log, for failed requests and lost objects. Ceph:
 * MOSDPGUpdateLogMissing.
 */
public record OsdPgUpdateLogMissing(
        int epoch,
        ShardPgId pg,
        int from,
        long repTid,
        List<PgLogEntry> entries,
        int minEpoch,
        EVersion trimTo,
        EVersion rollForwardTo)
        implements Message {
    public static final MessageType<OsdPgUpdateLogMissing> TYPE = new MessageType<>(
            114, "MOSDPGUpdateLogMissing", 3, 1, OsdPgUpdateLogMissing::encode, OsdPgUpdateLogMissing::decode);

    public OsdPgUpdateLogMissing {
        entries = List.copyOf(entries);
    }

    private void encode(Payload.PayloadEncoder out) {
        out.u32(epoch)
                .put(ShardPgId.CODEC, pg)
                .u8(from)
                .u64(repTid)
                .list(entries, (v, o) -> o.put(PgLogEntry.CODEC, v))
                .u32(minEpoch)
                .put(EVersion.CODEC, trimTo)
                .put(EVersion.CODEC, rollForwardTo);
    }

    private static OsdPgUpdateLogMissing decode(Payload.PayloadDecoder in) {
        return new OsdPgUpdateLogMissing(
                in.i32(),
                in.get(ShardPgId.CODEC),
                (byte) in.u8(),
                in.u64(),
                in.list(d -> d.get(PgLogEntry.CODEC)),
                in.i32(),
                in.get(EVersion.CODEC),
                in.get(EVersion.CODEC));
    }
}
