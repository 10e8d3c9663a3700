package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.backtrace.BlobOwner;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A reference to a blob, or to a range of a shared one. A blob is an immutable run of object data outside the bucket
 * index, like RGW's tail objects, and is stored in pieces (stripes).
 *
 * @param place the placement target that holds the blob
 * @param length the length of the range in bytes
 * @param pieceBytes the size of each piece except the last
 * @param offset the start of the range in the blob
 * @param share null if the blob was written for the key that has this reference
 */
public record BlobRef(
        String place,
        String id,
        long length,
        int pieceBytes,
        long offset,
        @Nullable Share share) {
    public static final Codec<BlobRef> CODEC = Codec.of(BlobRef::encode, BlobRef::decode);

    /**
     * A copy's hold on a blob: see {@link SharedData}.
     *
     * @param anchor the id of the first blob of the version for which the blob was written
     * @param reference the name under which the anchor lists the copy
     * @param firstPiece the number of the blob's first piece, counted over the blobs of that version
     * @param blobLength the length of the whole blob in bytes
     */
    public record Share(String anchor, String reference, long firstPiece, long blobLength) {
        Share heldBy(String other) {
            return new Share(anchor, other, firstPiece, blobLength);
        }
    }

    public BlobRef(String place, String id, long length, int pieceBytes) {
        this(place, id, length, pieceBytes, 0, null);
    }

    /** Returns a reference without data, which stands for a slot of a pack in garbage and doubts. */
    public static BlobRef of(PackSlot slot) {
        return new BlobRef(slot.pack().place(), slot.address().id(), 0, BlobStore.PIECE_BYTES);
    }

    public BlobAddress address() {
        return new BlobAddress(place, id);
    }

    /** Returns the name by which a key holds the data: the blob's id, or the name of a copy's reference. */
    public String hold() {
        return share == null ? id : share.reference;
    }

    /** Returns the blob's backtrace, given the object that the blob is written for. */
    public BlobOwner owner(String bucketId, Bytes key) {
        return new BlobOwner(bucketId, key, length, pieceBytes);
    }

    static List<String> ids(List<BlobRef> blobs) {
        return blobs.stream().map(BlobRef::id).toList();
    }

    /** Returns the number of the range's first piece. */
    public long firstPiece() {
        return offset / pieceBytes;
    }

    /** Returns the number of the blob's pieces up to the end of the range. */
    public long pieces() {
        return Math.ceilDiv(offset + length, pieceBytes);
    }

    /** Returns the size of one of the blob's pieces in bytes. */
    public int lengthOfPiece(long index) {
        return (int) Math.min(pieceBytes, (share == null ? length : share.blobLength) - index * pieceBytes);
    }

    BlobRef with(@Nullable Share other) {
        return new BlobRef(place, id, length, pieceBytes, offset, other);
    }

    /** Returns a blob of its own that could hold the concatenation of some ranges. */
    static BlobRef joined(String place, String id, List<BlobRef> ranges) {
        return new BlobRef(place, id, lengthOf(ranges), ranges.getFirst().pieceBytes);
    }

    public static long lengthOf(List<BlobRef> ranges) {
        return ranges.stream().mapToLong(BlobRef::length).sum();
    }

    /** Returns up to {@code length} bytes of the concatenation of some ranges, without empty ones. */
    public static List<BlobRef> slice(List<BlobRef> ranges, long from, long length) {
        List<BlobRef> slices = new ArrayList<>();
        long start = 0;
        for (BlobRef range : ranges) {
            long first = Math.max(0, from - start);
            long end = Math.min(range.length, from + length - start);
            if (first < end) {
                slices.add(new BlobRef(
                        range.place, range.id, end - first, range.pieceBytes, range.offset + first, range.share));
            }
            start += range.length;
        }
        return slices;
    }

    /** Reads some ranges as they are stored. Fails with {@link StoreException.Damaged} if a piece is too short. */
    public static CompletableFuture<Bytes> read(GatewayStore store, List<BlobRef> ranges) {
        List<BlobRef> reads = ranges.stream()
                .flatMap(range -> LongStream.range(range.firstPiece(), range.pieces())
                        .mapToObj(piece -> slice(
                                        List.of(range), piece * range.pieceBytes - range.offset, range.pieceBytes)
                                .getFirst()))
                .toList();
        return AsyncLoop.map(
                        reads,
                        read -> store.blobs(read.place)
                                .read(read.id, read.firstPiece(), (int) (read.offset % read.pieceBytes), (int)
                                        read.length)
                                .thenApply(data -> {
                                    if (data.size() != read.length) {
                                        throw new StoreException.Damaged(
                                                "piece " + read.firstPiece() + " of blob " + read.id + " is too short");
                                    }
                                    return reads.size() == 1 ? data : PooledBuffer.keep(data);
                                }))
                .thenApply(all -> all.size() == 1 ? all.getFirst() : Bytes.concat(all));
    }

    /** A negative size of pieces announces the fields of a share. */
    private void encode(Encoder out) {
        out.string(place).string(id).u64(length).u32(share == null ? pieceBytes : -pieceBytes);
        if (share != null) {
            out.u64(offset)
                    .string(share.anchor)
                    .string(share.reference)
                    .u64(share.firstPiece)
                    .u64(share.blobLength);
        }
    }

    private static BlobRef decode(Decoder in) {
        BlobRef plain = new BlobRef(in.string(), in.string(), in.u64(), in.i32());
        return plain.pieceBytes >= 0
                ? plain
                : new BlobRef(
                        plain.place,
                        plain.id,
                        plain.length,
                        -plain.pieceBytes,
                        in.u64(),
                        new Share(in.string(), in.string(), in.u64(), in.u64()));
    }
}
