package io.spirula.mon.mdsmap;

import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsCompat;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsState;
import java.util.Comparator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Functions that move MDS daemons between roles in a file system map, such as from standby to a rank. Each takes the
 * pending map, which already has the next epoch, and returns a changed copy. Source: mds/FSMap.cc.
 */
public final class MdsRoleTransitions {
    private MdsRoleTransitions() {}

    /** Changes a file system, and marks it as changed in this epoch. */
    public static FsMap change(FsMap map, int id, Consumer<MdsMap.Builder> change) {
        MdsMap changed = map.fileSystem(id).with(change.andThen(fs -> fs.epoch = map.epoch()));
        return map.with(b -> b.fileSystems.put(id, changed));
    }

    /** Replaces the information about a daemon, or adds a standby daemon. */
    public static FsMap put(FsMap map, MdsInfo daemon) {
        int role = map.roleOf(daemon.gid());
        return role == FsMap.NONE
                ? map.with(b -> b.standbys.put(daemon.gid(), new FsMap.Standby(daemon, map.epoch())))
                : change(map, role, fs -> fs.daemons.put(daemon.gid(), daemon));
    }

    /** Assigns a rank to a standby MDS or to the rank's standby-replay daemon. */
    static FsMap promote(FsMap map, MdsInfo daemon, int id, int rank) {
        return change(map.with(b -> b.standbys.remove(daemon.gid())), id, fs -> {
            MdsState state = fs.stopped.remove(rank)
                    ? MdsState.STARTING
                    : fs.in.contains(rank) ? MdsState.REPLAY : MdsState.CREATING;
            fs.compat = fs.compat.plus(daemon.compat());
            fs.failed.remove(rank);
            fs.in.add(rank);
            fs.up.put(rank, daemon.gid());
            fs.daemons.put(daemon.gid(), daemon.withRank(rank, state, map.epoch()));
        });
    }

    /** Makes a standby MDS the standby-replay daemon of a rank. */
    static FsMap follow(FsMap map, MdsInfo daemon, int id, int rank) {
        return change(
                map.with(b -> b.standbys.remove(daemon.gid())),
                id,
                fs -> fs.daemons.put(
                        daemon.gid(), daemon.withRank(rank, MdsState.STANDBY_REPLAY, daemon.incarnation())));
    }

    /** Removes a daemon. Its rank is then failed, or no longer exists if the daemon was still creating it. */
    static FsMap remove(FsMap map, MdsInfo daemon, int blocklistEpoch) {
        int role = map.roleOf(daemon.gid());
        if (role == FsMap.NONE) {
            return map.with(b -> b.standbys.remove(daemon.gid()));
        }
        return change(map, role, fs -> {
            fs.daemons.remove(daemon.gid());
            if (daemon.holdsRank()) {
                fs.up.remove(daemon.rank());
                fs.lastFailureOsdEpoch = blocklistEpoch;
                if (daemon.state() == MdsState.CREATING) {
                    fs.in.remove(daemon.rank());
                } else {
                    fs.failed.add(daemon.rank());
                }
            }
        });
    }

    /** Removes a rank that has stopped cleanly, with its MDS and its standby-replay daemon. */
    static FsMap stop(FsMap map, int id, int rank) {
        return change(map, id, fs -> {
            fs.up.remove(rank);
            fs.in.remove(rank);
            fs.stopped.add(rank);
            fs.daemons.values().removeIf(d -> d.rank() == rank);
        });
    }

    /**
     * Returns the MDS that would take over a rank: its standby-replay daemon, or else a standby. Returns null if there
     * is none.
     */
    public static @Nullable MdsInfo replacement(FsMap map, int id, int rank) {
        MdsInfo follower = map.fileSystem(id).follower(rank);
        if (follower != null) {
            return follower.frozen() || follower.isLaggy() ? null : follower;
        }
        return standby(map, id);
    }

    /** Returns the standby daemon that suits a file system best, or null if none does. */
    static @Nullable MdsInfo standby(FsMap map, int id) {
        MdsMap fs = map.fileSystem(id);
        // A daemon with new features adds them to the file system, which no other daemon may be using then.
        boolean upgradable = fs.in().size() <= (fs.has(MdsMap.ALLOW_STANDBY_REPLAY) ? 0 : 1);
        boolean served = !fs.up().isEmpty() || !fs.stopped().isEmpty() || fs.lastFailureOsdEpoch() != 0;
        boolean hasCephFormat = served && !fs.compat().canWrite(MdsCompat.SPIRULA);
        return map.standbys().descendingMap().values().stream()
                .map(FsMap.Standby::info)
                .filter(d -> !d.isLaggy() && !d.frozen() && d.compat().canWrite(fs.compat()))
                .filter(d -> !hasCephFormat || !d.compat().canWrite(MdsCompat.SPIRULA))
                .filter(d -> upgradable || fs.compat().canWrite(d.compat()))
                .max(Comparator.comparingInt(d -> affinity(d, id)))
                .orElse(null);
    }

    /** Returns 2 if a daemon prefers a file system, 1 if it has no preference, and 0 if it prefers another. */
    static int affinity(MdsInfo daemon, int id) {
        return daemon.joinFscid() == id ? 2 : daemon.joinFscid() == FsMap.NONE ? 1 : 0;
    }
}
