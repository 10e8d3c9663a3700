package io.spirula.simulator.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.DiskOrder;
import io.spirula.mgr.plan.DiskRemoval;
import io.spirula.mgr.plan.HostRecord;
import io.spirula.simulator.SimulationFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Simulates two operators who give random orders, often at the same time and for the same host, while servers and
 * managers crash. Afterwards one operator does what the guides ask for after faults, and all jobs must end.
 */
public final class HostJobSchedule {
    private static final int HOSTS_MAX = 8;
    private static final Duration END = Duration.ofMinutes(15);

    /** The kinds of events. Each seed has only some, so that those meet more often. */
    private enum Kind {
        ADD_HOST,
        ADD_DISK,
        REPLACE_DISK,
        LOSE_DISK,
        REMOVE_OSD,
        DRAIN_HOST,
        REMOVE_HOST,
        LOSE_HOST,
        MAINTENANCE,
        MOVE,
        RESTART_DAEMON,
        STOP_DAEMON,
        UPGRADE
    }

    private final SimSite site;
    private final RandomGenerator random;
    private final OrderChecker checker;
    private final List<HostOperator> operators;
    private final List<Kind> kinds = new ArrayList<>();

    /** @param constantNames the start of the names of the objects that have been written, and never change */
    public HostJobSchedule(SimSite site, String constantNames) {
        this.site = site;
        random = site.simulation.newRandom();
        checker = new OrderChecker(site);
        operators = List.of(new HostOperator(site, checker, "first"), new HostOperator(site, checker, "second"));
        while (kinds.size() < 3) {
            Stream.of(Kind.values()).filter(_ -> random.nextInt(5) < 2).forEach(kinds::add);
        }
        site.stops.begin(constantNames);
    }

    /** Runs that many rounds of orders and faults. */
    public void run(int rounds) {
        site.faults.crashAtOneStepIn(pick(List.of(0, 60, 25, 10)));
        for (int round = 0; round < rounds; round++) {
            SimServer target = anyServer();
            Kind kind = pick(kinds);
            site.faults.mayStall(target);
            act(pick(operators), target, kind);
            if (random.nextBoolean()) {
                site.simulation.runFor(Duration.ofNanos(random.nextLong(100_000L << random.nextInt(14))));
                act(
                        pick(operators),
                        random.nextInt(3) == 0 ? target : anyServer(),
                        random.nextBoolean() ? kind : pick(kinds));
            }
            site.simulation.runFor(Duration.ofMillis(random.nextInt(30_000 >> random.nextInt(3))));
        }
        site.faults.crashAtOneStepIn(0);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private List<SimServer> present() {
        return site.servers.stream()
                .filter(server -> site.state().host(server.name).state() != HostRecord.State.GONE)
                .toList();
    }

    private SimServer anyServer() {
        return pick(present());
    }

    private void act(HostOperator operator, SimServer server, Kind kind) {
        List<Runnable> undoings = undoings(operator, true);
        if (!undoings.isEmpty() && random.nextInt(3) == 0) {
            pick(undoings).run();
            return;
        }
        List<SimDisk> disks = server.disks.values().stream()
                .filter(disk -> disk.isIn(site.state()))
                .toList();
        Optional<SimDisk> disk = disks.isEmpty() ? Optional.empty() : Optional.of(pick(disks));
        String daemon =
                disk.filter(_ -> random.nextInt(3) > 0).map(SimDisk::name).orElse(server.monitor.name());
        switch (kind) {
            case ADD_HOST -> {
                if (site.servers.size() < HOSTS_MAX && site.release.flaw() == SimRelease.Flaw.NONE) {
                    SimServer added = site.addServer();
                    site.cluster.later(Duration.ofSeconds(8), () -> operator.addDisk(added));
                }
            }
            case ADD_DISK -> operator.addDisk(server);
            case REPLACE_DISK -> disk.ifPresent(operator::replace);
            case LOSE_DISK -> disk.ifPresent(site.faults::lose);
            case REMOVE_OSD -> disk.ifPresent(one -> operator.remove(one, random.nextInt(3) == 0));
            case DRAIN_HOST -> operator.drain(server);
            case REMOVE_HOST -> operator.remove(server);
            case LOSE_HOST -> site.faults.lose(server);
            case MAINTENANCE -> operator.enterMaintenance(server.name);
            case MOVE -> operator.move(server, random.nextInt(4) == 0 ? server.address : server.newAddress());
            case RESTART_DAEMON -> operator.control("restart", daemon);
            case STOP_DAEMON -> operator.control("stop", daemon);
            case UPGRADE -> upgrade(operator);
        }
    }

    private void upgrade(HostOperator operator) {
        if (site.release.flaw() != SimRelease.Flaw.NONE) {
            return;
        }
        if (site.state().upgrade().turn() != null && random.nextBoolean()) {
            operator.pauseUpgrade();
            return;
        }
        install(random.nextBoolean() ? SimRelease.Flaw.NONE : pick(List.of(SimRelease.Flaw.values())));
        operator.resumeUpgrade();
        if (site.release.flaw() != SimRelease.Flaw.NONE) {
            site.cluster.later(Duration.ofSeconds(random.nextInt(30, 240)), () -> install(SimRelease.Flaw.NONE));
        }
    }

    private void install(SimRelease.Flaw flaw) {
        site.release = new SimRelease(site.release.number() + 1, flaw);
        site.note("package", site.release);
        site.servers.forEach(server -> server.installed = site.release);
    }

    /**
     * Returns the orders that end a maintenance or a stop, or make up for a loss.
     *
     * @param cancels whether to include those that cancel a job
     */
    private List<Runnable> undoings(HostOperator operator, boolean cancels) {
        ClusterState state = site.state();
        List<Runnable> orders = new ArrayList<>();
        for (SimServer server : present()) {
            String host = server.name;
            HostRecord record = state.host(host);
            if (server.isLost) {
                if (record.state() != HostRecord.State.LEAVING && state.hosts().containsKey(host)) {
                    orders.add(() -> operator.remove(server));
                }
                continue;
            }
            if (state.isInMaintenance(host)) {
                orders.add(() -> operator.exitMaintenance(host, random.nextInt(4) == 0));
            }
            record.stopped().forEach(daemon -> orders.add(() -> operator.control("start", daemon)));
            if (cancels && record.state() != HostRecord.State.SERVING) {
                orders.add(() -> operator.cancelDrain(host));
            }
            if (record.orders().stream().allMatch(order -> order.outcome() != null)) {
                server.disks.values().stream()
                        .filter(disk ->
                                disk.isIn(state) && state.removal(disk.id()).isEmpty())
                        .filter(disk -> disk.isDead
                                || state.disk(disk.id())
                                        .filter(disk.known::equals)
                                        .isEmpty())
                        .forEach(disk -> orders.add(() -> {
                            if (random.nextBoolean()) {
                                operator.replace(disk);
                            } else {
                                operator.remove(disk, false);
                            }
                        }));
            }
        }
        state.removals().stream()
                .filter(removal -> cancels || hasFailed(state, removal))
                .forEach(removal -> orders.add(() -> operator.cancelRemoval(removal.osd(), removal.host())));
        if (state.upgrade().isPaused()) {
            orders.add(operator::resumeUpgrade);
        }
        return orders;
    }

    /** Returns whether the order for a replacement has failed before the new disk could start its OSD. */
    private static boolean hasFailed(ClusterState state, DiskRemoval removal) {
        return !removal.successor().isEmpty()
                && state.disks().stream()
                        .noneMatch(disk -> disk.uuid().toString().equals(removal.successor()))
                && state.host(removal.host()).orders().stream()
                        .filter(order -> order.replaces() == removal.osd())
                        .map(DiskOrder::outcome)
                        .anyMatch(
                                outcome -> outcome != null && !outcome.failure().isEmpty());
    }

    /**
     * Waits until all jobs have ended and the cluster is healthy.
     *
     * @param hosts the number of hosts that the widest pool needs
     */
    public void finish(int hosts) {
        HostOperator operator = operators.getFirst();
        long deadline = site.simulation.nowNanos() + END.toNanos();
        for (int quiet = 0; quiet < 2; ) {
            if (checker.isIdle() && site.term() >= 0 && site.release.flaw() == SimRelease.Flaw.NONE) {
                undoings(operator, false).forEach(Runnable::run);
                addCapacity(operator, hosts);
            }
            site.simulation.runFor(Duration.ofSeconds(10));
            List<String> open = checker.unfinished();
            quiet = open.isEmpty() && checker.isIdle() && site.release.flaw() == SimRelease.Flaw.NONE ? quiet + 1 : 0;
            if (quiet == 0 && site.simulation.nowNanos() > deadline) {
                throw new SimulationFailure("these do not end: " + open + "; " + progress());
            }
        }
    }

    private String progress() {
        if (site.term() < 0) {
            return "no manager is active";
        }
        JsonNode overview = ClusterState.parse(site.run(ClusterCommand.of("orch describe")));
        return Stream.of("removals", "upgradeProgress", "unhealthy")
                        .map(overview::path)
                        .toList() + " " + site.cluster.pgMap().states();
    }

    /** Adds a host or a disk if losses have left too few for all copies or shards. */
    private void addCapacity(HostOperator operator, int hosts) {
        ClusterState state = site.state();
        List<SimServer> serving = present().stream()
                .filter(server -> !server.isLost && state.host(server.name).state() == HostRecord.State.SERVING)
                .toList();
        List<SimServer> empty = serving.stream()
                .filter(server -> server.disks.values().stream()
                        .noneMatch(disk -> disk.isIn(state)
                                && !disk.isDead
                                && state.removal(disk.id()).isEmpty()))
                .toList();
        if (serving.size() < hosts) {
            site.addServer();
        } else if (serving.size() - empty.size() < hosts) {
            empty.stream()
                    .filter(server ->
                            state.host(server.name).orders().stream().allMatch(order -> order.outcome() != null))
                    .forEach(operator::addDisk);
        }
    }
}
