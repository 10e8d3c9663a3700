package io.spirula.simulator.hosts;

import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityAddrs;
import io.spirula.mgr.plan.Assignment;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mon.daemon.FollowedAddresses;
import io.spirula.mon.quorum.MonState;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimMonitor;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The place for a monitor in the home of a {@link SimServer}. The monitor has the host's name. */
final class HomeMonitor extends SupervisedDaemon {
    private final int rank;
    private @Nullable SimMonitor monitor;

    /** Whether the monitor has ended because its map lacks it. */
    private boolean isOut;

    HomeMonitor(SimServer server, int rank) {
        super(server);
        this.rank = rank;
        monitor = rank == 0 ? server.site.cluster.monitors().getFirst() : null;
        kill();
    }

    boolean exists() {
        return monitor != null;
    }

    SimMonitor get() {
        return Objects.requireNonNull(monitor);
    }

    /** Creates, starts, stops or deletes the monitor. */
    void follow(Assignment assignment) {
        ClusterState state = assignment.state();
        SimCluster cluster = server.site.cluster;
        if (!assignment.mayRun(name())) {
            if (assignment.stopsMonitor(server.name)) {
                stop();
            }
        } else if (exists() && isOut && !state.monitors().containsKey(server.name)) {
            crash();
            cluster.monitors().remove(monitor);
            monitor = null;
            server.step("delete monitor", name());
        } else if (exists()) {
            run();
        } else if (assignment.addsMonitor(server.name)) {
            List<MonInfo> members = state.monitors().entrySet().stream()
                    .map(other -> MonInfo.of(other.getKey(), EntityAddrs.of(other.getValue())))
                    .toList();
            MonMap others = MonMap.of(cluster.blueprint().fsid(), 0, server.process.now(), members);
            monitor = cluster.addMonitor(rank, others, addresses());
            kill();
            server.step("create monitor", name());
            run();
        }
    }

    private FollowedAddresses addresses() {
        EntityAddrs own = server.monitorAddress();
        return new FollowedAddresses(
                own,
                () -> server.site.monitorAddresses().stream()
                        .filter(other -> !other.equals(own))
                        .toList());
    }

    @Override
    String name() {
        return "mon." + server.name;
    }

    @Override
    boolean isUp() {
        return exists() && get().host().isUp();
    }

    @Override
    boolean hasJoined() {
        return isUp()
                && EnumSet.of(MonState.LEADER, MonState.PEON)
                        .contains(get().daemon().quorum().state());
    }

    @Override
    void launch() {
        SimMonitor own = get();
        isOut = false;
        own.follow(addresses());
        own.restart();
        own.daemon()
                .whenOut(_ -> own.host().execute(() -> {
                    isOut = true;
                    own.crash();
                }));
    }

    @Override
    void shutDown() {
        server.site.stops.beforeStop(this);
        kill();
    }

    @Override
    void kill() {
        if (exists()) {
            get().crash();
        }
    }
}
