package io.spirula.common.maps.fs;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Tells whether the file systems go on without some metadata servers. Ceph: {@code mds ok-to-stop}. */
public final class MdsStopCheck {
    private MdsStopCheck() {}

    /** Returns why the daemons must not stop, or nothing. */
    public static Optional<String> refusal(FsMap map, List<MdsInfo> stopping) {
        if (map.fileSystems().values().stream().anyMatch(MdsMap::isDegraded)) {
            return Optional.of("one or more filesystems is currently degraded");
        }
        Set<Long> active = new TreeSet<>();
        Set<Long> standby = new TreeSet<>();
        for (MdsInfo daemon : stopping) {
            MdsInfo follower = map.viewOf(daemon.gid()).follower(daemon.rank());
            if (daemon.rank() == MdsInfo.NO_RANK) {
                standby.add(daemon.gid());
            } else if (daemon.holdsRank() && (follower == null || stopping.contains(follower))) {
                active.add(daemon.gid());
            }
        }
        return map.standbys().size() - standby.size() < active.size()
                ? Optional.of("insufficent standby MDS daemons to stop active gids " + joined(active)
                        + " and/or standby gids " + joined(standby))
                : Optional.empty();
    }

    private static String joined(Set<Long> gids) {
        return gids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
