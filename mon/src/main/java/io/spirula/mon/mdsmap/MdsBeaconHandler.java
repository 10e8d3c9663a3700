package io.spirula.mon.mdsmap;

import io.spirula.common.maps.fs.MdsCompat;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.CompatSet;
import io.spirula.common.message.mon.MdsBeacon;
import io.spirula.common.message.mon.MdsHealthMetric;
import io.spirula.common.message.mon.MdsLoadTargets;
import io.spirula.common.message.mon.MdsMapMessage;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.common.msgr.Features;
import io.spirula.common.store.LruMap;
import io.spirula.common.types.Uuid;
import io.spirula.mon.service.DaemonMetadata;
import io.spirula.mon.service.PaxosProposalQueue;
import io.spirula.mon.session.MonSession;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Handles the beacons of metadata servers, on the leader. Ceph: MDSMonitor::preprocess_beacon and prepare_beacon. */
public final class MdsBeaconHandler {
    /** The map that tells a daemon that it has been removed. It is newer than any map that the daemon has. */
    private static final MdsMap REMOVED = MdsMap.EMPTY.with(b -> b.epoch = Integer.MAX_VALUE);

    private static final int REFUSALS_MAX = 1000;

    private final MdsmapService service;
    private final PaxosProposalQueue proposals;
    private final MdsRankAssigner ranks;
    private final ClusterLog log;
    private final Uuid fsid;

    /** The names of the daemons whose refusal has been logged. They repeat their beacon every few seconds. */
    private final Map<String, Boolean> refused = new LruMap<>(REFUSALS_MAX);

    public MdsBeaconHandler(
            MdsmapService service, PaxosProposalQueue proposals, MdsRankAssigner ranks, ClusterLog log, Uuid fsid) {
        this.service = service;
        this.proposals = proposals;
        this.ranks = ranks;
        this.log = log;
        this.fsid = fsid;
        service.listen(map -> service.health.keySet().retainAll(map.daemons().keySet()));
    }

    /** Returns the health metrics in the last beacon of an MDS. */
    public List<MdsHealthMetric> health(long gid) {
        return service.health.getOrDefault(gid, List.of());
    }

    /** Handles an MDS beacon. The caller has checked the sender with {@link #isDaemon}. */
    public void received(MonSession session, MdsBeacon m) {
        boolean valid = m.fsid().equals(fsid) && session.addrs().front().port() != 0;
        if (!valid || !proposals.whenWriteable(() -> handle(session, m))) {
            session.finished();
        }
    }

    /** Updates the export targets of an MDS. The caller has checked the sender with {@link #isDaemon}. */
    public void received(MonSession session, MdsLoadTargets m) {
        proposals.whenWriteable(() -> {
            MdsInfo daemon = service.pending().daemons().get(m.gid());
            if (daemon != null && daemon.holdsRank() && !daemon.exportTargets().equals(m.targets())) {
                service.change(map -> MdsRoleTransitions.put(map, daemon.with(d -> d.exportTargets = m.targets())));
            }
        });
        session.finished();
    }

    /** Returns whether a session has MDS caps and is authenticated with the given global id. */
    public static boolean isDaemon(MonSession session, long gid) {
        return session.caps().allows("mds", "x") && session.peer().globalId() == gid;
    }

    private void handle(MonSession session, MdsBeacon m) {
        MdsInfo daemon = service.pending().daemons().get(m.gid());
        String refusal = DaemonMetadata.refusal(daemon == null ? m.metadata() : service.metadata(m.gid()));
        if (refusal != null) {
            if (refused.put(m.name(), true) == null) {
                log.warn("mds." + m.name() + " may not run: " + refusal);
            }
            if (daemon == null) {
                session.finished();
                return;
            }
            service.fail(daemon);
        } else if (daemon == null && m.state() == MdsState.BOOT) {
            refused.remove(m.name());
            boot(session, m);
        } else if (daemon != null && daemon.stateSeq() > m.seq()) {
            session.finished();
            return;
        } else if (daemon != null) {
            update(daemon, m);
        }
        ranks.heard(m.gid());
        boolean removed = !service.pending().daemons().containsKey(m.gid());
        Runnable reply = () -> session.send(
                // A daemon that reports damage or its own end waits for the acknowledgement.
                removed && m.state() != MdsState.DAMAGED && m.state() != MdsState.DNE
                        ? MdsMapMessage.of(fsid, REMOVED)
                        : m.acknowledged(service.map().viewOf(m.gid()).epoch(), Features.PACIFIC));
        if (service.isDirty()) {
            proposals.whenCommitted(reply);
        } else {
            reply.run();
        }
    }

    private void boot(MonSession session, MdsBeacon m) {
        for (MdsInfo earlier : service.pending().daemons().values()) {
            if (earlier.name().equals(m.name())) {
                log.info("daemon mds." + m.name() + " restarted");
                service.fail(earlier);
            }
        }
        service.change(map -> MdsRoleTransitions.put(
                map,
                new MdsInfo(
                        m.gid(),
                        m.name(),
                        MdsInfo.NO_RANK,
                        0,
                        MdsState.STANDBY,
                        m.seq(),
                        session.addrs(),
                        Instant.EPOCH,
                        List.of(),
                        m.features(),
                        map.idOf(m.fileSystem()),
                        false,
                        m.compat().equals(CompatSet.EMPTY)
                                ? MdsCompat.ALL
                                : m.compat().plus(MdsCompat.INLINE))));
        service.rememberMetadata(m.gid(), m.metadata());
    }

    private void update(MdsInfo known, MdsBeacon m) {
        if (m.state() == MdsState.DNE) {
            service.fail(known);
            return;
        }
        service.health.put(m.gid(), m.health());
        MdsInfo daemon = known.with(d -> {
            d.laggySince = Instant.EPOCH;
            d.joinFscid = service.pending().idOf(m.fileSystem());
        });
        if (!daemon.equals(known)) {
            service.change(map -> MdsRoleTransitions.put(map, daemon));
        }
        // Ignore a state request from an MDS that has not seen its latest map or state.
        MdsMap view = service.map().viewOf(m.gid());
        MdsInfo committed = view.daemons().get(m.gid());
        boolean informed = view.epoch() == m.epochSeen() && committed != null && committed.state() == daemon.state();
        if (informed && m.state() != daemon.state() && m.state() != MdsState.BOOT) {
            transition(daemon, m);
        }
    }

    private void transition(MdsInfo daemon, MdsBeacon m) {
        String who = "daemon mds." + daemon.name();
        if (!daemon.state().mayRequest(m.state())) {
            log.warn(who + " is removed because it asked for the state " + m.state() + " in the state "
                    + daemon.state());
            service.fail(daemon);
            return;
        }
        int id = service.pending().roleOf(daemon.gid());
        MdsMap fs = service.pending().fileSystem(id);
        int rank = daemon.rank();
        switch (m.state()) {
            case STOPPED -> {
                log.info(who + " finished stopping rank " + rank + " in filesystem " + fs.name() + " (now has "
                        + (fs.in().size() - 1) + " ranks)");
                service.change(map -> MdsRoleTransitions.stop(map, id, rank));
            }
            case DAMAGED -> {
                fs.daemons().values().stream().filter(d -> d.rank() == rank).forEach(service::fail);
                service.change(id, b -> {
                    b.failed.remove(rank);
                    b.damaged.add(rank);
                });
            }
            default -> {
                if (m.state() == MdsState.ACTIVE) {
                    log.info(who + " is now active in filesystem " + fs.name() + " as rank " + rank);
                }
                service.change(map -> MdsRoleTransitions.put(map, daemon.withState(m.state(), m.seq())));
            }
        }
    }
}
