package io.spirula.common.message;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;

/** An empty tracing span in messages. Only special builds of Ceph fill it in. Ceph: blkin_trace_info. */
public final class TraceInfo {
    private static final int SIZE = 24;

    private TraceInfo() {}

    public static void encode(Encoder out) {
        out.zeros(SIZE);
    }

    public static void decode(Decoder in) {
        in.skip(SIZE);
    }
}
