package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ShardPgId;

/** A replica's reply that it has added log entries. Ceph: MOSDPGUpdateLogMissingReply. */
public record OsdPgUpdateLogMissingReply(
        int epoch, ShardPgId pg, int from, long repTid, int minEpoch, EVersion lastCompleteOndisk)
        implements Message.HighPriority {
    public static final MessageType<OsdPgUpdateLogMissingReply> TYPE = new MessageType<>(
            115,
            "MOSDPGUpdateLogMissingReply",
            3,
            1,
            OsdPgUpdateLogMissingReply::encode,
            OsdPgUpdateLogMissingReply::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.u32(epoch)
                .put(ShardPgId.CODEC, pg)
                .u8(from)
                .u64(repTid)
                .u32(minEpoch)
                .put(EVersion.CODEC, lastCompleteOndisk);
    }

    private static OsdPgUpdateLogMissingReply decode(Payload.PayloadDecoder in) {
        return new OsdPgUpdateLogMissingReply(
                in.i32(), in.get(ShardPgId.CODEC), (byte) in.u8(), in.u64(), in.i32(), in.get(EVersion.CODEC));
    }
}
