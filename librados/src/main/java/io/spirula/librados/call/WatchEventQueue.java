package io.spirula.librados.call;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues the notifications of one watch, and delivers them to its handler one at a time. If the queue is full, further
 * notifications are dropped, and their notifiers see this watcher time out.
 */
public final class WatchEventQueue {
    private static final Logger LOG = LoggerFactory.getLogger(WatchEventQueue.class);
    private static final int MAX_WAITING = 1024;

    private final Executor executor;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private @Nullable Runnable lost;
    private boolean running;
    private boolean closed;

    public WatchEventQueue(Executor executor) {
        this.executor = executor;
    }

    public synchronized void add(Runnable notification) {
        if (!closed && waiting.size() < MAX_WAITING) {
            waiting.add(notification);
            start();
        }
    }

    /** Queues the loss of the watch, which is the last event that its handler receives. */
    public synchronized void end(Runnable loss) {
        lost = loss;
        start();
    }

    /** Drops all events. The handler gets no further ones. */
    public synchronized void close() {
        closed = true;
        waiting.clear();
    }

    private void start() {
        if (!running) {
            running = true;
            executor.execute(this::run);
        }
    }

    private void run() {
        for (Runnable next = next(); next != null; next = next()) {
            try {
                next.run();
            } catch (Throwable e) {
                LOG.warn("a watch's handler failed", e);
            }
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable notification = waiting.poll();
        if (notification != null) {
            return notification;
        }
        running = false;
        if (closed || lost == null) {
            return null;
        }
        closed = true;
        return lost;
    }
}
