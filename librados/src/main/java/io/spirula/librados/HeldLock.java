package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.pg.LockType;
import io.spirula.common.types.Errno;
import io.spirula.librados.call.ClientFuture;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An advisory lock that the client renews until it is closed. The cluster releases the lock after its duration if the
 * client dies or cannot reach the cluster. {@link #lost} tells the owner when the lock has been lost.
 *
 * @see IoCtx#holdExclusive
 */
public final class HeldLock implements AutoCloseable {
    private static final Duration DEFAULT_DURATION = Duration.ofSeconds(30);
    /** The number of renewals that are due within the lock's duration. */
    private static final int RENEWALS = 3;

    /**
     * The I/O context for lock requests. Its futures complete on the reactor, and its timeout is at most the lock's
     * duration.
     */
    private final AsyncIoCtx io;

    private final Reactor reactor;
    private final Bytes object;
    private final LockType type;
    private final LockRequest request;
    private final CompletableFuture<RadosException> lost;
    private Reactor.Timer renewal = () -> {};
    private Reactor.Timer expiry = () -> {};
    private volatile long expiresNanos;
    private volatile @Nullable RadosException ended;

    private HeldLock(AsyncIoCtx io, Bytes object, LockType type, LockRequest request) {
        lost = new ClientFuture<>(io.client);
        this.io = io.forStepsOf(null)
                .with(io.settings.withTimeout(Collections.min(List.of(io.timeout(), request.duration()))));
        this.object = object;
        this.type = type;
        this.request = request;
        reactor = io.client.reactor;
    }

    /** Takes the lock. Called on the reactor. */
    static CompletableFuture<HeldLock> take(AsyncIoCtx io, Bytes object, LockType type, LockRequest request) {
        LockRequest complete = request;
        if (request.duration().isZero()) {
            complete = complete.withDuration(DEFAULT_DURATION);
        }
        if (request.cookie().isEmpty()) {
            complete = complete.withCookie("held-" + io.client.nextLock());
        }
        HeldLock lock = new HeldLock(io, object, type, complete);
        return lock.send(lock.io.forStepsOf(io.series), complete).thenApply(v -> {
            io.client.heldLocks.add(lock);
            return lock;
        });
    }

    private CompletableFuture<Void> send(AsyncIoCtx through, LockRequest message) {
        long sent = reactor.clock().nanoTime();
        return through.lock(object, type, message).thenAccept(v -> extend(sent));
    }

    /**
     * Restarts the lock's renewal and expiry timers, counting from {@code sent}, the time at which the lock request was
     * sent. The OSD counts from the request's arrival, so the lock always expires at this client before it expires at
     * the OSD.
     */
    private void extend(long sent) {
        if (ended != null) {
            return;
        }
        cancelTimers();
        expiresNanos = sent + request.duration().toNanos();
        Duration elapsed = Duration.ofNanos(reactor.clock().nanoTime() - sent);
        expiry = schedule(request.duration().minus(elapsed), () -> lose(expired()));
        renewal = schedule(request.duration().dividedBy(RENEWALS).minus(elapsed), this::renew);
    }

    private Reactor.Timer schedule(Duration delay, Runnable task) {
        return reactor.schedule(delay.isNegative() ? Duration.ZERO : delay, task);
    }

    private void renew() {
        AsyncIoCtx patient = io.with(io.settings.withTimeout(request.duration()));
        Futures.whenDone(send(patient, request.withRenewal(LockRequest.Renewal.REQUIRED)), (v, error) -> {
            // Without an answer, the lock is held until it expires.
            if (error != null && !RadosException.of(error).is(Errno.ETIMEDOUT)) {
                lose(RadosException.of(error));
            }
        });
    }

    void lose(RadosException why) {
        if (ended == null) {
            end(why);
            io.client.reportLoss(lost, why);
        }
    }

    private void end(RadosException why) {
        ended = why;
        io.client.heldLocks.remove(this);
        cancelTimers();
    }

    private void cancelTimers() {
        renewal.cancel();
        expiry.cancel();
    }

    private RadosException expired() {
        return RadosException.of(Errno.ETIMEDOUT, this + " expired before it was renewed");
    }

    /**
     * {@return the cookie that identifies this locker among those of this client, in {@link IoCtx#lockInfo} for
     * example}
     */
    public String cookie() {
        return request.cookie();
    }

    /**
     * Returns a future that completes with the reason when the lock has been lost: ENOENT if another client broke the
     * lock or removed the object, ETIMEDOUT if the lock expired before it could be renewed, ESHUTDOWN if the client has
     * been closed or blocklisted. The future does not complete if the lock is closed before.
     *
     * @return a future of the reason
     */
    public CompletableFuture<RadosException> lost() {
        return lost.copy();
    }

    /**
     * {@return the time for which the lock remains valid without another renewal, unless another client breaks it}
     *
     * @throws RadosException if the lock has been lost or closed
     */
    public Duration check() {
        RadosException why = ended;
        if (why != null) {
            throw why.copy();
        }
        Duration left = Duration.ofNanos(expiresNanos - reactor.clock().nanoTime());
        if (left.isNegative()) {
            throw expired(); // the reactor has not run the timer yet
        }
        return left;
    }

    /**
     * Returns a write for the lock's object that the OSD executes only while this client holds the lock. Otherwise the
     * write fails with EBUSY. Ceph: rados::cls::lock::assert_locked.
     *
     * @return an operation with this condition, to which the caller adds its steps
     */
    public WriteOperation guardedWrite() {
        WriteOperation operation = new WriteOperation();
        operation.exec(
                "lock",
                "assert_locked",
                AsyncIoCtx.lockInput(out -> out.string(request.name())
                        .u8(type.code())
                        .string(request.cookie())
                        .string(request.tag())));
        return operation;
    }

    /**
     * Releases the lock. Fails with ENOENT if the lock was lost and the client did not know it yet.
     *
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> closeAsync() {
        return io.client.release(() -> {
            if (ended != null) {
                return CompletableFuture.completedFuture(null);
            }
            end(RadosException.of(Errno.ENOENT, this + " is closed"));
            return io.unlock(object, request.name(), request.cookie());
        });
    }

    /**
     * Releases the lock. Does nothing if {@link #lost} has completed.
     *
     * @throws RadosException with ENOENT if the lock was lost and the client did not know it yet
     */
    @Override
    public void close() {
        io.client.awaitRelease(this::closeAsync, io.timeout());
    }

    @Override
    public String toString() {
        return "lock '" + request.name() + "' on object '" + object + "'";
    }
}
