package io.spirula.osd.pglog;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.osd.store.LogPage;
import org.jspecify.annotations.Nullable;

/**
 * A log entry with its encoded form, a {@link LogPage} of one entry. The primary makes it once: messages to the
 * replicas carry these bytes, and the journals and logs of all OSDs store them.
 *
 * @param info the PG's statistics after the write, in a write's last entry; null in the others
 */
public record EncodedLogEntry(PgLogEntry entry, @Nullable PgFastInfo info, Bytes encoded) {
    /** The length in bytes of the page of an overwrite, without the name of its object. */
    private static final int USUAL_BYTES = 384;

    /** Encodes an entry. */
    public static EncodedLogEntry of(PgLogEntry entry, @Nullable PgFastInfo info) {
        Encoder out =
                new Encoder(USUAL_BYTES + entry.object().nameBytes()).sized(page -> page.put(PgLogEntry.CODEC, entry));
        if (info != null) {
            out.put(PgFastInfo.CODEC, info);
        }
        return new EncodedLogEntry(entry, info, out.toBytes());
    }

    /**
     * Decodes a PG log entry, with the fast info that may follow it.
     *
     * @throws MalformedInput if the bytes are not a valid record
     */
    public static EncodedLogEntry decode(Bytes encoded) {
        LogPage page = LogPage.decode(encoded);
        Decoder in = new Decoder(page.entries());
        PgLogEntry entry = in.get(PgLogEntry.CODEC);
        if (in.hasRemaining()) {
            throw new MalformedInput("the record of the log entry " + entry.version() + " has further entries");
        }
        PgFastInfo info = page.summary().isEmpty() ? null : PgFastInfo.CODEC.fromBytes(page.summary());
        return new EncodedLogEntry(entry, info, encoded);
    }
}
