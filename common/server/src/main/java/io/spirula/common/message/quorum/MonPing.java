package io.spirula.common.message.quorum;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import java.time.Instant;

/**
 * A ping between monitors, or its reply, with the sender's connectivity scores. Ceph: MMonPing.
 *
 * @param stamp the wall clock of the pinging monitor at the time of the ping; the reply repeats it
 * @param scores an encoded connection tracker
 * @param padding zeros at the end, to find out whether large frames pass
 */
public record MonPing(Op op, Instant stamp, Bytes scores, int padding) implements Message.HighPriority {
    /** The two kinds of messages: a ping and its reply. */
    public enum Op {
        PING(1),
        PING_REPLY(2);

        private final int code;

        Op(int code) {
            this.code = code;
        }

        static Op of(int code) {
            return Decoder.constant(values(), op -> op.code, code, "monitor's ping operation");
        }
    }

    public static final MessageType<MonPing> TYPE =
            new MessageType<>(140, "MMonPing", 1, 1, MonPing::encode, MonPing::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.u8(op.code).time(stamp).bytes(scores);
        out.u32(padding).zeros(padding);
    }

    private static MonPing decode(Payload.PayloadDecoder in) {
        Op op = Op.of(in.u8());
        Instant stamp = in.time();
        Bytes scores = in.bytes();
        int padding = in.count(1);
        in.skip(padding);
        return new MonPing(op, stamp, scores, padding);
    }
}
