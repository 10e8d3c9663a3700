package io.spirula.common.maps.fs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.message.CompatSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one file system, and the metadata servers that hold or follow its ranks. A standby daemon receives a
 * map that has no file system ({@code enabled} is false) and lists only that daemon. A daemon that has been in a map
 * and is missing from a later one has been replaced: it must stop writing and start again with a new global id. Ceph:
 * MDSMap.
 *
 * @param epoch the epoch of the {@link FsMap} in which this file system last changed
 * @param oldMaxMds the value of {@code maxMds} before the file system was marked down
 * @param standbyCountWanted the number of standby daemons below which health warns, or -1 if it was never set
 * @param requiredClientFeatures the bits of the {@link FsFeatures} that clients must have
 * @param dataPools the pools for files; the first is the default
 * @param lastFailureOsdEpoch the epoch of the OSD map that blocklists the last failed daemon; its successor must have
 *     that map before it reads the journal
 * @param in the ranks that exist
 * @param up the global ids of the daemons that hold ranks, by rank
 * @param daemons the daemons that hold or follow ranks, by global id
 */
public record MdsMap(
        int epoch,
        String name,
        int flags,
        Instant created,
        Instant modified,
        int sessionTimeoutSeconds,
        int sessionAutocloseSeconds,
        long maxFileSize,
        int maxMds,
        int oldMaxMds,
        int standbyCountWanted,
        int everAllowedFlags,
        int explicitlyAllowedFlags,
        boolean inlineData,
        boolean enabled,
        String balancer,
        long requiredClientFeatures,
        CompatSet compat,
        long metadataPool,
        List<Long> dataPools,
        int lastFailureOsdEpoch,
        NavigableSet<Integer> in,
        NavigableMap<Integer, Long> up,
        NavigableSet<Integer> failed,
        NavigableSet<Integer> damaged,
        NavigableSet<Integer> stopped,
        NavigableMap<Long, MdsInfo> daemons) {
    public static final int NOT_JOINABLE = 1;
    public static final int ALLOW_SNAPS = 1 << 1;
    public static final int ALLOW_MULTIMDS_SNAPS = 1 << 4;
    public static final int ALLOW_STANDBY_REPLAY = 1 << 5;
    public static final int REFUSE_CLIENT_SESSION = 1 << 6;

    /** The MDS map without a file system and without daemons. */
    public static final MdsMap EMPTY = new Builder().build();

    public static final Codec<MdsMap> CODEC = Codec.struct(5, 4, MdsMap::encode, MdsMap::decode);

    public MdsMap {
        dataPools = List.copyOf(dataPools);
        in = copy(in);
        up = SortedCollections.copy(up);
        failed = copy(failed);
        damaged = copy(damaged);
        stopped = copy(stopped);
        daemons = SortedCollections.copy(daemons);
    }

    private static NavigableSet<Integer> copy(Set<Integer> ranks) {
        return Collections.unmodifiableNavigableSet(new TreeSet<>(ranks));
    }

    public boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /** Returns the MDS that holds a rank, or null if the rank is not up. */
    public @Nullable MdsInfo holder(int rank) {
        Long gid = up.get(rank);
        return gid == null ? null : daemons.get(gid);
    }

    /** Returns the standby-replay MDS of a rank, or null if it has none. */
    public @Nullable MdsInfo follower(int rank) {
        return daemons.values().stream()
                .filter(d -> d.rank() == rank && !d.holdsRank())
                .findFirst()
                .orElse(null);
    }

    /** Returns the number of daemons in a state. */
    public int count(MdsState state) {
        return (int) daemons.values().stream().filter(d -> d.state() == state).count();
    }

    /** Returns whether a rank is failed, damaged or recovering. */
    public boolean isDegraded() {
        return !failed.isEmpty()
                || !damaged.isEmpty()
                || daemons.values().stream().anyMatch(d -> d.state().isRecovering());
    }

    /** Returns whether ranks may be added or stopped now. */
    public boolean isResizable() {
        return !isDegraded() && count(MdsState.CREATING) + count(MdsState.STARTING) + count(MdsState.STOPPING) == 0;
    }

    /**
     * Returns this map as it is sent to clients, with {@code maxMds} raised to include the failed ranks. Without that,
     * libcephfs would take a failed rank at or above {@code maxMds} for stopped, and drop its session with the rank,
     * losing all unflushed changes.
     */
    public MdsMap forClients() {
        int ranks = in.stream()
                .filter(rank -> !up.containsKey(rank))
                .mapToInt(rank -> rank + 1)
                .max()
                .orElse(0);
        return ranks > maxMds ? with(b -> b.maxMds = ranks) : this;
    }

    public boolean usesPool(long pool) {
        return metadataPool == pool || dataPools.contains(pool);
    }

    public Bytes encoded() {
        return CODEC.toBytes(this);
    }

    /** Returns a copy of this map with changes. */
    public MdsMap with(Consumer<Builder> change) {
        Builder b = new Builder();
        b.epoch = epoch;
        b.name = name;
        b.flags = flags;
        b.created = created;
        b.modified = modified;
        b.sessionTimeoutSeconds = sessionTimeoutSeconds;
        b.sessionAutocloseSeconds = sessionAutocloseSeconds;
        b.maxFileSize = maxFileSize;
        b.maxMds = maxMds;
        b.oldMaxMds = oldMaxMds;
        b.standbyCountWanted = standbyCountWanted;
        b.everAllowedFlags = everAllowedFlags;
        b.explicitlyAllowedFlags = explicitlyAllowedFlags;
        b.inlineData = inlineData;
        b.enabled = enabled;
        b.balancer = balancer;
        b.requiredClientFeatures = requiredClientFeatures;
        b.compat = compat;
        b.metadataPool = metadataPool;
        b.dataPools.addAll(dataPools);
        b.lastFailureOsdEpoch = lastFailureOsdEpoch;
        b.in.addAll(in);
        b.up.putAll(up);
        b.failed.addAll(failed);
        b.damaged.addAll(damaged);
        b.stopped.addAll(stopped);
        b.daemons.putAll(daemons);
        change.accept(b);
        return b.build();
    }

    /** The mutable fields of an MDS map, for {@link #with}. */
    public static final class Builder {
        public int epoch;
        public String name = "cephfs";
        public int flags = ALLOW_SNAPS | ALLOW_MULTIMDS_SNAPS;
        public Instant created = Instant.EPOCH;
        public Instant modified = Instant.EPOCH;
        public int sessionTimeoutSeconds = 60;
        public int sessionAutocloseSeconds = 300;
        public long maxFileSize = 1L << 40;
        public int maxMds = 1;
        public int oldMaxMds;
        public int standbyCountWanted = -1;
        public int everAllowedFlags;
        public int explicitlyAllowedFlags;
        public boolean inlineData;
        public boolean enabled;
        public String balancer = "";
        public long requiredClientFeatures;
        public CompatSet compat = CompatSet.EMPTY;
        public long metadataPool = -1;
        public final List<Long> dataPools = new ArrayList<>();
        public int lastFailureOsdEpoch;
        public final NavigableSet<Integer> in = new TreeSet<>();
        public final NavigableMap<Integer, Long> up = new TreeMap<>();
        public final NavigableSet<Integer> failed = new TreeSet<>();
        public final NavigableSet<Integer> damaged = new TreeSet<>();
        public final NavigableSet<Integer> stopped = new TreeSet<>();
        public final NavigableMap<Long, MdsInfo> daemons = new TreeMap<>();

        private Builder() {}

        /** Sets or clears a flag. */
        public void flag(int flag, boolean set) {
            flags = set ? flags | flag : flags & ~flag;
        }

        private MdsMap build() {
            return new MdsMap(
                    epoch,
                    name,
                    flags,
                    created,
                    modified,
                    sessionTimeoutSeconds,
                    sessionAutocloseSeconds,
                    maxFileSize,
                    maxMds,
                    oldMaxMds,
                    standbyCountWanted,
                    everAllowedFlags,
                    explicitlyAllowedFlags,
                    inlineData,
                    enabled,
                    balancer,
                    requiredClientFeatures,
                    compat,
                    metadataPool,
                    dataPools,
                    lastFailureOsdEpoch,
                    in,
                    up,
                    failed,
                    damaged,
                    stopped,
                    daemons);
        }
    }

    private void encode(Encoder out) {
        BiConsumer<Integer, Encoder> rank = (r, o) -> o.u32((int) r);
        out.u32(epoch).u32(flags).u32(0).u32(0); // last_failure and root are always 0.
        out.u32(sessionTimeoutSeconds)
                .u32(sessionAutocloseSeconds)
                .u64(maxFileSize)
                .u32(maxMds);
        out.map(daemons, (gid, e) -> e.u64(gid), MdsInfo.CODEC::encode);
        out.list(dataPools, (pool, e) -> e.u64(pool)).u64(-1); // There is no cas_pool.
        out.u16(16).put(CompatSet.CODEC, compat).u64(metadataPool).time(created).time(modified);
        out.u32(0).list(in, rank); // Rank 0 is the table server.
        out.list(in, (r, e) -> e.u32((int) r).u32(epoch)); // The incarnations, which are no longer used.
        out.map(up, rank, (gid, e) -> e.u64(gid)).list(failed, rank).list(stopped, rank);
        out.u32(lastFailureOsdEpoch).u8(everAllowedFlags).u8(explicitlyAllowedFlags);
        out.bool(inlineData).bool(enabled).string(name).list(damaged, rank);
        out.string(balancer).u32(standbyCountWanted).u32(oldMaxMds).u8(0); // There is no min_compat_client.
        out.sized(bits -> {
            if (requiredClientFeatures != 0) {
                bits.u64(requiredClientFeatures);
            }
        });
    }

    private static MdsMap decode(Decoder d) {
        Builder b = new Builder();
        b.epoch = d.i32();
        b.flags = d.i32();
        b.sessionTimeoutSeconds = d.skip(8).i32();
        b.sessionAutocloseSeconds = d.i32();
        b.maxFileSize = d.u64();
        b.maxMds = d.i32();
        b.daemons.putAll(d.map(Decoder::u64, MdsInfo.CODEC::decode));
        b.dataPools.addAll(d.list(8, Decoder::u64));
        if (d.skip(8).u16() < 16) {
            throw new MalformedInput("a map of metadata servers from before pacific");
        }
        b.compat = d.get(CompatSet.CODEC);
        b.metadataPool = d.u64();
        b.created = d.time();
        b.modified = d.time();
        b.in.addAll(d.skip(4).list(4, Decoder::i32));
        b.up.putAll(d.skip(8 * d.count(8)).map(Decoder::i32, Decoder::u64));
        b.failed.addAll(d.list(4, Decoder::i32));
        b.stopped.addAll(d.list(4, Decoder::i32));
        b.lastFailureOsdEpoch = d.i32();
        b.everAllowedFlags = d.u8();
        b.explicitlyAllowedFlags = d.u8();
        b.inlineData = d.bool();
        b.enabled = d.bool();
        b.name = d.string();
        b.damaged.addAll(d.list(4, Decoder::i32));
        b.balancer = d.string();
        b.standbyCountWanted = d.i32();
        b.oldMaxMds = d.i32();
        Bytes bits = d.skip(1).bytes();
        b.requiredClientFeatures = new Decoder(Bytes.concat(List.of(bits, Bytes.zeros(8)))).u64();
        return b.build();
    }
}
