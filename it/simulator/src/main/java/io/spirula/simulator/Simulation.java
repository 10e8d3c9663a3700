package io.spirula.simulator;

import io.spirula.common.env.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The discrete-event scheduler of one simulator run: the virtual clock and the event queue. Events run in the order of
 * their time, and of their creation if the time is equal, so only the seed decides what happens.
 */
public final class Simulation {
    /** The wall clock's time at the start of a run, an arbitrary fixed moment. */
    static final long START_EPOCH_SECOND = 1_767_225_600L;

    private record Event(long atNanos, long order, SimHost host, long incarnation, Runnable task)
            implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    private final long seed;
    private final SplittableRandom root;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private boolean hasTenants;
    private long nowNanos;
    private long order;
    private long executed;
    private long trace = 0xcbf29ce484222325L;
    private @Nullable SimulationFailure failure;
    private final List<Consumer<SimHost>> observers = new ArrayList<>();

    public Simulation(long seed) {
        this.seed = seed;
        this.root = new SplittableRandom(seed);
    }

    /** Creates a simulation that {@linkplain #hasTenants has tenants} if its seed is divisible by three. */
    public static Simulation sometimesWithTenants(long seed) {
        Simulation simulation = new Simulation(seed);
        simulation.hasTenants = seed % 3 == 0;
        return simulation;
    }

    /**
     * Returns whether clients have different keys and tasks have random costs, so that the daemons' schedulers pause
     * and interleave requests.
     */
    public boolean hasTenants() {
        return hasTenants;
    }

    public long seed() {
        return seed;
    }

    /**
     * Returns a separate stream of random numbers, so that one part's use of random numbers does not change another's.
     */
    public RandomGenerator newRandom() {
        return root.split();
    }

    public long nowNanos() {
        return nowNanos;
    }

    /** Returns the number of events that the simulation has executed so far. */
    public long executedEvents() {
        return executed;
    }

    /**
     * Returns a hash of the times of all events and of all traced values. Runs with the same seed must have the same
     * hash.
     */
    public long traceHash() {
        return trace;
    }

    /**
     * Returns the one-line summary of the run: seed, events, the workload's {@code counts}, virtual time and trace
     * hash.
     */
    public String summary(String counts) {
        double seconds = Duration.ofNanos(nowNanos).toMillis() / 1000.0;
        return String.format(
                Locale.ROOT, "seed %d: %d events, %s in %.1f s, trace %016x", seed, executed, counts, seconds, trace);
    }

    /** Mixes a value into the {@linkplain #traceHash trace hash}, which shows whether two runs were identical. */
    public void trace(long value) {
        trace = (trace ^ value) * 0x100000001b3L;
        trace ^= trace >>> 29;
    }

    /** Adds an observer that is called after each event, with the event's host. */
    public void afterEvent(Consumer<SimHost> observer) {
        observers.add(observer);
    }

    /** Runs {@code task} after a delay, unless its host has crashed by then. */
    public void after(long delayNanos, SimHost host, Runnable task) {
        events.add(new Event(nowNanos + Math.max(0, delayNanos), order++, host, host.incarnation(), task));
    }

    /**
     * Fails the run: the current {@link #step} throws {@code why}. For code whose exceptions would be swallowed, such
     * as a future's callback.
     */
    public void fail(SimulationFailure why) {
        failure = failure == null ? why : failure;
    }

    /** Runs a task and fails the run if it throws. For callers that would swallow the exception. */
    public void guard(Runnable task) {
        try {
            task.run();
        } catch (SimulationFailure e) {
            fail(e);
        } catch (RuntimeException e) {
            fail(new SimulationFailure("a task threw " + e, e));
        }
    }

    /** Calls the callback when the future completes. The run fails if the callback throws, even an AssertionError. */
    public <T> void whenDone(CompletableFuture<T> future, BiConsumer<? super T, ? super Throwable> callback) {
        Futures.whenDone(future, (value, error) -> {
            try {
                guard(() -> callback.accept(value, error));
            } catch (AssertionError e) {
                fail(new SimulationFailure("a callback threw " + e, e));
            }
        });
    }

    /** Calls {@code then} with the future's value. The run fails if the future fails or {@code then} throws. */
    public <T> void expect(String what, CompletableFuture<T> future, Consumer<T> then) {
        whenDone(future, (value, error) -> {
            if (error == null) {
                then.accept(value);
            } else {
                fail(new SimulationFailure(what + " fails: " + error, error));
            }
        });
    }

    /** Runs the next event. Returns false if there is none. */
    public boolean step() {
        Event event = events.poll();
        if (event == null) {
            return false;
        }
        nowNanos = event.atNanos;
        if (event.host.stalledUntilNanos() > nowNanos) {
            long resumed = event.host.stalledUntilNanos();
            events.add(new Event(resumed, event.order, event.host, event.incarnation, event.task));
            return true;
        }
        if (event.host.isUp() && event.incarnation == event.host.incarnation()) {
            executed++;
            trace(event.atNanos);
            event.task.run();
            observers.forEach(observer -> observer.accept(event.host));
            if (failure != null) {
                throw failure;
            }
        }
        return true;
    }

    /** Runs until a condition holds. Returns false if it does not within {@code most} of virtual time. */
    public boolean runUntil(BooleanSupplier condition, Duration most) {
        long deadline = nowNanos + most.toNanos();
        while (!condition.getAsBoolean()) {
            Event next = events.peek();
            if (next == null || next.atNanos > deadline) {
                nowNanos = Math.max(nowNanos, deadline);
                return condition.getAsBoolean();
            }
            step();
        }
        return true;
    }

    /**
     * Runs until a future completes. Returns its value, or throws its exception.
     *
     * @param most the timeout in virtual time
     */
    public <T> T await(CompletableFuture<T> future, Duration most) {
        if (!runUntil(future::isDone, most)) {
            throw new SimulationFailure("a future is not complete after " + most);
        }
        try {
            return future.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Runs for a period of virtual time. */
    public void runFor(Duration span) {
        runUntil(() -> false, span);
    }
}
