package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.ObjectId;
import org.jspecify.annotations.Nullable;

/**
 * Asks a peer to push an object that the sender is missing. Ceph: PullOp. The last two fields are Spirula's, and are
 * encoded only if they are set. They let the peer send only the differences from a base, an object version that the
 * sender already has.
 *
 * @param missing in the first request for an object: the entries of the sender's missing set, from which the peer may
 *     choose a {@link IncrementalPushBase}; empty to request the whole object
 * @param base in later requests: the base that the peer chose for the first chunk, or null if it chose none
 */
public record PullOp(
        ObjectId object,
        RecoveryInfo recoveryInfo,
        RecoveryProgress progress,
        PgMissing missing,
        @Nullable IncrementalPushBase base) {
    public static final Codec<PullOp> CODEC = Codec.struct(1, 1, PullOp::encode, PullOp::decode);

    private void encode(Encoder out) {
        out.put(ObjectId.CODEC, object).put(RecoveryInfo.CODEC, recoveryInfo).put(RecoveryProgress.CODEC, progress);
        if (!missing.equals(PgMissing.EMPTY) || base != null) {
            out.put(PgMissing.CODEC, missing);
        }
        if (base != null) {
            out.put(IncrementalPushBase.CODEC, base);
        }
    }

    private static PullOp decode(Decoder in) {
        return new PullOp(
                in.get(ObjectId.CODEC),
                in.get(RecoveryInfo.CODEC),
                in.get(RecoveryProgress.CODEC),
                in.hasRemaining() ? in.get(PgMissing.CODEC) : PgMissing.EMPTY,
                in.hasRemaining() ? in.get(IncrementalPushBase.CODEC) : null);
    }
}
