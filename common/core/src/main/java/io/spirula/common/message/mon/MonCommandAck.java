package io.spirula.common.message.mon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import java.util.List;

/**
 * The monitors' reply to a command: 0 or a negative errno, a message for people, the command itself, and output in the
 * data segment. Ceph: MMonCommandAck.
 */
public record MonCommandAck(long tid, long version, int result, String text, List<String> command, Bytes output)
        implements Message {
    public static final MessageType<MonCommandAck> TYPE =
            new MessageType<>(51, "MMonCommandAck", 1, 1, MonCommandAck::encode, MonCommandAck::decode);

    public MonCommandAck {
        command = List.copyOf(command);
    }

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out).u32(result).string(text).list(command, (s, o) -> o.string(s));
        out.data(output);
    }

    private static MonCommandAck decode(Payload.PayloadDecoder in) {
        return new MonCommandAck(
                in.tid(), PaxosServiceHeader.decode(in), in.i32(), in.string(), in.list(Decoder::string), in.data());
    }
}
