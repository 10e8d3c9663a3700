package io.spirula.common.message.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.ObjectId;

/**
 * Acknowledges that a pushed object has been written. Ceph: PushReplyOp.
 *
 * @param lacksBase whether the push was not written, because the receiver does not have the older version of the object
 *     that a partial push builds on. Ceph lacks this field, and it is encoded only if it is set.
 */
public record PushReplyOp(ObjectId object, boolean lacksBase) {
    public static final Codec<PushReplyOp> CODEC = Codec.struct(
            1, 1, PushReplyOp::encode, in -> new PushReplyOp(in.get(ObjectId.CODEC), in.hasRemaining() && in.bool()));

    private void encode(Encoder out) {
        out.put(ObjectId.CODEC, object);
        if (lacksBase) {
            out.bool(true);
        }
    }
}
