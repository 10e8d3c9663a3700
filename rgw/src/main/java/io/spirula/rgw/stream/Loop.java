package io.spirula.rgw.stream;

import static java.util.Objects.requireNonNull;

import io.spirula.common.env.Reactor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Repeats an asynchronous step until it says that it was the last one. The stack does not grow with the steps. */
public final class Loop {
    private final Supplier<CompletableFuture<Boolean>> step;
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    private Loop(Supplier<CompletableFuture<Boolean>> step) {
        this.step = step;
    }

    /**
     * Runs {@code step} again as long as its future completes with true. The returned future fails with the first step
     * that fails.
     */
    public static CompletableFuture<Void> whileTrue(Supplier<CompletableFuture<Boolean>> step) {
        Loop loop = new Loop(step);
        loop.run();
        return loop.done;
    }

    /** Runs {@code step} with a first value, and then with the result of each step, until that is null. */
    public static <T> CompletableFuture<Void> iterate(T first, Function<T, CompletableFuture<@Nullable T>> step) {
        AtomicReference<@Nullable T> next = new AtomicReference<>(first);
        return whileTrue(() -> step.apply(next.get()).thenApply(result -> {
            next.set(result);
            return result != null;
        }));
    }

    /** Runs a step until its result is not null, and returns that. Each step gets its number, from 0. */
    public static <T> CompletableFuture<T> untilResult(IntFunction<CompletableFuture<@Nullable T>> step) {
        AtomicReference<@Nullable T> last = new AtomicReference<>();
        int[] made = {0};
        return whileTrue(() -> step.apply(made[0]++).thenApply(result -> {
                    last.set(result);
                    return result == null;
                }))
                .thenApply(x -> requireNonNull(last.get()));
    }

    /** Visits pages until one is empty. {@code next} reads the page behind an element, or the first one for null. */
    public static <T> CompletableFuture<Void> pages(
            Function<@Nullable T, CompletableFuture<List<T>>> next, Function<List<T>, CompletableFuture<?>> visitor) {
        AtomicReference<@Nullable T> last = new AtomicReference<>();
        return whileTrue(() -> next.apply(last.get()).thenCompose(page -> {
            last.set(page.isEmpty() ? null : page.getLast());
            return visitor.apply(page).thenApply(x -> !page.isEmpty());
        }));
    }

    /** Completes with true after a time. A step returns this to be repeated later. */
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

    @SuppressWarnings("NullAway") // the only value of Void
    private void run() {
        while (true) {
            CompletableFuture<Boolean> next;
            try {
                next = step.get();
            } catch (RuntimeException e) {
                done.completeExceptionally(e);
                return;
            }
            if (!next.isDone()) {
                next.whenComplete((more, error) -> {
                    if (error != null) {
                        done.completeExceptionally(Failures.cause(error));
                    } else if (more) {
                        run();
                    } else {
                        done.complete(null);
                    }
                });
                return;
            }
            if (next.isCompletedExceptionally()) {
                done.completeExceptionally(Failures.cause(next.exceptionNow()));
                return;
            }
            if (!next.resultNow()) {
                done.complete(null);
                return;
            }
        }
    }
}
