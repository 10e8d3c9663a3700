package io.spirula.librados;

import io.spirula.common.types.Errno;
import io.spirula.librados.call.Interrupts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A call of several steps, whose operations use {@link #io}. Once it has been given up, those that are unsent fail with
 * ECANCELED. Locks are still renewed and released.
 *
 * <p>This class is not part of the public API, and may change in any release.
 *
 * @hidden
 */
@SuppressWarnings("doclint:missing")
public final class CallSeries<T> {
    private static final Duration SERIES_TIMEOUT = Duration.ofDays(1);

    public final IoCtx io;
    private final CallFuture<T> call;

    public CallSeries(IoCtx base) {
        call = new CallFuture<>(base.async.client, null);
        io = new IoCtx(base.async.forStepsOf(call));
    }

    /** Returns the future for the application. Whoever completes it gives the series up. */
    public CompletableFuture<T> future() {
        return call;
    }

    /** Ends the series with an error of its own, as opposed to one of the caller. */
    public void fail(Throwable error) {
        call.failHere(error instanceof RadosException own ? call.ofWholeCall(own) : error);
    }

    /** Gives the series up, but leaves its future to the caller. */
    public void withdraw() {
        call.giveUp(Errno.ECANCELED);
    }

    /** Starts the steps, and waits for their end. An interrupt gives the series up. */
    public T await(Supplier<CompletableFuture<T>> steps, Consumer<T> releaseIfLate) {
        return call.client.await(
                () -> {
                    call.releasing(releaseIfLate).follow(steps);
                    return call;
                },
                SERIES_TIMEOUT);
    }

    /**
     * Starts a series of operations, each of which has its own timeout, and waits for its end. If the thread is
     * interrupted, the series continues.
     *
     * @throws RadosException if the series fails, or with EINTR
     */
    public static <T> T await(IoCtx io, Supplier<CompletableFuture<T>> series) {
        io.async.client.checkMayBlock();
        return io.async.client.awaitStarted(series.get().copy(), SERIES_TIMEOUT);
    }

    /**
     * Works like {@link #await(IoCtx, Supplier)}, also on a thread that was interrupted before. The thread stays
     * interrupted.
     */
    public static <T> T awaitCleanup(IoCtx io, Supplier<CompletableFuture<T>> series) {
        return Interrupts.callDespite(() -> await(io, series));
    }

    /**
     * Waits for an event, and returns false if it has not happened within the timeout.
     *
     * @throws RadosException with EINTR
     */
    public static boolean awaitEvent(IoCtx io, CompletableFuture<?> event, Duration timeout) {
        return io.async.client.awaitEvent(event, timeout);
    }

    /** Returns an I/O context whose operations do not depend on the series of another one. */
    public static AsyncIoCtx outsideOfSeries(AsyncIoCtx io) {
        return io.forStepsOf(null);
    }

    /**
     * Runs blocking calls that make one change together. If they are cut short, the error says that something may have
     * been written, because it only knows the last call.
     */
    public static <T> T inSteps(Supplier<T> calls) {
        if (Interrupts.isInterrupted()) {
            throw RadosException.of(Errno.EINTR, "interrupted");
        }
        try {
            return calls.get();
        } catch (RadosException e) {
            throw CallFuture.isCutShort(e) ? afterWrites(e) : e;
        }
    }

    /** Works like {@link #inSteps} for calls without a result. */
    public static void runInSteps(Runnable calls) {
        inSteps(() -> {
            calls.run();
            return true;
        });
    }

    /** Returns the error of a call with several steps, whose earlier steps may have changed something. */
    public static RadosException afterWrites(Throwable failure) {
        return RadosException.of(failure).copy().written(true);
    }
}
