package io.spirula.rgw.gateway;

import io.spirula.common.encoding.Codec;

/**
 * A reference to a blob of object data: its placement target, its id, its length in bytes, and the size of each piece
 * but the last.
 */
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
