package io.spirula.rgw.replication;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.storage.ObjectVersion;
import java.time.Instant;

/**
 * The fields by which a version is recognized in a listing.
 *
 * @param id the version's id, which is "null" in a bucket without versioning
 * @param etag the entity tag without quotes; empty for a delete marker
 */
public record VersionOutline(String id, boolean deleteMarker, long size, String etag, Instant modified) {
    public static final String NULL_ID = "null";

    public static VersionOutline of(ObjectVersion version) {
        return new VersionOutline(
                version.id(), version.deleteMarker(), version.size(), version.etag(), version.modified());
    }

    public boolean isNull() {
        return id.equals(NULL_ID);
    }

    /** Returns whether both are delete markers, or both are objects of the same size. */
    public boolean hasShapeOf(VersionOutline other) {
        return deleteMarker == other.deleteMarker && size == other.size;
    }

    /** Returns whether both are the same version, which an import has copied with its id and its time. */
    public boolean isSameAs(VersionOutline other) {
        return id.equals(other.id)
                && hasShapeOf(other)
                && (!isNull()
                        || etag.equals(other.etag) && modified.getEpochSecond() == other.modified.getEpochSecond());
    }

    void encode(Encoder out) {
        out.string(id).bool(deleteMarker).u64(size).string(etag).time(modified);
    }

    static VersionOutline decode(Decoder in) {
        return new VersionOutline(in.string(), in.bool(), in.u64(), in.string(), in.time());
    }
}
