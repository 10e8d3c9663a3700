package io.spirula.rgw.storage;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.journal.JournalEntry;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The journal's transient note of released blobs. It lets a rebuild collect them, instead of listing them as doubtful.
 *
 * @param deleted the version if it was deleted, of which other zones may not know yet
 */
public record JournaledGarbage(
        List<BlobRef> blobs, @Nullable ObjectVersion deleted) {
    /** The start of the names of these entries, which follow those of a key's versions. */
    private static final String PREFIX = "~";

    /** Returns the garbage that an entry has, or null if it is about a version. */
    public static @Nullable JournaledGarbage of(JournalEntry entry) {
        Decoder in = new Decoder(entry.value());
        return isGarbage(entry)
                ? new JournaledGarbage(in.list(BlobRef.CODEC::decode), in.bool() ? in.get(ObjectVersion.CODEC) : null)
                : null;
    }

    static boolean isGarbage(JournalEntry entry) {
        return entry.name().startsWith(PREFIX);
    }

    JournalEntry toEntry(Bytes key, Instant time) {
        Encoder out = new Encoder().list(blobs, BlobRef.CODEC::encode).bool(deleted != null);
        if (deleted != null) {
            out.put(ObjectVersion.CODEC, deleted);
        }
        return new JournalEntry(
                key,
                PREFIX
                        + (blobs.isEmpty()
                                ? requireNonNull(deleted).order()
                                : blobs.getFirst().hold()),
                time,
                true,
                out.toBytes());
    }
}
