package io.spirula.rbd.internal;

import io.spirula.common.env.Futures;
import io.spirula.common.types.Errno;
import io.spirula.librados.CallSeries;
import io.spirula.librados.IoCtx;
import io.spirula.librados.call.Interrupts;
import io.spirula.librados.internal.RadosCalls;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Keeps a bounded number of one thread's requests in flight. Closing the window waits for all of them. */
final class RequestWindow implements AutoCloseable {
    private static final int REQUESTS_MAX = 16;
    private static final int BYTES_MAX = 32 << 20;

    private final IoCtx io;
    private final CallSeries<Void> series;
    private final int capacity;
    private final ArrayDeque<CompletableFuture<?>> inFlight = new ArrayDeque<>();

    /** Creates a window for requests that need up to {@code requestBytes} of memory each. */
    RequestWindow(IoCtx io, long requestBytes) {
        this.io = io;
        series = new CallSeries<>(io);
        capacity = Math.clamp(BYTES_MAX / Math.max(1, requestBytes), 1, REQUESTS_MAX);
    }

    /** Returns the I/O context for the requests that an interrupt withdraws if they are unsent. */
    IoCtx io() {
        return series.io;
    }

    /** Starts a request when there is room for it. Throws the error of an earlier request instead, if there is one. */
    void add(Supplier<CompletableFuture<?>> request) {
        RadosCalls.refuseIf(Interrupts.isInterrupted(), Errno.EINTR, "interrupted");
        if (inFlight.size() == capacity) {
            CallSeries.await(io, () -> inFlight.element());
            inFlight.remove();
        }
        inFlight.add(request.get());
    }

    /** Waits also on an interrupted thread, because a write must end before the exclusive lock is released. */
    @Override
    public void close() {
        CompletableFuture<Void> all = Futures.all(inFlight);
        try {
            CallSeries.await(io, () -> all);
        } finally {
            if (!all.isDone()) {
                series.withdraw();
            }
            while (!all.isDone()) {
                RadosCalls.ignoring(
                        Errno.EINTR, () -> CallSeries.awaitCleanup(io, () -> all.handle((done, error) -> true)));
            }
        }
    }
}
