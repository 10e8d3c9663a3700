package io.spirula.common.message.mon;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import java.util.Map;

/** The monitors' configuration as it applies to the receiver. Ceph: MConfig. */
public record ConfigMessage(Map<String, String> options) implements Message {
    public static final MessageType<ConfigMessage> TYPE =
            new MessageType<>(62, "MConfig", 1, 1, ConfigMessage::encode, ConfigMessage::decode);

    public ConfigMessage {
        options = SortedCollections.copy(options);
    }

    private void encode(Payload.PayloadEncoder out) {
        out.map(options, (k, o) -> o.string(k), (v, o) -> o.string(v));
    }

    private static ConfigMessage decode(Payload.PayloadDecoder in) {
        return new ConfigMessage(in.map(Decoder::string, Decoder::string));
    }
}
