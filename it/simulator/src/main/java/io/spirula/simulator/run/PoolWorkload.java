package io.spirula.simulator.run;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.IoCtx;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.check.LinearizabilityChecker;
import io.spirula.simulator.check.ModeledRadosOp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The contents of one pool in a {@link LargeClusterRun}: objects that clients keep changing, and many more that are
 * written once, so that recovery has something to move.
 */
final class PoolWorkload implements RandomOpClient.OperationTracker {
    /** The number of answered operations, and the time that the slowest of them took. */
    record LatencyStats(int operations, long longestNanos) {}

    /** The start of the names of the objects that never change. */
    static final String CONSTANT_NAMES = "filling";

    private static final int CLIENTS = 8;
    private static final int CHANGED_OBJECTS = 200;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    final List<RandomOpClient> sessions = new ArrayList<>();
    private final Simulation simulation;
    private final IoCtx io;
    private final List<LinearizabilityChecker> objects = new ArrayList<>();
    /** The start times of the operations in progress. */
    private final Map<Integer, Long> begun = new HashMap<>();

    private LatencyStats waits = new LatencyStats(0, 0);
    private int lastOperation;
    private int filling;

    PoolWorkload(SimCluster cluster, IoCtx io, boolean coded) {
        simulation = cluster.simulation();
        this.io = io;
        for (int i = 0; i < CHANGED_OBJECTS; i++) {
            objects.add(new LinearizabilityChecker("o" + i, true));
        }
        var pool = new RandomOpClient.SharedPoolState(
                io.poolName(), new RandomWriteGenerator(coded, false, false, false, List.of()), objects, this);
        for (int i = 0; i < CLIENTS; i++) {
            int number = (int) io.poolId() * CLIENTS + i;
            sessions.add(new RandomOpClient(number, cluster, simulation.newRandom(), pool, Integer.MAX_VALUE, false));
        }
    }

    /** Writes the objects that never change. */
    void fill(int count) {
        filling = count;
        forAllFilling(i -> io.async().writeFull(name(i), contents(i)));
    }

    private static Bytes name(int filled) {
        return Bytes.of(CONSTANT_NAMES + filled);
    }

    private static Bytes contents(int filled) {
        return Bytes.of("the contents of " + filled);
    }

    private void forAllFilling(IntFunction<CompletableFuture<?>> operation) {
        CompletableFuture<?>[] all =
                IntStream.range(0, filling).mapToObj(operation).toArray(CompletableFuture[]::new);
        simulation.await(CompletableFuture.allOf(all), TIMEOUT);
    }

    /**
     * Reads and verifies all objects of the pool.
     *
     * @throws SimulationFailure if an object has wrong contents
     */
    void readAll() {
        RandomOpClient reader = sessions.getFirst();
        for (int i = 0; i < objects.size(); i++) {
            reader.perform(i, new ModeledRadosOp.Read());
        }
        if (!simulation.runUntil(reader::isIdle, TIMEOUT)) {
            throw new SimulationFailure("the last reads are not answered");
        }
        forAllFilling(i -> io.async().read(name(i), 0, 1024).thenAccept(data -> {
            if (!data.equals(contents(i))) {
                throw new SimulationFailure(name(i).utf8() + " contains " + data.hex());
            }
        }));
    }

    /**
     * Returns the number of operations and the longest latency since the last call. The latency includes operations
     * still in flight.
     */
    LatencyStats takeWaits() {
        long oldest = begun.values().stream().min(Long::compare).orElse(simulation.nowNanos());
        LatencyStats taken =
                new LatencyStats(waits.operations, Math.max(waits.longestNanos, simulation.nowNanos() - oldest));
        waits = new LatencyStats(0, 0);
        return taken;
    }

    @Override
    public int nextOperation() {
        begun.put(++lastOperation, simulation.nowNanos());
        return lastOperation;
    }

    @Override
    public void answered(int operation) {
        long took = simulation.nowNanos() - Objects.requireNonNull(begun.remove(operation));
        waits = new LatencyStats(waits.operations + 1, Math.max(waits.longestNanos, took));
    }

    @Override
    public void orphaned(int operation, LinearizabilityChecker object, SimClient.ClientProcess client) {
        throw new SimulationFailure(client.host() + " has no deadline, but abandons operation " + operation);
    }
}
