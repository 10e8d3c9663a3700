package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A part of a multipart upload, or of the object that was made of it.
 *
 * @param etag the MD5 of the part in hexadecimal digits
 * @param size the number of bytes before the encryption
 * @param salt makes the key of an encrypted part differ from those of other parts
 * @param checksums the part's checksums in base64 by the name of their algorithm
 */
public record UploadedPart(
        int number,
        BlobRef blob,
        long size,
        String salt,
        String etag,
        Instant modified,
        Map<String, String> checksums) {
    public static final Codec<UploadedPart> CODEC = Codec.struct(1, 1, UploadedPart::encode, UploadedPart::decode);

    /** Returns the stored form of an object's parts. */
    public static Bytes toBytes(List<UploadedPart> parts) {
        return new Encoder().list(parts, (part, out) -> out.put(CODEC, part)).toBytes();
    }

    /** Returns the parts that {@link #toBytes} has stored. */
    public static List<UploadedPart> all(Bytes stored) {
        return new Decoder(stored).list(in -> in.get(CODEC));
    }

    /** Returns this part with its data in another blob. */
    public UploadedPart moved(BlobRef other) {
        return new UploadedPart(number, other, size, salt, etag, modified, checksums);
    }

    /** Returns parts with their data in other blobs, which have the same order. */
    public static List<UploadedPart> moved(List<UploadedPart> parts, List<BlobRef> others) {
        return IntStream.range(0, parts.size())
                .mapToObj(i -> parts.get(i).moved(others.get(i)))
                .toList();
    }

    private void encode(Encoder out) {
        out.u32(number).put(BlobRef.CODEC, blob).u64(size);
        out.string(salt).string(etag).time(modified);
        out.map(checksums, (k, x) -> x.string(k), (v, x) -> x.string(v));
    }

    private static UploadedPart decode(Decoder in) {
        return new UploadedPart(
                in.i32(),
                in.get(BlobRef.CODEC),
                in.u64(),
                in.string(),
                in.string(),
                in.time(),
                in.map(Decoder::string, Decoder::string));
    }

    /** Returns the ETag of an object with these parts: the MD5 of their MD5s, and their number. */
    public static String objectEtag(List<UploadedPart> parts) {
        Bytes sums = Bytes.concat(
                parts.stream().map(part -> Bytes.ofHex(part.etag())).toList());
        return ChecksumAlgorithm.MD5.of(sums).hex() + "-" + parts.size();
    }
}
