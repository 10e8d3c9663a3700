package io.spirula.common.stream;

import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Loops whose steps return futures, such as reading page after page. The call stack does not grow with the number of
 * steps, even if they complete immediately.
 */
public final class AsyncLoop {
    private final Supplier<CompletableFuture<Boolean>> step;
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    private AsyncLoop(Supplier<CompletableFuture<Boolean>> step) {
        this.step = step;
    }

    /**
     * Runs {@code step} again as long as its future completes with true. The returned future fails with the first step
     * that fails.
     */
    public static CompletableFuture<Void> whileTrue(Supplier<CompletableFuture<Boolean>> step) {
        AsyncLoop loop = new AsyncLoop(step);
        loop.run();
        return loop.done;
    }

    /**
     * Runs {@code step} with a first state, and then with the state that each step returns, until one returns a result.
     */
    public static <S, R> CompletableFuture<R> iterate(S first, Function<S, CompletableFuture<LoopStep<S, R>>> step) {
        return new LoopState<>(first, step).run();
    }

    /**
     * Runs {@code step} for a first element, and then for the successor that each step returns, until there is none.
     */
    public static <T> CompletableFuture<Void> follow(T first, Function<T, CompletableFuture<Optional<T>>> step) {
        return AsyncLoop.<T, T>iterate(
                        first,
                        at -> step.apply(at)
                                .thenApply(next -> next.isPresent() ? LoopStep.next(next.get()) : LoopStep.last(at)))
                .thenAccept(last -> {});
    }

    /** Makes attempts until one has a result. Each attempt gets its number, from 0, so it can enforce a limit. */
    public static <T> CompletableFuture<T> retry(IntFunction<CompletableFuture<AttemptOutcome<T>>> attempt) {
        return AsyncLoop.<Integer, T>iterate(
                0,
                number -> attempt.apply(number).thenApply(outcome -> switch (outcome) {
                    case AttemptOutcome.Done<T>(T value) -> LoopStep.last(value);
                    case AttemptOutcome.Again<T>() -> LoopStep.next(number + 1);
                }));
    }

    /**
     * Runs a step again after a failure that may pass, at most {@code repeats} times. Other failures end the loop.
     *
     * @param pause returns the wait after the failure with a number, from 1
     */
    public static <T> CompletableFuture<T> repeatAfter(
            Predicate<Throwable> mayPass,
            int repeats,
            IntFunction<CompletableFuture<?>> pause,
            Supplier<CompletableFuture<T>> step) {
        return retry(number -> step.get()
                .thenApply(AttemptOutcome::done)
                .exceptionallyCompose(error -> number < repeats && mayPass.test(Futures.cause(error))
                        ? pause.apply(number + 1).thenApply(x -> AttemptOutcome.again())
                        : CompletableFuture.failedFuture(error)));
    }

    /** Tests elements one after the other until one fails the test. Returns whether all have passed it. */
    public static <T> CompletableFuture<Boolean> all(
            Iterable<T> elements, Function<T, CompletableFuture<Boolean>> test) {
        return iterate(
                elements.iterator(),
                left -> left.hasNext()
                        ? test.apply(left.next())
                                .thenApply(passed -> passed ? LoopStep.next(left) : LoopStep.last(false))
                        : CompletableFuture.completedFuture(LoopStep.last(true)));
    }

    /** Visits pages until one is empty. {@code next} reads the page after an element, or the first one for null. */
    public static <T> CompletableFuture<Void> pages(
            Function<@Nullable T, CompletableFuture<List<T>>> next, Function<List<T>, CompletableFuture<?>> visitor) {
        Function<List<T>, CompletableFuture<Optional<T>>> visit = page ->
                visitor.apply(page).thenApply(x -> page.isEmpty() ? Optional.empty() : Optional.of(page.getLast()));
        return FutureFailures.attempt(() -> next.apply(null))
                .thenCompose(visit)
                .thenCompose(last -> last.isEmpty()
                        ? CompletableFuture.allOf()
                        : follow(last.get(), after -> next.apply(after).thenCompose(visit)));
    }

    /**
     * Returns a future that completes with true after a delay. A step of {@link #whileTrue} returns it to run again
     * later.
     */
    public static CompletableFuture<Boolean> pause(Reactor reactor, Duration delay) {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        reactor.schedule(delay, () -> over.complete(true));
        return over;
    }

    /** Returns the results of an action for each element. The actions run one after the other. */
    public static <T, R> CompletableFuture<List<R>> map(
            Iterable<T> elements, Function<T, CompletableFuture<R>> action) {
        List<R> results = new ArrayList<>();
        return each(elements, element -> action.apply(element).thenAccept(results::add))
                .thenApply(x -> results);
    }

    /** Runs an action for each element, one after the other. Fails with the first action that fails. */
    public static <T> CompletableFuture<Void> each(
            Iterable<T> elements, Function<? super T, ? extends CompletableFuture<?>> action) {
        return each(elements.iterator(), action);
    }

    /**
     * Runs an action for each element, up to {@code width} at a time. If an action fails, the others go on, and the
     * returned future fails when they have ended.
     */
    public static <T> CompletableFuture<Void> each(
            Iterable<T> elements, int width, Function<? super T, ? extends CompletableFuture<?>> action) {
        Iterator<T> shared = elements.iterator();
        CompletableFuture<?>[] loops = new CompletableFuture<?>[width];
        Arrays.setAll(loops, i -> each(shared, action));
        return CompletableFuture.allOf(loops);
    }

    private static <T> CompletableFuture<Void> each(
            Iterator<T> left, Function<? super T, ? extends CompletableFuture<?>> action) {
        return whileTrue(() -> left.hasNext()
                ? action.apply(left.next()).thenApply(x -> true)
                : CompletableFuture.completedFuture(false));
    }

    /** Runs an action for {@code size} elements at a time, and for the next ones when all of them have succeeded. */
    public static <T> CompletableFuture<Void> inBatches(
            Iterator<T> left, int size, Function<T, CompletableFuture<?>> action) {
        return whileTrue(() -> {
            List<CompletableFuture<?>> batch = new ArrayList<>();
            while (left.hasNext() && batch.size() < size) {
                batch.add(action.apply(left.next()));
            }
            return CompletableFuture.allOf(batch.toArray(CompletableFuture[]::new))
                    .thenApply(x -> left.hasNext());
        });
    }

    /** The state of {@link #iterate} between two steps. */
    private static final class LoopState<S, R> {
        private final Function<S, CompletableFuture<LoopStep<S, R>>> step;
        private LoopStep<S, R> current;

        LoopState(S first, Function<S, CompletableFuture<LoopStep<S, R>>> step) {
            this.step = step;
            current = LoopStep.next(first);
        }

        CompletableFuture<R> run() {
            return whileTrue(this::advance).thenApply(x -> ((LoopStep.Finish<S, R>) current).result());
        }

        private CompletableFuture<Boolean> advance() {
            return step.apply(((LoopStep.Continue<S, R>) current).state()).thenApply(outcome -> {
                current = outcome;
                return outcome instanceof LoopStep.Continue;
            });
        }
    }

    @SuppressWarnings("NullAway") // the only value of Void
    private void run() {
        while (true) {
            CompletableFuture<Boolean> next;
            try {
                next = step.get();
            } catch (RuntimeException | Error e) {
                done.completeExceptionally(e);
                return;
            }
            if (!next.isDone()) {
                Futures.whenDone(next, (more, error) -> {
                    if (error != null) {
                        done.completeExceptionally(Futures.cause(error));
                    } else if (more) {
                        run();
                    } else {
                        done.complete(null);
                    }
                });
                return;
            }
            if (next.isCompletedExceptionally()) {
                done.completeExceptionally(Futures.cause(next.exceptionNow()));
                return;
            }
            if (!next.resultNow()) {
                done.complete(null);
                return;
            }
        }
    }
}
