package io.spirula.common.message.mgr;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/**
 * Sets how often a daemon reports to the manager, and the lowest priority of the counters in its reports. The rest of
 * the message requests performance metrics. Ceph: MMgrConfigure.
 */
public record MgrConfigure(int statsPeriodSeconds, int statsThreshold, Bytes metricQueries) implements Message {
    /** The encoding of an empty request for performance metrics. */
    public static final Bytes NO_METRICS = Bytes.zeros(5);

    public static final MessageType<MgrConfigure> TYPE = new MessageType<>(
            0x701,
            "MMgrConfigure",
            4,
            1,
            (m, out) -> out.u32(m.statsPeriodSeconds).u32(m.statsThreshold).raw(m.metricQueries),
            in -> new MgrConfigure(in.i32(), in.i32(), in.rest()));
}
