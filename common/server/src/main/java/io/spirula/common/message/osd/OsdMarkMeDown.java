package io.spirula.common.message.osd;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Uuid;

/**
 * A stopping OSD's request to be marked down. If {@code requestAck} is set, the monitor sends the message back as an
 * acknowledgement. Ceph: MOSDMarkMeDown.
 */
public record OsdMarkMeDown(
        long version,
        Uuid fsid,
        int target,
        EntityAddrs targetAddrs,
        int epoch,
        boolean requestAck,
        boolean downAndDead)
        implements Message {
    public static final MessageType<OsdMarkMeDown> TYPE =
            new MessageType<>(74, "MOSDMarkMeDown", 4, 3, OsdMarkMeDown::encode, OsdMarkMeDown::decode);

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out);
        out.put(Uuid.CODEC, fsid)
                .u32(target)
                .put(EntityAddrs.CODEC, targetAddrs)
                .u32(epoch)
                .bool(requestAck)
                .bool(downAndDead);
    }

    private static OsdMarkMeDown decode(Payload.PayloadDecoder in) {
        return new OsdMarkMeDown(
                PaxosServiceHeader.decode(in),
                in.get(Uuid.CODEC),
                in.i32(),
                in.get(EntityAddrs.CODEC),
                in.i32(),
                in.bool(),
                in.version() >= 4 && in.bool());
    }
}
