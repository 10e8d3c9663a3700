package io.spirula.common.message.osd;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.PgId;

/**
 * Reports whether a placement group is ready to merge into another one. Sent by its primary. Ceph: MOSDPGReadyToMerge.
 */
public record OsdPgReadyToMerge(
        long version,
        PgId pg,
        EVersion sourceVersion,
        EVersion targetVersion,
        int lastEpochStarted,
        int lastEpochClean,
        boolean ready)
        implements Message {
    public static final MessageType<OsdPgReadyToMerge> TYPE =
            new MessageType<>(122, "MOSDPGReadyToMerge", 1, 1, OsdPgReadyToMerge::encode, OsdPgReadyToMerge::decode);

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out);
        out.put(PgId.CODEC, pg)
                .put(EVersion.CODEC, sourceVersion)
                .put(EVersion.CODEC, targetVersion)
                .u32(lastEpochStarted)
                .u32(lastEpochClean)
                .bool(ready);
    }

    private static OsdPgReadyToMerge decode(Payload.PayloadDecoder in) {
        return new OsdPgReadyToMerge(
                PaxosServiceHeader.decode(in),
                in.get(PgId.CODEC),
                in.get(EVersion.CODEC),
                in.get(EVersion.CODEC),
                in.i32(),
                in.i32(),
                in.bool());
    }
}
