package io.spirula.osd.queue;

import io.spirula.common.env.Reactor;
import io.spirula.osd.store.ObjectStore;
import java.time.Duration;

/**
 * Schedules the store's background rewrites of fragmented objects, one at a time. Each rewrite runs in the lowest work
 * class and is followed by a pause, so that clients have the disk most of the time.
 */
public record StoreFolding(ObjectStore store, OpQueue queue, Reactor reactor, int whoami) {
    /** The time for which an object must be unchanged before it is folded. */
    private static final Duration QUIET = Duration.ofMinutes(1);

    /** The length of the pause after each rewrite, as a multiple of the time that the rewrite took. */
    private static final int REST_RATIO = 9;

    /** The cost of a rewrite in the queue: the bytes to read and write an object of the usual size. */
    private static final long BYTES = 8L << 20;

    public void start() {
        reactor.schedule(QUIET, this::enqueue);
    }

    private void enqueue() {
        queue.add(new Work.Task(WorkClass.BACKGROUND_BEST_EFFORT, whoami, BYTES, this::fold));
    }

    private void fold() {
        long started = reactor.clock().nanoTime();
        boolean begun = store.fold(() -> {
            long took = reactor.clock().nanoTime() - started;
            reactor.schedule(Duration.ofNanos(took * REST_RATIO), this::enqueue);
        });
        if (!begun) {
            start();
        }
    }
}
