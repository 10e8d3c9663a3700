package io.spirula.common.message.mon;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.Uuid;
import java.util.List;

/** Sends entries for the cluster log to the monitors. Ceph: MLog. */
public record LogMessage(long version, Uuid fsid, List<LogEntry> entries) implements Message {
    public static final MessageType<LogMessage> TYPE =
            new MessageType<>(52, "MLog", 1, 1, LogMessage::encode, LogMessage::decode);

    public LogMessage {
        entries = List.copyOf(entries);
    }

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out).put(Uuid.CODEC, fsid).list(entries, (e, o) -> o.put(LogEntry.CODEC, e));
    }

    private static LogMessage decode(Payload.PayloadDecoder in) {
        return new LogMessage(PaxosServiceHeader.decode(in), in.get(Uuid.CODEC), in.list(d -> d.get(LogEntry.CODEC)));
    }
}
