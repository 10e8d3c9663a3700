package io.spirula.common.message.quorum;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A message of the clock check between the leader and its peers: a ping, its reply, or the leader's report. Skews and
 * latencies are in seconds, by rank. Ceph: MTimeCheck2.
 */
public record TimeCheck2(
        int op, long epoch, long round, Instant timestamp, Map<Integer, Double> skews, Map<Integer, Double> latencies)
        implements Message {
    /** Asks a peer for its time. Ceph: OP_PING. */
    public static final int PING = 1;

    public static final int PONG = 2;
    public static final int REPORT = 3;

    public static final MessageType<TimeCheck2> TYPE =
            new MessageType<>(0x609, "MTimeCheck2", 1, 1, TimeCheck2::encode, TimeCheck2::decode);

    public TimeCheck2 {
        skews = Collections.unmodifiableMap(new LinkedHashMap<>(skews));
        latencies = Collections.unmodifiableMap(new LinkedHashMap<>(latencies));
    }

    private void encode(Payload.PayloadEncoder out) {
        out.u32(op)
                .u64(epoch)
                .u64(round)
                .time(timestamp)
                .map(skews, (k, o) -> o.u32(k), (v, o) -> o.f64(v))
                .map(latencies, (k, o) -> o.u32(k), (v, o) -> o.f64(v));
    }

    private static TimeCheck2 decode(Payload.PayloadDecoder in) {
        return new TimeCheck2(
                in.i32(),
                in.u64(),
                in.u64(),
                in.time(),
                in.map(Decoder::i32, Decoder::f64),
                in.map(Decoder::i32, Decoder::f64));
    }
}
