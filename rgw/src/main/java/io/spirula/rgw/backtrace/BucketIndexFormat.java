package io.spirula.rgw.backtrace;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.CellAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The facts about the entries of a bucket index that the upkeep of backtraces needs. */
public interface BucketIndexFormat {
    /**
     * An object version or a delete marker.
     *
     * @param order the sort key among the versions of the object; newer versions sort first
     * @param blob the version's blob, if it has exactly one and was not uploaded in parts, or its slot in a pack
     * @param body the address of the list of parts, if the version was uploaded in parts
     * @param stored the encoded version
     */
    record Version(
            String order,
            boolean deleteMarker,
            @Nullable BlobAddress blob,
            @Nullable CellAddress body,
            Bytes stored) {
        boolean hasBlobs() {
            return blob != null || body != null;
        }
    }

    /** A part of a multipart object, and its encoding. */
    record Part(BlobAddress blob, Bytes stored) {}

    /** Decodes a value of the section CURRENT or VERSION. */
    Version version(Bytes stored);

    /** Returns an encoded delete marker unchanged, and an encoded object with nothing but its id and sort key. */
    Bytes outline(Bytes version);

    /** Decodes a list of parts. */
    List<Part> parts(Bytes body);

    /** Returns the address of a key's current version. */
    CellAddress current();

    /** Returns the address of the noncurrent version with a sort key. */
    CellAddress noncurrent(String order);

    /** Returns the sort key of the null version from a value of the section CURRENT; empty unless it is noncurrent. */
    String noncurrentNullOrder(Bytes current);
}
