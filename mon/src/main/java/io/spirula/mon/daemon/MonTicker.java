package io.spirula.mon.daemon;

import static io.spirula.common.config.MonConf.MON_TICK_INTERVAL;

import io.spirula.common.timer.SingleTaskTimer;
import io.spirula.mon.Monitor;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.paxos.PaxosDriver;
import io.spirula.mon.paxos.PaxosSettings;
import io.spirula.mon.quorum.MonState;
import io.spirula.mon.quorum.QuorumMembership;
import io.spirula.mon.quorum.TimeCheck;
import io.spirula.mon.service.PaxosProposalQueue;
import java.time.Duration;

/**
 * Runs a monitor's periodic work. It also makes a monitor give up its clients if its disk hangs or it has no quorum.
 */
final class MonTicker {
    private static final Duration TICK = Duration.ofSeconds(5);

    private final MonDaemon.Env env;
    private final Monitor monitor;
    private final QuorumMembership membership;
    private final TimeCheck timeCheck;
    private final EmbeddedManagerHost manager;
    private final MessagesToLeader toLeader;
    private final PaxosDriver paxos;
    private final PaxosProposalQueue proposals;
    private final MonmapService monmap;
    private final LeaderTicks leaderTicks;

    private final SingleTaskTimer timer;
    private long leftNanos;
    private boolean stopped;

    MonTicker(
            MonDaemon.Env env,
            Monitor monitor,
            QuorumMembership membership,
            TimeCheck timeCheck,
            EmbeddedManagerHost manager,
            MessagesToLeader toLeader,
            ReplicatedState state,
            LeaderTicks leaderTicks) {
        this.env = env;
        this.monitor = monitor;
        this.membership = membership;
        this.timeCheck = timeCheck;
        this.manager = manager;
        this.toLeader = toLeader;
        paxos = state.paxos();
        proposals = state.proposals();
        monmap = state.services().monmap();
        this.leaderTicks = leaderTicks;
        timer = new SingleTaskTimer(env.reactor());
    }

    void start() {
        timer.set(untilTick(), this::tick);
    }

    /** Notes that the monitor has no quorum from now on. It drops its sessions if that lasts for two leases. */
    void quorumLost() {
        leftNanos = env.clock().nanoTime();
    }

    void stop() {
        stopped = true;
        timer.cancel();
    }

    private Duration untilTick() {
        Duration configured = env.config().get(MON_TICK_INTERVAL);
        return configured.isPositive() ? configured : TICK;
    }

    private void tick() {
        if (stopped) {
            return;
        }
        timer.set(untilTick(), this::tick);
        monitor.tick();
        membership.tick();
        timeCheck.tick();
        manager.tick();
        toLeader.reportHealth();
        long lease = PaxosSettings.of(env.config()).lease().toNanos();
        // The others go on without a monitor whose disk hangs, and its clients must follow them.
        boolean isStalled = paxos.stalledNanos() > 2 * lease && monmap.map().size() > 2;
        if (isStalled && membership.state().isInQuorum()) {
            membership.bootstrap("its disk does not answer");
        }
        if (isStalled || !membership.state().isInQuorum() && env.clock().nanoTime() - leftNanos > 2 * lease) {
            monitor.dropSessions();
        }
        if (proposals.isLeading()) {
            leaderTicks.tick();
        } else if (membership.state() == MonState.PEON) {
            toLeader.reportConfigChanges();
            toLeader.askForGlobalIdsIfNeeded();
        }
    }
}
