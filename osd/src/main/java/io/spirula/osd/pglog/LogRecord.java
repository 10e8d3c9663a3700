package io.spirula.osd.pglog;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.PgLogEntry;
import org.jspecify.annotations.Nullable;

/**
 * A log entry with its encoded form, which the primary makes once: its own log and the logs of all replicas store these
 * bytes, and messages to the replicas carry them.
 *
 * @param info the PG's statistics after the write, in a write's last entry; null in the others
 */
public record LogRecord(PgLogEntry entry, @Nullable FastInfo info, Bytes encoded) {
    /** Encodes an entry. */
    public static LogRecord of(PgLogEntry entry, @Nullable FastInfo info) {
        Encoder out = new Encoder(512).put(PgLogEntry.CODEC, entry);
        if (info != null) {
            out.put(FastInfo.CODEC, info);
        }
        return new LogRecord(entry, info, out.toBytes());
    }

    /**
     * Decodes a PG log entry, with the fast info that may follow it.
     *
     * @throws io.spirula.common.encoding.MalformedInput if the bytes are not a valid record
     */
    public static LogRecord decode(Bytes encoded) {
        Decoder in = new Decoder(encoded);
        PgLogEntry entry = in.get(PgLogEntry.CODEC);
        return new LogRecord(entry, in.hasRemaining() ? in.get(FastInfo.CODEC) : null, encoded);
    }
}
