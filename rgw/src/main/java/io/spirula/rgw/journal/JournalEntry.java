package io.spirula.rgw.journal;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.store.CheckedBytes;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * The state of one named thing of a key.
 *
 * @param time the time of the change
 * @param isTransient whether a checkpoint may drop the entry some minutes later, as it may a tombstone
 * @param value empty for a tombstone
 */
public record JournalEntry(Bytes key, String name, Instant time, boolean isTransient, Bytes value) {
    /** The start of the names of the transient entries that stay for some days. */
    public static final String SLOW = "~~";

    public static final Comparator<JournalEntry> ORDER =
            Comparator.comparing(JournalEntry::key).thenComparing(JournalEntry::name);

    /** The size from which a block is always compressed, so that the longest list of parts fits into a piece. */
    private static final int LARGE_BLOCK_BYTES = 1 << 20;

    private static final int MAX_BLOCK_BYTES = 64 << 20;
    private static final int FIXED_BYTES = 21;

    /** Returns the size of the encoded entry in bytes. */
    public int size() {
        return FIXED_BYTES + key.size() + name.length() + value.size();
    }

    /** Encodes sorted entries as a block, with a checksum. */
    static Bytes toBlock(List<JournalEntry> entries, boolean compresses) {
        Bytes plain = new Encoder(entries.stream().mapToInt(JournalEntry::size).sum() + Integer.BYTES)
                .list(
                        entries,
                        (entry, out) -> out.bytes(entry.key)
                                .string(entry.name)
                                .time(entry.time)
                                .bool(entry.isTransient)
                                .bytes(entry.value))
                .toBytes();
        boolean isCompressed = compresses || plain.size() > LARGE_BLOCK_BYTES;
        return CheckedBytes.withChecksum(new Encoder(plain.size() + 1)
                .bool(isCompressed)
                .raw(isCompressed ? CheckedBytes.deflate(plain) : plain)
                .toBytes());
    }

    /**
     * Decodes a block.
     *
     * @throws MalformedInput if it is damaged
     */
    static List<JournalEntry> ofBlock(Bytes block) {
        Decoder stored = new Decoder(CheckedBytes.verified(block));
        return new Decoder(stored.bool() ? CheckedBytes.inflate(stored.rest(), MAX_BLOCK_BYTES) : stored.rest())
                .list(in -> new JournalEntry(in.bytes(), in.string(), in.time(), in.bool(), in.bytes()));
    }
}
