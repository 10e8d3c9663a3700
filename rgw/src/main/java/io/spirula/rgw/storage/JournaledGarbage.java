package io.spirula.rgw.storage;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.journal.JournalEntry;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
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

    /**
     * Returns the note that some blobs of a version belong together, if it has several of its own. It outlasts the
     * version, so that garbage collection takes none of them for a failed upload if a shard forgets their release.
     */
    static Optional<JournalEntry> groupOf(Bytes key, RecordedVersion version, Instant time) {
        List<BlobRef> own =
                version.blobs().stream().filter(blob -> blob.share() == null).toList();
        return own.size() < 2
                ? Optional.empty()
                : Optional.of(new JournaledGarbage(own, null).toEntry(key, JournalEntry.SLOW, time));
    }

    /** Returns whether an entry is from {@link #groupOf}, so that its blobs need not be garbage. */
    public static boolean isGroup(JournalEntry entry) {
        return entry.name().startsWith(JournalEntry.SLOW);
    }

    static boolean isGarbage(JournalEntry entry) {
        return entry.name().startsWith(PREFIX);
    }

    JournalEntry toEntry(Bytes key, Instant time) {
        return toEntry(key, PREFIX, time);
    }

    private JournalEntry toEntry(Bytes key, String prefix, Instant time) {
        Encoder out = new Encoder().list(blobs, BlobRef.CODEC::encode).bool(deleted != null);
        if (deleted != null) {
            out.put(ObjectVersion.CODEC, deleted);
        }
        return new JournalEntry(
                key,
                prefix
                        + (blobs.isEmpty()
                                ? requireNonNull(deleted).order()
                                : blobs.getFirst().hold()),
                time,
                true,
                out.toBytes());
    }
}
