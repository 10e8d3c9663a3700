package io.spirula.rgw.ratelimit;

import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.tenant.SharedBudget;
import io.spirula.common.tenant.TenantScheduler;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.rgw.stream.UserThrottle;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs the stages of one user's futures as tasks of the reactor's {@link TenantScheduler}, and limits the user's store
 * calls in flight. A user who is alone is never delayed. The memory for requests bounds the queues. Reactor only.
 */
public final class UserLane implements UserThrottle {
    private static final TenantScheduler.Slices SLICES = new TenantScheduler.Slices(
            Duration.ofMillis(1), TenantScheduler.ENDLESS, Duration.ZERO, Duration.ofSeconds(3));

    /** The burst is large because every user has some long tasks, especially before JIT compilation. */
    private static final TenantScheduler.Prices PRICES =
            new TenantScheduler.Prices(Duration.ofMillis(5), 4, Duration.ofSeconds(6), Duration.ofSeconds(5));

    private static final int IN_FLIGHT_BYTES = 8 << 20;
    private static final int CALL_BYTES = 128 << 10;

    private final String user;
    private final TenantScheduler.Tenant time;
    private final SharedBudget.Account inFlightBytes;
    private final Queue<Runnable> calls = new ArrayDeque<>();

    private UserLane(String user, TenantScheduler scheduler, SharedBudget store) {
        this.user = user;
        time = scheduler.newTenant(user, () -> {});
        inFlightBytes = store.newAccount(user);
    }

    /** Returns a function that creates lanes, by the names of their users, which share one reactor. */
    public static Function<String, UserLane> factory(Reactor reactor, ThrottleLedger ledger) {
        var scheduler = new TenantScheduler(reactor, ledger, SLICES, PRICES, () -> false);
        var store = new SharedBudget("store calls", IN_FLIGHT_BYTES, SharedBudget.Rule.SEPARATE, ledger);
        return user -> new UserLane(user, scheduler, store);
    }

    @Override
    public String user() {
        return user;
    }

    /** Records that this user has sent a request. */
    public void compete() {
        time.compete();
    }

    @Override
    public boolean isContended() {
        return time.isContended();
    }

    /** Starts work in one of this user's time slices, or immediately if there is no contention. */
    public <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> work) {
        if (!isContended()) {
            return FutureFailures.attempt(work);
        }
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        CompletableFuture<T> result = turn.thenCompose(x -> work.get());
        time.submit(() -> turn.complete(true));
        return result;
    }

    /** Returns a future with the same result. Under contention, its dependent stages run in this user's time slices. */
    public <T> CompletableFuture<T> resume(CompletableFuture<T> future) {
        if (!isContended()) {
            return future;
        }
        // A time slice must not begin before the caller has added the dependent stages.
        Executor slice = future.isDone() ? time::defer : time::submit;
        CompletableFuture<T> result = new CompletableFuture<>();
        Futures.whenDone(future, (value, error) -> slice.execute(() -> FutureFailures.settle(result, value, error)));
        return result;
    }

    @Override
    public <T> CompletableFuture<T> call(int bytes, Supplier<CompletableFuture<T>> call) {
        if (!isContended()) {
            return call.get();
        }
        int weight = Math.max(CALL_BYTES, bytes);
        CompletableFuture<Boolean> permit = new CompletableFuture<>();
        if (inFlightBytes.fits(1)) {
            inFlightBytes.add(weight);
            permit.complete(true);
        } else {
            inFlightBytes.record(ThrottleLedger.Effect.QUEUED);
            calls.add(() -> {
                inFlightBytes.add(weight);
                time.defer(() -> permit.complete(true));
            });
        }
        return resume(permit.thenCompose(x -> call.get())).whenComplete((x, error) -> {
            inFlightBytes.add(-weight);
            while (inFlightBytes.fits(1) && !calls.isEmpty()) {
                calls.remove().run();
            }
        });
    }
}
