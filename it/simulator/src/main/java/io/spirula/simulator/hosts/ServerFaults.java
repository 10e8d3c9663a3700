package io.spirula.simulator.hosts;

import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.HostRecord;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Crashes servers after their steps, and managers between their writes. A crash is fair at any time. The loss of a disk
 * or a host is fair only while all data has all its copies, and the other monitors have a quorum.
 */
final class ServerFaults {
    private static final int DOWNTIME_MILLIS_MAX = 40_000;
    private static final int STALL_MILLIS_MAX = 15_000;

    private final SimSite site;
    private final RandomGenerator random;

    /** The odds of a crash at each step, or 0 for none. */
    private int oneIn;

    ServerFaults(SimSite site) {
        this.site = site;
        random = site.simulation.newRandom();
    }

    void crashAtOneStepIn(int steps) {
        oneIn = steps;
    }

    private boolean strikes() {
        return oneIn > 0 && random.nextInt(oneIn) == 0;
    }

    void afterStep(SimServer server) {
        if (strikes()) {
            site.cluster.later(
                    Duration.ofNanos(random.nextLong(1_000_000L << random.nextInt(12))), () -> crash(server));
        }
        beforeManagerWorks();
    }

    /** May make a server slow to follow its orders. Its daemons go on, so this excuses nothing. */
    void mayStall(SimServer server) {
        if (server.process.isUp() && random.nextInt(4) == 0) {
            site.note("stall", server.name);
            server.process.stall(Duration.ofMillis(random.nextInt(STALL_MILLIS_MAX)));
        }
    }

    /** May crash the leading monitor after some of its next writes, alone or with its server. */
    void beforeManagerWorks() {
        for (SimServer server : site.servers) {
            if (server.monitor.isUp()
                    && server.monitor.get().daemon().leaderEpoch().isPresent()
                    && strikes()) {
                boolean isAlone = random.nextBoolean();
                server.monitor.get().afterWrites(random.nextInt(1, 16), () -> {
                    if (oneIn > 0) {
                        site.note("crash of the manager", server.name);
                        server.monitor.kill();
                        server.monitorCrashedNanos = site.simulation.nowNanos();
                        if (!isAlone) {
                            site.cluster.later(Duration.ZERO, () -> crash(server));
                        }
                    }
                });
            }
        }
    }

    private void crash(SimServer server) {
        if (oneIn > 0 && server.process.isUp()) {
            site.note("crash", server.name);
            kill(server);
            site.cluster.later(
                    Duration.ofMillis(random.nextInt(DOWNTIME_MILLIS_MAX >> random.nextInt(6))), server::start);
        }
    }

    private void kill(SimServer server) {
        server.crashedNanos = site.simulation.nowNanos();
        server.monitorCrashedNanos = server.crashedNanos;
        server.kill();
    }

    /** Loses a host for good, if that is fair. */
    void lose(SimServer server) {
        ClusterState state = site.state();
        long monitors = site.servers.stream()
                .filter(other -> other.monitor.serves() && state.monitors().containsKey(other.name))
                .filter(other -> state.host(other.name).state() == HostRecord.State.SERVING)
                .count();
        if (site.isClean() && monitors >= 3 && monitors == state.monitors().size()) {
            site.note("loss of a host", server.name);
            server.isLost = true;
            kill(server);
            server.disks.values().forEach(this::kill);
        }
    }

    /** Loses a disk for good, if that is fair. */
    void lose(SimDisk disk) {
        if (site.isClean() && !disk.isDead) {
            site.note("loss of a disk", disk.name());
            kill(disk);
        }
    }

    private void kill(SimDisk disk) {
        if (!disk.isDead) {
            disk.isDead = true;
            disk.lostNanos = site.simulation.nowNanos();
            disk.kill();
        }
    }
}
