package io.spirula.common.message.mon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.EscapedUtf8;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.Uuid;
import java.util.List;

/**
 * A command for the monitors: a JSON object with its prefix and arguments, and input in the data segment. Ceph:
 * MonCommand.
 */
public record MonCommand(long tid, long version, Uuid fsid, List<String> command, Bytes input) implements Message {
    public static final MessageType<MonCommand> TYPE =
            new MessageType<>(50, "MMonCommand", 1, 1, MonCommand::encode, MonCommand::decode);

    public MonCommand {
        command = List.copyOf(command);
    }

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out)
                .put(Uuid.CODEC, fsid)
                .list(command, (s, o) -> o.bytes(EscapedUtf8.encode(s)));
        out.data(input);
    }

    private static MonCommand decode(Payload.PayloadDecoder in) {
        return new MonCommand(
                in.tid(),
                PaxosServiceHeader.decode(in),
                in.get(Uuid.CODEC),
                in.list(d -> EscapedUtf8.decode(d.bytes())),
                in.data());
    }
}
