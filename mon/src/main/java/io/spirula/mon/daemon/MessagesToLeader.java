package io.spirula.mon.daemon;

import io.spirula.common.config.MgrConfigReportEncoder;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.message.mgr.MgrReport;
import io.spirula.common.message.quorum.MonGlobalId;
import io.spirula.common.types.EntityType;
import io.spirula.mon.PeerMonitorDispatcher;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.service.PaxosProposalQueue;
import java.time.Duration;
import java.util.List;

/** Sends the leader this monitor's health, its configuration, and its requests for global IDs. */
final class MessagesToLeader {
    private final String name;
    private final PeerMonitorDispatcher peers;
    private final QuorumMemberHealth health;
    private final MgrConfigReportEncoder configReport;
    private final AuthService auth;
    private final PaxosProposalQueue proposals;
    private final Clock clock;

    private long askedForIdsNanos = Long.MIN_VALUE;

    MessagesToLeader(
            String name,
            PeerMonitorDispatcher peers,
            QuorumMemberHealth health,
            MgrConfigReportEncoder configReport,
            AuthService auth,
            PaxosProposalQueue proposals,
            Clock clock) {
        this.name = name;
        this.peers = peers;
        this.health = health;
        this.configReport = configReport;
        this.auth = auth;
        this.proposals = proposals;
        this.clock = clock;
    }

    void reportHealth() {
        peers.tellLeader(health.measure());
    }

    void reportWholeConfig() {
        reportConfig(configReport.whole());
    }

    void reportConfigChanges() {
        reportConfig(configReport.changes());
    }

    /** Reports this monitor's configuration to the manager, which runs in the leader's process. */
    private void reportConfig(Bytes options) {
        if (!options.isEmpty()) {
            peers.tellLeader(new MgrReport(
                    name,
                    List.of(),
                    Bytes.EMPTY,
                    List.of(),
                    EntityType.MON.toString(),
                    null,
                    List.of(),
                    options,
                    MgrReport.NO_METRICS));
        }
    }

    void askForGlobalIdsIfNeeded() {
        if (auth.needsGlobalIds()) {
            askForGlobalIds();
        }
    }

    /** Asks for more global IDs for clients, at most once a second. */
    void askForGlobalIds() {
        long now = clock.nanoTime();
        if (askedForIdsNanos != Long.MIN_VALUE
                && now - askedForIdsNanos < Duration.ofSeconds(1).toNanos()) {
            return;
        }
        askedForIdsNanos = now;
        if (proposals.isLeading()) {
            proposals.whenWriteable(() -> auth.reserveGlobalIds(name));
        } else {
            peers.tellLeader(new MonGlobalId(auth.lastGlobalId()));
        }
    }
}
