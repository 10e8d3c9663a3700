package io.spirula.common.msgr;

import io.spirula.crush.CrushFeatures;

/** The feature bits that peers exchange. Source: include/ceph_features.h of pacific. */
public final class Features {
    /** All features of Ceph's release pacific. */
    public static final long PACIFIC = 0x3f01cfb9fffdffffL;

    /** The feature bits that Spirula supports: those of pacific, and CRUSH MSR rules of newer releases. */
    static final long OFFERED = PACIFIC | CrushFeatures.MSR;

    /**
     * The feature bits that Spirula announces on outgoing connections. With SERVER_TENTACLE, Ceph 20 sends the pools'
     * non-primary shards and takes the shard of a request as it is. Without the bit, its OSDs renumber the shards of
     * requests but not those of backoffs. The bit of SERVER_REEF, which brings pg_upmap_primary, is among pacific's
     * with an older meaning.
     */
    static final long ANNOUNCED = OFFERED | 1L << 50;

    /** The feature bit for typed addresses and address vectors, which msgr2 requires. */
    public static final long MSG_ADDR2 = 1L << 59;

    /**
     * The feature of clients that honor an OSD's backoff messages. Releases since jewel reuse an older bit, so the
     * feature has two bits.
     */
    public static final long RADOS_BACKOFF = 1L << 21 | 1L << 57;

    private Features() {}
}
