package io.spirula.simulator.nemesis;

import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.librados.Rados;
import io.spirula.simulator.MonCommandJson;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimOsd;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The context in which faults are injected: the cluster, its clients, and an administrator's connection for commands.
 * Tracks the active faults, each with the task that heals it.
 */
public final class FaultContext {
    /** A client process that may crash. */
    public interface CrashableClient {
        SimHost host();

        /** Starts a burst of operations, so that some are in flight when the next fault is injected. */
        void startBurst();

        void crash();

        void restart();

        /**
         * Returns whether the process has delays of seconds in place of hours, which a pause or a skew would exceed.
         */
        default boolean hasShortenedDelays() {
            return false;
        }
    }

    /**
     * An active fault with the task that heals it.
     *
     * @param number distinguishes two faults with the same task
     */
    private record ActiveFault(int number, Runnable healing, boolean damages) {}

    private record QueuedCommand(String json, Runnable ifAccepted) {}

    private final SimCluster cluster;
    private final CompletableFuture<Rados> operator;
    private final List<? extends CrashableClient> clients;
    private final Consumer<String> log;
    private final Set<ActiveFault> activeFaults = new LinkedHashSet<>();
    private final ArrayDeque<QueuedCommand> commands = new ArrayDeque<>();
    private final List<BooleanSupplier> cures = new ArrayList<>();
    /** The heads of the objects that were damaged since the cluster was last clean and repaired. */
    final Set<ObjectId> damagedHeads = new TreeSet<>();

    private int lastFault;
    private boolean commanding;
    private final boolean hasSpareCopy;
    private boolean damaged;
    private boolean diskDamaged;
    private boolean outagesForbidden;
    private long undisturbedUntil;
    private long lastHealedNanos;

    /**
     * Creates the context of a run's faults.
     *
     * @param hasSpareCopy whether the pool's min_size makes each write survive the loss of one copy or shard
     * @param log gets a description of every action on the cluster
     */
    public FaultContext(
            SimCluster cluster,
            CompletableFuture<Rados> operator,
            List<? extends CrashableClient> clients,
            boolean hasSpareCopy,
            Consumer<String> log) {
        this.hasSpareCopy = hasSpareCopy;
        this.cluster = cluster;
        this.operator = operator;
        this.clients = clients;
        this.log = log;
    }

    public SimCluster cluster() {
        return cluster;
    }

    public List<? extends CrashableClient> clients() {
        return clients;
    }

    public void note(String what) {
        log.accept(what);
    }

    /** Makes all clients start a burst of operations, so that some are in flight during a fault. */
    public void startBursts() {
        clients().forEach(CrashableClient::startBurst);
    }

    List<SimOsd> osds() {
        return cluster.osds();
    }

    SimOsd anyOsd(RandomGenerator random) {
        return cluster.osds().get(random.nextInt(cluster.osds().size()));
    }

    CrashableClient anyClient(RandomGenerator random) {
        return clients.get(random.nextInt(clients.size()));
    }

    /** Returns the host of a client that may be paused, or may have a wrong clock. */
    SimHost anyClientHost(RandomGenerator random) {
        var choice =
                clients.stream().filter(client -> !client.hasShortenedDelays()).toList();
        return choice.get(random.nextInt(choice.size())).host();
    }

    /** Returns any placement group, or null if there is none. */
    @Nullable
    PgId anyPg(RandomGenerator random) {
        var pools = List.copyOf(cluster.osdMap().pools().entrySet());
        if (pools.isEmpty()) {
            return null;
        }
        var pool = pools.get(random.nextInt(pools.size()));
        return new PgId(pool.getKey(), random.nextInt(pool.getValue().pgNum()));
    }

    /** Returns a new list of the hosts of all OSDs and monitors. */
    List<SimHost> daemonHosts() {
        List<SimHost> hosts = new ArrayList<>();
        osds().forEach(osd -> hosts.add(osd.host()));
        cluster.monitors().forEach(monitor -> hosts.add(monitor.host()));
        return hosts;
    }

    /** Crashes an OSD for a while, unless that {@linkplain #allowsOutages is unfair} by now. */
    void crashFor(SimOsd osd, Duration span) {
        if (allowsOutages()) {
            osd.crash();
            healAfter(span, osd::restart);
        }
    }

    /** Returns a random time up to a limit, rarely more than a quarter of it. */
    static Duration randomDuration(RandomGenerator random, int mostSeconds) {
        long millis = mostSeconds * 1000L;
        return Duration.ofMillis(random.nextLong(random.nextInt(4) == 0 ? millis : millis / 4));
    }

    /** Runs a task after a delay, even if the fault has ended by then. */
    void later(Duration delay, Runnable task) {
        cluster.later(delay, task);
    }

    /** Registers an active fault. The task heals it after {@code lasts}, or earlier if all faults are healed. */
    void healAfter(Duration lasts, Runnable healing) {
        healAfter(lasts, new ActiveFault(++lastFault, healing, false));
    }

    /**
     * Registers an active fault that damages single objects, and runs {@code healing} after {@code lasts}. The cluster
     * counts as damaged until the fault has ended and all PGs are clean.
     */
    void damageObjects(Duration lasts, Runnable healing) {
        outagesForbidden |= !hasSpareCopy;
        damage(lasts, healing);
    }

    /** Registers an active fault that damages a whole disk, as {@link #damageObjects} does for single objects. */
    void damageDisk(Duration lasts, Runnable healing) {
        diskDamaged = true;
        damage(lasts, healing);
    }

    private void damage(Duration lasts, Runnable healing) {
        damaged = true;
        healAfter(lasts, new ActiveFault(++lastFault, healing, true));
    }

    /** Keeps other faults from taking OSDs down until the present damage is repaired. */
    void forbidOutages() {
        outagesForbidden = true;
    }

    /** Returns whether it is fair to take an OSD down. It is not while damage has used up the pool's redundancy. */
    public boolean allowsOutages() {
        return !outagesForbidden;
    }

    /** Returns whether it is fair to damage objects now, whatever other faults are active. */
    public boolean allowsObjectDamage() {
        return hasSpareCopy && !diskDamaged;
    }

    /** Records that faults, each of which was fair, have together exceeded what one object can survive. */
    void leaveFaultModel(ObjectId object, String why) {
        note("beyond the fault model: " + why);
        cluster.excused().add(object);
    }

    public boolean hasActiveFaults() {
        return !activeFaults.isEmpty();
    }

    private void healAfter(Duration lasts, ActiveFault fault) {
        activeFaults.add(fault);
        later(lasts, () -> heal(fault));
    }

    private void heal(ActiveFault fault) {
        if (activeFaults.remove(fault)) {
            lastHealedNanos = cluster.simulation().nowNanos();
            fault.healing.run();
        }
    }

    /** Returns the time at which a fault last ended. */
    public long lastHealedNanos() {
        return lastHealedNanos;
    }

    /**
     * Postpones the healing of all faults for at least {@code span}, so that the effects of the current fault can show.
     * Further faults may begin.
     */
    void postponeHealing(Duration span) {
        undisturbedUntil = Math.max(undisturbedUntil, cluster.simulation().nowNanos() + span.toNanos());
    }

    /** Returns the remaining time for which {@link #postponeHealing} has postponed the healing of all faults. */
    public Duration timeUntilHealing() {
        return Duration.ofNanos(
                Math.max(0, undisturbedUntil - cluster.simulation().nowNanos()));
    }

    /** Heals all active faults now. */
    public void healAll() {
        while (!activeFaults.isEmpty()) {
            heal(activeFaults.iterator().next());
        }
    }

    /**
     * Registers a damaged replica that the cluster must repair by itself. The damage counts as pending until
     * {@code cured} returns true.
     */
    void expectRepair(BooleanSupplier cured) {
        cures.add(cured);
    }

    /** Returns whether the cluster has repaired all damaged replicas. */
    public boolean isRepaired() {
        cures.removeIf(BooleanSupplier::getAsBoolean);
        return cures.isEmpty();
    }

    public boolean hasDamagedReplicas() {
        return damaged;
    }

    /**
     * Records that the cluster is clean: no replica counts as damaged, unless a repair or a damaging fault is still
     * pending.
     */
    public void allIsClean() {
        damaged = !isRepaired() || activeFaults.stream().anyMatch(t -> t.damages);
        diskDamaged &= damaged;
        outagesForbidden &= damaged;
        if (!damaged) {
            damagedHeads.clear();
        }
    }

    /** Sends a monitor command after all earlier ones have been answered. Error replies are logged and ignored. */
    void command(String prefix, Object... arguments) {
        command(() -> {}, prefix, arguments);
    }

    /** Sends a command, and runs a task if it succeeds. */
    void command(Runnable ifAccepted, String prefix, Object... arguments) {
        commands.add(new QueuedCommand(MonCommandJson.json(prefix, arguments), ifAccepted));
        next();
    }

    private void next() {
        if (!commanding && !commands.isEmpty()) {
            commanding = true;
            QueuedCommand command = commands.remove();
            String json = command.json;
            note("command " + json);
            cluster.simulation()
                    .expect(json, operator.thenCompose(rados -> rados.async().monCommand(json)), outcome -> {
                        commanding = false;
                        if (outcome.code() != 0) {
                            note("refused with " + outcome.code() + ": " + outcome.status());
                        } else {
                            command.ifAccepted.run();
                        }
                        next();
                    });
        }
    }

    /**
     * Returns whether every command has been answered and no process is stopped. The cluster may not have noticed a
     * stopped process yet.
     */
    public boolean isIdle() {
        return !commanding
                && daemonHosts().stream().noneMatch(SimHost::isStalled)
                && clients.stream().noneMatch(client -> client.host().isStalled());
    }
}
