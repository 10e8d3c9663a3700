package io.spirula.common.message;

import io.spirula.common.encoding.Bytes;

/**
 * A daemon's reply to a {@link Command}: 0 or a negative errno, a message for people, and output in the data segment.
 * Ceph: MCommandReply.
 */
public record CommandReply(long tid, int result, String text, Bytes output) implements Message {
    public static final MessageType<CommandReply> TYPE =
            new MessageType<>(98, "MCommandReply", 1, 1, CommandReply::encode, CommandReply::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.u32(result).string(text);
        out.data(output);
    }

    private static CommandReply decode(Payload.PayloadDecoder in) {
        return new CommandReply(in.tid(), in.i32(), in.string(), in.data());
    }
}
