package io.spirula.mon.daemon;

import io.spirula.common.types.EntityAddrs;
import io.spirula.mon.Monitor;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.health.OldVersionHealth;
import io.spirula.mon.log.LogService;
import io.spirula.mon.mdsmap.MdsRankAssigner;
import io.spirula.mon.monitors.MonAdminSocketCommands;
import io.spirula.mon.quorum.MonState;
import io.spirula.mon.quorum.QuorumMembership;
import io.spirula.mon.quorum.TimeCheck;
import io.spirula.mon.scrub.LeaderStoreScrub;
import io.spirula.mon.service.PaxosProposalQueue;
import java.util.Set;
import java.util.SortedSet;

/** Notifies the parts of a monitor when it joins or leaves the quorum. */
record QuorumTransitions(
        String name,
        QuorumMembership membership,
        Monitor monitor,
        PaxosProposalQueue proposals,
        AuthService auth,
        LogService log,
        EmbeddedManagerHost manager,
        TimeCheck timeCheck,
        LeaderStoreScrub scrub,
        MdsRankAssigner ranks,
        OldVersionHealth versions,
        MonAdminSocketCommands.ElectionCounters elections,
        MessagesToLeader toLeader,
        MonTicker ticker,
        LeaderTakeover takeover,
        MonDeparture departure)
        implements QuorumMembership.Listener {
    @Override
    public Set<String> damagedMonitors() {
        return scrub.lastFindings().keySet();
    }

    @Override
    public void leads(int epoch, SortedSet<Integer> quorum) {
        elections.all().increment();
        elections.won().increment();
        takeover.begin(epoch, quorum);
        inQuorum(epoch);
    }

    @Override
    public void callsElection() {
        elections.called().increment();
        log.info("mon." + name + " calling monitor election");
    }

    @Override
    public void follows(int epoch, int leader, SortedSet<Integer> quorum) {
        elections.all().increment();
        elections.lost().increment();
        manager.deactivate();
        timeCheck.stop();
        versions.reset();
        inQuorum(epoch);
        toLeader.askForGlobalIdsIfNeeded();
        toLeader.reportWholeConfig();
    }

    private void inQuorum(int epoch) {
        int leader = membership.leader();
        monitor.quorum(
                epoch,
                leader,
                membership.state() == MonState.LEADER,
                membership.elector().featuresOf(leader));
        log.quorumFormed();
        manager.quorumFormed();
        toLeader.reportHealth();
    }

    @Override
    public void left() {
        ticker.quorumLost();
        proposals.lost();
        ranks.stop();
        manager.pause();
        timeCheck.stop();
        scrub.cancel();
        monitor.noQuorum();
    }

    @Override
    public void storeReplaced() {
        auth.started(false);
        proposals.publishChanges();
        auth.started(true);
        manager.sendState();
    }

    @Override
    public void removed() {
        departure.removed();
    }

    @Override
    public void moved(EntityAddrs there) {
        departure.moved(there);
    }
}
