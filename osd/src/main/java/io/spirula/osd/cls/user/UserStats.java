package io.spirula.osd.cls.user;

import io.spirula.common.encoding.Codec;

/**
 * The size of a bucket, or of all buckets of a user.
 *
 * @param roundedBytes the sum of the objects' sizes, each rounded up to whole blocks. Ceph: cls_user_stats.
 */
record UserStats(long objects, long bytes, long roundedBytes) {
    static final UserStats NONE = new UserStats(0, 0, 0);

    static final Codec<UserStats> CODEC = Codec.struct(
            1,
            1,
            (s, out) -> out.u64(s.objects).u64(s.bytes).u64(s.roundedBytes),
            in -> new UserStats(in.u64(), in.u64(), in.u64()));

    UserStats plus(UserStats other) {
        return new UserStats(objects + other.objects, bytes + other.bytes, roundedBytes + other.roundedBytes);
    }

    UserStats minus(UserStats other) {
        return new UserStats(objects - other.objects, bytes - other.bytes, roundedBytes - other.roundedBytes);
    }
}
