package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.store.BlobStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A part of a multipart upload, or of the object that was made of it.
 *
 * @param blobs one blob of its own, or the ranges that it shares with the source of a copy
 * @param etag the MD5 of the part in hexadecimal digits
 * @param size the number of bytes before the encryption
 * @param salt makes the key of an encrypted part differ from those of other parts
 * @param checksums the part's checksums in base64 by the name of their algorithm
 */
public record UploadedPart(
        int number,
        List<BlobRef> blobs,
        long size,
        String salt,
        String etag,
        Instant modified,
        Map<String, String> checksums) {
    /** A part with one blob has version 1, because changes compare the stored bytes of parts with their encodings. */
    public static final Codec<UploadedPart> CODEC = Codec.of(
            (part, out) -> out.struct(part.blobs.size() == 1 ? 1 : 2, 1, part::encode),
            in -> in.struct(2, UploadedPart::decode));

    public static List<BlobRef> blobsOf(List<UploadedPart> parts) {
        return parts.stream().flatMap(part -> part.blobs.stream()).toList();
    }

    /** Returns the stored form of an object's parts. */
    public static Bytes toBytes(List<UploadedPart> parts) {
        return new Encoder().list(parts, (part, out) -> out.put(CODEC, part)).toBytes();
    }

    /** Returns the parts that {@link #toBytes} has stored. */
    public static List<UploadedPart> all(Bytes stored) {
        return new Decoder(stored).list(in -> in.get(CODEC));
    }

    /** Returns this part with its data in other blobs. */
    public UploadedPart moved(List<BlobRef> others) {
        return new UploadedPart(number, others, size, salt, etag, modified, checksums);
    }

    /** Returns parts with their data in other blobs, whose concatenation has the same bytes. */
    public static List<UploadedPart> moved(List<UploadedPart> parts, List<BlobRef> others) {
        List<UploadedPart> moved = new ArrayList<>();
        int next = 0;
        long skip = 0;
        for (UploadedPart part : parts) {
            long length = BlobRef.lengthOf(part.blobs);
            int first = next;
            long end = skip + length;
            for (; next < others.size() && end > 0 && others.get(next).length() <= end; next++) {
                end -= others.get(next).length();
            }
            List<BlobRef> spanned = others.subList(first, Math.min(others.size(), next + 1));
            // An empty part names a blob that does not exist.
            moved.add(part.moved(
                    length == 0
                            ? List.of(new BlobRef(
                                    others.getFirst().place(),
                                    part.blobs.getFirst().id(),
                                    0,
                                    BlobStore.PIECE_BYTES))
                            : BlobRef.slice(spanned, skip, length)));
            skip = end;
        }
        return moved;
    }

    /** Returns this part as other zones get it, which receive it into one blob. */
    public UploadedPart unshared() {
        return moved(List.of(
                BlobRef.joined(blobs.getFirst().place(), blobs.getFirst().id(), blobs)));
    }

    private void encode(Encoder out) {
        out.u32(number).put(BlobRef.CODEC, blobs.getFirst()).u64(size);
        out.string(salt).string(etag).time(modified);
        out.map(checksums, (k, x) -> x.string(k), (v, x) -> x.string(v));
        if (blobs.size() > 1) {
            out.list(blobs.subList(1, blobs.size()), BlobRef.CODEC::encode);
        }
    }

    private static UploadedPart decode(Decoder in, int version) {
        UploadedPart part = new UploadedPart(
                in.i32(),
                List.of(in.get(BlobRef.CODEC)),
                in.u64(),
                in.string(),
                in.string(),
                in.time(),
                in.map(Decoder::string, Decoder::string));
        List<BlobRef> further = version < 2 ? List.of() : in.list(BlobRef.CODEC::decode);
        return further.isEmpty()
                ? part
                : part.moved(
                        Stream.concat(part.blobs.stream(), further.stream()).toList());
    }

    /** Returns the ETag of an object with these parts: the MD5 of their MD5s, and their number. */
    public static String objectEtag(List<UploadedPart> parts) {
        Bytes sums = Bytes.concat(
                parts.stream().map(part -> Bytes.ofHex(part.etag())).toList());
        return ChecksumAlgorithm.MD5.of(sums).hex() + "-" + parts.size();
    }
}
