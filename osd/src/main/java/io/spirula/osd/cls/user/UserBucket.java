package io.spirula.osd.cls.user;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;

/**
 * Identifies an RGW bucket in a user's list of buckets.
 *
 * @param placement the name of the placement rule, or empty for a bucket with explicit pools. Ceph: cls_user_bucket.
 */
record UserBucket(Bytes name, Bytes marker, Bytes id, Bytes placement, ExplicitPlacement pools) {
    static final Codec<UserBucket> CODEC = Codec.of(UserBucket::encode, UserBucket::decode);

    record ExplicitPlacement(Bytes data, Bytes index, Bytes extra) {
        static final ExplicitPlacement NONE = new ExplicitPlacement(Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY);
    }

    UserBucket withId(Bytes changed) {
        return new UserBucket(name, marker, changed, placement, pools);
    }

    /** Encodes the bucket. A bucket with explicit pools uses the legacy encoding, which old gateways can decode. */
    private void encode(Encoder out) {
        if (placement.isEmpty()) {
            out.struct(
                    7,
                    3,
                    o -> o.bytes(name)
                            .bytes(pools.data)
                            .bytes(marker)
                            .bytes(id)
                            .bytes(pools.index)
                            .bytes(pools.extra));
        } else {
            out.struct(9, 8, o -> o.bytes(name).bytes(marker).bytes(id).bytes(placement));
        }
    }

    private static UserBucket decode(Decoder in) {
        return in.struct(8, (body, version) -> version < 8 ? decodeOld(body, version) : decodeNew(body, version));
    }

    private static UserBucket decodeOld(Decoder in, int version) {
        Bytes name = in.name();
        Bytes data = in.name();
        Bytes marker = in.name();
        Bytes id = version <= 3 ? Bytes.of(Long.toUnsignedString(in.u64())) : in.name();
        Bytes index = version >= 5 ? in.name() : data;
        Bytes extra = version >= 7 ? in.name() : Bytes.EMPTY;
        return new UserBucket(name, marker, id, Bytes.EMPTY, new ExplicitPlacement(data, index, extra));
    }

    private static UserBucket decodeNew(Decoder in, int version) {
        Bytes name = in.name();
        Bytes marker = in.name();
        Bytes id = in.name();
        Bytes placement = in.name();
        ExplicitPlacement pools = version == 8 && placement.isEmpty()
                ? new ExplicitPlacement(in.name(), in.name(), in.name())
                : ExplicitPlacement.NONE;
        return new UserBucket(name, marker, id, placement, pools);
    }
}
