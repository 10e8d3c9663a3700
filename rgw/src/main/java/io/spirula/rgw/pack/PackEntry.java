package io.spirula.rgw.pack;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BlobAddress;
import org.jspecify.annotations.Nullable;

/**
 * One version in the directory of a pack.
 *
 * @param record the version as it was when the pack was written, without its location
 * @param origin the slot from which the version was copied; null if it came from the bucket index
 * @param token the token of the mark that a version from the index had; 0 if it had none
 */
public record PackEntry(
        PackSlot slot,
        Bytes key,
        Backtrace.VersionRecord record,
        @Nullable PackSlot origin,
        long token) {
    /** Covers the frame and the fixed fields of both directories, and limits the number of slots in a pack. */
    private static final int FIXED_WEIGHT = 1536;

    /** A key weighs more than its bytes in a pack, because the backlog keeps it in memory. */
    private static final int KEY_WEIGHT = 8;

    /** Returns the weight of a version: an upper bound of the bytes that it takes in a pack. */
    public static int weight(Bytes key, int metadataBytes, int bodyBytes) {
        return FIXED_WEIGHT + KEY_WEIGHT * key.size() + 2 * metadataBytes + bodyBytes;
    }

    /** Returns the weight of a version with this record. */
    public static int weight(Bytes key, Backtrace.VersionRecord record, int bodyBytes) {
        return weight(
                key,
                record.version().size()
                        + record.newer().stream().mapToInt(Bytes::size).sum(),
                bodyBytes);
    }

    public int weight() {
        return weight(key, record, slot.length());
    }

    public int number() {
        return slot.number();
    }

    PackEntry at(int offset) {
        return new PackEntry(
                new PackSlot(slot.pack(), slot.number(), offset, slot.length()), key, record, origin, token);
    }

    /** Encodes the entry without its offset, which follows from the lengths of the entries before it. */
    void encode(Encoder out) {
        out.u16(slot.number())
                .u16(slot.length())
                .bytes(key)
                .put(Backtrace.VersionRecord.CODEC, record)
                .bool(origin != null);
        if (origin != null) {
            out.put(PackSlot.CODEC, origin);
        }
        out.u64(token);
    }

    static PackEntry decode(BlobAddress pack, Decoder in) {
        return new PackEntry(
                new PackSlot(pack, in.u16(), 0, in.u16()),
                in.bytes(),
                in.get(Backtrace.VersionRecord.CODEC),
                in.bool() ? in.get(PackSlot.CODEC) : null,
                in.u64());
    }
}
