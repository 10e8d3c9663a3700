package io.spirula.simulator.hosts;

import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.Assignment;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterFollower;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.HostReport;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimulationFailure;
import io.spirula.testing.rados.ClusterBlueprint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A model of {@code spirula server} on a host with a home. It learns, decides and reports with the real server's
 * {@link ClusterFollower}, {@link Assignment} and {@link HostReport}, and runs real monitors and OSDs.
 */
final class SimServer {
    private static final Duration PERIOD = Duration.ofSeconds(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    final SimSite site;
    final String name;
    final SimHost process;
    final HomeMonitor monitor;

    /** The disks that have got an OSD, by their paths. */
    final SortedMap<String, SimDisk> disks = new TreeMap<>();

    /** The addresses that the host has. */
    final List<String> addresses = new ArrayList<>();

    String address;
    SimRelease installed;
    SimRelease running;
    List<HostReport.Device> devices = List.of();
    boolean isLost;

    /** The times of the last injected crash, and of the first start after that. */
    long crashedNanos = StopChecker.NEVER;

    long returnedNanos = StopChecker.NEVER;

    /** The time of the last injected crash of the monitor, with or without the server. */
    long monitorCrashedNanos = StopChecker.NEVER;

    private final RandomGenerator random;
    private final DiskOrderRunner orders;
    private final SortedMap<String, Integer> restarts = new TreeMap<>();
    private String key = "";
    private int paths;
    private CompletableFuture<Boolean> news = new CompletableFuture<>();

    SimServer(SimSite site, int number) {
        this.site = site;
        name = ClusterBlueprint.monitorName(number);
        address = "10.0.0." + (number + 1);
        addresses.add(address);
        process = new SimHost(site.simulation, "server." + name);
        process.crash();
        random = site.simulation.newRandom();
        installed = site.release;
        running = installed;
        orders = new DiskOrderRunner(this, site.simulation.newRandom());
        monitor = new HomeMonitor(this, number);
        if (monitor.exists()) {
            monitor.launch();
        }
    }

    void join(String secret) {
        key = secret;
        start();
    }

    /** Returns the path of a new, empty disk. */
    String newPath() {
        return "/dev/sd" + ++paths;
    }

    /** Gives the host a further address, and returns it. */
    String newAddress() {
        addresses.add(address.replaceFirst("^10\\.\\d+", "10." + addresses.size()));
        return addresses.getLast();
    }

    EntityAddrs monitorAddress() {
        return EntityAddrs.of(EntityAddr.msgr2(address, 3300, 0));
    }

    private Stream<SupervisedDaemon> daemons() {
        return Stream.concat(disks.values().stream(), Stream.of(monitor));
    }

    /** Notes a step, after which the server may crash. */
    void step(String what, Object details) {
        site.note(what, details + " on " + name);
        site.faults.afterStep(this);
    }

    /** Starts the process with the installed package. The service manager repeats that until it succeeds. */
    void start() {
        if (process.isUp() || isLost || key.isEmpty()) {
            return;
        }
        running = installed;
        if (running.flaw() == SimRelease.Flaw.SERVER) {
            site.cluster.later(TIMEOUT, this::start);
            return;
        }
        if (returnedNanos < crashedNanos) {
            returnedNanos = site.simulation.nowNanos();
        }
        serve();
    }

    private void serve() {
        process.restart();
        restarts.clear();
        orders.forget();
        startMonitor();
        connect();
    }

    /** Without an answer of the monitors, the own one may be needed, whatever the records say. */
    private void startMonitor() {
        if (monitor.exists()) {
            monitor.run();
        }
    }

    /** Ends the process and all its daemons at once. */
    void kill() {
        daemons().forEach(SupervisedDaemon::crash);
        if (process.isUp()) {
            process.crash();
        }
    }

    private void connect() {
        CompletableFuture<Rados> session = site.cluster
                .client(process)
                .name(HostReport.keyOf(name).toString())
                .key(key)
                .monHost(ClusterState.monHost(
                        site.monitorAddresses().stream().map(EntityAddrs::front).toList()))
                .connectTimeout(TIMEOUT)
                .operationTimeout(TIMEOUT)
                .option("rados_mon_op_timeout", TIMEOUT.toSeconds() + "s")
                .connectAsync();
        site.simulation.whenDone(session, (rados, error) -> {
            if (error == null) {
                round(rados.async(), new ClusterFollower(rados.async(), () -> news.complete(true)), true);
            } else {
                process.schedule(PERIOD, () -> {
                    startMonitor();
                    connect();
                });
            }
        });
    }

    private void round(AsyncRados rados, ClusterFollower follower, boolean isFirst) {
        CompletableFuture<Boolean> pause = new CompletableFuture<>();
        news = pause;
        CompletableFuture<Boolean> hasFollowed = follower.refresh()
                .thenCompose(state -> state.isEmpty()
                        ? CompletableFuture.completedFuture(false)
                        : isFirst
                                ? markFormerOsdsDown(rados, state.get())
                                        .thenRun(() -> pause.complete(true))
                                        .thenApply(_ -> true)
                                : follow(rados, new Assignment(state.get(), name))
                                        .thenApply(_ -> true));
        site.simulation.whenDone(hasFollowed, (isDone, error) -> {
            if (error != null) {
                if (!(Futures.cause(error) instanceof RadosException)) {
                    throw new SimulationFailure("the server of " + name + " has failed: " + error, error);
                }
                startMonitor();
            }
            process.schedule(PERIOD, () -> pause.complete(true));
            Futures.whenDone(pause, process, (_, _) -> round(rados, follower, isFirst && !Boolean.TRUE.equals(isDone)));
        });
    }

    private CompletableFuture<Void> markFormerOsdsDown(AsyncRados rados, ClusterState state) {
        return send(
                rados,
                disks.values().stream()
                        .filter(disk -> disk.isIn(state) && state.map().isUp(disk.id()))
                        .map(disk -> ClusterCommand.forOsd("osd down", disk.id())));
    }

    private static CompletableFuture<Void> send(AsyncRados rados, Stream<ClusterCommand> commands) {
        return AsyncLoop.each(
                commands.toList(), command -> rados.monCommand(command.json()).thenApply(CommandResult::orThrow));
    }

    private CompletableFuture<Void> follow(AsyncRados rados, Assignment assignment) {
        String wanted = assignment.record().wantedAddress();
        if (addresses.contains(wanted) && !wanted.equals(address)) {
            step("move", wanted);
            address = wanted;
            return restart(this::serve);
        }
        var release = new HostReport.Release(running.name(), installed.name(), "1.0");
        if (assignment.restartsInto(release)) {
            site.stops.beforeUpgrade(this);
            step(installed.flaw() == SimRelease.Flaw.NONE ? "upgrade" : "bad upgrade", installed);
            return restart(this::start);
        }
        List<ClusterCommand> answers = new ArrayList<>();
        disks.values().forEach(disk -> disk.follow(assignment).forEach(answers::add));
        monitor.follow(assignment);
        return send(rados, answers.stream())
                .thenCompose(_ -> orders.carryOut(rados, assignment))
                .thenRun(() -> report(assignment, release).send(rados));
    }

    /** Stops the OSDs, the monitor and the process, and then begins again. The result never completes. */
    private CompletableFuture<Void> restart(Runnable begin) {
        disks.values().forEach(SimDisk::stop);
        if (disks.values().stream().anyMatch(SimDisk::isUp)) {
            return AsyncLoop.pause(process, Duration.ofMillis(100)).thenCompose(_ -> restart(begin));
        }
        process.execute(() -> {
            monitor.stop();
            kill();
            long life = process.incarnation();
            long crashed = crashedNanos;
            site.cluster.later(Duration.ofMillis(random.nextInt(100, 8000)), () -> {
                if (!process.isUp() && process.incarnation() == life && crashedNanos == crashed) {
                    begin.run();
                }
            });
        });
        return new CompletableFuture<>();
    }

    private HostReport report(Assignment assignment, HostReport.Release release) {
        SortedMap<String, Integer> wanted = assignment.record().restarts();
        List<SupervisedDaemon> supervised =
                daemons().filter(SupervisedDaemon::isWanted).toList();
        supervised.stream()
                .filter(daemon -> wanted.containsKey(daemon.name())
                        && !Objects.equals(wanted.get(daemon.name()), restarts.get(daemon.name())))
                .forEach(SupervisedDaemon::restart);
        restarts.clear();
        restarts.putAll(wanted);
        SortedMap<String, Integer> restarted = new TreeMap<>(restarts);
        SortedMap<String, String> problems = new TreeMap<>();
        for (SupervisedDaemon daemon : supervised) {
            problems.put(daemon.name(), daemon.problem());
            if (daemon.isRestarting()) {
                restarted.remove(daemon.name());
            }
        }
        return new HostReport(
                name,
                address,
                List.copyOf(addresses),
                release,
                new HostReport.Abilities(true, true, false),
                problems,
                restarted,
                orders.outcomes(),
                List.of(),
                List.of(),
                new HostReport.Scan(assignment.record().scans(), devices, List.of()),
                process.now().toEpochMilli());
    }
}
