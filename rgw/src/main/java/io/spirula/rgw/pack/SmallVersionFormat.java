package io.spirula.rgw.pack;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BlobOwner;
import io.spirula.rgw.store.BlobStore;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The facts about the versions in a bucket index that packs need. */
public interface SmallVersionFormat {
    /**
     * A version that is in a pack, or that belongs in one.
     *
     * @param order the sort key among the versions of the object
     * @param size the size of the object in bytes
     * @param slot null while the index has the body
     */
    record SmallVersion(
            String order,
            String id,
            String storageClass,
            int size,
            @Nullable PackSlot slot) {}

    /** Decodes a value of the section CURRENT or VERSION. Returns null for a delete marker or a version with blobs. */
    @Nullable
    SmallVersion decode(Bytes stored);

    /** Returns an encoded version with a slot as its location. */
    Bytes withSlot(Bytes version, PackSlot slot);

    /** Returns the attributes of a slot's backtrace that the directory of its pack holds. */
    default Map<String, Bytes> backtraceOf(PackState pack, PackEntry entry) {
        Backtrace.VersionRecord record = entry.record();
        return Backtrace.attributesOf(
                new BlobOwner(pack.header().bucketId(), entry.key(), 0, BlobStore.PIECE_BYTES),
                new Backtrace.VersionRecord(
                        withSlot(record.version(), entry.slot()), record.isCurrent(), record.newer()));
    }
}
