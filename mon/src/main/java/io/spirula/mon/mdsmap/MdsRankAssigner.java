package io.spirula.mon.mdsmap;

import static io.spirula.common.config.MdsConf.MDS_BEACON_GRACE;
import static io.spirula.common.config.MdsConf.MDS_BEACON_INTERVAL;

import io.spirula.common.config.Config;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.common.timer.SingleTaskTimer;
import io.spirula.mon.service.PaxosProposalQueue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Assigns MDS daemons to the ranks of all file systems, on the leader. Replaces daemons whose beacons have stopped,
 * gives failed and new ranks to standbys, and stops ranks above {@code max_mds}. Runs after every change of the map,
 * and every second while there are daemons. Ceph: MDSMonitor::tick.
 */
public final class MdsRankAssigner {
    private static final Duration TICK = Duration.ofSeconds(1);

    /**
     * The delay of a tick from which this monitor counts as having stalled. It may have missed MDS beacons meanwhile,
     * so the beacon grace period of every MDS restarts.
     */
    private static final Duration STALL = Duration.ofSeconds(3);

    private final MdsmapService service;
    private final PaxosProposalQueue proposals;
    private final ClusterLog log;
    private final Config config;
    private final Reactor reactor;
    private final Map<Long, Long> heardNanos = new TreeMap<>();
    private final SingleTaskTimer timer;
    private long tickedNanos;

    public MdsRankAssigner(
            MdsmapService service, PaxosProposalQueue proposals, ClusterLog log, Config config, Reactor reactor) {
        this.service = service;
        this.proposals = proposals;
        this.log = log;
        this.config = config;
        this.reactor = reactor;
        timer = new SingleTaskTimer(reactor);
        service.listen(map -> schedule(Duration.ZERO));
    }

    /** Called when this monitor becomes the leader. Every daemon gets a full grace period. */
    public void begin() {
        heardNanos.clear();
        schedule(Duration.ZERO);
    }

    public void stop() {
        timer.cancel();
    }

    void heard(long gid) {
        heardNanos.put(gid, reactor.clock().nanoTime());
    }

    private void schedule(Duration delay) {
        stop();
        if (proposals.isLeading() && !service.map().daemons().isEmpty()) {
            timer.set(delay, () -> {
                schedule(TICK);
                proposals.whenWriteable(this::tick);
            });
        }
    }

    private void tick() {
        replaceSilentDaemons();
        for (int id : service.pending().fileSystems().keySet()) {
            MdsMap fs = fileSystem(id);
            boolean spare = !service.pending().standbys().isEmpty() || fs.count(MdsState.STANDBY_REPLAY) > 0;
            if (fs.standbyCountWanted() < 0 && fs.count(MdsState.ACTIVE) > 0 && spare) {
                service.change(id, b -> b.standbyCountWanted = 1);
            }
            resize(id);
            if (!fs.has(MdsMap.NOT_JOINABLE)) {
                preferAffinity(id);
                fileSystem(id).failed().forEach(rank -> assign(id, rank));
                assignFollowers(id);
            }
        }
    }

    private MdsMap fileSystem(int id) {
        return service.pending().fileSystem(id);
    }

    private void replaceSilentDaemons() {
        long now = reactor.clock().nanoTime();
        if (now - tickedNanos > TICK.plus(STALL).toNanos()) {
            heardNanos.replaceAll((gid, heard) -> now);
        }
        tickedNanos = now;
        Set<Long> gids = service.pending().daemons().keySet();
        heardNanos.keySet().retainAll(gids);
        gids.forEach(gid -> heardNanos.putIfAbsent(gid, now));
        double grace = config.get(MDS_BEACON_GRACE) * 1e9;
        double recently = Math.max(config.get(MDS_BEACON_INTERVAL) * 1e9, grace / 2);
        // If no MDS at all has sent a recent beacon, the monitors' own network may have failed.
        boolean mayReplace = heardNanos.values().stream().anyMatch(heard -> now - heard < recently);
        List<Long> silent = gids.stream()
                .filter(gid -> now - heardNanos.getOrDefault(gid, now) >= grace)
                .toList();
        for (MdsInfo daemon : service.pending().daemons().values()) {
            if (silent.contains(daemon.gid()) && !daemon.isLaggy()) {
                service.change(map -> MdsRoleTransitions.put(
                        map, daemon.with(d -> d.laggySince = reactor.clock().now())));
            }
        }
        for (MdsInfo daemon : service.pending().daemons().values()) {
            if (mayReplace && silent.contains(daemon.gid()) && drop(daemon)) {
                log.info(
                        "MDS daemon mds." + daemon.name() + " is removed because it is dead or otherwise unavailable.");
            }
        }
    }

    /**
     * Removes an unresponsive MDS from the file system map, so that a standby can take over. Keeps the MDS if it is
     * frozen ({@code mds freeze}), or if no other daemon can take its rank. Returns whether it was removed.
     */
    private boolean drop(MdsInfo daemon) {
        if (daemon.frozen()) {
            return false;
        }
        if (!daemon.holdsRank()) {
            service.fail(daemon);
            return true;
        }
        int id = service.pending().roleOf(daemon.gid());
        MdsInfo successor = MdsRoleTransitions.replacement(service.pending(), id, daemon.rank());
        if (successor == null || fileSystem(id).has(MdsMap.NOT_JOINABLE)) {
            return false;
        }
        log.warn("Replacing daemon mds." + daemon.name() + " as rank " + daemon.rank() + " with standby daemon mds."
                + successor.name());
        service.fail(daemon);
        service.change(map -> MdsRoleTransitions.promote(map, successor, id, daemon.rank()));
        return true;
    }

    /** Replaces at most one MDS of a file system by a standby with a higher affinity ({@code mds_join_fs}). */
    private void preferAffinity(int id) {
        MdsMap fs = fileSystem(id);
        if (!fs.isResizable()) {
            return;
        }
        for (MdsInfo daemon : fs.daemons().values()) {
            MdsInfo other = daemon.holdsRank()
                    ? MdsRoleTransitions.replacement(service.pending(), id, daemon.rank())
                    : MdsRoleTransitions.standby(service.pending(), id);
            if (other != null
                    && MdsRoleTransitions.affinity(other, id) > MdsRoleTransitions.affinity(daemon, id)
                    && drop(daemon)) {
                log.info("Dropping low affinity " + (daemon.holdsRank() ? "active" : "standby-replay") + " daemon mds."
                        + daemon.name() + " in favor of higher affinity standby.");
                return;
            }
        }
    }

    /** Adds or stops one rank if the number of ranks differs from max_mds. */
    private void resize(int id) {
        MdsMap fs = fileSystem(id);
        if (!fs.isResizable()
                || !service.map().fileSystems().getOrDefault(id, fs).isResizable()) {
            return;
        }
        if (fs.in().size() < fs.maxMds() && !fs.has(MdsMap.NOT_JOINABLE)) {
            int rank = 0;
            while (fs.in().contains(rank)) {
                rank++;
            }
            assign(id, rank);
        } else if (fs.in().size() > fs.maxMds()) {
            MdsInfo last = fs.holder(fs.in().last());
            if (last != null) {
                log.info("stopping daemon mds." + last.name());
                service.change(map -> MdsRoleTransitions.put(map, last.withState(MdsState.STOPPING, last.stateSeq())));
            }
        }
    }

    private void assign(int id, int rank) {
        MdsInfo daemon = MdsRoleTransitions.replacement(service.pending(), id, rank);
        if (daemon != null) {
            MdsMap fs = fileSystem(id);
            String text = "daemon mds." + daemon.name() + " assigned to filesystem " + fs.name() + " as rank " + rank;
            log.info(
                    fs.in().contains(rank)
                            ? "Standby " + text
                            : text + " (now has " + (fs.in().size() + 1) + " ranks)");
            service.change(map -> MdsRoleTransitions.promote(map, daemon, id, rank));
        }
    }

    private void assignFollowers(int id) {
        MdsMap fs = fileSystem(id);
        if (!fs.has(MdsMap.ALLOW_STANDBY_REPLAY) || !fs.isResizable()) {
            return;
        }
        for (MdsInfo holder : fs.daemons().values()) {
            MdsInfo standby = MdsRoleTransitions.standby(service.pending(), id);
            if (standby != null && !holder.frozen() && fs.follower(holder.rank()) == null) {
                service.change(map -> MdsRoleTransitions.follow(map, standby, id, holder.rank()));
            }
        }
    }
}
