package io.spirula.rgw.ratelimit;

import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.rgw.stream.FutureFailures;
import io.spirula.rgw.stream.UserThrottle;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the reactor thread and store accesses fairly between users. A single active user is never delayed. Under
 * contention, each user's work is a queue of steps that runs in time slices of about a millisecond, and the reactor
 * serves its sockets between slices.
 *
 * <p>A step cannot be preempted, so a long one delays all users. Its user is then paused for a multiple of that time,
 * which keeps such delays rare. {@link RequestMemoryBudget} bounds the number of requests, and so the queues. Must be
 * used on the reactor thread.
 */
public final class FairScheduler {
    private static final long TIME_SLICE_NANOS = 1_000_000;
    private static final long LONG_STEP_NANOS = 5_000_000;
    private static final int PAUSE_FACTOR = 4;
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The scheduler pauses a user whose tasks occupy the reactor for too long. This is the total pause time that is
     * waived first, because every user has some long tasks, especially before JIT compilation.
     */
    private static final long WAIVED_NANOS = TimeUnit.SECONDS.toNanos(6);

    /** The time for which a user counts as active after its last request. */
    private static final long PRESENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int IN_FLIGHT_BYTES = 8 << 20;
    private static final int CALL_BYTES = 128 << 10;

    private final Reactor reactor;
    private final @Nullable LongSupplier cpuNanos;
    private @Nullable UserQueue last;
    private long lastNanos;

    /** The time of the latest request from a user other than the most recent one; null if there is no contention. */
    private @Nullable Long otherNanos;

    private boolean inTurn;

    /**
     * Creates a scheduler that shares the reactor thread between users.
     *
     * @param cpuNanos returns the CPU time of the reactor thread; null turns scheduling off, as in a simulation
     */
    public FairScheduler(Reactor reactor, @Nullable LongSupplier cpuNanos) {
        this.reactor = reactor;
        this.cpuNanos = cpuNanos;
    }

    public UserQueue newLane() {
        return new UserQueue();
    }

    private long now() {
        return reactor.clock().nanoTime();
    }

    /** The queue of one user's pending steps and store calls. */
    public final class UserQueue implements UserThrottle {
        private final Queue<Runnable> steps = new ArrayDeque<>();
        private final Queue<Runnable> calls = new ArrayDeque<>();
        private long inFlightBytes;
        private long pausedUntilNanos = now();

        /** The CPU time used since this queue last yielded the reactor. */
        private long spentNanos;

        /** True while a time slice of this queue runs or is scheduled. */
        private boolean active;

        private UserQueue() {}

        /** Records that this user has sent a request, for the detection of contention between users. */
        public void compete() {
            if (cpuNanos != null) {
                if (last != null && !equals(last)) {
                    otherNanos = lastNanos;
                }
                last = this;
                lastNanos = now();
                if (!isContended()) {
                    otherNanos = null;
                }
            }
        }

        @Override
        public boolean isContended() {
            return equals(last)
                    ? otherNanos != null && now() - otherNanos < PRESENCE_NANOS
                    : last != null && now() - lastNanos < PRESENCE_NANOS;
        }

        /** Starts work in one of this user's time slices, or immediately if there is no contention. */
        public <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> work) {
            if (!isContended()) {
                return FutureFailures.attempt(work);
            }
            CompletableFuture<Boolean> turn = new CompletableFuture<>();
            CompletableFuture<T> result = turn.thenCompose(x -> work.get());
            submit(() -> turn.complete(true), true);
            return result;
        }

        /**
         * Returns a future with the same result. Under contention, its dependent stages run in this user's time slices.
         */
        public <T> CompletableFuture<T> resume(CompletableFuture<T> future) {
            if (!isContended()) {
                return future;
            }
            // A time slice must not begin before the caller has added the dependent stages.
            boolean pending = !future.isDone();
            CompletableFuture<T> result = new CompletableFuture<>();
            Futures.whenDone(
                    future, (value, error) -> submit(() -> FutureFailures.settle(result, value, error), pending));
            return result;
        }

        @Override
        public <T> CompletableFuture<T> call(int bytes, Supplier<CompletableFuture<T>> call) {
            if (!isContended()) {
                return call.get();
            }
            int weight = Math.max(CALL_BYTES, bytes);
            CompletableFuture<Boolean> permit = new CompletableFuture<>();
            if (inFlightBytes < IN_FLIGHT_BYTES) {
                inFlightBytes += weight;
                permit.complete(true);
            } else {
                calls.add(() -> {
                    inFlightBytes += weight;
                    submit(() -> permit.complete(true), false);
                });
            }
            return resume(permit.thenCompose(x -> call.get())).whenComplete((x, error) -> {
                inFlightBytes -= weight;
                while (inFlightBytes < IN_FLIGHT_BYTES && !calls.isEmpty()) {
                    calls.remove().run();
                }
            });
        }

        private void submit(Runnable step, boolean immediately) {
            steps.add(step);
            if (!active) {
                active = true;
                if (immediately && !inTurn) {
                    runTimeSlice();
                } else {
                    yieldReactor();
                }
            }
        }

        private void runTimeSlice() {
            LongSupplier cpu = Objects.requireNonNull(cpuNanos);
            inTurn = true;
            long before = cpu.getAsLong();
            while (spentNanos < TIME_SLICE_NANOS && !steps.isEmpty()) {
                steps.remove().run();
                long took = cpu.getAsLong() - before;
                before += took;
                spentNanos += took;
                if (took > LONG_STEP_NANOS) {
                    pausedUntilNanos = Math.max(pausedUntilNanos, now())
                            + Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * (took - LONG_STEP_NANOS));
                }
            }
            inTurn = false;
            active = !steps.isEmpty();
            if (active) {
                yieldReactor();
            }
        }

        private void yieldReactor() {
            long pause = isContended() ? Math.clamp(pausedUntilNanos - now() - WAIVED_NANOS, 0, MAX_PAUSE_NANOS) : 0;
            pausedUntilNanos = Math.min(pausedUntilNanos, now() + pause + WAIVED_NANOS);
            spentNanos = 0;
            reactor.schedule(Duration.ofNanos(pause), this::runTimeSlice);
        }
    }
}
