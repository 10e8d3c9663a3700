package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.rgw.journal.JournalEntry;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.store.RowCompareAndSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A version with all that an index needs to have it again. Journals, uploads, copies and doubtful objects store it.
 *
 * @param body the version's inline data or its list of parts; empty if it has neither
 */
public record RecordedVersion(ObjectVersion version, Bytes body) {
    public static final Codec<RecordedVersion> CODEC = Codec.of(
            (record, out) -> out.put(ObjectVersion.CODEC, record.version).bytes(record.body),
            in -> new RecordedVersion(in.get(ObjectVersion.CODEC), in.bytes()));

    static RecordedVersion ofParts(ObjectVersion version, List<UploadedPart> parts) {
        return new RecordedVersion(version, UploadedPart.toBytes(parts));
    }

    /** Returns the version that a journal entry has, or null for a tombstone or garbage. */
    public static @Nullable RecordedVersion of(JournalEntry entry) {
        return entry.isTransient() ? null : CODEC.fromBytes(entry.value());
    }

    public List<UploadedPart> parts() {
        return version.content().place() == ObjectVersion.DataLayout.PARTS && !body.isEmpty()
                ? UploadedPart.all(body)
                : List.of();
    }

    /** Returns the blobs whose concatenation is the version's stored data. A small version has none. */
    public List<BlobRef> blobs() {
        BlobRef single = version.content().blob();
        return single != null
                ? List.of(single)
                : UploadedPart.blobsOf(parts()).stream()
                        .filter(blob -> blob.length() > 0)
                        .toList();
    }

    /** Returns the version's blobs, or the reference to its slot. */
    public List<BlobRef> data() {
        PackSlot slot = version.content().slot();
        return slot == null ? blobs() : List.of(BlobRef.of(slot));
    }

    public boolean holds(String hold) {
        return data().stream().anyMatch(blob -> blob.hold().equals(hold));
    }

    /** Returns this version with its data in other blobs, whose concatenation has the same bytes. */
    public RecordedVersion moved(String storageClass, List<BlobRef> others) {
        return version.content().blob() != null
                ? new RecordedVersion(
                        version.moved(storageClass, ObjectVersion.DataLocation.of(others.getFirst())), body)
                : ofParts(version.moved(storageClass, version.content()), UploadedPart.moved(parts(), others));
    }

    /** Adds the version's inline data or its list of parts to a change. */
    public void addBody(RowCompareAndSet change) {
        if (!body.isEmpty()) {
            change.put(BucketIndexEntry.body(version.id()), body);
        }
    }
}
