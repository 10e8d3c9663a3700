package io.spirula.common.msgr;

import io.spirula.crush.CrushFeatures;

/** The feature bits that peers exchange. Source: include/ceph_features.h of pacific. */
public final class Features {
    /** All features of Ceph's release pacific. */
    public static final long PACIFIC = 0x3f01cfb9fffdffffL;

    /** The feature bits that Spirula supports: those of pacific, and CRUSH MSR rules of newer releases. */
    static final long OFFERED = PACIFIC | CrushFeatures.MSR;

    /**
     * The feature bits that Spirula announces on outgoing connections: {@link #OFFERED} and SERVER_TENTACLE. With
     * SERVER_TENTACLE, Ceph 20 includes the pools' non-primary shards in its maps, and uses a request's shard number
     * unchanged. Without the bit, its OSDs would renumber the shards in requests but not in backoffs. SERVER_REEF,
     * which enables pg_upmap_primary, need not be added: it reuses a bit that pacific's features already contain.
     */
    static final long ANNOUNCED = OFFERED | 1L << 50;

    /** The feature bit for typed addresses and address vectors, which msgr2 requires. */
    public static final long MSG_ADDR2 = 1L << 59;

    /**
     * The feature of clients that honor an OSD's backoff messages. It consists of two bits: a reused one, and the bit
     * SERVER_JEWEL, which shows that the reused bit has its new meaning.
     */
    public static final long RADOS_BACKOFF = 1L << 21 | 1L << 57;

    private Features() {}
}
