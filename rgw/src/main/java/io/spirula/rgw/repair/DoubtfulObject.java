package io.spirula.rgw.repair;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.GarbageEntry;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.util.List;

/**
 * Data that the rebuild of a bucket index has not restored, or a key whose state it could not tell.
 *
 * @param name unique among the doubtful objects of the key; the id of the first blob, if there is one
 * @param versionId the id of the version; empty if it is not known
 */
public record DoubtfulObject(Bytes key, String name, Reason reason, String versionId, List<BlobRef> blobs) {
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

    /** Returns the doubt about a key whose newest version, with this id if it is known, is lost. */
    static DoubtfulObject ofNewest(Bytes key, String versionId) {
        return new DoubtfulObject(key, "newest", Reason.NEWEST_VERSION_LOST, versionId, List.of());
    }

    CellAddress cell() {
        return cell(name);
    }

    static CellAddress cell(String name) {
        return new CellAddress(TableSection.DOUBTFUL, Bytes.of(name));
    }

    /**
     * Returns the stored form. It starts with a {@link GarbageEntry}, with which a deleted bucket's blobs are removed.
     */
    Bytes toBytes() {
        return new Encoder()
                .put(GarbageEntry.CODEC, new GarbageEntry(Instant.EPOCH, blobs))
                .string(reason.name())
                .string(versionId)
                .toBytes();
    }

    static DoubtfulObject of(Table.Entry entry) {
        Decoder in = new Decoder(entry.value());
        List<BlobRef> blobs = in.get(GarbageEntry.CODEC).blobs();
        return new DoubtfulObject(entry.row(), entry.column().utf8(), Reason.valueOf(in.string()), in.string(), blobs);
    }
}
