package io.spirula.common.message.quorum;

import io.spirula.common.encoding.Codec;

/** The feature bits that monitors exchange with each other. Ceph: mon_feature_t. */
public record MonFeatures(long bits) {
    public static final MonFeatures NONE = new MonFeatures(0);
    /** A Spirula-specific feature bit. A monitor sets it in elections if it supports the CephFS messages. */
    public static final long FILE_SYSTEMS = 1L << 48;

    public static final Codec<MonFeatures> CODEC =
            Codec.struct(1, 1, (f, out) -> out.u64(f.bits), in -> new MonFeatures(in.u64()));
}
