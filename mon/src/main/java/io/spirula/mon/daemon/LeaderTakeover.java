package io.spirula.mon.daemon;

import io.spirula.common.command.CommandOutputFormats;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.health.HealthService;
import io.spirula.mon.log.LogService;
import io.spirula.mon.mdsmap.MdsRankAssigner;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.monitors.QuorumCommands;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osdmap.OsdMessageHandler;
import io.spirula.mon.quorum.QuorumMembership;
import io.spirula.mon.quorum.TimeCheck;
import io.spirula.mon.service.PaxosProposalQueue;
import io.spirula.mon.session.MonSessionMap;
import io.spirula.mon.store.StoreTransaction;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/** The steps with which a monitor that has won an election takes up the work of the leader. */
record LeaderTakeover(
        String name,
        Map<String, String> ownMetadata,
        QuorumMembership membership,
        PaxosProposalQueue proposals,
        MonSessionMap sessions,
        OsdMessageHandler osdReports,
        MdsRankAssigner ranks,
        EmbeddedManagerHost manager,
        TimeCheck timeCheck,
        MonmapService monmap,
        AuthService auth,
        LogService log,
        ClusterMapLogger mapLogger,
        ManagerReportCache reports,
        HealthService health) {
    /** Starts to lead the quorum of an election epoch. */
    void begin(int epoch, SortedSet<Integer> quorum) {
        proposals.lead();
        sessions.clearPeonReports();
        osdReports.begin();
        ranks.begin();
        manager.elected();
        timeCheck.lead(epoch, membership.rank(), membership.others());
        proposals.whenWriteable(() -> lead(quorum));
    }

    private void lead(SortedSet<Integer> elected) {
        // A change by the previous leader may have removed monitors from the map.
        SortedSet<Integer> quorum = elected.headSet(monmap.map().size());
        manager.activate();
        manager.publish();
        monmap.bringUpToDate();
        StoreTransaction metadata = new StoreTransaction();
        monmap.rememberMetadata(name, ownMetadata, metadata);
        membership.elector().peerMetadata().forEach((rank, m) -> {
            if (quorum.contains(rank)) {
                monmap.rememberMetadata(monmap.map().ranks().get(rank), m, metadata);
            }
        });
        proposals.commitUnversioned(metadata);
        auth.tick();
        List<String> names = QuorumCommands.names(monmap.map(), quorum);
        log.info("mon." + name + " is new leader, mons " + String.join(",", names) + " in quorum (ranks "
                + CommandOutputFormats.joined(quorum) + ")");
        mapLogger.begin();
        if (quorum.size() > 1) {
            reports.refresh(false, nanos -> health.logOverallHealth());
        }
    }
}
