package io.spirula.simulator.run;

import io.spirula.common.deployment.S3Pools;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.types.PgId;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.Rados;
import io.spirula.osd.peering.ActingSetThresholds;
import io.spirula.simulator.MonCommandJson;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.check.ClientProgressChecker;
import io.spirula.simulator.check.ClusterInvariants;
import io.spirula.simulator.check.FinalStateChecker;
import io.spirula.simulator.check.LinearizabilityChecker;
import io.spirula.simulator.check.ModeledRadosOp;
import io.spirula.simulator.check.ReplicaComparison;
import io.spirula.simulator.check.WatchNotifyChecker;
import io.spirula.simulator.nemesis.FaultContext;
import io.spirula.simulator.nemesis.Nemesis;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of the simulator: clients write and read a few objects at random while faults are injected.
 * {@link LinearizabilityChecker} checks every reply, and {@link ClusterInvariants} checks the cluster after every
 * event. At the end all faults are healed. Then the cluster must become clean, answer all operations, and have the same
 * objects on all members.
 */
public final class ClusterRun implements RandomOpClient.OperationTracker {
    /** The trace hash, the counts and the printed summary line of a finished cluster simulation. */
    public record Summary(long traceHash, long events, int operations, Map<String, Integer> faults, String line) {}

    static final String POOL = "data";
    /** The key under which the run's fault counts record how often {@code mark_unfound_lost} was run. */
    static final String GIVEN_UP = "given-up";

    /** The key that counts a run in which an object has left the fault model. */
    private static final String BEYOND_MODEL = "beyond-the-model";

    /** The key that counts a run in which a client has waited so long that health had to say why. */
    static final String LONG_WAIT = "long-wait";

    /** The key that counts a run in which gateways have written to the handoff pool. */
    static final String HANDED_OFF = "handed-off";

    private static final Duration BOOT = Duration.ofMinutes(2);
    /**
     * The time within which a cluster without faults must become clean. It allows for the longer heartbeat grace of
     * OSDs that were often slow.
     */
    private static final Duration SETTLE = Duration.ofMinutes(10);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    /** The time within which all clients have a new OSD map if there are no faults. */
    private static final Duration MAP_SPREADS = Duration.ofSeconds(2);

    private static final int REMEMBERED_NOTES = 40;
    private static final int WATCHED = 2;
    private static final int LAST_PATIENCE_SECONDS = 20;

    /** An operation that its client does not wait for any more. */
    private record AbandonedOp(int operation, LinearizabilityChecker object, SimClient.ClientProcess client) {}

    private final Simulation simulation;
    private final RunPlan plan;
    private final SimCluster cluster;
    private final CompletableFuture<Rados> operator;
    private final FaultContext context;
    private final UnfoundObjectResolver unfoundResolver;
    private final List<LinearizabilityChecker> objects = new ArrayList<>();
    private final List<RandomOpClient> sessions = new ArrayList<>();
    private final List<WatchNotifyChecker> watched = new ArrayList<>();
    private final List<WatchNotifyClient> watchers = new ArrayList<>();
    private final List<SnapshotClient> snapshots = new ArrayList<>();
    private final List<PoolEventClient> events = new ArrayList<>(1);
    private final GatewayWorkload gateways;
    private final List<SimMigration> migration = new ArrayList<>(1);
    private final List<SimMachines> machines = new ArrayList<>(1);
    private final List<AbandonedOp> orphans = new ArrayList<>();
    private final ArrayDeque<String> notes = new ArrayDeque<>();
    private final TreeMap<String, Integer> faults = new TreeMap<>();
    private @Nullable ClientProgressChecker progress;
    private int lastOperation;
    private int answered;
    /**
     * The last time at which OSDs may have dropped writes for lack of space; the greatest value if that is long ago.
     */
    private long lastDropNanos = Long.MAX_VALUE;

    private ClusterRun(long seed, RunSettings settings) {
        simulation = Simulation.sometimesWithTenants(seed);
        plan = new RunPlan(seed, settings);
        int places = plan.hosts == 0 ? plan.osds : plan.hosts;
        cluster = new SimCluster(simulation, plan.monitors, plan.osds, places, options(plan), plan.realStores);
        if (plan.localLinks) {
            cluster.network().useLocalLinks();
        }
        operator = cluster.clientWithoutTimeouts(new SimHost(simulation, "client.operator"))
                .operationTimeout(UnfoundObjectResolver.PATIENCE)
                .connectAsync();
        for (int i = 0; i < plan.objects; i++) {
            objects.add(new LinearizabilityChecker("o" + i, true));
            objects.getLast().excuseIfAmong(cluster.excused());
        }
        var pool = new RandomOpClient.SharedPoolState(POOL, plan.changes, objects, this);
        SplittableRandom choices = new SplittableRandom(seed ^ 0xc11e47);
        for (int i = 0; i < plan.clients; i++) {
            boolean hasty = i >= plan.clients - plan.clientsWithTimeouts;
            sessions.add(new RandomOpClient(i, cluster, choices.split(), pool, plan.operations, hasty));
        }
        gateways = new GatewayWorkload(plan.gateways, cluster, new SplittableRandom(seed ^ 0x53), this);
        if (plan.gateways > 0 && settings.has(RunOption.MIGRATIONS)) {
            migration.add(new SimMigration(
                    cluster, new SplittableRandom(seed ^ 0x316), gateways, settings.get(RunOption.MIGRATIONS, 0)));
        }
        if (plan.machines > 0) {
            machines.add(new SimMachines(plan.machines, cluster, plan.gateways > 0, gateways, operator));
        }
        List<FaultContext.CrashableClient> clients = new ArrayList<>(sessions);
        clients.addAll(gateways.sessions);
        context = new FaultContext(cluster, operator, clients, plan.hasSpareCopy(), this::note);
        unfoundResolver = new UnfoundObjectResolver(operator, context, this::givenUp);
    }

    /** Notes that the operator gives up unfound objects, and with them perhaps the events of these writes. */
    private void givenUp(List<PgLogEntry> affected) {
        faults.merge(GIVEN_UP, 1, Integer::sum);
        events.forEach(one ->
                affected.forEach(entry -> one.history.excuse(entry.object().name(), entry.userVersion())));
    }

    private static SortedMap<String, String> options(RunPlan plan) {
        TreeMap<String, String> options = new TreeMap<>();
        options.put("osd pool default pg num", "4");
        options.put("osd heartbeat grace", "10");
        options.put("osd heartbeat interval", "3");
        if (plan.hosts > 0) {
            options.put("osd crush chooseleaf type", plan.machines > 0 ? "0" : "1");
            options.put("mgr/balancer/active", "false");
        }
        if (plan.logEntries > 0) {
            options.put("osd max pg log entries", String.valueOf(plan.logEntries));
            options.put("osd pg log trim min", "1");
        }
        if (plan.recoveryChunk > 0) {
            options.put("osd recovery max chunk", String.valueOf(plan.recoveryChunk));
        }
        if (plan.secure) {
            options.put("ms cluster mode", "secure");
            options.put("ms service mode", "secure");
        } else {
            options.put("ms cluster mode", "crc secure");
            options.put("ms client mode", "crc secure");
        }
        if (plan.messageCap > 0) {
            options.put("osd client message cap", String.valueOf(plan.messageCap));
        }
        ActingSetThresholds costs = plan.actingCosts;
        options.put("osd force auth primary missing objects", String.valueOf(costs.primary()));
        options.put("osd async recovery min cost", String.valueOf(costs.member()));
        return options;
    }

    /**
     * Runs the cluster simulation for one seed.
     *
     * @throws SimulationFailure if a check fails; its message includes the latest events
     */
    public static Summary of(long seed, RunSettings settings) {
        ClusterRun run = new ClusterRun(seed, settings);
        try {
            run.run();
        } catch (SimulationFailure e) {
            throw new SimulationFailure(e.getMessage() + "\n" + run.story(), e);
        } catch (RuntimeException e) {
            throw new SimulationFailure("a task threw " + e + "\n" + run.story(), e);
        }
        return run.summary();
    }

    private Summary summary() {
        if (!cluster.excused().isEmpty()) {
            faults.put(BEYOND_MODEL, 1);
        }
        if (progress != null && progress.hasApplied()) {
            faults.put(LONG_WAIT, 1);
        }
        String counts = answered + " operations, " + cluster.osdMap().epoch() + " map epochs, faults " + faults;
        return new Summary(
                simulation.traceHash(), simulation.executedEvents(), answered, faults, simulation.summary(counts));
    }

    private String story() {
        return "after " + Duration.ofNanos(simulation.nowNanos()) + ", trace "
                + Long.toHexString(simulation.traceHash()) + "; recent events:\n  " + String.join("\n  ", notes) + "\n"
                + cluster.state() + "\n" + sessions + "\n" + watchers + "\n" + snapshots + events + gateways
                + migration + machines;
    }

    private void note(String what) {
        if (notes.size() == REMEMBERED_NOTES) {
            notes.remove();
        }
        notes.add(String.format(java.util.Locale.ROOT, "%.3f ", simulation.nowNanos() / 1e9) + what);
        objects.forEach(o -> o.note(what));
        watched.forEach(o -> o.note(what));
    }

    private void run() {
        await("the OSDs are up", cluster::isClean, BOOT);
        AsyncIoCtx io = createPool();
        fill(io);
        for (SimMachines one : machines) {
            await("the pools for S3 data are created", one.createPools());
            await(
                    "the gateways' pools are created",
                    plan.gateways > 0 ? GatewayWorkload.createPools(operator.join()) : CompletableFuture.allOf());
            await("the manager has spread the pools", one.handOver());
        }
        await("the gateways are open", gateways.start(operator.join()));
        machines.forEach(SimMachines::start);
        migration.forEach(one -> await("the second data pool is created", SimMigration.createPool(operator.join())));
        migration.forEach(SimMigration::start);
        cluster.network().usualDelay(plan.messageDelay);
        cluster.network().setTcp(plan.tcp);
        ClusterInvariants invariants = ClusterInvariants.watch(cluster);
        if (plan.erasure && !plan.damagesReplicas()) {
            invariants.expectNoDamage();
        }
        progress = new ClientProgressChecker(cluster);
        sessions.forEach(RandomOpClient::start);
        beginWatching(io);
        SplittableRandom choices = new SplittableRandom(simulation.seed() ^ 0x5a9c4);
        for (int i = 0; i < plan.snapshots; i++) {
            snapshots.add(new SnapshotClient(i, cluster, choices.split(), plan.changes));
        }
        snapshots.forEach(SnapshotClient::start);
        if (plan.events) {
            events.add(new PoolEventClient(cluster, new SplittableRandom(simulation.seed() ^ 0xe7e)));
        }
        events.forEach(PoolEventClient::start);
        for (RunPlan.FaultInjection injection : plan.injections) {
            inject(injection);
        }
        watchFor(Duration.ofSeconds(3));
        watchFor(context.timeUntilHealing());
        for (SimMigration one : migration) {
            healAll();
            await("the S3 data has moved", one::isDone, SETTLE);
        }
        for (SimMachines one : machines) {
            healAll();
            gateways.sessions.forEach(SimGateway::slowDown);
            CompletableFuture<Void> changed = one.awaitLayout();
            await("the layout has changed", changed::isDone, SETTLE);
            await("the layout has changed", changed);
        }
        clients().forEach(SimClient::stop);
        settle();
        checkWatchers();
        checkSnapshots();
        readAll();
        checkEvents();
        if (plan.gateways > 0) { // Unlike the other clients, gateways do not wait for space.
            await("no pool is full any more", () -> lastDropNanos == Long.MAX_VALUE, BOOT);
        }
        migration.forEach(one -> await("the old data pool is listed", one.requireEmptySource(operator.join())));
        machines.forEach(one -> await("the handoff pool is emptied", one.requireEmptyHandoffPool()));
        await("the gateways' data is checked", gateways.check(operator.join()));
        // A replica may still have to commit a version that its primary has reported, and the manager to receive
        // statistics.
        simulation.runFor(Duration.ofSeconds(12));
        ReplicaComparison.compare(cluster);
        FinalStateChecker.isCountedRight(cluster);
        FinalStateChecker.hasNoLeftovers(cluster);
        if (plan.realStores) {
            cluster.osds().forEach(SimOsd::crash); // compares each store with its model
        }
    }

    private Stream<SimClient> clients() {
        return Stream.of(sessions, watchers, snapshots, events, gateways.sessions)
                .flatMap(List::stream);
    }

    private void beginWatching(AsyncIoCtx io) {
        if (plan.watchers == 0) {
            return;
        }
        for (int i = 0; i < WATCHED; i++) {
            watched.add(
                    new WatchNotifyChecker(simulation, WatchNotifyClient.name(i).toString()));
            await("the watched object is written", io.writeFull(WatchNotifyClient.name(i), Bytes.of("watched")));
        }
        SplittableRandom choices = new SplittableRandom(simulation.seed() ^ 0x3a7c4e5);
        for (int i = 0; i < plan.watchers; i++) {
            watchers.add(new WatchNotifyClient(i, cluster, choices.split(), watched));
        }
        watchers.forEach(WatchNotifyClient::start);
    }

    /**
     * Checks that all clients have a watch, that exactly these are listed, and that a notification reaches all of them.
     */
    private void checkWatchers() {
        for (int i = 0; i < watched.size(); i++) {
            int object = i;
            WatchNotifyChecker history = watched.get(i);
            WatchNotifyClient one = watchers.getFirst();
            await(
                    "all clients watch an object",
                    () -> watchers.stream().filter(WatchNotifyClient::watches).count() == watchers.size(),
                    SETTLE);
            boolean[] exact = new boolean[1];
            BooleanSupplier isListed = () -> {
                if (one.isIdle()) {
                    one.list(object, list -> exact[0] = history.isExactly(list));
                }
                return exact[0];
            };
            await("exactly the current watchers are listed", isListed, SETTLE);
            await("the list of watchers is returned", one::isIdle, BOOT);
            int answers = history.established().size();
            one.notifyWatchers(object, LAST_PATIENCE_SECONDS, replies -> {
                if (replies.replies().size() != answers || !replies.missed().isEmpty()) {
                    throw new SimulationFailure(answers + " watch " + WatchNotifyClient.name(object)
                            + ", and the last notification ends with " + replies);
                }
            });
            await("the last notification is complete", one::isIdle, BOOT);
        }
    }

    /** Reads all snapshots, removes them, and checks that their data disappears. */
    private void checkSnapshots() {
        for (SnapshotClient one : snapshots) {
            for (Runnable check : one.checks()) {
                simulation.guard(check);
                await("a client reads or removes a snapshot", one::isIdle, BOOT);
            }
        }
        await("the data of all removed snapshots is deleted", () -> FinalStateChecker.hasNoClones(cluster), SETTLE);
    }

    /** Reads the rest of the pool's event feed, and checks that the feed has an event for each acknowledged write. */
    private void checkEvents() {
        for (PoolEventClient one : events) {
            one.readToTheEnd();
            await("all events are read", one::isAtTheEnd, BOOT);
            one.history.isComplete();
        }
    }

    private void inject(RunPlan.FaultInjection injection) {
        Nemesis.ReplicaImpact kind = injection.nemesis().kind();
        if (injection.needsClean()) {
            healAll();
        }
        watchFor(injection.after());
        boolean needsClean = kind == Nemesis.ReplicaImpact.DAMAGES_DISK
                || kind == Nemesis.ReplicaImpact.DAMAGES_OBJECTS && !context.allowsObjectDamage();
        if (needsClean && !plan.hasSpareCopy() && isAnyOsdPaused()) {
            // The cluster looks clean until the OSD is marked down, and a write would then miss it.
            await("no OSD is paused", () -> !isAnyOsdPaused(), SETTLE);
        }
        if (needsClean && (context.hasActiveFaults() || context.hasDamagedReplicas() || !cluster.isClean())
                || kind == Nemesis.ReplicaImpact.TRANSIENT && !context.allowsOutages()) {
            healAll();
        }
        if (kind == Nemesis.ReplicaImpact.DROPS_REQUESTS) {
            objects.forEach(object -> object.allowDroppedWrites(true));
            lastDropNanos = Long.MAX_VALUE;
        }
        if (!needsClean || !context.hasDamagedReplicas()) {
            note("fault " + injection.number() + ": " + injection.nemesis().name());
            faults.merge(injection.nemesis().name(), 1, Integer::sum);
            context.startBursts();
            watchFor(Duration.ofMillis(injection.hurryMillis()));
            injection.nemesis().fault().inject(context, new SplittableRandom(injection.seed()));
        }
        if (kind == Nemesis.ReplicaImpact.DROPS_REQUESTS) {
            lastDropNanos = simulation.nowNanos();
        }
    }

    private boolean isAnyOsdPaused() {
        return cluster.osds().stream().anyMatch(osd -> osd.host().isStalled());
    }

    /** Heals all faults, and waits until the cluster is clean. The clients continue. */
    private void healAll() {
        watchFor(context.timeUntilHealing());
        note("all faults end");
        context.healAll();
        awaitResolvingUnfound(
                "the cluster is clean after all faults have ended",
                () -> context.isIdle() && context.isRepaired() && cluster.isClean());
        context.allIsClean();
        note("the cluster is clean");
    }

    private void settle() {
        note("all faults end for the last time");
        context.healAll();
        awaitResolvingUnfound(
                "all operations are answered and the cluster is clean at the end",
                () -> context.isIdle()
                        && context.isRepaired()
                        && clients().allMatch(SimClient::isIdle)
                        && cluster.isSettled()
                        && cluster.osds().stream()
                                .noneMatch(osd -> osd.isActive() && osd.daemon().mustBootAgain()));
        adoptOrphans();
    }

    private AsyncIoCtx createPool() {
        Rados rados = await("the operator is connected", operator);
        if (plan.erasure) {
            createErasurePool();
        } else {
            await("the pool is created", rados.async().createPool(POOL));
        }
        if (plan.events) {
            command("osd pool application enable", "pool", POOL, "app", "spirula");
            command("osd pool application set", "pool", POOL, "app", "spirula", "key", "events", "value", "1000000");
        }
        await("the pool is clean", cluster::isClean, BOOT);
        return await("the operator knows the pool", rados.async().ioCtx(POOL)).async();
    }

    private void createErasurePool() {
        List<String> profile = new ArrayList<>(plan.code.profile(plan.realStores));
        profile.add("crush-failure-domain=osd");
        command("osd erasure-code-profile set", "name", "p", "force", true, "profile", profile);
        command("osd pool create", "pool", POOL, "pool_type", "erasure", "erasure_code_profile", "p");
        command("osd pool set", "pool", POOL, "var", "allow_ec_overwrites", "val", "true");
        if (!plan.hasSpareCopy()) {
            command("osd pool set", "pool", POOL, "var", "min_size", "val", Integer.toString(plan.code.cephMinSize()));
        }
    }

    private void command(String prefix, Object... arguments) {
        String json = MonCommandJson.json(prefix, arguments);
        await(json + " is answered", operator.join().async().monCommand(json)).orThrow();
    }

    private void fill(AsyncIoCtx io) {
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        writes.add(CopySources.write(io, plan.changes.copies()));
        for (int i = 0; i < plan.filling; i++) {
            writes.add(io.writeFull(Bytes.of("filling" + i), Bytes.of("filling " + i)));
        }
        await("the additional objects are written", CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)));
    }

    private void readAll() {
        RandomOpClient reader = sessions.getFirst();
        for (int i = 0; i < objects.size(); i++) {
            reader.perform(i, new ModeledRadosOp.Read());
            await("the last reads are answered", reader::isIdle, BOOT);
        }
    }

    /** Runs the simulation for a while, and regularly checks abandoned operations and damaged replicas. */
    private void watchFor(Duration span) {
        long end = simulation.nowNanos() + span.toNanos();
        while (simulation.nowNanos() < end) {
            simulation.runFor(Duration.ofNanos(Math.min(POLL_INTERVAL.toNanos(), end - simulation.nowNanos())));
            poll();
        }
    }

    private void poll() {
        if (progress != null) {
            long oldest = sessions.stream()
                    .mapToLong(RandomOpClient::waitingSinceNanos)
                    .min()
                    .orElseThrow();
            progress.check(Math.max(oldest, context.lastHealedNanos()));
        }
        adoptOrphans();
        long handoff = cluster.osdMap().poolId(S3Pools.HANDOFF);
        if (handoff >= 0 && cluster.leader().host().isUp() && cluster.pgMap().objects(handoff) > 0) {
            faults.put(HANDED_OFF, 1);
        }
        if (context.hasDamagedReplicas() && cluster.isClean()) {
            context.allIsClean();
        }
        if (lastDropNanos != Long.MAX_VALUE) {
            endDropsOnceThereIsSpace();
        }
    }

    /** Demands the clients' order again when no disk has been full for long enough that all maps show it. */
    private void endDropsOnceThereIsSpace() {
        OsdMap map = cluster.osdMap();
        boolean isFull = map.pools().values().stream().anyMatch(pool -> pool.has(PoolFlag.FULL))
                || cluster.osds().stream().anyMatch(osd -> map.osd(osd.id()).has(OsdState.FULL));
        if (isFull || context.hasActiveFaults() || !context.isIdle() || !cluster.isClean()) {
            lastDropNanos = simulation.nowNanos();
        } else if (simulation.nowNanos() - lastDropNanos > MAP_SPREADS.toNanos()) {
            lastDropNanos = Long.MAX_VALUE;
            objects.forEach(object -> object.allowDroppedWrites(false));
        }
    }

    /**
     * Waits for a condition after all faults have ended. Meanwhile {@link UnfoundObjectResolver} handles objects that
     * remain unfound.
     */
    private void awaitResolvingUnfound(String what, BooleanSupplier condition) {
        BooleanSupplier cared = () -> {
            boolean isSo = condition.getAsBoolean();
            if (!isSo) {
                unfoundResolver.poll();
            }
            return isSo;
        };
        await(what, cared, SETTLE);
    }

    private <T> T await(String what, CompletableFuture<T> future) {
        await(what, future::isDone, BOOT);
        return simulation.await(future, Duration.ZERO);
    }

    private void await(String what, BooleanSupplier condition, Duration most) {
        long deadline = simulation.nowNanos() + most.toNanos();
        while (!condition.getAsBoolean()) {
            if (simulation.nowNanos() > deadline) {
                throw new SimulationFailure("not reached within " + most + ": " + what);
            }
            watchFor(POLL_INTERVAL);
        }
        poll();
    }

    /**
     * Tells the linearizability checker about timed-out or crashed operations that can no longer take effect. That is
     * certain once no request of their client is in flight anywhere in the cluster, and their PG has gone active. Until
     * then, an absent OSD may have the write in its log.
     */
    private void adoptOrphans() {
        orphans.removeIf(orphan -> {
            boolean decided =
                    !isAnythingInFlight(orphan.client) && pgsOf(orphan.object).allMatch(this::takesWrites);
            if (decided) {
                orphan.object.abandon(orphan.operation);
            }
            return decided;
        });
    }

    /** Returns the PGs that may decide about a write. An S3 object's index entry moves when its bucket is resharded. */
    private Stream<PgId> pgsOf(LinearizabilityChecker object) {
        OsdMap map = cluster.osdMap();
        if (objects.contains(object)) {
            return Stream.of(map.objectToPg(map.poolId(POOL), Bytes.EMPTY, Bytes.EMPTY, Bytes.of(object.name())));
        }
        return Stream.of(S3Pools.INDEX, S3Pools.META)
                .map(map::poolId)
                .flatMap(pool -> IntStream.range(
                                0, Objects.requireNonNull(map.pool(pool)).pgNum())
                        .mapToObj(seed -> new PgId(pool, seed)));
    }

    private boolean takesWrites(PgId id) {
        List<Integer> acting = cluster.osdMap().pgToUpActing(id).acting();
        return acting.stream()
                        .allMatch(osd ->
                                osd == UpActing.NONE || cluster.osds().get(osd).isUp())
                && cluster.osds().stream()
                        .flatMap(osd -> osd.pgs().stream())
                        .anyMatch(pg -> pg.id().pg().equals(id)
                                && pg.isActive()
                                && pg.map().acting().equals(acting));
    }

    private boolean isAnythingInFlight(SimClient.ClientProcess client) {
        boolean[] found = {cluster.network().isSending(client.host())};
        for (SimOsd osd : cluster.osds()) {
            if (osd.isUp()) {
                osd.daemon().pgs().visit(op -> found[0] |= op.reqid().name().number() == client.number());
            }
        }
        return found[0];
    }

    @Override
    public int nextOperation() {
        return ++lastOperation;
    }

    @Override
    public void answered(int operation) {
        simulation.trace(operation);
        answered++;
    }

    @Override
    public void orphaned(int operation, LinearizabilityChecker object, SimClient.ClientProcess client) {
        orphans.add(new AbandonedOp(operation, object, client));
    }
}
