package io.spirula.common.message.mgr;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;

/**
 * The manager's reply to a {@link MgrCommand}: 0 or a negative errno, a message for people, and output in the data
 * segment. Ceph: MMgrCommandReply.
 */
public record MgrCommandReply(long tid, int result, String text, Bytes output) implements Message {
    public static final MessageType<MgrCommandReply> TYPE =
            new MessageType<>(0x70a, "MMgrCommandReply", 1, 1, MgrCommandReply::encode, MgrCommandReply::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.u32(result).string(text);
        out.data(output);
    }

    private static MgrCommandReply decode(Payload.PayloadDecoder in) {
        return new MgrCommandReply(in.tid(), in.i32(), in.string(), in.data());
    }
}
