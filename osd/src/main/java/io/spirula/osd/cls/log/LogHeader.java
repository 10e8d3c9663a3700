package io.spirula.osd.cls.log;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import java.time.Instant;

/** The greatest id and time among all entries that a log ever had. Ceph: cls_log_header. */
record LogHeader(Bytes maxMarker, Instant maxTime) {
    static final LogHeader NONE = new LogHeader(Bytes.EMPTY, Instant.EPOCH);

    static final Codec<LogHeader> CODEC = Codec.struct(
            1, 1, (h, out) -> out.bytes(h.maxMarker).time(h.maxTime), in -> new LogHeader(in.name(), in.time()));
}
