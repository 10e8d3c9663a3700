package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.backtrace.BlobOwner;
import java.util.List;

/**
 * A reference to a blob: an immutable run of object data outside the bucket index, like RGW's tail objects. A blob is
 * stored in pieces (stripes).
 *
 * @param place the placement target that holds the blob
 * @param length the length of the blob in bytes
 * @param pieceBytes the size of each piece except the last
 */
public record BlobRef(String place, String id, long length, int pieceBytes) {
    static final Codec<BlobRef> CODEC = Codec.of(
            (blob, out) ->
                    out.string(blob.place).string(blob.id).u64(blob.length).u32(blob.pieceBytes),
            in -> new BlobRef(in.string(), in.string(), in.u64(), in.i32()));

    public BlobAddress address() {
        return new BlobAddress(place, id);
    }

    /** Returns the first part of this blob's backtrace, given the object that the blob is written for. */
    public BlobOwner owner(String bucketId, Bytes key) {
        return new BlobOwner(bucketId, key, length, pieceBytes);
    }

    static List<String> ids(List<BlobRef> blobs) {
        return blobs.stream().map(BlobRef::id).toList();
    }

    /** Returns the number of pieces (stripes) in which the blob is stored. */
    public long pieces() {
        return (length + pieceBytes - 1) / pieceBytes;
    }
}
