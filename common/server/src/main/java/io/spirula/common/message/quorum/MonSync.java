package io.spirula.common.message.quorum;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityId;

/**
 * A message of the synchronization that copies a monitor's store to a monitor that is too far behind. Ceph: MMonSync.
 */
public record MonSync(
        int op,
        long cookie,
        long lastCommitted,
        String lastPrefix,
        String lastKey,
        Bytes chunk,
        EntityId replyTo,
        EntityAddr replyAddr)
        implements Message {
    /** Requests the start of a full sync of the monitor store. Ceph: OP_GET_COOKIE_FULL. */
    public static final int GET_COOKIE_FULL = 1;

    public static final int GET_COOKIE_RECENT = 2;
    public static final int COOKIE = 3;
    public static final int GET_CHUNK = 4;
    public static final int CHUNK = 5;
    public static final int LAST_CHUNK = 6;
    public static final int NO_COOKIE = 8;

    public static final MessageType<MonSync> TYPE =
            new MessageType<>(69, "MMonSync", 2, 2, MonSync::encode, MonSync::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.u32(op)
                .u64(cookie)
                .u64(lastCommitted)
                .string(lastPrefix)
                .string(lastKey)
                .bytes(chunk)
                .put(EntityId.CODEC, replyTo)
                .put(EntityAddr.CODEC, replyAddr);
    }

    private static MonSync decode(Payload.PayloadDecoder in) {
        return new MonSync(
                in.i32(),
                in.u64(),
                in.u64(),
                in.string(),
                in.string(),
                in.bytes(),
                in.get(EntityId.CODEC),
                in.get(EntityAddr.CODEC));
    }
}
