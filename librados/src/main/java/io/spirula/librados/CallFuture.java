package io.spirula.librados;

import io.spirula.common.env.Futures;
import io.spirula.common.types.Errno;
import io.spirula.librados.call.ClientFuture;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The future of one call. The client ends it with {@link #succeed} or {@link #fail}. Whoever completes it in another
 * way, as {@code cancel} and {@code orTimeout} do, gives the call up: nothing more is sent for it, and a late result is
 * released.
 */
class CallFuture<T> extends ClientFuture<T> {
    final RadosClient client;
    private final @Nullable Executor callbacks;
    private @Nullable Set<Runnable> withdrawals;
    private Consumer<T> release = result -> {};
    private boolean isGivenUp;
    private boolean hasResult;
    private boolean hasSentChange;

    /** @param callbacks the executor that completes the future; null for the reactor */
    CallFuture(RadosClient client, @Nullable Executor callbacks) {
        super(client);
        this.client = client;
        this.callbacks = callbacks;
    }

    /** Sets the action for a result that comes too late, such as a lock. Must precede the start of the call. */
    CallFuture<T> releasing(Consumer<T> action) {
        release = action;
        return this;
    }

    /**
     * Must be asked right before each message of the call. Returns false if the call has been given up.
     *
     * @param changes whether the message may change something
     */
    synchronized boolean maySend(boolean changes) {
        hasSentChange |= changes && !isGivenUp;
        return !isGivenUp;
    }

    /** Works like {@link #maySend} for a message that may change something. */
    boolean mayChange() {
        return maySend(true);
    }

    synchronized boolean isGivenUp() {
        return isGivenUp;
    }

    synchronized boolean hasSentChange() {
        return hasSentChange;
    }

    /** Adds an action that runs on the reactor when the call is given up, or soon if that has happened. */
    synchronized void onGivingUp(Runnable withdrawal) {
        if (isGivenUp) {
            client.run(withdrawal);
            return;
        }
        if (withdrawals == null) {
            withdrawals = new LinkedHashSet<>(2);
        }
        withdrawals.add(withdrawal);
    }

    synchronized void forget(Runnable withdrawal) {
        if (withdrawals != null) {
            withdrawals.remove(withdrawal);
        }
    }

    /** Starts the work of the call, and ends the call with its outcome, also if {@code start} throws. */
    void follow(Supplier<CompletableFuture<T>> start) {
        try {
            Futures.whenDone(start.get(), (value, error) -> {
                if (error == null) {
                    deliver(() -> succeed(value));
                } else {
                    fail(RadosException.of(error));
                }
            });
        } catch (RuntimeException | Error e) {
            fail(RadosException.of(e));
        }
    }

    /** Runs a task where this future completes. */
    void deliver(Runnable completion) {
        if (callbacks == null) {
            completion.run();
        } else {
            callbacks.execute(completion);
        }
    }

    /** Completes the future on the calling thread. */
    void succeed(T value) {
        if (!endWithdrawals() || !super.complete(value)) {
            release.accept(value);
        }
    }

    /** Returns false if they have run. Otherwise none will, so they cannot end a watch that the caller has got. */
    private synchronized boolean endWithdrawals() {
        withdrawals = null;
        hasResult = !isGivenUp;
        return hasResult;
    }

    void fail(RadosException error) {
        if (!isGivenUp()) {
            RadosException exact = ofWholeCall(error);
            deliver(() -> failHere(exact));
        }
    }

    /** Returns the error of one step with the answer to whether any step may have changed something. */
    RadosException ofWholeCall(RadosException error) {
        boolean written = hasSentChange() && (error.mayHaveWritten() || isCutShort(error));
        return written == error.mayHaveWritten() ? error : error.copy().written(written);
    }

    static boolean isCutShort(RadosException error) {
        return error.is(Errno.EINTR) || error.is(Errno.ETIMEDOUT) || error.is(Errno.ESHUTDOWN);
    }

    void failHere(Throwable error) {
        super.completeExceptionally(error);
    }

    /** Stops the call, and returns the error that tells whether it may have changed something. */
    synchronized RadosException giveUp(int errno) {
        isGivenUp = !hasResult;
        if (isGivenUp && withdrawals != null) {
            withdrawals.forEach(client::run);
            withdrawals = null;
        }
        return RadosException.of(errno, "the caller has given up").written(hasSentChange);
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return super.completeExceptionally(new CancellationException().initCause(giveUp(Errno.ECANCELED)))
                || isCancelled();
    }

    @Override
    public boolean completeExceptionally(Throwable error) {
        boolean isTimeout = error.getClass() == TimeoutException.class && error.getCause() == null;
        RadosException outcome = giveUp(Errno.ETIMEDOUT);
        return super.completeExceptionally(
                isTimeout ? new TimeoutException(error.getMessage()).initCause(outcome) : error);
    }

    @Override
    public boolean complete(T value) {
        giveUp(Errno.ECANCELED);
        return super.complete(value);
    }
}
