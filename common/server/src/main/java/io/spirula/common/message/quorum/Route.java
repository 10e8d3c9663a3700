package io.spirula.common.message.quorum;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import org.jspecify.annotations.Nullable;

/**
 * The leader's reply for a client that is connected to a peon. Ceph: MRoute, but with a different encoding.
 *
 * @param message the message for the client, or null
 * @param sendOsdMapFirst the epoch from which on the peon sends OSD maps to the client before the message; 0 for none
 */
public record Route(long routeTid, @Nullable Payload message, int sendOsdMapFirst) implements Message {
    public static final MessageType<Route> TYPE = new MessageType<>(47, "MRoute", 3, 3, Route::encode, Route::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.u64(routeTid).u32(sendOsdMapFirst).bool(message != null);
        if (message != null) {
            out.put(ForwardedMessage.CODEC, message);
        }
    }

    private static Route decode(Payload.PayloadDecoder in) {
        long routeTid = in.u64();
        int sendOsdMapFirst = in.i32();
        return new Route(routeTid, in.bool() ? in.get(ForwardedMessage.CODEC) : null, sendOsdMapFirst);
    }
}
