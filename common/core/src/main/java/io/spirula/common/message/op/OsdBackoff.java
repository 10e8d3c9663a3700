package io.spirula.common.message.op;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;

/** Tells a client to hold back requests for a range of objects, acknowledges this, or ends it. Ceph: MOSDBackoff. */
public record OsdBackoff(ShardPgId pg, int epoch, Op op, long id, ObjectId begin, ObjectId end)
        implements Message.HighPriority {
    /** The purpose of a backoff message. Ceph: CEPH_OSD_BACKOFF_OP_*. */
    public enum Op {
        BLOCK(1),
        ACK_BLOCK(2),
        UNBLOCK(3);

        private final int code;

        Op(int code) {
            this.code = code;
        }

        static Op of(int code) {
            return Decoder.constant(values(), op -> op.code, code, "backoff operation");
        }
    }

    public static final MessageType<OsdBackoff> TYPE =
            new MessageType<>(61, "MOSDBackoff", 1, 1, OsdBackoff::encode, OsdBackoff::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.put(ShardPgId.CODEC, pg)
                .u32(epoch)
                .u8(op.code)
                .u64(id)
                .put(ObjectId.CODEC, begin)
                .put(ObjectId.CODEC, end);
    }

    private static OsdBackoff decode(Payload.PayloadDecoder in) {
        return new OsdBackoff(
                in.get(ShardPgId.CODEC),
                in.i32(),
                Op.of(in.u8()),
                in.u64(),
                in.get(ObjectId.CODEC),
                in.get(ObjectId.CODEC));
    }
}
