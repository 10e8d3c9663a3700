package io.spirula.mgr.prometheus;

import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.env.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches a large {@code /metrics} response, for one second per whole MiB of its size. Only one thread at a time renders
 * a response. Slow clients may take a minute to read one, and the cache lets them share one copy in memory.
 */
final class MetricsResponseCache {
    private final Clock clock;
    private final Duration timeout;
    private final ReentrantLock writing = new ReentrantLock(true);
    private @Nullable HttpServerResponse last;
    private long writtenNanos;

    /**
     * Creates an empty cache for the {@code /metrics} response.
     *
     * @param timeout the maximum time that a request waits while other requests render the response
     */
    MetricsResponseCache(Clock clock, Duration timeout) {
        this.clock = clock;
        this.timeout = timeout;
    }

    /**
     * Returns the cached response if it is still fresh, or renders a new one with {@code writer}. Returns HTTP 503
     * after a timeout. Any thread may call this method.
     */
    HttpServerResponse get(Supplier<HttpServerResponse> writer) {
        try {
            if (writing.tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                try {
                    return recent(writer);
                } finally {
                    writing.unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return HttpServerResponse.of(503, "text/plain", "the monitor is too busy\n");
    }

    private HttpServerResponse recent(Supplier<HttpServerResponse> writer) {
        if (last == null || clock.nanoTime() - writtenNanos >= TimeUnit.SECONDS.toNanos(last.body().length >> 20)) {
            last = writer.get();
            writtenNanos = clock.nanoTime();
        }
        return last;
    }
}
