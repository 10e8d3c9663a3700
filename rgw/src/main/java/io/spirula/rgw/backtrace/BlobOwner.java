package io.spirula.rgw.backtrace;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.rgw.store.GatewayStore;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The part of a backtrace that every blob has, and that is written with each of its pieces.
 *
 * @param key the key of the object
 * @param maxLength an upper bound of the blob's length in bytes
 * @param pieceBytes the size of each piece except the last
 */
public record BlobOwner(String bucketId, Bytes key, long maxLength, int pieceBytes) {
    static final Codec<BlobOwner> CODEC = Codec.struct(
            1,
            1,
            (owner, out) -> out.string(owner.bucketId)
                    .bytes(owner.key)
                    .u64(owner.maxLength)
                    .u32(owner.pieceBytes),
            (in, version) -> new BlobOwner(in.string(), in.bytes(), in.u64(), in.i32()));

    private static final int PREFIX_LENGTH = 8;

    /**
     * Returns the start of the ids of a bucket's blobs. A search for them thus reads the attributes of hardly any other
     * blob.
     */
    public static String idPrefix(String bucketId) {
        return bucketId.substring(0, Math.min(PREFIX_LENGTH, bucketId.length())) + "_";
    }

    public static String idPrefixOfBlob(String blobId) {
        return blobId.substring(0, blobId.indexOf('_') + 1);
    }

    /** Writes one piece of a blob that has this owner, with further attributes. */
    public CompletableFuture<Void> write(
            GatewayStore store, BlobAddress blob, long index, Bytes data, Map<String, Bytes> more) {
        Map<String, Bytes> attributes = new TreeMap<>(more);
        attributes.put(Backtrace.OWNER, CODEC.toBytes(this));
        return store.writePiece(blob.place(), blob.id(), index, data, attributes);
    }
}
