package io.spirula.simulator.run;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.Rados;
import io.spirula.osd.peering.ActingCosts;
import io.spirula.simulator.Commands;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.check.FinalState;
import io.spirula.simulator.check.Invariants;
import io.spirula.simulator.check.ModelOp;
import io.spirula.simulator.check.ObjectHistory;
import io.spirula.simulator.check.ReplicaComparison;
import io.spirula.simulator.check.WatchHistory;
import io.spirula.simulator.nemesis.Stage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * One run of the simulator: clients write and read a few objects at random while faults are injected.
 * {@link ObjectHistory} checks every reply, and {@link Invariants} checks the cluster after every event. At the end all
 * faults are healed. Then the cluster must become clean, answer all operations, and have the same objects on all
 * members.
 */
public final class Run implements Session.Board {
    /** The trace hash, the counts and the printed summary line of a finished cluster simulation. */
    public record Summary(long traceHash, long events, int operations, Map<String, Integer> strikes, String line) {}

    static final String POOL = "data";
    /**
     * The key, among the counts of injected faults, for how often unfound objects were marked lost. Those may have held
     * events.
     */
    private static final String GIVEN_UP = "given-up";

    private static final Duration BOOT = Duration.ofMinutes(2);
    /**
     * The time within which a cluster without faults must become clean. It allows for the longer heartbeat grace of
     * OSDs that were often slow.
     */
    private static final Duration SETTLE = Duration.ofMinutes(10);

    private static final Duration GLANCE = Duration.ofMillis(100);
    private static final int REMEMBERED_NOTES = 40;
    private static final int WATCHED = 2;
    private static final int LAST_PATIENCE_SECONDS = 20;

    /** An operation that its client does not wait for any more. */
    private record Orphan(int operation, ObjectHistory object, SimClient.ClientProcess client) {}

    private final Simulation simulation;
    private final Plan plan;
    private final SimCluster cluster;
    private final CompletableFuture<Rados> operator;
    private final Stage stage;
    private final Operator caretaker;
    private final List<ObjectHistory> objects = new ArrayList<>();
    private final List<Session> sessions = new ArrayList<>();
    private final List<WatchHistory> watched = new ArrayList<>();
    private final List<WatchSession> watchers = new ArrayList<>();
    private final List<SnapshotSession> snapshots = new ArrayList<>();
    private final List<EventSession> events = new ArrayList<>(1);
    private final GatewayWorkload gateways;
    private final List<Orphan> orphans = new ArrayList<>();
    private final ArrayDeque<String> notes = new ArrayDeque<>();
    private final TreeMap<String, Integer> strikes = new TreeMap<>();
    private int lastOperation;
    private int answered;

    private Run(long seed, Settings settings) {
        simulation = new Simulation(seed);
        plan = new Plan(seed, settings);
        int places = plan.hosts == 0 ? plan.osds : plan.hosts;
        cluster = new SimCluster(simulation, plan.monitors, plan.osds, places, options(plan), plan.realStores);
        operator = cluster.patientClient(new SimHost(simulation, "client.operator"))
                .operationTimeout(Operator.PATIENCE)
                .connectAsync();
        for (int i = 0; i < plan.objects; i++) {
            objects.add(new ObjectHistory("o" + i, plan.keepsClientsOrder()));
        }
        var pool = new Session.Pool(POOL, plan.changes, objects, this);
        SplittableRandom choices = new SplittableRandom(seed ^ 0xc11e47);
        for (int i = 0; i < plan.clients; i++) {
            boolean hasty = i >= plan.clients - plan.hasty;
            sessions.add(new Session(i, cluster, choices.split(), pool, plan.operations, hasty));
        }
        gateways = new GatewayWorkload(plan.gateways, cluster, new SplittableRandom(seed ^ 0x53), this);
        List<Stage.Client> clients = new ArrayList<>(sessions);
        clients.addAll(gateways.sessions);
        stage = new Stage(cluster, operator, clients, this::note);
        caretaker = new Operator(operator, stage, () -> strikes.merge(GIVEN_UP, 1, Integer::sum));
    }

    private static SortedMap<String, String> options(Plan plan) {
        TreeMap<String, String> options = new TreeMap<>();
        options.put("osd pool default pg num", "4");
        options.put("osd heartbeat grace", "10");
        options.put("osd heartbeat interval", "3");
        options.put("osd max markdown count", "1000");
        if (plan.hosts > 0) {
            options.put("osd crush chooseleaf type", "1");
            options.put("mgr/balancer/active", "false");
        }
        if (plan.logEntries > 0) {
            options.put("osd max pg log entries", String.valueOf(plan.logEntries));
            options.put("osd pg log trim min", "1");
        }
        if (plan.recoveryChunk > 0) {
            options.put("osd recovery max chunk", String.valueOf(plan.recoveryChunk));
        }
        ActingCosts costs = plan.actingCosts;
        options.put("osd force auth primary missing objects", String.valueOf(costs.primary()));
        options.put("osd async recovery min cost", String.valueOf(costs.member()));
        return options;
    }

    /**
     * Runs the cluster simulation for one seed.
     *
     * @throws SimulationFailure if a check fails; its message includes the latest events
     */
    public static Summary of(long seed, Settings settings) {
        Run run = new Run(seed, settings);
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
        String counts = answered + " operations, " + cluster.osdMap().epoch() + " map epochs, faults " + strikes;
        return new Summary(
                simulation.traceHash(), simulation.executedEvents(), answered, strikes, simulation.summary(counts));
    }

    private String story() {
        return "after " + Duration.ofNanos(simulation.nowNanos()) + ", trace "
                + Long.toHexString(simulation.traceHash()) + "; recent events:\n  " + String.join("\n  ", notes) + "\n"
                + cluster.state() + "\n" + sessions + "\n" + watchers + "\n" + snapshots + events + gateways;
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
        await("the gateways are open", gateways.start(operator.join()));
        cluster.network().usualDelay(plan.messageDelay);
        Invariants invariants = Invariants.watch(cluster);
        if (plan.erasure && !plan.damagesCopies()) {
            invariants.expectNoDamage();
        }
        sessions.forEach(Session::start);
        beginWatching(io);
        SplittableRandom choices = new SplittableRandom(simulation.seed() ^ 0x5a9c4);
        for (int i = 0; i < plan.snapshots; i++) {
            snapshots.add(new SnapshotSession(i, cluster, choices.split(), plan.changes));
        }
        snapshots.forEach(SnapshotSession::start);
        if (plan.events) {
            events.add(new EventSession(cluster, new SplittableRandom(simulation.seed() ^ 0xe7e)));
        }
        events.forEach(EventSession::start);
        for (Plan.Strike strike : plan.strikes) {
            strike(strike);
        }
        watchFor(Duration.ofSeconds(3));
        watchFor(stage.lasting());
        clients().forEach(SimClient::stop);
        settle();
        checkWatchers();
        checkSnapshots();
        readAll();
        checkEvents();
        await("the gateways' data is checked", gateways.check(operator.join()));
        // A replica may still have to commit a version that its primary has reported, and the manager to receive
        // statistics.
        simulation.runFor(Duration.ofSeconds(12));
        ReplicaComparison.compare(cluster);
        FinalState.isCountedRight(cluster);
        FinalState.hasNoLeftovers(cluster);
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
            watched.add(new WatchHistory(simulation, WatchSession.name(i).toString()));
            await("the watched object is written", io.writeFull(WatchSession.name(i), Bytes.of("watched")));
        }
        SplittableRandom choices = new SplittableRandom(simulation.seed() ^ 0x3a7c4e5);
        for (int i = 0; i < plan.watchers; i++) {
            watchers.add(new WatchSession(i, cluster, choices.split(), watched));
        }
        watchers.forEach(WatchSession::start);
    }

    /**
     * Checks that all clients have a watch, that exactly these are listed, and that a notification reaches all of them.
     */
    private void checkWatchers() {
        for (int i = 0; i < watched.size(); i++) {
            int object = i;
            WatchHistory history = watched.get(i);
            WatchSession one = watchers.getFirst();
            await(
                    "all clients watch an object",
                    () -> watchers.stream().filter(WatchSession::watches).count() == watchers.size(),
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
                    throw new SimulationFailure(answers + " watch " + WatchSession.name(object)
                            + ", and the last notification ends with " + replies);
                }
            });
            await("the last notification is complete", one::isIdle, BOOT);
        }
    }

    /** Reads all snapshots, removes them, and checks that their data disappears. */
    private void checkSnapshots() {
        for (SnapshotSession one : snapshots) {
            for (Runnable check : one.checks()) {
                simulation.guard(check);
                await("a client reads or removes a snapshot", one::isIdle, BOOT);
            }
        }
        await("the data of all removed snapshots is deleted", () -> FinalState.hasNoClones(cluster), SETTLE);
    }

    /** Reads the remaining events, and checks that each acknowledged write has one. */
    private void checkEvents() {
        for (EventSession one : events) {
            one.readToTheEnd();
            await("all events are read", one::isAtTheEnd, BOOT);
            if (!strikes.containsKey(GIVEN_UP)) {
                one.history.isComplete();
            }
        }
    }

    private void strike(Plan.Strike strike) {
        if (strike.needsClean()) {
            mend();
        }
        watchFor(strike.after());
        boolean skipped = switch (strike.nemesis().kind()) {
            case PASSING, DROPS_REQUESTS -> false;
            case MOVES_DATA -> stage.hasDamagedCopies();
            case DAMAGES_COPIES -> {
                if (!cluster.isClean()) {
                    mend(); // data may still be moving
                }
                yield stage.hasDamagedCopies();
            }
        };
        if (!skipped) {
            note("fault " + strike.number() + ": " + strike.nemesis().name());
            strikes.merge(strike.nemesis().name(), 1, Integer::sum);
            stage.hurry();
            watchFor(Duration.ofMillis(strike.hurryMillis()));
            strike.nemesis().fault().strike(stage, new SplittableRandom(strike.seed()));
        }
    }

    /** Heals all faults, and waits until the cluster is clean. The clients continue. */
    private void mend() {
        watchFor(stage.lasting());
        note("all faults end");
        stage.mendAll();
        awaitCared(
                "the cluster is clean after all faults have ended",
                () -> stage.isIdle() && stage.isCured() && cluster.isClean());
        stage.allIsClean();
        note("the cluster is clean");
    }

    private void settle() {
        note("all faults end for the last time");
        stage.mendAll();
        awaitCared(
                "all operations are answered and the cluster is clean at the end",
                () -> stage.isIdle()
                        && stage.isCured()
                        && clients().allMatch(SimClient::isIdle)
                        && cluster.isSettled());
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
        if (plan.damagesCopies()) {
            int safeSize = plan.code.safeSize();
            command("osd pool set", "pool", POOL, "var", "min_size", "val", Integer.toString(safeSize));
        }
    }

    private void command(String prefix, Object... arguments) {
        String json = Commands.json(prefix, arguments);
        await(json + " is answered", operator.join().async().monCommand(json)).orThrow();
    }

    private void fill(AsyncIoCtx io) {
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        for (int i = 0; i < plan.filling; i++) {
            writes.add(io.writeFull(Bytes.of("filling" + i), Bytes.of("filling " + i)));
        }
        await("the additional objects are written", CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)));
    }

    private void readAll() {
        Session reader = sessions.getFirst();
        for (int i = 0; i < objects.size(); i++) {
            reader.perform(i, new ModelOp.Read());
            await("the last reads are answered", reader::isIdle, BOOT);
        }
    }

    /** Runs the simulation for a while, and regularly checks abandoned operations and damaged replicas. */
    private void watchFor(Duration span) {
        long end = simulation.nowNanos() + span.toNanos();
        while (simulation.nowNanos() < end) {
            simulation.runFor(Duration.ofNanos(Math.min(GLANCE.toNanos(), end - simulation.nowNanos())));
            glance();
        }
    }

    private void glance() {
        adoptOrphans();
        if (stage.hasDamagedCopies() && cluster.isClean()) {
            stage.allIsClean();
        }
    }

    /**
     * Waits for a condition after all faults have ended. Meanwhile {@link Operator} handles objects that remain
     * unfound.
     */
    private void awaitCared(String what, BooleanSupplier condition) {
        BooleanSupplier cared = () -> {
            boolean isSo = condition.getAsBoolean();
            if (!isSo) {
                caretaker.look();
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
            watchFor(GLANCE);
        }
        glance();
    }

    /**
     * Ends the histories of operations that their clients have abandoned. An abandoned operation has taken effect, or
     * never will, when no operation of its client is in progress in the cluster.
     */
    private void adoptOrphans() {
        orphans.removeIf(orphan -> {
            boolean decided = !isAnythingUnderWay(orphan.client);
            if (decided) {
                orphan.object.abandon(orphan.operation);
            }
            return decided;
        });
    }

    private boolean isAnythingUnderWay(SimClient.ClientProcess client) {
        boolean[] found = {cluster.network().isSending(client.host())};
        for (SimOsd osd : cluster.osds()) {
            if (osd.isUp()) {
                osd.daemon().groups().visit(op -> found[0] |= op.reqid().name().number() == client.number());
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
    public void orphaned(int operation, ObjectHistory object, SimClient.ClientProcess client) {
        orphans.add(new Orphan(operation, object, client));
    }
}
