package io.spirula.rgw.sync.replica;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.UploadedPart;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The state of a version in transit to another zone, with some of its data. The data travels as it is stored, so
 * encrypted objects stay encrypted.
 *
 * @param body the version's inline data or its list of parts; empty if there is none, or if the zone has no need of it
 * @param first the number of the first piece, counted over all blobs of the version
 */
public record VersionTransfer(ReplicatedVersionState item, Bytes body, long first, List<Bytes> pieces) {

    /** Identifies one piece (stripe) of an object's data, by its blob and its index within that blob. */
    record BlobPieceId(BlobRef blob, long index) {
        int length() {
            return (int) Math.min(blob.pieceBytes(), blob.length() - index * blob.pieceBytes());
        }

        /** Returns the pieces of blobs from the one with the number {@code first} on. */
        static Iterator<BlobPieceId> from(List<BlobRef> blobs, long first) {
            return blobs.stream()
                    .flatMap(blob ->
                            java.util.stream.LongStream.range(0, blob.pieces()).mapToObj(i -> new BlobPieceId(blob, i)))
                    .skip(first)
                    .iterator();
        }
    }

    /**
     * Returns the blobs that hold an object version's data. For a multipart object, {@code body} is its encoded list of
     * parts.
     */
    static List<BlobRef> blobs(ObjectVersion version, Bytes body) {
        return version.content().place() == ObjectVersion.DataLayout.PARTS
                ? UploadedPart.all(body).stream().map(UploadedPart::blob).toList()
                : Stream.ofNullable(version.content().blob()).toList();
    }
}
