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
public record EncodedLogEntry(PgLogEntry entry, @Nullable PgFastInfo info, Bytes encoded) {
    /** Encodes an entry. */
    public static EncodedLogEntry of(PgLogEntry entry, @Nullable PgFastInfo info) {
        Encoder out = new Encoder(512).put(PgLogEntry.CODEC, entry);
        if (info != null) {
            out.put(PgFastInfo.CODEC, info);
        }
        return new EncodedLogEntry(entry, info, out.toBytes());
    }

    /**
     * Decodes a PG log entry, with the fast info that may follow it.
     *
     * @throws io.spirula.common.encoding.MalformedInput if the bytes are not a valid record
     */
    public static EncodedLogEntry decode(Bytes encoded) {
        Decoder in = new Decoder(encoded);
        PgLogEntry entry = in.get(PgLogEntry.CODEC);
        return new EncodedLogEntry(entry, in.hasRemaining() ? in.get(PgFastInfo.CODEC) : null, encoded);
    }
}
