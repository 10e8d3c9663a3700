package io.spirula.common.message.quorum;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.Payload;

/** Encodes the message inside a {@link Forward} or a {@link Route}. */
final class ForwardedMessage {
    static final Codec<Payload> CODEC = Codec.struct(1, 1, ForwardedMessage::encode, ForwardedMessage::decode);

    private ForwardedMessage() {}

    private static void encode(Payload p, Encoder out) {
        out.u16(p.type())
                .u16(p.version())
                .u16(p.compatVersion())
                .u16(p.priority())
                .u64(p.tid())
                .u16(p.dataOffset())
                .bytes(p.front())
                .bytes(p.middle())
                .bytes(p.data());
    }

    private static Payload decode(Decoder in) {
        return new Payload(
                in.u16(), in.u16(), in.u16(), in.u16(), in.u64(), in.u16(), in.bytes(), in.bytes(), in.bytes());
    }
}
