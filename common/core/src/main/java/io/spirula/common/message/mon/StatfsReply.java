package io.spirula.common.message.mon;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.types.Uuid;

/** The reply to a {@link Statfs}, with the space usage in kibibytes. Ceph: MStatfsReply. */
public record StatfsReply(
        long tid, Uuid fsid, long version, long totalKib, long usedKib, long availableKib, long objects)
        implements Message {
    public static final MessageType<StatfsReply> TYPE =
            new MessageType<>(14, "MStatfsReply", 1, 1, StatfsReply::encode, StatfsReply::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.put(Uuid.CODEC, fsid)
                .u64(version)
                .u64(totalKib)
                .u64(usedKib)
                .u64(availableKib)
                .u64(objects);
    }

    private static StatfsReply decode(Payload.PayloadDecoder in) {
        return new StatfsReply(in.tid(), in.get(Uuid.CODEC), in.u64(), in.u64(), in.u64(), in.u64(), in.u64());
    }
}
