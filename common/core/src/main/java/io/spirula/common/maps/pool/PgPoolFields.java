package io.spirula.common.maps.pool;

import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.types.IntervalSet;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.NavigableSet;

/** The fields of a pool and their accessors. Ceph: the members of pg_pool_t. */
abstract sealed class PgPoolFields implements Cloneable permits PgPool {
    static final int REPLICATED_TYPE = 1;

    int type = REPLICATED_TYPE;
    int size = 0;
    int minSize = 0;
    int crushRule = 0;
    int objectHash = ObjectHash.RJENKINS;
    int pgNum = 0;
    int pgpNum = 0;
    int pgNumTarget = 0;
    int pgpNumTarget = 0;
    int pgNumPending = 0;
    PgMergeMeta lastPgMergeMeta = PgMergeMeta.NONE;
    int autoscaleMode = 0;
    /** The epoch of this pool's last change. */
    int lastChange = 0;

    int lastForceOpResend = 0;
    int lastForceOpResendPrenautilus = 0;
    int lastForceOpResendPreluminous = 0;
    long snapSeq = 0;
    int snapEpoch = 0;
    NavigableMap<Long, PoolSnap> snaps = SortedCollections.none();
    IntervalSet removedSnaps = IntervalSet.EMPTY;
    long auid = 0;
    long flags = 0;
    long quotaMaxBytes = 0;
    long quotaMaxObjects = 0;
    NavigableSet<Long> tiers = SortedCollections.noneOf();
    long tierOf = -1;
    int cacheMode = 0;
    long readTier = -1;
    long writeTier = -1;
    NavigableMap<String, String> properties = SortedCollections.none();
    HitSetParams hitSetParams = HitSetParams.NONE;
    /** The time in seconds that one hit set covers. */
    int hitSetPeriod = 0;

    int hitSetCount = 0;
    boolean useGmtHitset = true;
    int hitSetGradeDecayRate = 0;
    int hitSetSearchLastN = 0;
    int minReadRecencyForPromote = 0;
    int minWriteRecencyForPromote = 0;
    int stripeWidth = 0;
    long targetMaxBytes = 0;
    long targetMaxObjects = 0;
    int cacheTargetDirtyRatioMicro = 400000;
    int cacheTargetDirtyHighRatioMicro = 600000;
    int cacheTargetFullRatioMicro = 800000;
    /** The minimum age in seconds at which a cache pool flushes a modified object. */
    int cacheMinFlushAge = 0;
    /** The minimum age in seconds at which a cache pool evicts an object. */
    int cacheMinEvictAge = 0;

    String erasureCodeProfile = "";
    long expectedNumObjects = 0;
    boolean fastRead = false;
    PoolOptions options = PoolOptions.NONE;
    NavigableMap<String, NavigableMap<String, String>> applications = SortedCollections.none();
    Instant createTime = Instant.EPOCH;
    /** The number of CRUSH buckets that the acting set of a stretch pool must span, or 0 for other pools. */
    int peeringCrushBucketCount = 0;

    int peeringCrushBucketTarget = 0;
    int peeringCrushBucketBarrier = 0;
    int peeringCrushMandatoryMember = 0x7fffffff;
    /** The shards that cannot be primaries, in a pool with {@link PoolFlag#EC_OPTIMIZATIONS}. */
    NavigableSet<Integer> nonprimaryShards = SortedCollections.noneOf();
    /** The version of the encoding that this pool was decoded from, or 0. */
    int decodedVersion = 0;
    /** Whether the encoded pool used fields of a newer release, which the decoder skipped. */
    boolean hasUnknownFields = false;

    /** Returns a shallow copy. Code in this package may modify the copy until it is published. */
    PgPool copy() {
        try {
            return (PgPool) clone();
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the pool's type: {@link PgPool#REPLICATED} or {@link PgPool#ERASURE}. */
    public final int type() {
        return type;
    }

    /** Returns the number of an object's replicas or chunks. */
    public final int size() {
        return size;
    }

    /** Returns the minimum number of OSDs with which a placement group serves clients. */
    public final int minSize() {
        return minSize;
    }

    /** Returns the number of the pool's rule in the CRUSH map. */
    public final int crushRule() {
        return crushRule;
    }

    public final int pgNum() {
        return pgNum;
    }

    /** Returns pgp_num: the number of PGs that CRUSH places independently of each other. */
    public final int pgpNum() {
        return pgpNum;
    }

    public final int pgNumTarget() {
        return pgNumTarget;
    }

    public final int pgpNumTarget() {
        return pgpNumTarget;
    }

    public final int pgNumPending() {
        return pgNumPending;
    }

    public final PgMergeMeta lastPgMergeMeta() {
        return lastPgMergeMeta;
    }

    /** Returns the mode of the autoscaler, an index into {@link PgPool#AUTOSCALE_MODES}. */
    public final int autoscaleMode() {
        return autoscaleMode;
    }

    /** Returns the epoch of the last change that requires clients to resend their operations. */
    public final int lastForceOpResend() {
        return lastForceOpResend;
    }

    public final int lastForceOpResendPrenautilus() {
        return lastForceOpResendPrenautilus;
    }

    public final int lastForceOpResendPreluminous() {
        return lastForceOpResendPreluminous;
    }

    public final long snapSeq() {
        return snapSeq;
    }

    /** Returns the snapshots of the whole pool by their ids. */
    public final NavigableMap<Long, PoolSnap> snaps() {
        return snaps;
    }

    /** Returns the flags: bits of {@link PoolFlag}. */
    public final long flags() {
        return flags;
    }

    /** Returns the quota in bytes, or 0 if there is none. */
    public final long quotaMaxBytes() {
        return quotaMaxBytes;
    }

    /** Returns the quota in objects, or 0 if there is none. */
    public final long quotaMaxObjects() {
        return quotaMaxObjects;
    }

    public final NavigableSet<Long> tiers() {
        return tiers;
    }

    public final long tierOf() {
        return tierOf;
    }

    /** Returns the mode of a cache pool, an index into {@link PgPool#CACHE_MODES}. */
    public final int cacheMode() {
        return cacheMode;
    }

    public final long readTier() {
        return readTier;
    }

    public final long writeTier() {
        return writeTier;
    }

    public final HitSetParams hitSetParams() {
        return hitSetParams;
    }

    public final boolean useGmtHitset() {
        return useGmtHitset;
    }

    /** Returns the number of data bytes in one stripe of an erasure-coded pool, or 0 for a replicated pool. */
    public final int stripeWidth() {
        return stripeWidth;
    }

    public final String erasureCodeProfile() {
        return erasureCodeProfile;
    }

    public final boolean fastRead() {
        return fastRead;
    }

    public final PoolOptions options() {
        return options;
    }

    /** Returns the applications that use the pool, each with its metadata. Ceph: application_metadata. */
    public final NavigableMap<String, NavigableMap<String, String>> applications() {
        return applications;
    }
}
