package io.spirula.rgw.sync.replica;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.UploadedPart;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The state of a version in transit to another zone, with some of its data. The data travels as it is stored, so
 * encrypted objects stay encrypted.
 *
 * @param body the version's inline data or its list of parts; empty if there is none, or if the zone has no need of it
 * @param first the number of the first piece, counted over all blobs of the version
 */
public record VersionTransfer(ReplicatedVersionState item, Bytes body, long first, List<Bytes> pieces) {

    /**
     * Identifies one piece (stripe) of an object's data, by its blob, its index there, and its position in the object's
     * data.
     */
    record BlobPieceId(BlobRef blob, long index, long position) {
        int length() {
            return blob.lengthOfPiece(index);
        }

        /** Returns the pieces of blobs from the one with the number {@code first} on. */
        static Iterator<BlobPieceId> from(List<BlobRef> blobs, long first) {
            long[] starts = new long[blobs.size() + 1];
            Arrays.setAll(
                    starts, n -> n == 0 ? 0 : starts[n - 1] + blobs.get(n - 1).length());
            return IntStream.range(0, blobs.size())
                    .boxed()
                    .flatMap(n -> LongStream.range(0, blobs.get(n).pieces())
                            .mapToObj(i -> new BlobPieceId(
                                    blobs.get(n),
                                    i,
                                    starts[n] + i * blobs.get(n).pieceBytes())))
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
                ? UploadedPart.blobsOf(UploadedPart.all(body))
                : Stream.ofNullable(version.content().blob()).toList();
    }
}
