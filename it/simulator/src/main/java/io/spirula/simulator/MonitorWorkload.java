package io.spirula.simulator;

import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.types.Errno;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.mon.log.LogService;
import io.spirula.mon.quorum.MonState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One simulator run that has only monitors. Clients set config-keys and read them back through any reachable monitor.
 * {@link MonitorInvariants} is checked throughout.
 *
 * <p>First, faults are injected: one monitor loses its disk, monitors crash (also between two durable writes), links
 * fail in one or both directions, messages are slow, clocks are wrong, and the election strategy changes. Next, some
 * links are cut for a long time under the connectivity strategy. If any monitor can reach a majority, a stable leader
 * must be elected within bounded time. Finally all faults end, and every monitor must have all acknowledged writes.
 */
public final class MonitorWorkload {
    /**
     * The numbers of monitors, clients and injected faults in a monitor simulation.
     *
     * @param moves how many of the faults also give some or all monitors other addresses
     */
    public record Settings(int monitors, int clients, int faults, int moves) {
        public static final Settings DEFAULT = new Settings(3, 3, 12);

        public Settings(int monitors, int clients, int faults) {
            this(monitors, clients, faults, 0);
        }
    }

    /** The trace hash, the counts and the printed summary line of a finished monitor simulation. */
    public record Summary(long traceHash, long events, int writes, String line) {}

    private static final Duration SETTLE = Duration.ofSeconds(40);
    private static final long MOST_SKEW_MILLIS = 30_000;
    private static final List<String> STRATEGIES = List.of("classic", "disallow", "connectivity");
    /**
     * The choices for {@code mon_con_tracker_score_halflife} in seconds: from connectivity scores that hardly change to
     * scores that change within a minute.
     */
    private static final List<Integer> HALF_LIVES = List.of(43_200, 600, 60);
    /**
     * The time after the last link change within which a leader must be elected. It must then remain the leader for
     * {@link #STABLE_LEADER_TIME}.
     */
    private static final Duration TO_LEAD = Duration.ofSeconds(60);

    private static final Duration STABLE_LEADER_TIME = Duration.ofSeconds(90);
    /** The time that a change of the leader may take: two election timeouts and a margin. */
    private static final Duration TO_TAKE_OVER = Duration.ofSeconds(15);

    private final Simulation simulation;
    private final Settings settings;
    private final RandomGenerator random;
    private final SimCluster cluster;
    private final SimNetwork network;
    private final List<SimMonitor> monitors;
    private final List<ConfigKeyClient> clients = new ArrayList<>();
    private final SimHost administratorHost;
    private CompletableFuture<Rados> administrator;
    private boolean administering;
    private final MonitorInvariants invariants;
    private boolean stopping;
    private int crashes;
    private int writes;
    private int reads;

    private MonitorWorkload(long seed, Settings settings) {
        simulation = new Simulation(seed);
        this.settings = settings;
        random = simulation.newRandom();
        TreeMap<String, String> options = new TreeMap<>();
        options.put("mon_con_tracker_score_halflife", oneOf(HALF_LIVES).toString());
        options.put("mon_scrub_interval", "20");
        cluster = new SimCluster(simulation, settings.monitors, 0, 0, options);
        network = cluster.network();
        network.setTcp(TcpSettings.random(random));
        monitors = cluster.monitors();
        invariants = new MonitorInvariants(monitors);
        for (int i = 0; i < settings.clients; i++) {
            clients.add(new ConfigKeyClient(i));
        }
        administratorHost = new SimHost(simulation, "client.administrator");
        administrator = cluster.connect(administratorHost);
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /**
     * Runs the monitor simulation for one seed.
     *
     * @throws SimulationFailure if an invariant is violated or a daemon throws
     */
    public static Summary run(long seed, Settings settings) {
        MonitorWorkload workload = new MonitorWorkload(seed, settings);
        try {
            workload.run();
        } catch (SimulationFailure e) {
            throw e;
        } catch (RuntimeException e) {
            throw new SimulationFailure("a task threw " + e + "; " + workload.state(), e);
        }
        return workload.summary();
    }

    private Summary summary() {
        String counts = writes + " writes and " + reads + " reads answered, " + invariants.leaders() + " leaders, "
                + crashes + " crashes";
        return new Summary(simulation.traceHash(), simulation.executedEvents(), writes, simulation.summary(counts));
    }

    private void run() {
        await("all monitors are in the quorum", this::hasFullQuorum);
        elect(oneOf(STRATEGIES));
        await("the election strategy is set", () -> !administering);
        clients.forEach(ConfigKeyClient::think);
        MonitorMoves moves = settings.moves > 0 ? new MonitorMoves(cluster, simulation.newRandom()) : null;
        if (moves != null) {
            await("all monitors follow their names", this::hasFullQuorum);
        }
        if (random.nextBoolean()) {
            rebuild(moves);
        }
        int movesLeft = settings.moves;
        for (int i = 0; i < settings.faults; i++) {
            fault();
            if (moves != null && random.nextInt(settings.faults - i) < movesLeft) {
                movesLeft--;
                move(moves);
            }
            advance(Duration.ofMillis(random.nextInt(3) == 0 ? random.nextInt(300) : random.nextInt(15_000)));
        }
        if (random.nextBoolean()) {
            leadThroughCuts();
        }
        healAll();
        stopping = true;
        await(
                "all requests are answered and all monitors are in the quorum",
                () -> hasFullQuorum() && !administering && clients.stream().noneMatch(c -> c.busy));
        if (moves != null) {
            await("the monitor map has the new addresses", moves::areCommitted);
        }
        await("all monitors have the same versions", invariants::allHaveTheSame);
        for (ConfigKeyClient client : clients) {
            client.acknowledged.forEach(key -> invariants.requireKey("config-key", key));
        }
        requireNoScrubErrors();
    }

    /** Checks that the periodic scrubs have found equal stores, also after a store was copied during commits. */
    private void requireNoScrubErrors() {
        LogService log = monitors.getFirst().daemon().log();
        for (LogEntry entry : log.last(Integer.MAX_VALUE, LogEntry.Level.ERROR.code(), LogEntry.CLUSTER, MonCaps.ALL)) {
            if (entry.text().startsWith("scrub")) {
                throw new SimulationFailure("the monitors' stores differ: " + entry.text());
            }
        }
    }

    private void await(String what, BooleanSupplier condition) {
        await(what, condition, SETTLE);
    }

    private void await(String what, BooleanSupplier condition, Duration most) {
        long deadline = simulation.nowNanos() + most.toNanos();
        while (!condition.getAsBoolean()) {
            if (simulation.nowNanos() > deadline || !simulation.step()) {
                throw new SimulationFailure("not reached within " + most + ": " + what + ": " + state());
            }
            invariants.check();
        }
    }

    private void advance(Duration span) {
        long end = simulation.nowNanos() + span.toNanos();
        cluster.later(span, () -> {});
        while (simulation.nowNanos() < end && simulation.step()) {
            invariants.check();
        }
    }

    private boolean hasFullQuorum() {
        boolean leader = false;
        for (SimMonitor monitor : monitors) {
            var status = monitor.status();
            if (!monitor.host().isUp() || status.quorum().size() != monitors.size()) {
                return false;
            }
            leader |= status.state() == MonState.LEADER
                    && monitor.daemon().paxos().isWriteable();
        }
        return leader;
    }

    private String state() {
        StringBuilder out = new StringBuilder();
        for (SimMonitor m : monitors) {
            long last = m.daemon().paxos().lastCommitted();
            out.append(m.name() + (m.host().isUp() ? " " + m.status() + " last " + last : " down") + "; ");
        }
        var waiting = clients.stream().filter(c -> c.busy).map(c -> c.host + ": " + c.now);
        return out + "waiting: " + waiting.toList();
    }

    // ---- elections

    /**
     * Sets the monitors' election strategy. Unless the strategy is "classic", also adds or removes a random disallowed
     * leader, because "disallow" would otherwise behave like "classic".
     */
    private void elect(String strategy) {
        administer(MonCommandJson.json("mon set election_strategy", "strategy", strategy), () -> {
            if (!strategy.equals("classic")) {
                String prefix = "mon " + (random.nextBoolean() ? "add" : "rm") + " disallowed_leader";
                administer(MonCommandJson.json(prefix, "name", oneOf(monitors).name()), () -> {});
            }
        });
    }

    private void administer(String command, Runnable then) {
        administering = true;
        simulation.expect(command, administrator.thenCompose(r -> r.async().monCommand(command)), outcome -> {
            if (outcome.code() != 0 && outcome.code() != -Errno.EINVAL) {
                throw new SimulationFailure(command + " was answered " + outcome);
            }
            administering = false;
            then.run();
        });
    }

    /**
     * Tests the connectivity election strategy by cutting some links between monitors, in one or both directions. If
     * any monitor still reaches a majority, a leader must be elected soon. Only a monitor with more working links may
     * replace that leader.
     */
    private void leadThroughCuts() {
        healAll();
        await("all monitors are in the quorum before links are cut", () -> hasFullQuorum() && !administering);
        elect("connectivity");
        await("the strategy is connectivity", () -> hasFullQuorum() && !administering);
        cutOneLinkIn(3);
        if (monitors.stream().noneMatch(this::couldLead)) {
            return;
        }
        advance(TO_LEAD);
        // A monitor with more links may be taking over at this moment.
        await("there is a leader although links were cut, " + links(), () -> leader() != null, TO_TAKE_OVER);
        SimMonitor leader = Objects.requireNonNull(leader());
        int answered = writes + reads;
        checkLeaderIsStable(leader);
        if (writes + reads == answered) {
            throw new SimulationFailure("there is a leader, but no request is answered for " + STABLE_LEADER_TIME + ": "
                    + links() + state());
        }
    }

    /**
     * Checks that the leader is stable. Connectivity scores forget a link's past slowly, so the monitor with the most
     * links may take over late. But while the links do not change, only a monitor with more links may replace the
     * leader.
     */
    private void checkLeaderIsStable(SimMonitor first) {
        SimMonitor leader = first;
        int epoch = leader.status().electionEpoch();
        for (int i = 0; i < STABLE_LEADER_TIME.toSeconds(); i++) {
            advance(Duration.ofSeconds(1));
            SimMonitor now = leader();
            if (now != null && now.status().electionEpoch() != epoch) {
                if (linked(now) <= linked(leader)) {
                    throw new SimulationFailure("the leader changes although the links do not change, the epoch was "
                            + epoch + ", with " + leader.name() + " leading: " + links() + state());
                }
                leader = now;
                epoch = now.status().electionEpoch();
            }
        }
        await("there is a leader again", () -> leader() != null, TO_TAKE_OVER);
    }

    private boolean isLinked(SimMonitor a, SimMonitor b) {
        return !network.isCut(a.host(), b.host()) && !network.isCut(b.host(), a.host());
    }

    private boolean couldLead(SimMonitor candidate) {
        MonMap map = candidate.daemon().monmap().map();
        return linked(candidate) > monitors.size() / 2
                && !map.disallowedLeaders().contains(candidate.name());
    }

    /** Returns how many monitors have a link to a monitor in both directions, including itself. */
    private long linked(SimMonitor one) {
        return monitors.stream()
                .filter(other -> other == one || isLinked(one, other))
                .count();
    }

    /** Returns a description of which monitors can reach each other, for failure messages. */
    private String links() {
        return monitors.stream()
                .map(a -> monitors.stream()
                        .filter(b -> b != a && isLinked(a, b))
                        .map(SimMonitor::name)
                        .collect(Collectors.joining("", a.name() + "-", "")))
                .collect(Collectors.joining(" ", "links ", "; "));
    }

    /** Returns the monitor that leads in the highest election epoch, or null if none leads. */
    private @Nullable SimMonitor leader() {
        return monitors.stream()
                .filter(m -> m.status().state() == MonState.LEADER)
                .max(Comparator.comparingInt(m -> m.status().electionEpoch()))
                .orElse(null);
    }

    // ---- faults

    private void fault() {
        SimMonitor victim = oneOf(monitors);
        switch (random.nextInt(11)) {
            case 0, 1 -> crash(victim);
            case 2 -> victim.afterWrites(random.nextInt(1, 12), () -> crash(victim));
            case 3 -> {
                crash(victim);
                crash(oneOf(monitors));
            }
            case 4 ->
                monitors.stream()
                        .filter(other -> other != victim)
                        .forEach(other -> network.isolate(victim.host(), List.of(other.host())));
            case 5 -> network.cut(victim.host(), oneOf(monitors).host());
            case 6 -> cutOneLinkIn(4);
            case 7 ->
                network.setDelays(
                        Duration.ofNanos(50_000),
                        Duration.ofMillis(random.nextInt(3) == 0 ? random.nextInt(1, 2_000) : 1));
            case 9 -> network.damageStreams(victim.host(), oneOf(List.of(SimNetwork.StreamFault.values())), 20);
            case 8 -> {
                if (!administering) {
                    elect(oneOf(STRATEGIES));
                }
            }
            default ->
                victim.host().setClockSkew(Duration.ofMillis(random.nextLong(-MOST_SKEW_MILLIS, MOST_SKEW_MILLIS)));
        }
        if (random.nextInt(3) == 0) {
            network.heal();
        }
    }

    /** Moves any number of monitors. Some start at once, and others so late that they must copy a store. */
    private void move(MonitorMoves moves) {
        List<SimMonitor> movers = new ArrayList<>(monitors);
        Collections.shuffle(movers, Random.from(random));
        movers = movers.subList(0, random.nextInt(movers.size()) + 1);
        movers.forEach(this::crash);
        moves.move(movers);
        movers.stream().filter(_ -> random.nextBoolean()).forEach(SimMonitor::restart);
        // The clients have no DNS, so they start again with the new addresses.
        administrator = reconnect(administratorHost, moves);
        administering = false;
        for (ConfigKeyClient client : clients) {
            client.rados = reconnect(client.host, moves);
            client.busy = false;
            client.think();
        }
    }

    private CompletableFuture<Rados> reconnect(SimHost host, MonitorMoves moves) {
        host.crash();
        host.restart();
        String monHost = moves.addresses().stream().map(Object::toString).collect(Collectors.joining(","));
        return cluster.clientWithoutTimeouts(host).monHost(monHost).connectAsync();
    }

    private void cutOneLinkIn(int links) {
        for (SimMonitor a : monitors) {
            for (SimMonitor b : monitors) {
                if (random.nextInt(links) == 0) {
                    network.cut(a.host(), b.host());
                }
            }
        }
    }

    /**
     * Replaces one monitor's disk while the others are healthy, and crashes it while it syncs its store from them.
     * Other monitors do not crash meanwhile, because a quorum would not survive both faults.
     */
    private void rebuild(@Nullable MonitorMoves moves) {
        advance(Duration.ofMillis(random.nextInt(30_000)));
        SimMonitor victim = oneOf(monitors);
        crashes++;
        victim.crash();
        victim.replaceDisk();
        invariants.forget(victim);
        if (moves != null) {
            moves.move(List.of(victim));
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            victim.afterWrites(random.nextInt(1, 10), () -> {
                crashes++;
                victim.crash();
            });
            victim.restart();
            advance(Duration.ofMillis(random.nextInt(5_000)));
            victim.afterWrite(() -> {});
        }
        victim.restart();
        await("the monitor with the new disk is in the quorum", this::hasFullQuorum);
    }

    private void crash(SimMonitor monitor) {
        monitor.afterWrite(() -> {});
        if (!monitor.host().isUp()) {
            return;
        }
        crashes++;
        monitor.crash();
        cluster.later(Duration.ofMillis(random.nextInt(1, 20_000)), monitor::restart);
    }

    private void healAll() {
        network.heal();
        network.setDelays(Duration.ofNanos(50_000), Duration.ofMillis(1));
        for (SimMonitor monitor : monitors) {
            monitor.afterWrite(() -> {});
            monitor.restart();
        }
    }

    // ---- clients

    /** A client that sets and reads config-keys, one command at a time. */
    private final class ConfigKeyClient {
        private final int id;
        private final SimHost host;
        private CompletableFuture<Rados> rados;
        private final List<String> acknowledged = new ArrayList<>();
        private boolean busy;
        private String now = "";

        ConfigKeyClient(int id) {
            this.id = id;
            host = new SimHost(simulation, "client." + id);
            rados = cluster.connect(host);
        }

        void think() {
            if (!stopping) {
                host.schedule(Duration.ofMillis(random.nextInt(1, 400)), this::act);
            }
        }

        private void act() {
            if (stopping || busy) {
                return;
            }
            // The key may be another client's: all clients must see every acknowledged write.
            List<String> known = clients.get(random.nextInt(clients.size())).acknowledged;
            if (known.isEmpty() || random.nextInt(3) == 0) {
                String key = "c" + id + "/" + acknowledged.size();
                run(MonCommandJson.json("config-key set", "key", key, "val", key), o -> {
                    if (o.code() != 0) {
                        throw new SimulationFailure("setting " + key + " was answered " + o);
                    }
                    acknowledged.add(key);
                    writes++;
                });
            } else {
                String key = known.get(random.nextInt(3) == 0 ? random.nextInt(known.size()) : known.size() - 1);
                run(MonCommandJson.json("config-key get", "key", key), o -> {
                    if (o.code() != 0 || !o.output().utf8().equals(key)) {
                        throw new SimulationFailure("stale: reading " + key
                                + ", which was acknowledged before, was answered " + o + "; " + state());
                    }
                    reads++;
                });
            }
        }

        private void run(String json, Consumer<CommandResult> judge) {
            busy = true;
            now = json;
            simulation.expect(json, rados.thenCompose(r -> r.async().monCommand(json)), outcome -> {
                busy = false;
                judge.accept(outcome);
                think();
            });
        }
    }
}
