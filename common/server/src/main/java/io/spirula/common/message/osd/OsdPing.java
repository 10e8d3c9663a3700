package io.spirula.common.message.osd;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.types.Uuid;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A heartbeat or its reply. Ceph: MOSDPing.
 *
 * @param pingStamp the pinging OSD's wall clock at the time of the ping
 * @param monotonicPingStamp the pinging OSD's monotonic clock at that time
 * @param monotonicSendStamp the sender's monotonic clock now
 * @param deltaUpperBound the sender's bound on the difference between the two clocks; null if unknown
 * @param padding zeros at the end, to find out whether large frames pass
 * @param probe a request to connect to the sender's ports, or the answer to one; null if there is none
 */
public record OsdPing(
        Uuid fsid,
        int epoch,
        Op op,
        Instant pingStamp,
        int upFrom,
        Duration monotonicPingStamp,
        Duration monotonicSendStamp,
        @Nullable Duration deltaUpperBound,
        int padding,
        @Nullable PortProbe probe)
        implements Message {
    /** The kind of a heartbeat message: a ping, its reply, or a notification. */
    public enum Op {
        HEARTBEAT(0),
        START_HEARTBEAT(1),
        YOU_DIED(2),
        STOP_HEARTBEAT(3),
        PING(4),
        PING_REPLY(5);

        private final int code;

        Op(int code) {
            this.code = code;
        }

        static Op of(int code) {
            return Decoder.constant(values(), op -> op.code, code, "heartbeat operation");
        }
    }

    /**
     * The minimum size in bytes to which Ceph pads heartbeats. Only the fields before the padding's length field count
     * towards it. Ceph: osd_heartbeat_min_size.
     */
    public static final int MIN_SIZE = 2000;

    private static final int SIZE_BEFORE_PADDING = 16 + 4 + 1 + 8;

    public static final MessageType<OsdPing> TYPE =
            new MessageType<>(70, "MOSDPing", 6, 4, OsdPing::encode, OsdPing::decode);

    /** The heartbeat padding in bytes that upstream Ceph's OSDs use by default. */
    public static final int DEFAULT_PADDING = MIN_SIZE - SIZE_BEFORE_PADDING;

    private void encode(Payload.PayloadEncoder out) {
        out.put(Uuid.CODEC, fsid)
                .u32(epoch)
                .u8(op.code)
                .time(pingStamp)
                .u32(padding)
                .u32(upFrom);
        signedSpan(monotonicPingStamp, out);
        signedSpan(monotonicSendStamp, out);
        out.bool(deltaUpperBound != null);
        if (deltaUpperBound != null) {
            signedSpan(deltaUpperBound, out);
        }
        out.zeros(padding);
        if (probe == null) {
            out.version(5, 4); // Ceph's encoding
        } else {
            probe.encode(out);
        }
    }

    private static OsdPing decode(Payload.PayloadDecoder in) {
        Uuid fsid = in.get(Uuid.CODEC);
        int epoch = in.i32();
        Op op = Op.of(in.u8());
        Instant stamp = in.time();
        int padding = in.count(1);
        int upFrom = in.i32();
        Duration ping = signedSpan(in);
        Duration send = signedSpan(in);
        Duration delta = in.bool() ? signedSpan(in) : null;
        in.skip(padding);
        PortProbe probe = in.version() >= 6 ? PortProbe.decode(in) : null;
        return new OsdPing(fsid, epoch, op, stamp, upFrom, ping, send, delta, padding, probe);
    }

    /**
     * Writes a duration as two signed 32-bit halves with the same sign, because a difference between clocks may be
     * negative.
     */
    private static void signedSpan(Duration span, Encoder out) {
        boolean borrowed = span.isNegative() && span.getNano() > 0;
        out.u32(borrowed ? span.getSeconds() + 1 : span.getSeconds());
        out.u32(borrowed ? span.getNano() - 1_000_000_000 : span.getNano());
    }

    private static Duration signedSpan(Decoder in) {
        return Duration.ofSeconds(in.i32(), in.i32());
    }
}
