package io.spirula.simulator.run;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.librados.IoCtx;
import io.spirula.librados.RadosBuilder;
import io.spirula.librados.RadosException;
import io.spirula.librados.ReadPolicy;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.check.LinearizabilityChecker;
import io.spirula.simulator.check.ModeledRadosOp;
import io.spirula.simulator.nemesis.FaultContext;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated RADOS client that runs random operations on random objects, sometimes several concurrently: first a given
 * number at short intervals, and then rarely, until it is stopped. Some clients mostly or only read, so that they
 * continue while writes are blocked.
 */
final class RandomOpClient extends SimClient implements FaultContext.CrashableClient {
    /**
     * The state that all clients of a pool share: its name, the generator of writes, the objects' histories and the
     * operation tracker.
     */
    record SharedPoolState(
            String name, RandomWriteGenerator changes, List<LinearizabilityChecker> objects, OperationTracker board) {}

    /** Assigns IDs to the operations of all clients, and records how they end. */
    interface OperationTracker {
        int nextOperation();

        void answered(int operation);

        /** Records that a client crashed or timed out before the reply came. Its operation may still take effect. */
        void orphaned(int operation, LinearizabilityChecker object, ClientProcess client);
    }

    private static final int MOST_IN_FLIGHT = 3;
    /** The maximum number of operations in flight on one object, which bounds the linearizability search. */
    private static final int MOST_ON_AN_OBJECT = 6;
    /** The factor by which a client's pauses grow once it has run its planned number of operations. */
    private static final int SELDOM = 5;

    /** The scale of the field {@code reads}: out of this many operations of a client, {@code reads} are reads. */
    private static final int READS_OF = 20;

    private static final List<Integer> READS = List.of(3, 3, 3, 12, READS_OF, READS_OF);

    private static final List<Duration> TIMEOUTS =
            List.of(Duration.ofSeconds(2), Duration.ofSeconds(6), Duration.ofSeconds(20));

    private static final List<Bytes> NAMES = List.of(Bytes.of("a"), Bytes.of("b"));

    private final int number;
    private final SharedPoolState pool;
    private final Map<Integer, Integer> inFlight = new LinkedHashMap<>();
    /** The simulation's time at which each operation in flight began, oldest first. */
    private final Map<Integer, Long> begunAt = new LinkedHashMap<>();
    /** The timeout of each operation and connection attempt, or null if the client never times out. */
    private final @Nullable Duration timeout;

    private final int reads;
    private int begun;
    /** The number of operations that the client still starts at its full rate, before it slows down. */
    private int left;

    /**
     * Creates a simulated client that runs {@code operations} random operations at its full rate, and further ones
     * rarely.
     *
     * @param hasty whether the client has short timeouts and a low limit of operations in flight
     */
    RandomOpClient(
            int number,
            SimCluster cluster,
            RandomGenerator random,
            SharedPoolState pool,
            int operations,
            boolean hasty) {
        super("client." + number, cluster, random);
        this.number = number;
        this.pool = pool;
        left = operations;
        reads = READS.get(random.nextInt(READS.size()));
        timeout = hasty ? TIMEOUTS.get(number % TIMEOUTS.size()) : null;
    }

    @Override
    void start() {
        connect();
        keepActing(() -> (left > 0 ? 1 : SELDOM) * random.nextInt(random.nextInt(3) == 0 ? 1_500 : 100));
    }

    private void connect() {
        cluster.simulation().whenDone(open(builder(), pool.name), (opened, error) -> {
            if (error == null) {
                io = opened;
            } else {
                expectTimeout("the connection of " + host, error);
                connect();
            }
        });
    }

    private RadosBuilder builder() {
        RadosBuilder builder = cluster.clientWithoutTimeouts(host);
        return timeout == null
                ? builder
                : builder.connectTimeout(timeout).operationTimeout(timeout).option("objecter_inflight_ops", "2");
    }

    /**
     * Fails the run if an operation has outlived its timeout. It may wait once for the throttle and once for its reply,
     * and the objecter checks timeouts only at its ticks. A paused process cannot keep a deadline.
     */
    private void expectInTime(int id, long begunNanos) {
        Duration taken = Duration.ofNanos(host.nanoTime() - begunNanos);
        if (timeout != null
                && !host.wasStalledAfter(begunNanos)
                && taken.compareTo(timeout.multipliedBy(2).plusSeconds(1)) > 0) {
            throw new SimulationFailure(
                    id + " of " + host + " ends after " + taken + ", with a deadline of " + timeout);
        }
    }

    private void expectTimeout(String what, Throwable error) {
        if (timeout == null || !RadosException.of(error).is(Errno.ETIMEDOUT)) {
            throw new SimulationFailure(what + " fails: " + error, error);
        }
    }

    @Override
    boolean isIdle() {
        return io != null && inFlight.isEmpty();
    }

    /** Returns the time at which the oldest operation in flight began, or the present time if there is none. */
    long waitingSinceNanos() {
        return begunAt.isEmpty()
                ? cluster.simulation().nowNanos()
                : begunAt.values().iterator().next();
    }

    @Override
    public void startBurst() {
        burst(MOST_IN_FLIGHT);
    }

    @Override
    void act() {
        int object = random.nextInt(pool.objects.size());
        ModeledRadosOp op = choose();
        int limit = random.nextInt(3) == 0 ? MOST_IN_FLIGHT : 1;
        // A client that only reads continues with another object while one object, or its OSD, keeps it waiting.
        boolean may = reads == READS_OF ? !inFlight.containsValue(object) : inFlight.size() < limit;
        if (may && io != null && pool.objects.get(object).inFlight() < MOST_ON_AN_OBJECT) {
            left = Math.max(0, left - 1);
            perform(object, op);
        }
    }

    private ModeledRadosOp choose() {
        Bytes unique = Bytes.of("<" + number + "." + ++begun + ">");
        Bytes name = NAMES.get(random.nextInt(NAMES.size()));
        if (random.nextInt(READS_OF) < reads) {
            return new ModeledRadosOp.Read();
        }
        return pool.changes.next(random, name, unique);
    }

    void perform(int object, ModeledRadosOp op) {
        // A read from a replica may overtake this client's other requests, or be overtaken by them.
        boolean isBalanced = reads == READS_OF
                && op instanceof ModeledRadosOp.Read
                && number % 2 == 1
                && !inFlight.containsValue(object);
        IoCtx through = isBalanced ? connected().withReadPolicy(ReadPolicy.BALANCE) : connected();
        int id = pool.board.nextOperation();
        inFlight.put(id, object);
        begunAt.put(id, cluster.simulation().nowNanos());
        LinearizabilityChecker history = pool.objects.get(object);
        history.begin(id, host + "/" + host.incarnation(), op);
        long begunNanos = host.nanoTime();
        cluster.simulation().whenDone(op.start(through.async(), Bytes.of("o" + object)), (result, error) -> {
            expectInTime(id, begunNanos);
            inFlight.remove(id);
            begunAt.remove(id);
            if (error == null) {
                history.end(id, result);
                pool.board.answered(id);
            } else {
                if (!hasTimedOutAtTheOsd(op, begunNanos, error)) {
                    expectTimeout(id + " of " + host, error);
                }
                history.stopWaiting(id);
                pool.board.orphaned(id, history, process);
            }
        });
    }

    @Override
    public void crash() {
        if (host.isUp()) {
            host.crash();
            io = null;
            inFlight.forEach((id, object) -> pool.board.orphaned(id, pool.objects.get(object), process));
            inFlight.clear();
            begunAt.clear();
        }
    }

    @Override
    public String toString() {
        return host + " with " + inFlight + " in flight and " + left + " to come";
    }
}
