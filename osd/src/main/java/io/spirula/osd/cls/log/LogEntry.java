package io.spirula.osd.cls.log;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import java.time.Instant;

/**
 * One entry of a log.
 *
 * @param id the entry's key in the omap; if a client leaves it empty, the class chooses it. Ceph: cls_log_entry.
 */
record LogEntry(Bytes section, Bytes name, Instant time, Bytes data, Bytes id) {
    static final Codec<LogEntry> CODEC = Codec.struct(
            2,
            1,
            (e, out) -> out.bytes(e.section)
                    .bytes(e.name)
                    .time(e.time)
                    .bytes(e.data)
                    .bytes(e.id),
            (in, version) ->
                    new LogEntry(in.name(), in.name(), in.time(), in.name(), version >= 2 ? in.name() : Bytes.EMPTY));

    LogEntry withId(Bytes changed) {
        return new LogEntry(section, name, time, data, changed);
    }
}
