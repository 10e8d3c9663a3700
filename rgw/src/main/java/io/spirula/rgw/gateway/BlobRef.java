package io.spirula.rgw.gateway;

import io.spirula.common.encoding.Codec;

/** A blob in a place of the store, its length in bytes, and the size of all its pieces but the last one. */
public record BlobRef(String place, String id, long length, int pieceBytes) {
    static final Codec<BlobRef> CODEC = Codec.of(
            (blob, out) ->
                    out.string(blob.place).string(blob.id).u64(blob.length).u32(blob.pieceBytes),
            in -> new BlobRef(in.string(), in.string(), in.u64(), in.i32()));

    /** Returns the number of pieces that the blob has. */
    public long pieces() {
        return (length + pieceBytes - 1) / pieceBytes;
    }
}
