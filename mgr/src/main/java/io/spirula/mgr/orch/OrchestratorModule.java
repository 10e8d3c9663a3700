package io.spirula.mgr.orch;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.deployment.HostMaintenance;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.health.HealthWarningFactory;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.timer.SingleTaskTimer;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.device.Device;
import io.spirula.mgr.gateway.GatewaySnapshot;
import io.spirula.mgr.module.ManagerCommandDispatcher;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.osd.DrainForecast;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.DiskRemoval;
import io.spirula.mgr.plan.FaultTolerance;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.NodePlan;
import io.spirula.mgr.plan.Overview;
import io.spirula.mgr.plan.PoolPlan;
import io.spirula.mgr.stats.DaemonReports;
import io.spirula.mgr.stats.PgMap;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the plans, which move the cluster towards the records of its hosts and disks. All their progress is in records
 * and maps, so another manager can take over at any step.
 */
public final class OrchestratorModule implements ManagerModule {
    private static final Logger LOG = LoggerFactory.getLogger(OrchestratorModule.class);

    /** The time between two rounds while a job is under way. Otherwise the manager's ticks suffice. */
    private static final Duration BUSY_PERIOD = Duration.ofMillis(500);

    private static final Duration FORECAST_PERIOD = Duration.ofSeconds(30);

    /** The time for which a listing waits for the examination of hosts. */
    private static final Duration SCAN = Duration.ofSeconds(20);

    private final ClusterView cluster;
    private final PgMap pgMap;
    private final Supplier<GatewaySnapshot> gateways;
    private final Supplier<List<Device>> devices;
    private final Consumer<String> archiveCrashes;
    private final Reactor reactor;
    private final RandomGenerator random;
    private final ServerReports reports;
    private final Waits waits;
    private final ChangeQueue queue;
    private final SingleTaskTimer timer;

    /** The condition that each removal awaited in the last round, by OSD id. */
    private final SortedMap<Integer, String> removals = new TreeMap<>();

    private final SortedMap<Integer, String> refusedDrains = new TreeMap<>();
    private final Map<String, String> failures = new TreeMap<>();
    private Overview.Progress upgrade = Overview.Progress.NONE;

    /** The last result of {@link #reducedTolerance}, and the maps for which it holds. Many PGs take long to compute. */
    private List<String> tolerance = List.of();

    private List<Object> toleranceVersion = List.of();
    private boolean isInRound;
    private boolean isBusy;

    /** @param archiveCrashes ends the health warning for the crashes of a daemon that has been removed */
    public OrchestratorModule(
            ClusterView cluster,
            LocalMonitorClient monitor,
            DaemonReports daemons,
            Supplier<GatewaySnapshot> gateways,
            Supplier<List<Device>> devices,
            Consumer<String> archiveCrashes,
            Reactor reactor,
            RandomGenerator random) {
        this.cluster = cluster;
        this.gateways = gateways;
        this.devices = devices;
        this.archiveCrashes = archiveCrashes;
        this.reactor = reactor;
        this.random = random;
        pgMap = daemons.pgMap();
        reports = new ServerReports(daemons.services(), reactor.clock());
        waits = new Waits(reactor.clock());
        queue = new ChangeQueue(monitor, reactor);
        timer = new SingleTaskTimer(reactor);
    }

    private Inventory inventory() {
        return new Inventory(
                Inventory.stateOf(cluster.state(), pgMap),
                cluster.state(),
                pgMap,
                gateways.get().gateways(),
                reports.current(),
                reports.areComplete());
    }

    @Override
    public void register(ManagerCommandDispatcher commands) {
        OrchListings listings = new OrchListings(this::inventory, devices, this::overview);
        listings.register(commands.catalog());
        commands.delegate(
                "orch device ls",
                (call, _, reply) -> answer(
                        reply,
                        call.flag("refresh")
                                ? rescan(OrchListings.hostsOf(inventory(), call))
                                        .thenApply(late -> listings.disks(call).withText(late))
                                : CompletableFuture.completedFuture(listings.disks(call))));
        OrchOrders.all(random).forEach((prefix, check) -> {
            commands.catalog().on(prefix, call -> CommandHandlerResult.refused(Errno.EINVAL, "invalid arguments"));
            commands.delegate(
                    prefix,
                    (call, _, reply) -> answer(
                            reply,
                            queue.submit(() -> carryOut(now -> check.apply(now, call), call.flag("dry_run")))
                                    .thenApply(text -> CommandHandlerResult.output(text + "\n"))));
        });
    }

    private static void answer(Consumer<CommandHandlerResult> reply, CompletableFuture<CommandHandlerResult> outcome) {
        Futures.whenDone(outcome, (result, error) -> reply.accept(error == null ? result : refusal(error)));
    }

    /** Requests a new scan of some hosts, and waits for their reports. Returns a sentence naming the late hosts. */
    private CompletableFuture<String> rescan(List<String> hosts) {
        long deadline = reactor.clock().nanoTime() + SCAN.toNanos();
        return queue.submit(() -> carryOut(now -> new HostWishes(now).rescan(hosts), false))
                .thenCompose(_ -> AsyncLoop.whileTrue(() -> AsyncLoop.pause(reactor, BUSY_PERIOD)
                        .thenApply(_ -> {
                            Inventory now = inventory();
                            return reactor.clock().nanoTime() - deadline < 0
                                    && !hosts.stream().allMatch(host -> now.hasScanned(host) || now.isOffline(host));
                        })))
                .thenApply(_ -> {
                    String late = hosts.stream()
                            .filter(Predicate.not(inventory()::hasScanned))
                            .collect(Collectors.joining(", "));
                    return late.isEmpty() ? "" : "these hosts have not examined their devices again: " + late;
                });
    }

    private static CommandHandlerResult refusal(Throwable error) {
        if (Futures.cause(error) instanceof CommandException refusal) {
            return CommandHandlerResult.refused(refusal.errno(), refusal.text());
        }
        LOG.error("an order has failed", error);
        return CommandHandlerResult.refused(Errno.EIO, "internal error, see the monitor's log");
    }

    private CompletableFuture<String> carryOut(Function<Inventory, Order> check, boolean isDryRun) {
        refuseIf(!cluster.isActive(), Errno.EAGAIN, LocalMonitorClient.NOT_READY.text());
        Order order = check.apply(inventory());
        return forecast(order.drained()).thenCompose(movement -> {
            String answer = movement + order.answer();
            return isDryRun
                    ? CompletableFuture.completedFuture(answer)
                    : queue.commit(order.changes()).thenApply(_ -> {
                        timer.set(Duration.ZERO, this::round);
                        return answer;
                    });
        });
    }

    /** Returns a line about the data that a drain moves. Fails unless the other OSDs can take it. */
    private CompletableFuture<String> forecast(List<Integer> osds) {
        if (osds.isEmpty()) {
            return CompletableFuture.completedFuture("");
        }
        long term = cluster.state().term();
        DrainForecast forecast = new DrainForecast(cluster.osdMap(), osds, pgMap);
        return AsyncLoop.whileTrue(() -> AsyncLoop.pause(reactor, Duration.ZERO).thenApply(_ -> forecast.advance()))
                .thenApply(_ -> {
                    refuseIf(
                            forecast.isUncertain() || term != cluster.state().term(),
                            Errno.EAGAIN,
                            "some PGs have yet to report, try again");
                    forecast.refusal().ifPresent(reason -> {
                        String names = osds.stream().map(osd -> "osd." + osd).collect(Collectors.joining(", "));
                        throw new CommandException(Errno.EBUSY, names + " cannot be removed: " + reason);
                    });
                    return forecast.movement() + "\n";
                });
    }

    @Override
    public void tick() {
        timer.set(Duration.ZERO, this::round);
    }

    @Override
    public void follow(OsdMap map) {
        if (cluster.isActive() && hasRecords()) { // A disk may have joined.
            timer.set(Duration.ZERO, this::round);
        }
    }

    private boolean hasRecords() {
        String first = cluster.state().store().ceilingKey(ClusterState.RECORDS);
        return first != null && first.startsWith(ClusterState.RECORDS);
    }

    private void round() {
        if (!cluster.isActive()) {
            return;
        }
        reports.areComplete(); // Notes since when this manager is active.
        if (isInRound || !hasRecords() && reports.current().isEmpty()) {
            return;
        }
        isInRound = true;
        isBusy = false;
        Map<String, Function<Inventory, List<ClusterCommand>>> plans = new LinkedHashMap<>();
        plans.put("note the servers' reports", now -> new HostWishes(now).next(waits));
        plans.put("end a maintenance", now -> new MaintenanceJob(now).next(waits));
        plans.put("remove a disk", this::removeDisks);
        plans.put("remove a host", now -> new HostRemovalJob(now).next(waits));
        plans.put("weigh a new disk", now -> new DiskRemovalJob(now).resizes());
        plans.put("weigh a resized disk", now -> new DiskSizeJob(now).next(waits));
        plans.put("retire a missing disk", now -> new DiskRemovalJob(now).superseded());
        plans.put("put the metadata on the SSDs", now -> new MediaJob(now).next(waits));
        plans.put("place the monitors", now -> new MonitorJob(now).next(waits));
        plans.put("add redundancy to the pools", now -> PoolPlan.next(now.state()));
        plans.put("change the layout", now -> new LayoutJob(now).next(waits));
        plans.put("spread the data over the nodes", now -> NodePlan.next(now.state()));
        plans.put("upgrade a host", this::upgrade);
        Inventory[] unchanged = {null};
        CompletableFuture<Boolean> done = AsyncLoop.each(
                        plans.entrySet(),
                        plan -> attempt(plan.getKey(), () -> {
                            if (unchanged[0] == null || unchanged[0].cluster() != cluster.state()) {
                                unchanged[0] = inventory();
                            }
                            List<ClusterCommand> commands = plan.getValue().apply(unchanged[0]);
                            return queue.commitEach(commands).thenRun(() -> isBusy |= !commands.isEmpty());
                        }))
                .thenCompose(_ -> attempt("begin a replacement", this::beginReplacement));
        Futures.whenDone(done, reactor, (_, error) -> {
            isInRound = false;
            waits.endRound();
            if (error != null) {
                throw new IllegalStateException(Futures.cause(error));
            }
            if (isBusy) {
                timer.set(BUSY_PERIOD, this::round);
            }
        });
    }

    /** Runs a plan. One that the monitors refuse is repeated in the next round, and does not hold up the others. */
    private CompletableFuture<Boolean> attempt(String what, Supplier<CompletableFuture<Void>> plan) {
        return queue.submit(() -> cluster.isActive() ? plan.get() : CompletableFuture.<Void>completedFuture(null))
                .handle((_, error) -> {
                    if (error == null) {
                        failures.remove(what);
                    } else if (!(Futures.cause(error) instanceof CommandException refusal)) {
                        throw new CompletionException(Futures.cause(error));
                    } else if (refusal.errno() != Errno.EAGAIN
                            && !refusal.text().equals(failures.put(what, refusal.text()))) {
                        LOG.warn("cannot {} yet: {}", what, refusal.text());
                    }
                    return true;
                });
    }

    /** Returns the next step of one removal. The steps of the others may depend on its outcome. */
    private List<ClusterCommand> removeDisks(Inventory now) {
        List<ClusterCommand> due = List.of();
        removals.clear();
        for (DiskRemoval removal : now.state().removals()) {
            DiskRemovalJob.Step step = new DiskRemovalJob(now).next(removal, waits);
            removals.put(removal.osd(), step.waitsFor());
            isBusy |= now.isRetired(removal.osd()) && now.safety().pgsOn(removal.osd()) == 0 && removals.size() == 1;
            if (due.isEmpty()
                    && step.commands().contains(removal.forget())
                    && now.state().isDestroyed(removal.osd())) {
                archiveCrashes.accept("osd." + removal.osd());
            }
            due = due.isEmpty() ? step.commands() : due;
        }
        refusedDrains.keySet().retainAll(removals.keySet());
        return due;
    }

    /** Begins the drain of an OSD whose successor runs, if its data fits. */
    private CompletableFuture<Void> beginReplacement() {
        if (removals.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        Inventory now = inventory();
        DiskRemovalJob job = new DiskRemovalJob(now);
        return AsyncLoop.each(
                now.state().removals().stream()
                        .filter(job::isReadyToBegin)
                        .filter(one -> !refusedDrains.containsKey(one.osd())
                                || waits.hasLasted(one + " " + refusedDrains.get(one.osd()), FORECAST_PERIOD))
                        .limit(1)
                        .toList(),
                removal -> {
                    refusedDrains.remove(removal.osd());
                    return forecast(List.of(removal.osd()))
                            .whenComplete((_, error) -> {
                                if (error != null
                                        && Futures.cause(error) instanceof CommandException refusal
                                        && refusal.errno() == Errno.EBUSY) {
                                    refusedDrains.put(removal.osd(), refusal.text());
                                }
                            })
                            .thenCompose(_ -> queue.commit(job.begin(removal)));
                });
    }

    private List<ClusterCommand> upgrade(Inventory now) {
        UpgradeJob job = new UpgradeJob(now);
        UpgradeJob.Step step = job.next(waits);
        upgrade = new Overview.Progress(job.pending(), step.waitsFor(), step.needsOperator());
        return step.next().equals(now.state().upgrade())
                ? List.of()
                : List.of(step.next().store());
    }

    private Overview overview(Inventory now) {
        tick(); // Somebody follows a job, and should not wait for the next tick.
        ClusterState state = now.state();
        SortedMap<String, HostMaintenance> maintenances = state.maintenances();
        List<Overview.Host> hosts = now.servers().stream()
                .map(host -> new Overview.Host(
                        host,
                        state.host(host),
                        now.report(host).orElse(null),
                        maintenances.get(host),
                        now.daemonsOf(host),
                        now.runningOn(host),
                        Optional.ofNullable(now.received().get(host))
                                .map(last -> last.report().epochMillis()
                                        - last.time().toEpochMilli())
                                .orElse(0L)))
                .toList();
        SortedMap<Integer, String> progress = new TreeMap<>();
        state.removals()
                .forEach(one -> progress.put(
                        one.osd(), refusedDrains.getOrDefault(one.osd(), removals.getOrDefault(one.osd(), ""))));
        return new Overview(
                hosts,
                progress,
                state.disks().stream()
                        .map(KnownDisk::osd)
                        .filter(osd -> state.records().containsKey(DiskRemovalJob.RESIZE + osd))
                        .toList(),
                state.upgrade(),
                new Overview.Progress(new UpgradeJob(now).pending(), upgrade.waitsFor(), upgrade.needsOperator()),
                new StopGate(now).unhealthy().orElse(""),
                now.areReportsComplete());
    }

    /** Returns what a cluster of servers survives now, if one of its OSDs is down and its data not rebuilt. */
    private List<String> reducedTolerance() {
        OsdMap map = cluster.osdMap();
        if (!hasRecords() || IntStream.range(0, map.maxOsd()).allMatch(osd -> map.isUp(osd) || !map.isIn(osd))) {
            return List.of();
        }
        List<Object> version = List.of(map.epoch(), cluster.state().quorum());
        if (!version.equals(toleranceVersion)) {
            toleranceVersion = version;
            ClusterState state = inventory().state();
            tolerance = state.disks().stream().noneMatch(disk -> !map.isUp(disk.osd()))
                    ? List.of()
                    : List.of(
                            "it survives " + FaultTolerance.ofDisks(state).describe("disk"),
                            "it survives " + FaultTolerance.ofHosts(state).describe("host"));
        }
        return tolerance;
    }

    @Override
    public void check(Consumer<HealthCheck> checks) {
        HealthWarningFactory.ifAny(
                checks,
                "FAULT_TOLERANCE_REDUCED",
                "the cluster survives less until its OSDs return",
                reducedTolerance());
        HealthWarningFactory.ifAny(
                checks,
                "UPGRADE_STOPPED",
                "the upgrade does not go on by itself",
                upgrade.needsOperator()
                        ? List.of(CommandInvocation.shown(upgrade.waitsFor()), "'spirula upgrade' continues it")
                        : List.of());
    }

    @Override
    public void deactivate() {
        timer.cancel();
        reports.clear();
        waits.clear();
        removals.clear();
        upgrade = Overview.Progress.NONE;
    }

    @Override
    public void stop() {
        queue.clear();
        isInRound = false;
    }
}
