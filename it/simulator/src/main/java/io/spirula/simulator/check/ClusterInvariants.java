package io.spirula.simulator.check;

import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.Message;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.message.mon.LogMessage;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.peering.PeeringState;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.simulator.MonitorInvariants;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimMonitor;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.SimulationFailure;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants of a cluster after every event, and those of each reply when it is sent. Checks only the host
 * on which the event happened.
 */
public final class ClusterInvariants {
    /** The state of a placement group on an OSD at the last check. */
    private record LastCheckedPgState(int interval, boolean serving, boolean following, EVersion lastUpdate) {
        static LastCheckedPgState of(PlacementGroup pg) {
            return new LastCheckedPgState(
                    pg.interval(),
                    pg.isActive() && pg.isPrimary(),
                    pg.state() instanceof PeeringState.ReplicaActive,
                    pg.members().info().lastUpdate());
        }
    }

    /** The map epoch and the PG states of an OSD at the last check. Reset when the OSD restarts. */
    private static final class ObservedOsd {
        private final SimOsd osd;
        private long incarnation = -1;
        private int epoch;
        private final Map<ShardPgId, LastCheckedPgState> pgs = new TreeMap<>();

        ObservedOsd(SimOsd osd) {
            this.osd = osd;
        }
    }

    /** An upper bound of the duration of a primary's lease. */
    private static final Duration LEASE = Duration.ofSeconds(20);

    private final SimCluster cluster;
    private final AcknowledgedWriteChecker acknowledged;
    private final SinglePrimaryChecker primaries = new SinglePrimaryChecker();
    private final PgLogChecker logs;
    private final MonitorInvariants monitors;
    private final PlacementChecker placement = new PlacementChecker();
    private final Map<SimHost, ObservedOsd> lives = new HashMap<>();

    private boolean isUndamaged;

    /** Checks a cluster's invariants from now on. */
    public static ClusterInvariants watch(SimCluster cluster) {
        ClusterInvariants invariants = new ClusterInvariants(cluster);
        cluster.simulation().afterEvent(invariants::check);
        cluster.network().observe(invariants::sent);
        return invariants;
    }

    private ClusterInvariants(SimCluster cluster) {
        this.cluster = cluster;
        acknowledged = new AcknowledgedWriteChecker(cluster);
        logs = new PgLogChecker(cluster);
        monitors = new MonitorInvariants(cluster.monitors());
        for (SimOsd osd : cluster.osds()) {
            lives.put(osd.host(), new ObservedOsd(osd));
        }
    }

    /**
     * Makes the run fail from now on if an OSD logs a damaged shard. Otherwise the repair would hide the bug that
     * corrupted the shard.
     */
    public void expectNoDamage() {
        isUndamaged = true;
    }

    private boolean sent(SimHost from, Message message) {
        ObservedOsd life = lives.get(from);
        if (life != null && message instanceof LogMessage log) {
            log.entries().forEach(this::logged);
        }
        // With EAGAIN, an OSD hands a read back without an answer, and the client sends it to the primary.
        if (life != null && message instanceof OsdOpReply reply && reply.result() != -Errno.EAGAIN) {
            SimOsd osd = life.osd;
            PlacementGroup pg = osd.daemon().pgs().byId().get(osd.daemon().map().primaryShard(reply.pg()));
            if (pg != null && pg.isPrimary()) {
                boolean ofWrite = (reply.flags() & OsdOp.FLAG_WRITE) != 0;
                if (!ofWrite && hasStaleLease(pg, from)) {
                    return false;
                }
                boolean wrote = !reply.replayVersion().equals(EVersion.ZERO);
                cluster.simulation().guard(() -> {
                    primaries.answers(pg, osd.id(), ofWrite, wrote);
                    acknowledged.answered(pg, reply);
                });
            }
        }
        return true;
    }

    /**
     * Inspects a cluster log entry, and fails the run if a scrub reports a PG stat mismatch. No fault within the model
     * excuses a mismatch, because PG stats are stored in the same transaction as the writes that they count. Nor does
     * one excuse a write that a replica refuses as malformed, because the messenger's checksums catch damage on the
     * way. After {@link #expectNoDamage}, a report of a damaged replica fails the run, too.
     */
    private void logged(LogEntry entry) {
        if (entry.text().contains(" : stat mismatch")
                        && cluster.excused().pgs(cluster.osdMap()).stream()
                                .noneMatch(pg -> entry.text().startsWith(pg + " "))
                || entry.text().contains(" refuses a write of ")
                || isUndamaged && entry.text().contains(" copy of ")) {
            cluster.simulation().fail(new SimulationFailure(entry.name() + " says: " + entry.text()));
        }
    }

    private void check(SimHost host) {
        ObservedOsd life = lives.get(host);
        if (life == null) {
            for (SimMonitor monitor : cluster.monitors()) {
                if (monitor.host() == host) {
                    monitors.check();
                    placement.check(monitor.daemon().osdmap().map());
                }
            }
        } else if (life.osd.isUp()) {
            check(life);
        }
    }

    private void check(ObservedOsd life) {
        SimOsd osd = life.osd;
        if (life.incarnation != osd.host().incarnation()) {
            life.incarnation = osd.host().incarnation();
            life.pgs.clear();
            life.epoch = 0;
        }
        int epoch = osd.daemon().map().epoch();
        if (epoch < life.epoch) {
            throw new SimulationFailure("osd." + osd.id() + " goes back from map " + life.epoch + " to " + epoch);
        }
        life.epoch = epoch;
        for (PlacementGroup pg : osd.pgs()) {
            LastCheckedPgState now = LastCheckedPgState.of(pg);
            LastCheckedPgState before = life.pgs.get(pg.id());
            if (now.equals(before)) {
                continue;
            }
            life.pgs.put(pg.id(), now);
            if (now.serving) {
                serves(pg, osd, before);
                logs.trimmed(pg);
            } else if (now.following) {
                boolean goesOn = before != null && before.following && before.interval == now.interval;
                logs.replicaHas(pg, goesOn && before != null ? before.lastUpdate : EVersion.ZERO);
            }
        }
    }

    /**
     * Returns whether an old primary may consider itself the current one, because its clock stood still while its lease
     * expired. Leases rely on clocks that do not stop.
     */
    private boolean hasStaleLease(PlacementGroup pg, SimHost host) {
        return host.hasLostTime(LEASE) && primaries.isOld(pg);
    }

    private void serves(PlacementGroup pg, SimOsd osd, @Nullable LastCheckedPgState before) {
        primaries.serves(pg, osd.id());
        if (hasStaleLease(pg, osd.host())) {
            return;
        }
        if (before == null || !before.serving || before.interval != pg.interval()) {
            PgPool pool = osd.daemon().map().pool(pg.id().pg().pool());
            if (pool != null) {
                acknowledged.activated(pg, pool);
            }
        } else if (pg.members().info().lastUpdate().compareTo(before.lastUpdate) < 0) {
            throw new SimulationFailure(pg + " goes back from " + before.lastUpdate + " while it serves");
        } else {
            acknowledged.grown(pg, before.lastUpdate);
        }
    }
}
