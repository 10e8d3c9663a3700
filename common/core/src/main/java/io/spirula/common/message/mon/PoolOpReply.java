package io.spirula.common.message.mon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The monitors' reply to a {@link PoolOp}: 0 or a negative errno, the epoch of the OSD map with the change, and output
 * such as the new snapshot's id, or null. Ceph: MPoolOpReply.
 */
public record PoolOpReply(
        long tid,
        long version,
        Uuid fsid,
        int result,
        int epoch,
        @Nullable Bytes response) implements Message {
    public static final MessageType<PoolOpReply> TYPE =
            new MessageType<>(48, "MPoolOpReply", 1, 1, PoolOpReply::encode, PoolOpReply::decode);

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out)
                .put(Uuid.CODEC, fsid)
                .u32(result)
                .u32(epoch)
                .bool(response != null);
        if (response != null) {
            out.bytes(response);
        }
    }

    private static PoolOpReply decode(Payload.PayloadDecoder in) {
        return new PoolOpReply(
                in.tid(),
                PaxosServiceHeader.decode(in),
                in.get(Uuid.CODEC),
                in.i32(),
                in.i32(),
                in.bool() ? in.bytes() : null);
    }
}
