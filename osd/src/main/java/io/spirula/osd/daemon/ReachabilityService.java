package io.spirula.osd.daemon;

import io.spirula.common.message.osd.PortProbe;
import io.spirula.common.message.osd.UnreachablePort;
import io.spirula.common.types.EntityAddr;
import io.spirula.crush.CrushMap;
import io.spirula.osd.heartbeat.HeartbeatPeerSelector;
import io.spirula.osd.heartbeat.HeartbeatTracker;
import io.spirula.osd.heartbeat.InboundReachability;
import io.spirula.osd.heartbeat.PortProber;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether peers can connect to this OSD, and connects to the peers that ask. Requests and answers travel in
 * heartbeats. {@link InboundReachability} decides what follows from the answers.
 */
final class ReachabilityService {
    private static final Logger LOG = LoggerFactory.getLogger(ReachabilityService.class);

    private final OsdCore core;
    private final OsdBootSequence boot;
    private final HeartbeatTracker heartbeats;
    private final InboundReachability inbound;
    private final PortProber prober;

    /** The peers and the CRUSH map from which the witnesses were chosen. */
    private Set<Integer> candidates = Set.of();

    private @Nullable CrushMap crush;

    ReachabilityService(OsdCore core, OsdBootSequence boot, HeartbeatTracker heartbeats) {
        this.core = core;
        this.boot = boot;
        this.heartbeats = heartbeats;
        inbound = new InboundReachability(() -> core.tuning.get().heartbeat());
        prober = new PortProber(core.network.heartbeatClient()::probe, inbound::isDoubted);
    }

    private long now() {
        return core.reactor.clock().nanoTime();
    }

    private boolean waitsToBoot() {
        return boot.phase() == OsdBootSequence.Phase.WAITING_FOR_HEALTHY;
    }

    private void chooseWitnesses() {
        NavigableSet<Integer> peers = heartbeats.notOverdue(now());
        if (!peers.equals(candidates) || crush != core.map().crushMap()) {
            candidates = peers;
            crush = core.map().crushMap();
            inbound.choose(HeartbeatPeerSelector.witnesses(
                    core.map(), core.whoami, peers, core.tuning.get().heartbeat()));
        }
    }

    /** Forgets which peers have reached this OSD, because it was marked down since. */
    void forget() {
        inbound.forget();
    }

    /** Decides which peers the heartbeats of this moment ask, and has this OSD marked down if none can reach it. */
    void beforeHeartbeats(long nowNanos) {
        chooseWitnesses();
        inbound.ask(waitsToBoot(), nowNanos);
        if (boot.isActive() && inbound.mustGoDown()) {
            core.askToBeMarkedDown(false);
        }
    }

    /** Returns the request for a heartbeat to a peer, or null. */
    @Nullable
    PortProbe requestTo(int osd) {
        Long round = inbound.openRound(osd);
        var kind = waitsToBoot() ? PortProbe.Kind.URGENT_REQUEST : PortProbe.Kind.REQUEST;
        return round == null
                ? null
                : new PortProbe(kind, round, List.copyOf(core.network.ports().values()));
    }

    /** Returns the answer for the reply to a peer's heartbeat, or null. See {@link PortProber#answer}. */
    @Nullable
    PortProbe answer(int osd, @Nullable PortProbe request, Consumer<PortProbe> later) {
        return request == null || !core.map().exists(osd) ? null : prober.answer(osd, request, later);
    }

    void answered(int osd, @Nullable PortProbe answer, long sentNanos) {
        inbound.answered(osd, answer, sentNanos, now());
        if (waitsToBoot() && !core.meta.wasUnreachable() && inbound.isDoubted() && !inbound.mayBoot()) {
            LOG.warn(
                    "osd.{} stays down until its peers can connect to {}: see OSD_UNREACHABLE in 'ceph health detail'",
                    core.whoami,
                    core.network.ports().values().stream()
                            .map(EntityAddr::hostPort)
                            .toList());
            core.meta.saveUnreachable(true);
        }
    }

    /** Returns whether enough peers can connect to this OSD that it may boot. */
    boolean mayBoot() {
        chooseWitnesses();
        return inbound.mayBoot();
    }

    /** Returns this OSD's ports that its peers cannot reach, and then their ports that it cannot reach. */
    List<UnreachablePort> unreachablePorts() {
        if (!boot.isActive() && !waitsToBoot()) {
            return List.of();
        }
        List<UnreachablePort> all = new ArrayList<>();
        for (Map.Entry<Integer, List<EntityAddr>> e :
                inbound.unreached(waitsToBoot()).entrySet()) {
            core.network.ports().forEach((role, addr) -> {
                if (e.getValue().contains(addr)) {
                    all.add(new UnreachablePort(e.getKey(), core.whoami, role, addr));
                }
            });
        }
        all.addAll(heartbeats.silentPorts(core.whoami, now()));
        return all.stream().limit(UnreachablePort.REPORTED_MAX).toList();
    }
}
