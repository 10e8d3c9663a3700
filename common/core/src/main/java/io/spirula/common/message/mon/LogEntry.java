package io.spirula.common.message.mon;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import java.time.Instant;

/** One entry of the cluster log. Ceph: LogEntry, in the encoding since nautilus. */
public record LogEntry(
        EntityName name,
        EntityId rank,
        EntityAddrs addrs,
        Instant stamp,
        long sequence,
        Level level,
        String text,
        String channel) {
    /** The channel for events of the cluster. */
    public static final String CLUSTER = "cluster";

    /** The channel for administrators' commands. */
    public static final String AUDIT = "audit";

    /** The severity of a log entry. Ceph: clog_type. */
    public enum Level {
        DEBUG(0, "DBG"),
        INFO(1, "INF"),
        SECURITY(2, "SEC"),
        WARN(3, "WRN"),
        ERROR(4, "ERR"),
        UNKNOWN(-1, "???");

        private final int code;
        private final String label;

        Level(int code, String label) {
            this.code = code;
            this.label = label;
        }

        public int code() {
            return code;
        }

        static Level of(int code) {
            for (Level level : values()) {
                if (level.code == code) {
                    return level;
                }
            }
            return UNKNOWN;
        }

        /** Returns the name in the cluster log: {@code [INF]} without the brackets. */
        @Override
        public String toString() {
            return label;
        }
    }

    public static final Codec<LogEntry> CODEC = Codec.struct(5, 5, LogEntry::encode, LogEntry::decode);

    public LogEntry withText(String other) {
        return new LogEntry(name, rank, addrs, stamp, sequence, level, other, channel);
    }

    private void encode(Encoder out) {
        out.put(EntityName.CODEC, name)
                .put(EntityId.CODEC, rank)
                .put(EntityAddrs.CODEC, addrs)
                .time(stamp)
                .u64(sequence)
                .u16(level.code)
                .string(text)
                .string(channel);
    }

    private static LogEntry decode(Decoder in) {
        return new LogEntry(
                in.get(EntityName.CODEC),
                in.get(EntityId.CODEC),
                in.get(EntityAddrs.CODEC),
                in.time(),
                in.u64(),
                Level.of((short) in.u16()),
                in.string(),
                in.string());
    }
}
