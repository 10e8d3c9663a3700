package io.spirula.librados;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues the notifications of one watch, and delivers them to its handler one at a time. If the queue is full, further
 * notifications are dropped, and their notifiers see this watcher time out.
 */
final class WatchEventQueue {
    private static final Logger LOG = LoggerFactory.getLogger(WatchEventQueue.class);
    private static final int MAX_WAITING = 1024;

    private final WatchHandler handler;
    private final Executor executor;
    private final ArrayDeque<Notification> waiting = new ArrayDeque<>();
    private @Nullable RadosException lost;
    private long lostCookie;
    private boolean running;
    private boolean closed;

    WatchEventQueue(WatchHandler handler, Executor executor) {
        this.handler = handler;
        this.executor = executor;
    }

    synchronized void add(Notification notification) {
        if (!closed && waiting.size() < MAX_WAITING) {
            waiting.add(notification);
            start();
        }
    }

    /** Queues the loss of the watch, which is the last event that its handler receives. */
    synchronized void end(long cookie, RadosException why) {
        lostCookie = cookie;
        lost = why;
        start();
    }

    /** Drops all events. The handler gets no further ones. */
    synchronized void close() {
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
        Notification notification = waiting.poll();
        RadosException why = lost;
        if (notification != null) {
            return () -> {
                handler.notified(notification);
                notification.handled();
            };
        }
        running = false;
        if (closed || why == null) {
            return null;
        }
        closed = true;
        return () -> handler.lost(lostCookie, why);
    }
}
