package io.spirula.common.message.mgr;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.EscapedUtf8;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.types.Uuid;
import java.util.List;

/** A command for the manager: a JSON object, and input in the data segment. Ceph: MMgrCommand. */
public record MgrCommand(long tid, Uuid fsid, List<String> command, Bytes input) implements Message {
    public static final MessageType<MgrCommand> TYPE =
            new MessageType<>(0x709, "MMgrCommand", 1, 1, MgrCommand::encode, MgrCommand::decode);

    public MgrCommand {
        command = List.copyOf(command);
    }

    private void encode(Payload.PayloadEncoder out) {
        out.put(Uuid.CODEC, fsid).list(command, (s, o) -> o.bytes(EscapedUtf8.encode(s)));
        out.data(input);
    }

    private static MgrCommand decode(Payload.PayloadDecoder in) {
        return new MgrCommand(in.tid(), in.get(Uuid.CODEC), in.list(d -> EscapedUtf8.decode(d.bytes())), in.data());
    }
}
