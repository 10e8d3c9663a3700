package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.ObjectId;
import org.jspecify.annotations.Nullable;

/**
 * Asks a peer to push an object that the sender is missing. Ceph: PullOp, which lacks the last two fields. They are
 * encoded only if they are set.
 *
 * @param missing for the first chunk: the items of the sender's missing set from which the source may choose a
 *     {@link RecoveryBase}; empty to request the whole object
 * @param base for a later chunk: the base of the first chunk, or null if it had none
 */
public record PullOp(
        ObjectId object,
        RecoveryInfo recoveryInfo,
        RecoveryProgress progress,
        PgMissing missing,
        @Nullable RecoveryBase base) {
    public static final Codec<PullOp> CODEC = Codec.struct(1, 1, PullOp::encode, PullOp::decode);

    private void encode(Encoder out) {
        out.put(ObjectId.CODEC, object).put(RecoveryInfo.CODEC, recoveryInfo).put(RecoveryProgress.CODEC, progress);
        if (!missing.equals(PgMissing.EMPTY) || base != null) {
            out.put(PgMissing.CODEC, missing);
        }
        if (base != null) {
            out.put(RecoveryBase.CODEC, base);
        }
    }

    private static PullOp decode(Decoder in) {
        return new PullOp(
                in.get(ObjectId.CODEC),
                in.get(RecoveryInfo.CODEC),
                in.get(RecoveryProgress.CODEC),
                in.hasRemaining() ? in.get(PgMissing.CODEC) : PgMissing.EMPTY,
                in.hasRemaining() ? in.get(RecoveryBase.CODEC) : null);
    }
}
