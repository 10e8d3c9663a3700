package io.spirula.common.maps.pool;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.types.IntervalSet;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Encodes a pool in pacific's format: version 29, or 30 for a stretch pool. A pool that was decoded from the format of
 * a newer release keeps that format. Source: pg_pool_t::encode (osd/osd_types.cc).
 */
final class PgPoolCodec {
    private static final int VERSION = 29;
    private static final int STRETCH_VERSION = 30;
    private static final int OPTIONAL_STRETCH_VERSION = 31;
    private static final int NONPRIMARY_SHARDS_VERSION = 32;
    /** A set of shards is encoded as this many words of 64 bits. Ceph: shard_id_set. */
    private static final int SHARD_WORDS = 2;

    private PgPoolCodec() {}

    static void encode(PgPool p, Encoder out) {
        int version = p.decodedVersion > STRETCH_VERSION
                ? Math.min(p.decodedVersion, NONPRIMARY_SHARDS_VERSION)
                : p.isStretchPool() ? STRETCH_VERSION : VERSION;
        out.struct(version, 5, o -> {
            body(p, o);
            tail(p, o, version);
        });
    }

    private static void body(PgPool p, Encoder o) {
        o.u8(p.type).u8(p.size).u8(p.crushRule).u8(p.objectHash);
        o.u32(p.pgNum).u32(p.pgpNum);
        o.u32(0).u32(0); // The fields formerly described localized placement groups.
        o.u32(p.lastChange);
        o.u64(p.snapSeq).u32(p.snapEpoch);
        o.map(p.snaps, (k, e) -> e.u64(k), (v, e) -> e.put(PoolSnap.CODEC, v));
        o.put(IntervalSet.CODEC, p.removedSnaps);
        o.u64(p.auid).u64(p.flags);
        o.u32(0); // The field formerly contained the crash replay interval.
        o.u8(p.minSize);
        o.u64(p.quotaMaxBytes).u64(p.quotaMaxObjects);
        o.list(p.tiers, (t, e) -> e.u64(t));
        o.u64(p.tierOf).u8(p.cacheMode).u64(p.readTier).u64(p.writeTier);
        o.put(SortedCollections.TEXTS, p.properties);
        o.put(HitSetParams.CODEC, p.hitSetParams).u32(p.hitSetPeriod).u32(p.hitSetCount);
        o.u32(p.stripeWidth);
        o.u64(p.targetMaxBytes).u64(p.targetMaxObjects);
        o.u32(p.cacheTargetDirtyRatioMicro).u32(p.cacheTargetFullRatioMicro);
        o.u32(p.cacheMinFlushAge).u32(p.cacheMinEvictAge);
        o.string(p.erasureCodeProfile);
        o.u32(p.lastForceOpResendPreluminous);
        o.u32(p.minReadRecencyForPromote);
        o.u64(p.expectedNumObjects);
        o.u32(p.cacheTargetDirtyHighRatioMicro);
        o.u32(p.minWriteRecencyForPromote);
        o.bool(p.useGmtHitset).bool(p.fastRead);
        o.u32(p.hitSetGradeDecayRate).u32(p.hitSetSearchLastN);
        o.put(PoolOptions.CODEC, p.options);
        o.u32(p.lastForceOpResendPrenautilus);
        o.map(p.applications, (k, e) -> e.string(k), (v, e) -> e.put(SortedCollections.TEXTS, v));
        o.time(p.createTime);
        o.u32(p.pgNumTarget).u32(p.pgpNumTarget).u32(p.pgNumPending);
        o.u32(0).u32(0); // Nautilus 14.1 had two epochs here.
        o.u32(p.lastForceOpResend).u8(p.autoscaleMode);
        o.put(PgMergeMeta.CODEC, p.lastPgMergeMeta);
    }

    private static void tail(PgPool p, Encoder o, int version) {
        if (version >= OPTIONAL_STRETCH_VERSION) {
            o.bool(p.isStretchPool());
        }
        if (p.isStretchPool()) {
            o.u32(p.peeringCrushBucketCount).u32(p.peeringCrushBucketTarget);
            o.u32(p.peeringCrushBucketBarrier).u32(p.peeringCrushMandatoryMember);
        }
        if (version >= NONPRIMARY_SHARDS_VERSION) {
            encodeShards(p.nonprimaryShards, o);
        }
    }

    /** Encodes a set of shards as a bitmap of 64-bit words, each written as a varint. Ceph: denc_varint. */
    private static void encodeShards(Set<Integer> shards, Encoder o) {
        long[] words = new long[SHARD_WORDS];
        shards.forEach(shard -> words[shard / Long.SIZE] |= 1L << shard);
        for (long word : words) {
            o.varint(word);
        }
    }

    static PgPool decode(Decoder in) {
        return in.struct(NONPRIMARY_SHARDS_VERSION, PgPoolCodec::body);
    }

    private static PgPool body(Decoder d, int version) {
        if (version < VERSION) {
            throw new MalformedInput("a pool of version " + version + ", older than nautilus");
        }
        PgPool p = new PgPool();
        p.type = d.u8();
        p.size = d.u8();
        p.crushRule = d.u8();
        p.objectHash = d.u8();
        p.pgNum = d.i32();
        p.pgpNum = d.i32();
        d.skip(8);
        p.lastChange = d.i32();
        p.snapSeq = d.u64();
        p.snapEpoch = d.i32();
        p.snaps = SortedCollections.map(d, 30, Decoder::u64, e -> e.get(PoolSnap.CODEC));
        p.removedSnaps = d.get(IntervalSet.CODEC);
        p.auid = d.u64();
        p.flags = d.u64();
        d.skip(4);
        p.minSize = d.u8();
        p.quotaMaxBytes = d.u64();
        p.quotaMaxObjects = d.u64();
        p.tiers = SortedCollections.set(d, 8, Decoder::u64);
        p.tierOf = d.u64();
        p.cacheMode = d.u8();
        p.readTier = d.u64();
        p.writeTier = d.u64();
        p.properties = d.get(SortedCollections.TEXTS);
        p.hitSetParams = d.get(HitSetParams.CODEC);
        p.hitSetPeriod = d.i32();
        p.hitSetCount = d.i32();
        p.stripeWidth = d.i32();
        p.targetMaxBytes = d.u64();
        p.targetMaxObjects = d.u64();
        p.cacheTargetDirtyRatioMicro = d.i32();
        p.cacheTargetFullRatioMicro = d.i32();
        p.cacheMinFlushAge = d.i32();
        p.cacheMinEvictAge = d.i32();
        p.erasureCodeProfile = d.string();
        p.lastForceOpResendPreluminous = d.i32();
        p.minReadRecencyForPromote = d.i32();
        p.expectedNumObjects = d.u64();
        p.cacheTargetDirtyHighRatioMicro = d.i32();
        p.minWriteRecencyForPromote = d.i32();
        p.useGmtHitset = d.bool();
        p.fastRead = d.bool();
        p.hitSetGradeDecayRate = d.i32();
        p.hitSetSearchLastN = d.i32();
        p.options = d.get(PoolOptions.CODEC);
        p.lastForceOpResendPrenautilus = d.i32();
        p.applications = SortedCollections.map(d, 8, Decoder::string, e -> e.get(SortedCollections.TEXTS));
        p.createTime = d.time();
        p.pgNumTarget = d.i32();
        p.pgpNumTarget = d.i32();
        p.pgNumPending = d.i32();
        d.skip(8);
        p.lastForceOpResend = d.i32();
        p.autoscaleMode = d.u8();
        p.lastPgMergeMeta = d.get(PgMergeMeta.CODEC);
        tail(p, d, version);
        return checked(withSnapsMode(p));
    }

    private static void tail(PgPool p, Decoder d, int version) {
        p.decodedVersion = version;
        if (version == STRETCH_VERSION || version >= OPTIONAL_STRETCH_VERSION && d.bool()) {
            p.peeringCrushBucketCount = d.i32();
            p.peeringCrushBucketTarget = d.i32();
            p.peeringCrushBucketBarrier = d.i32();
            p.peeringCrushMandatoryMember = d.i32();
        }
        if (version >= NONPRIMARY_SHARDS_VERSION) {
            p.nonprimaryShards = decodeShards(d);
        }
        p.hasUnknownFields = d.skipUnknownFields();
    }

    private static NavigableSet<Integer> decodeShards(Decoder d) {
        long[] words = new long[SHARD_WORDS];
        Arrays.setAll(words, i -> d.varint());
        return Collections.unmodifiableNavigableSet(
                new TreeSet<>(BitSet.valueOf(words).stream().boxed().toList()));
    }

    /**
     * Sets the flag for pool snapshots or for self-managed snapshots, according to the snapshots that the pool has had.
     * Pools from old releases lack these flags.
     */
    private static PgPool withSnapsMode(PgPool p) {
        if (!p.snaps.isEmpty()) {
            p.flags |= PoolFlag.POOL_SNAPS.mask();
        } else if (!p.removedSnaps.isEmpty()) {
            p.flags |= PoolFlag.SELFMANAGED_SNAPS.mask();
        }
        return p;
    }

    /**
     * Validates a decoded pool and returns it.
     *
     * @throws MalformedInput if pg_num or pgp_num is not positive
     */
    private static PgPool checked(PgPool p) {
        if (p.pgNum <= 0 || p.pgpNum <= 0) {
            throw new MalformedInput("a pool of " + p.pgNum + " placement groups, " + p.pgpNum + " for placement");
        }
        return p;
    }
}
