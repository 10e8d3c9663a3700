package io.spirula.simulator.nemesis;

import io.spirula.common.maps.OsdMapEntry;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimMonitor;
import io.spirula.simulator.SimNetwork;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.check.ClientProgressChecker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/**
 * Cuts one direction between an OSD and other hosts, for longer than {@link ClientProgressChecker} lets clients wait
 * with HEALTH_OK. Either all packets are lost, or a firewall drops those to some ports, of all connections or only of
 * new ones.
 *
 * <p>The cluster cannot see a fault that lies only between it and a client, and no health check can report one. So a
 * client is cut off from a port only together with all daemons, and only by a rule that drops what a daemon's probe
 * sends: a firewall on the OSD's host.
 */
final class OneWayPartitionFault {
    private static final int LONGER_SECONDS_MAX = 40;
    private static final int MONITOR_PORT = 3300;

    /** The hosts on the other side of the partition. The active manager runs on a monitor's host. */
    private enum Side {
        OSDS,
        MONITORS,
        DAEMONS,
        EVERYONE
    }

    private record Ports(String name, IntPredicate numbers) {}

    private OneWayPartitionFault() {}

    static void inject(FaultContext context, RandomGenerator random) {
        SimOsd osd = context.anyOsd(random);
        Side side = Side.values()[random.nextInt(Side.values().length)];
        boolean inward = side == Side.EVERYONE || random.nextBoolean();
        List<SimHost> others = hosts(context, side, osd, random);
        Duration lasts = ClientProgressChecker.PATIENCE.plusSeconds(random.nextInt(10, LONGER_SECONDS_MAX));
        String direction = inward ? others + " to " + osd.host() : osd.host() + " to " + others;
        SimNetwork network = context.cluster().network();
        // No monitor connects to an OSD, so a firewall in that direction would drop nothing.
        boolean losesAll = random.nextInt(3) == 0 || inward && side == Side.MONITORS;
        Ports ports = losesAll ? null : ports(context, osd, inward, random);
        boolean sparesEstablished = random.nextInt(3) == 0;
        String what = ports == null ? "all packets" : (sparesEstablished ? "new connections to " : "") + ports.name;
        context.note("dropped for " + lasts + ": " + what + " from " + direction);
        List<Runnable> repairs = new ArrayList<>();
        for (SimHost other : others) {
            SimHost from = inward ? other : osd.host();
            SimHost to = inward ? osd.host() : other;
            if (ports == null) {
                network.cut(from, to);
                repairs.add(() -> network.restore(from, to));
            } else {
                var rule = new SimNetwork.FirewallRule(from, to, ports.numbers, sparesEstablished);
                network.block(rule);
                repairs.add(() -> network.unblock(rule));
            }
        }
        context.postponeHealing(lasts);
        context.healAfter(lasts, () -> repairs.forEach(Runnable::run));
    }

    private static List<SimHost> hosts(FaultContext context, Side side, SimOsd osd, RandomGenerator random) {
        List<SimHost> hosts = new ArrayList<>();
        if (side != Side.MONITORS) {
            context.osds().stream().filter(other -> other != osd).forEach(other -> hosts.add(other.host()));
        }
        if (side != Side.OSDS) {
            context.cluster().monitors().stream().map(SimMonitor::host).forEach(hosts::add);
        }
        if (side == Side.EVERYONE) {
            context.clients().forEach(client -> hosts.add(client.host()));
        } else if (random.nextInt(3) == 0) {
            hosts.removeIf(_ -> hosts.size() > 1 && random.nextBoolean());
        }
        return hosts;
    }

    /** Chooses ports at which the OSD listens, or at which the other hosts do. */
    private static Ports ports(FaultContext context, SimOsd osd, boolean inward, RandomGenerator random) {
        List<OsdMapEntry> rows = context.osds().stream()
                .filter(other -> (other == osd) == inward)
                .map(other -> context.cluster().osdMap().osd(other.id()))
                .toList();
        List<Ports> choices = new ArrayList<>(List.of(
                new Ports("all ports", _ -> true),
                new Ports(
                        "public ports",
                        port -> rows.stream()
                                .anyMatch(row -> row.client().front().port() == port)),
                new Ports(
                        "cluster ports",
                        port -> rows.stream()
                                .anyMatch(row -> row.cluster().front().port() == port)),
                new Ports(
                        "back heartbeat ports",
                        port -> rows.stream()
                                .anyMatch(row -> row.heartbeatBack().front().port() == port))));
        if (!inward) {
            choices.add(new Ports("the monitors' port", port -> port == MONITOR_PORT));
            choices.add(new Ports("the ports of OSDs and managers", port -> port != MONITOR_PORT));
        }
        return choices.get(random.nextInt(choices.size()));
    }
}
