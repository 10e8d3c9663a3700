package io.spirula.mgr.prometheus;

import io.spirula.common.admin.http.PageResponse;
import io.spirula.common.env.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A page that is written by one thread at a time, and reused for a second for each whole MiB of its size. A client may
 * take a minute to read a page, so this limits the memory of all large pages that are being sent.
 */
final class SharedPage {
    private final Clock clock;
    private final Duration patience;
    private final ReentrantLock writing = new ReentrantLock(true);
    private @Nullable PageResponse last;
    private long writtenNanos;

    /** @param patience the time that a request waits for earlier ones */
    SharedPage(Clock clock, Duration patience) {
        this.clock = clock;
        this.patience = patience;
    }

    /** Returns a recent page, or writes a new one. Any thread may call this method. */
    PageResponse get(Supplier<PageResponse> writer) {
        try {
            if (writing.tryLock(patience.toMillis(), TimeUnit.MILLISECONDS)) {
                try {
                    return recent(writer);
                } finally {
                    writing.unlock();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return PageResponse.of(503, "text/plain", "the monitor is too busy\n");
    }

    private PageResponse recent(Supplier<PageResponse> writer) {
        if (last == null || clock.nanoTime() - writtenNanos >= TimeUnit.SECONDS.toNanos(last.body().length >> 20)) {
            last = writer.get();
            writtenNanos = clock.nanoTime();
        }
        return last;
    }
}
