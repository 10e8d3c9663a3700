package io.spirula.common.maps.fs;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.CompatSet;
import io.spirula.common.types.EntityAddrs;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/**
 * A running metadata server. Ceph: MDSMap::mds_info_t.
 *
 * @param gid the global id of its session with the monitors
 * @param rank the rank that it holds or follows, or {@link #NO_RANK}
 * @param incarnation the epoch in which it got its rank
 * @param stateSeq the sequence number of the beacon that requested its state
 * @param laggySince the time at which the monitors missed its beacons, or {@link Instant#EPOCH}
 * @param joinFscid the file system that it prefers ({@code mds_join_fs}), or {@link FsMap#NONE}
 * @param frozen whether the monitors must neither replace nor promote it
 */
public record MdsInfo(
        long gid,
        String name,
        int rank,
        int incarnation,
        MdsState state,
        long stateSeq,
        EntityAddrs addrs,
        Instant laggySince,
        List<Integer> exportTargets,
        long features,
        int joinFscid,
        boolean frozen,
        CompatSet compat) {
    public static final int NO_RANK = -1;
    public static final Codec<MdsInfo> CODEC = Codec.struct(10, 4, MdsInfo::encode, MdsInfo::decode);

    public MdsInfo {
        exportTargets = List.copyOf(exportTargets);
    }

    public boolean isLaggy() {
        return !laggySince.equals(Instant.EPOCH);
    }

    /** Returns whether this daemon holds a rank. A daemon in standby-replay only follows one. */
    public boolean holdsRank() {
        return rank != NO_RANK && state != MdsState.STANDBY_REPLAY;
    }

    public MdsInfo withRank(int newRank, MdsState newState, int newIncarnation) {
        return with(c -> {
            c.rank = newRank;
            c.state = newState;
            c.incarnation = newIncarnation;
        });
    }

    public MdsInfo withState(MdsState newState, long newSeq) {
        return with(c -> {
            c.state = newState;
            c.stateSeq = newSeq;
        });
    }

    /** The fields that change during the life of an MDS, for {@link #with}. */
    public final class Builder {
        public int rank = MdsInfo.this.rank;
        public int incarnation = MdsInfo.this.incarnation;
        public MdsState state = MdsInfo.this.state;
        public long stateSeq = MdsInfo.this.stateSeq;
        public Instant laggySince = MdsInfo.this.laggySince;
        public List<Integer> exportTargets = MdsInfo.this.exportTargets;
        public int joinFscid = MdsInfo.this.joinFscid;
        public boolean frozen = MdsInfo.this.frozen;
    }

    /** Returns a copy of this MDS entry with the changes that {@code change} makes to a builder. */
    public MdsInfo with(Consumer<Builder> change) {
        Builder c = new Builder();
        change.accept(c);
        return new MdsInfo(
                gid,
                name,
                c.rank,
                c.incarnation,
                c.state,
                c.stateSeq,
                addrs,
                c.laggySince,
                c.exportTargets,
                features,
                c.joinFscid,
                c.frozen,
                compat);
    }

    private void encode(Encoder out) {
        out.u64(gid).string(name).u32(rank).u32(incarnation).u32(state.code()).u64(stateSeq);
        out.put(EntityAddrs.CODEC, addrs).time(laggySince);
        out.u32(NO_RANK).string(""); // standby_for_rank and standby_for_name, which are no longer used
        out.list(exportTargets, (r, e) -> e.u32((int) r)).u64(features).u32(joinFscid);
        out.bool(false).u64(frozen ? 1 : 0).put(CompatSet.CODEC, compat);
    }

    private static MdsInfo decode(Decoder in, int version) {
        return new MdsInfo(
                in.u64(),
                in.string(),
                in.i32(),
                in.i32(),
                MdsState.of(in.i32()),
                in.u64(),
                in.get(EntityAddrs.CODEC),
                in.time(),
                in.skip(4).skip(in.count(1)).list(Decoder::i32),
                in.u64(),
                in.i32(),
                (in.skip(1).u64() & 1) != 0,
                version >= 10 ? in.get(CompatSet.CODEC) : MdsCompat.ALL);
    }
}
