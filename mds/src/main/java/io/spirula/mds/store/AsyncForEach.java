package io.spirula.mds.store;

import io.spirula.common.invariant.Invariant;
import java.util.Iterator;
import java.util.function.BiConsumer;

/** Runs an asynchronous step for each of some items, a limited number at a time. */
public final class AsyncForEach<T> {
    private final Iterator<T> items;
    private final BiConsumer<T, Runnable> step;
    private final Runnable then;
    private int running;

    private AsyncForEach(Iterator<T> items, BiConsumer<T, Runnable> step, Runnable then) {
        this.items = items;
        this.step = step;
        this.then = then;
    }

    /**
     * Runs all steps, and then {@code then}.
     *
     * @param step gets an item, and a task that it runs once, in a later task, when it has ended
     */
    public static <T> void run(int width, Iterator<T> items, BiConsumer<T, Runnable> step, Runnable then) {
        AsyncForEach<T> window = new AsyncForEach<>(items, step, then);
        if (!items.hasNext()) {
            then.run();
        }
        for (int i = 0; i < width && items.hasNext(); i++) {
            window.startNext();
        }
    }

    private void startNext() {
        running++;
        step.accept(items.next(), () -> {
            Invariant.check(running > 0, "a step ends once", step);
            running--;
            if (items.hasNext()) {
                startNext();
            } else if (running == 0) {
                then.run();
            }
        });
    }
}
