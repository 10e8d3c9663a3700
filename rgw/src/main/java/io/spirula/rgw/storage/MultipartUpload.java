package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.time.Instant;
import java.util.Map;

/**
 * A multipart upload in progress, with the metadata that the completed object will have.
 *
 * @param id 32 hexadecimal digits
 * @param initiator the id of the user who started the upload
 */
public record MultipartUpload(
        String id,
        String initiator,
        Instant started,
        String owner,
        String storageClass,
        Bytes acl,
        Map<String, String> headers,
        Map<String, String> attributes) {
    public static final Codec<MultipartUpload> CODEC =
            Codec.struct(1, 1, MultipartUpload::encode, MultipartUpload::decode);

    private void encode(Encoder out) {
        out.string(id).string(initiator).time(started);
        out.string(owner).string(storageClass).bytes(acl);
        out.map(headers, (k, x) -> x.string(k), (v, x) -> x.string(v));
        out.map(attributes, (k, x) -> x.string(k), (v, x) -> x.string(v));
    }

    private static MultipartUpload decode(Decoder in) {
        return new MultipartUpload(
                in.string(),
                in.string(),
                in.time(),
                in.string(),
                in.string(),
                in.bytes(),
                in.map(Decoder::string, Decoder::string),
                in.map(Decoder::string, Decoder::string));
    }
}
