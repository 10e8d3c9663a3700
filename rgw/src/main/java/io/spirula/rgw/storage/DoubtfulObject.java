package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Data that a bucket index lacks and that must not be removed, or a key whose state a repair could not tell.
 *
 * @param name unique among the doubtful objects of the key; the id of the first blob, if there is one
 * @param versionId the id of the version; empty if it is not known
 * @param recorded the version that a restoration adds; null if it is not known
 */
public record DoubtfulObject(
        Bytes key,
        String name,
        Reason reason,
        String versionId,
        List<BlobRef> blobs,
        @Nullable RecordedVersion recorded) {
    /** The reasons for a doubt. The names are part of the stored format. */
    public enum Reason {
        /** A request had begun to delete, replace or change the version, and its outcome is not known. */
        CHANGE_INTERRUPTED,
        /** The list of the version's parts cannot be read. */
        PARTS_MISSING,
        /** No version claims the blob. It is the data of an unfinished upload, or garbage. */
        UNCLAIMED_DATA,
        /** The newest version of the key is lost. A new delete marker hides the older ones. */
        NEWEST_VERSION_LOST,
        /** The version was stored and never deleted, but a shard that seems intact lacks it. */
        MISSING_IN_INDEX,
        /** The version was deleted or replaced, but a shard has it again. Clients see it. */
        DELETION_UNDONE
    }

    /** Returns the doubt about a version and its data. */
    public static DoubtfulObject of(Bytes key, Reason reason, RecordedVersion recorded) {
        ObjectVersion version = recorded.version();
        List<BlobRef> data = recorded.data();
        return new DoubtfulObject(
                key, data.isEmpty() ? version.order() : data.getFirst().hold(), reason, version.id(), data, recorded);
    }

    /** Returns the doubt about a blob of which no version is known. */
    public static DoubtfulObject ofUnclaimed(Bytes key, List<BlobRef> blobs) {
        return new DoubtfulObject(key, blobs.getFirst().hold(), Reason.UNCLAIMED_DATA, "", blobs, null);
    }

    /** Returns a report about a version that has no data of its own to keep. */
    public static DoubtfulObject about(Bytes key, Reason reason, String versionId) {
        return new DoubtfulObject(
                key,
                reason == Reason.NEWEST_VERSION_LOST ? "newest" : "version-" + versionId,
                reason,
                versionId,
                List.of(),
                null);
    }

    public RowCompareAndSet addTo(RowCompareAndSet change) {
        return change.put(cell(), toBytes());
    }

    public CellAddress cell() {
        return cell(name);
    }

    public static CellAddress cell(String name) {
        return new CellAddress(TableSection.DOUBTFUL, Bytes.of(name));
    }

    /**
     * Returns the stored form. It starts with a {@link GarbageEntry}, with which a deleted bucket's blobs are removed.
     */
    private Bytes toBytes() {
        Encoder out = new Encoder()
                .put(GarbageEntry.CODEC, new GarbageEntry(Instant.EPOCH, blobs, GarbageEntry.REPAIR))
                .string(reason.name())
                .string(versionId);
        return (recorded == null ? out : out.put(RecordedVersion.CODEC, recorded)).toBytes();
    }

    public static DoubtfulObject of(Table.Entry entry) {
        Decoder in = new Decoder(entry.value());
        List<BlobRef> blobs = in.get(GarbageEntry.CODEC).blobs();
        return new DoubtfulObject(
                entry.row(),
                entry.column().utf8(),
                Reason.valueOf(in.string()),
                in.string(),
                blobs,
                in.hasRemaining() ? in.get(RecordedVersion.CODEC) : null);
    }
}
