package io.spirula.common.message.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;

/**
 * Informs a watcher of a notification or of the end of its watch, or informs a notifier of the replies. Ceph:
 * MWatchNotify.
 *
 * @param payload the notifier's message; empty on completion
 * @param data on completion an encoded {@link io.spirula.common.pg.NotifyReplies}
 * @param notifierId the notifying client's global id
 */
public record WatchNotify(
        long cookie, long version, long notifyId, Op op, Bytes payload, int result, long notifierId, Bytes data)
        implements Message.HighPriority {
    /** The event that the message reports. Ceph: CEPH_WATCH_EVENT_*. */
    public enum Op {
        NOTIFY(1),
        NOTIFY_COMPLETE(2),
        DISCONNECT(3);

        private final int code;

        Op(int code) {
            this.code = code;
        }

        static Op of(int code) {
            return Decoder.constant(values(), op -> op.code, code, "watch event");
        }
    }

    public static final MessageType<WatchNotify> TYPE =
            new MessageType<>(44, "MWatchNotify", 3, 1, WatchNotify::encode, WatchNotify::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.u8(1)
                .u8(op.code)
                .u64(cookie)
                .u64(version)
                .u64(notifyId)
                .bytes(payload)
                .u32(result)
                .u64(notifierId);
        out.data(data);
    }

    private static WatchNotify decode(Payload.PayloadDecoder in) {
        in.u8();
        Op op = Op.of(in.u8());
        return new WatchNotify(
                in.u64(),
                in.u64(),
                in.u64(),
                op,
                in.bytes(),
                in.version() >= 2 ? in.i32() : 0,
                in.version() >= 3 ? in.u64() : 0,
                in.data());
    }
}
