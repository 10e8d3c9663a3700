package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pglog.EncodedLogEntry;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectChangeCodec;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of a {@link PgWrite}, which the primary makes. It is the body of the message to the replicas, every OSD
 * appends it to its journal as it is, and its log entries are those of the PG log.
 *
 * <pre>
 * record   u32 count, and each log entry with its u32 length; the changes ({@link ObjectChangeCodec})
 * message  the record, u32 CRC32C of the record and the data; the written data in a segment of its own
 * </pre>
 */
final class WriteRecord {
    /** The length in bytes of the encoded changes of an overwrite, without the name of its object. */
    private static final int USUAL_CHANGE_BYTES = 352;

    /** The two segments of the message that carries a record. */
    record Segments(Bytes head, Bytes data) {}

    /** The record, and four bytes that {@link #segments} fills with the checksum. */
    private final Bytes head;

    private final Bytes encoded;
    private final List<Bytes> data;
    private final PgWrite source;
    private final int[] changeEnds;

    /** Encodes a write. */
    WriteRecord(PgWrite write) {
        source = write;
        ObjectId object = write.newest().object();
        Encoder out = new Encoder(USUAL_CHANGE_BYTES
                + object.nameBytes()
                + write.records().getLast().encoded().size());
        out.list(write.records(), (entry, o) -> o.bytes(entry.encoded()));
        changeEnds = new int[write.changes().size()];
        data = ObjectChangeCodec.encode(write.changes(), object, out, changeEnds);
        head = out.u32(0).toBytes();
        encoded = head.slice(0, head.size() - Integer.BYTES);
    }

    Bytes encoded() {
        return encoded;
    }

    PgLogEntry newest() {
        return source.newest();
    }

    /** Returns the log entries, as slices of the record. */
    List<EncodedLogEntry> entries() {
        Decoder in = new Decoder(encoded);
        List<EncodedLogEntry> entries = new ArrayList<>(in.i32());
        for (EncodedLogEntry entry : source.records()) {
            entries.add(new EncodedLogEntry(entry.entry(), entry.info(), in.bytes()));
        }
        return entries;
    }

    /** Returns the changes, whose attributes and omap pairs are slices of the record. */
    List<ObjectChange> changes() {
        List<ObjectChange> changes = new ArrayList<>(changeEnds.length);
        for (int i = 0; i < changeEnds.length; i++) {
            changes.add(ObjectChangeCodec.within(
                    encoded, changeEnds[i], source.changes().get(i)));
        }
        return changes;
    }

    /** Returns the segments of the message. A write without replicas needs neither them nor their checksum. */
    Segments segments() {

        Bytes all = Bytes.concat(data);
        int checksum = all.crc32c(encoded.crc32c(-1));
        ByteBuffer.wrap(head.backingArray()).order(ByteOrder.LITTLE_ENDIAN).putInt(encoded.size(), checksum);
        return new Segments(head, all);
    }

    /**
     * Returns the record that a message carries, without verifying it.
     *
     * @throws MalformedInput if the message is too short to have one
     */
    static Bytes encodedIn(OsdRepOp message) {
        return new Decoder(message.logEntries()).raw(message.logEntries().size() - Integer.BYTES);
    }

    /**
     * Verifies the record that a message carries, and returns its write, which consists of slices of the record.
     *
     * @throws MalformedInput if the record is damaged or invalid
     */
    static PgWrite decode(OsdRepOp message) {
        Bytes record = encodedIn(message);
        Bytes data = message.transaction();
        if (new Decoder(message.logEntries()).skip(record.size()).i32() != data.crc32c(record.crc32c(-1))) {
            throw new MalformedInput("the checksum of a write is wrong");
        }
        Decoder in = new Decoder(record);
        List<EncodedLogEntry> entries = in.list(d -> EncodedLogEntry.decode(d.bytes()));
        if (entries.isEmpty()) {
            throw new MalformedInput("a write has no log entry");
        }
        return new PgWrite(
                entries, ObjectChangeCodec.decode(in, entries.getLast().entry().object(), data));
    }
}
