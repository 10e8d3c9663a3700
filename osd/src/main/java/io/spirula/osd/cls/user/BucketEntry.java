package io.spirula.osd.cls.user;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.time.Instant;

/**
 * An entry in an RGW user's list of buckets.
 *
 * @param counted whether the user's statistics include the bucket. Ceph: cls_user_bucket_entry, user_stats_sync.
 */
record BucketEntry(UserBucket bucket, UserStats stats, Instant created, boolean counted) {
    static final Codec<BucketEntry> CODEC = Codec.struct(9, 5, BucketEntry::encode, BucketEntry::decode);

    private void encode(Encoder out) {
        out.bytes(Bytes.EMPTY) // the bucket's name in the first version
                .u64(stats.bytes())
                .u32(created.getEpochSecond())
                .u64(stats.objects())
                .put(UserBucket.CODEC, bucket)
                .u64(stats.roundedBytes())
                .bool(counted)
                .time(created);
    }

    private static BucketEntry decode(Decoder in, int version) {
        in.bytes();
        long bytes = in.u64();
        Instant created = Instant.ofEpochSecond(in.u32());
        long objects = in.u64();
        UserBucket bucket = in.get(UserBucket.CODEC);
        long rounded = in.u64();
        boolean counted = version >= 6 && in.bool();
        created = version >= 7 ? in.time() : created;
        return new BucketEntry(bucket, new UserStats(objects, bytes, rounded), created, counted);
    }
}
