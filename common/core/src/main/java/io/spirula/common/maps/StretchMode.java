package io.spirula.common.maps;

import io.spirula.common.encoding.Codec;

/** The state of a stretch cluster, which spans two sites. Ceph: the members of OSDMap with the same names. */
public record StretchMode(boolean enabled, int bucketCount, int degraded, int recovering, int bucket) {
    public static final StretchMode OFF = new StretchMode(false, 0, 0, 0, 0);
    /**
     * The encoding of the stretch mode in a full OSD map, which begins with {@code enabled}. In an incremental, that
     * field is the last.
     */
    static final Codec<StretchMode> IN_FULL_MAP = Codec.of(
            (s, out) -> out.bool(s.enabled)
                    .u32(s.bucketCount)
                    .u32(s.degraded)
                    .u32(s.recovering)
                    .u32(s.bucket),
            in -> new StretchMode(in.bool(), in.i32(), in.i32(), in.i32(), in.i32()));

    static final Codec<StretchMode> IN_INCREMENTAL = Codec.of(
            (s, out) -> out.u32(s.bucketCount)
                    .u32(s.degraded)
                    .u32(s.recovering)
                    .u32(s.bucket)
                    .bool(s.enabled),
            in -> {
                int count = in.i32();
                int degraded = in.i32();
                int recovering = in.i32();
                int bucket = in.i32();
                return new StretchMode(in.bool(), count, degraded, recovering, bucket);
            });
}
