package io.spirula.simulator.check;

import io.spirula.common.encoding.Bytes;
import io.spirula.simulator.ExcusedObjects;
import io.spirula.simulator.SimulationFailure;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * A linearizability checker for one object. It keeps all histories that are consistent with the clients' operations and
 * replies so far. Each reply removes the histories that contradict it. If no history is left, the reply was wrong.
 *
 * <p>An operation in progress may or may not have taken effect. Operations of different clients take effect in any
 * order, and the writes of one client in the order in which it sent them. A read may see a later write of the same
 * client, because an OSD executes a resent read again, as in Ceph.
 *
 * <p>This is an incremental form of Wing and Gong's test. An answered operation took effect at one moment between its
 * invocation and its reply. An abandoned operation took effect before it was abandoned, or never.
 */
public final class LinearizabilityChecker {
    /**
     * One possible linearization of the operations so far.
     *
     * @param done the writes that have taken effect and were not answered yet, with the reply that each must get
     * @param seen the possible results of each read in progress
     */
    private record Linearization(
            ObjectState state,
            SortedMap<Integer, ModeledOperation.Result> done,
            SortedMap<Integer, Set<ModeledOperation.Result>> seen) {
        boolean allows(int id, ModeledOperation.Result result) {
            return result.equals(done.get(id))
                    || seen.getOrDefault(id, Set.of()).contains(result);
        }
    }

    /** @param mayBeDropped whether an OSD may drop the operation, so that later ones overtake its repetition */
    private record InFlightOp(String client, ModeledOperation op, boolean mayBeDropped) {}

    private static final int LAST_EVENTS = 30;
    /**
     * The greatest number of histories that can be examined in reasonable time. The workload must limit the operations
     * in progress accordingly.
     */
    private static final int MOST_PASTS = 200_000;

    private static final int MANY_PASTS = 1000;

    private final String object;
    private final boolean inClientsOrder;
    private BooleanSupplier isExcused = () -> false;
    private final SortedMap<Integer, InFlightOp> inFlight = new TreeMap<>();
    private final ArrayDeque<String> log = new ArrayDeque<>();
    private boolean dropsWrites;
    private Set<Linearization> pasts = Set.of(new Linearization(ObjectState.ABSENT, new TreeMap<>(), new TreeMap<>()));

    /**
     * Creates the linearizability checker for the object with this name.
     *
     * @param inClientsOrder whether a client's operations must take effect in the order in which it sent them.
     */
    public LinearizabilityChecker(String object, boolean inClientsOrder) {
        this.object = object;
        this.inClientsOrder = inClientsOrder;
    }

    /**
     * Records the invocation of an operation. Each {@code id} must be greater than the previous one.
     *
     * @param client the name of one process; operations of a crashed one may take effect after those of its successor
     */
    public void begin(int id, String client, ModeledOperation op) {
        inFlight.put(id, new InFlightOp(client, op, dropsWrites));
        note(id + " of " + client + " begins: " + op);
        if (!op.writes()) {
            observeReads();
        }
    }

    /**
     * Begins or ends a time in which a disk may be full. As in Ceph, an OSD then drops a write, and the client's later
     * operations may overtake the resent write. That applies only to writes that are in progress during this time.
     */
    public void allowDroppedWrites(boolean now) {
        dropsWrites = now;
        if (now) {
            inFlight.replaceAll((id, started) -> new InFlightOp(started.client, started.op, true));
            observeReads();
        }
    }

    /** Adds the object's present states to the possible results of the reads in progress. */
    private void observeReads() {
        Set<Linearization> looked = new LinkedHashSet<>();
        pasts.forEach(past -> looked.add(looked(past)));
        pasts = merged(looked);
    }

    /** Returns the number of operations in progress. */
    public int inFlight() {
        return inFlight.size();
    }

    /**
     * Records the reply to an operation.
     *
     * @throws SimulationFailure if the reply is not linearizable
     */
    public void end(int id, ModeledOperation.Result result) {
        note(id + " ends: " + result);
        if (isExcused.getAsBoolean()) {
            pasts = Set.of();
            inFlight.remove(id);
            return;
        }
        Set<Linearization> left = new LinkedHashSet<>();
        for (Linearization past : expanded()) {
            if (past.allows(id, result)) {
                left.add(without(id, past));
            }
        }
        if (left.isEmpty()) {
            List<String> states = pasts.stream()
                    .map(p -> p.state + (p.done.isEmpty() ? "" : " with done " + p.done))
                    .toList();
            throw new SimulationFailure("object " + object + ": " + inFlight.get(id) + " was answered " + result
                    + ", which is not linearizable. Prior states:\n  " + String.join("\n  ", states)
                    + "\nRecent events:\n  " + String.join("\n  ", log));
        }
        inFlight.remove(id);
        pasts = merged(left);
    }

    /**
     * Records that a client has stopped waiting for an operation. The operation may still take effect, even after the
     * client's later ones.
     */
    public void stopWaiting(int id) {
        note(id + " is no longer awaited");
        inFlight.computeIfPresent(
                id, (i, started) -> new InFlightOp(started.client + " without " + i, started.op, started.mayBeDropped));
        observeReads(); // the client's later reads do not wait for it any more
    }

    /**
     * Removes an operation that timed out, or whose client crashed, once no OSD can execute it any more: it has taken
     * effect by now, or never will.
     */
    public void abandon(int id) {
        note(id + " is abandoned");
        Set<Linearization> left = new LinkedHashSet<>();
        expanded().forEach(past -> left.add(without(id, past)));
        inFlight.remove(id);
        pasts = merged(left);
    }

    public void note(String event) {
        if (log.size() == LAST_EVENTS) {
            log.remove();
        }
        log.add(event);
    }

    /**
     * Reduces the number of candidate histories, by merging those that differ only in the possible results of pending
     * reads. Without merging, their number would keep growing while a read waits and other clients write.
     *
     * <p>If several reads are pending, merging weakens the check: it accepts combinations of results that no single
     * history has. In that case histories are merged only if there are many.
     */
    private Set<Linearization> merged(Set<Linearization> all) {
        long reads = inFlight.values().stream().filter(one -> !one.op.writes()).count();
        if (reads == 0 || reads > 1 && all.size() < MANY_PASTS) {
            return all;
        }
        Map<Linearization, SortedMap<Integer, Set<ModeledOperation.Result>>> merged = new LinkedHashMap<>();
        for (Linearization past : all) {
            SortedMap<Integer, Set<ModeledOperation.Result>> seen = merged.computeIfAbsent(
                    new Linearization(past.state, past.done, new TreeMap<>()), p -> new TreeMap<>());
            past.seen.forEach((id, results) ->
                    seen.computeIfAbsent(id, i -> new HashSet<>()).addAll(results));
        }
        Set<Linearization> pasts = new LinkedHashSet<>();
        merged.forEach((past, seen) -> pasts.add(new Linearization(past.state, past.done, seen)));
        return pasts;
    }

    private static Linearization without(int id, Linearization past) {
        SortedMap<Integer, ModeledOperation.Result> done = new TreeMap<>(past.done);
        done.remove(id);
        SortedMap<Integer, Set<ModeledOperation.Result>> seen = new TreeMap<>(past.seen);
        seen.remove(id);
        return new Linearization(past.state, done, seen);
    }

    /** Returns the history with its object state added to the possible results of the reads in progress. */
    private Linearization looked(Linearization past) {
        SortedMap<Integer, Set<ModeledOperation.Result>> seen = new TreeMap<>(past.seen);
        for (Map.Entry<Integer, InFlightOp> e : inFlight.entrySet()) {
            if (!e.getValue().op.writes() && isNext(e.getKey(), e.getValue().client, past)) {
                Set<ModeledOperation.Result> all = new HashSet<>(seen.getOrDefault(e.getKey(), Set.of()));
                all.add(e.getValue().op.on(past.state).result());
                seen.put(e.getKey(), all);
            }
        }
        return new Linearization(past.state, past.done, seen);
    }

    /**
     * Returns all histories that are reachable if any of the writes in progress take effect, in any permitted order.
     */
    private Set<Linearization> expanded() {
        Set<Linearization> all = new LinkedHashSet<>(pasts);
        ArrayDeque<Linearization> todo = new ArrayDeque<>(pasts);
        while (!todo.isEmpty()) {
            Linearization past = todo.remove();
            for (Map.Entry<Integer, InFlightOp> e : inFlight.entrySet()) {
                if (e.getValue().op.writes() && isNext(e.getKey(), e.getValue().client, past)) {
                    ModeledOperation.Effect effect = e.getValue().op.on(past.state);
                    SortedMap<Integer, ModeledOperation.Result> done = new TreeMap<>(past.done);
                    done.put(e.getKey(), effect.result());
                    Linearization next = looked(new Linearization(effect.next(), done, past.seen));
                    if (all.add(next)) {
                        todo.add(next);
                    }
                }
            }
            if (all.size() > MOST_PASTS) {
                throw new IllegalStateException("too many possible histories of " + object);
            }
        }
        return all;
    }

    /** Returns whether an operation may take effect next: it has not yet, and all earlier writes of its client have. */
    private boolean isNext(int id, String client, Linearization past) {
        if (past.done.containsKey(id)) {
            return false;
        }
        for (Map.Entry<Integer, InFlightOp> e : inFlight.headMap(id).entrySet()) {
            InFlightOp earlier = e.getValue();
            if (inClientsOrder
                    && !earlier.mayBeDropped
                    && earlier.client.equals(client)
                    && earlier.op.writes()
                    && !past.done.containsKey(e.getKey())) {
                return false;
            }
        }
        return true;
    }

    /** Accepts any reply once the object is among these. */
    public void excuseIfAmong(ExcusedObjects excused) {
        isExcused = () -> excused.contains(Bytes.of(object));
    }

    public String name() {
        return object;
    }
}
