package io.spirula.rgw.ratelimit;

import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.rgw.stream.Failures;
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
 * Shares the reactor and the store between users. A user who is alone is never delayed. While users compete, the work
 * of each one is a queue of steps, of which a turn runs about a millisecond; the reactor serves its sockets between
 * turns.
 *
 * <p>A step cannot be interrupted, so a long one delays everybody. Its user then pauses for many times as long, which
 * keeps such delays rare. {@link RequestMemoryBudget} bounds the number of requests, and so the queues. Reactor only.
 */
public final class FairScheduler {
    private static final long TURN_NANOS = 1_000_000;
    private static final long LONG_STEP_NANOS = 5_000_000;
    private static final int PAUSE_FACTOR = 4;
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Pauses are waived up to this sum, because anybody has some long steps, above all in a new JVM. */
    private static final long WAIVED_NANOS = TimeUnit.SECONDS.toNanos(6);

    /** The time after a request for which its user counts as a competitor. */
    private static final long PRESENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int IN_FLIGHT_BYTES = 8 << 20;
    private static final int CALL_BYTES = 128 << 10;

    private final Reactor reactor;
    private final @Nullable LongSupplier cpuNanos;
    private @Nullable Lane last;
    private long lastNanos;

    /** The time of the latest request of another user than the last one; null if that is long ago. */
    private @Nullable Long otherNanos;

    private boolean inTurn;

    /** @param cpuNanos the processor time of the reactor's thread; null to delay nothing, as in a simulation */
    public FairScheduler(Reactor reactor, @Nullable LongSupplier cpuNanos) {
        this.reactor = reactor;
        this.cpuNanos = cpuNanos;
    }

    public Lane newLane() {
        return new Lane();
    }

    private long now() {
        return reactor.clock().nanoTime();
    }

    /** The work of one user. */
    public final class Lane implements UserThrottle {
        private final Queue<Runnable> steps = new ArrayDeque<>();
        private final Queue<Runnable> calls = new ArrayDeque<>();
        private long inFlightBytes;
        private long pausedUntilNanos = now();

        /** The processor time since this lane last gave way. */
        private long spentNanos;

        /** True while a turn runs or is scheduled. */
        private boolean active;

        private Lane() {}

        /** Notes a request of the user. */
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

        /** Starts work in a turn. */
        public <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> work) {
            if (!isContended()) {
                return Failures.attempt(work);
            }
            CompletableFuture<Boolean> turn = new CompletableFuture<>();
            CompletableFuture<T> result = turn.thenCompose(x -> work.get());
            submit(() -> turn.complete(true), true);
            return result;
        }

        /** Returns a future with the same result, whose dependents run in a turn. */
        public <T> CompletableFuture<T> resume(CompletableFuture<T> future) {
            if (!isContended()) {
                return future;
            }
            // A turn must not begin before the caller has added the dependents.
            boolean pending = !future.isDone();
            CompletableFuture<T> result = new CompletableFuture<>();
            Futures.whenDone(future, (value, error) -> submit(() -> Failures.settle(result, value, error), pending));
            return result;
        }

        @Override
        public <T> CompletableFuture<T> call(int bytes, Supplier<CompletableFuture<T>> call) {
            if (!isContended()) {
                return call.get();
            }
            int weight = Math.max(CALL_BYTES, bytes);
            CompletableFuture<Boolean> room = new CompletableFuture<>();
            if (inFlightBytes < IN_FLIGHT_BYTES) {
                inFlightBytes += weight;
                room.complete(true);
            } else {
                calls.add(() -> {
                    inFlightBytes += weight;
                    submit(() -> room.complete(true), false);
                });
            }
            return resume(room.thenCompose(x -> call.get())).whenComplete((x, error) -> {
                inFlightBytes -= weight;
                while (inFlightBytes < IN_FLIGHT_BYTES && !calls.isEmpty()) {
                    calls.remove().run();
                }
            });
        }

        private void submit(Runnable step, boolean atOnce) {
            steps.add(step);
            if (!active) {
                active = true;
                if (atOnce && !inTurn) {
                    turn();
                } else {
                    giveWay();
                }
            }
        }

        private void turn() {
            LongSupplier cpu = Objects.requireNonNull(cpuNanos);
            inTurn = true;
            long before = cpu.getAsLong();
            while (spentNanos < TURN_NANOS && !steps.isEmpty()) {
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
                giveWay();
            }
        }

        private void giveWay() {
            long pause = isContended() ? Math.clamp(pausedUntilNanos - now() - WAIVED_NANOS, 0, MAX_PAUSE_NANOS) : 0;
            pausedUntilNanos = Math.min(pausedUntilNanos, now() + pause + WAIVED_NANOS);
            spentNanos = 0;
            reactor.schedule(Duration.ofNanos(pause), this::turn);
        }
    }
}
