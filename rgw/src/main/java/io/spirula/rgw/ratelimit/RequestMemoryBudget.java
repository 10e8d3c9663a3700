package io.spirula.rgw.ratelimit;

import io.spirula.common.env.Reactor;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Shares the memory for requests in progress between users. A user may hold as much as remains free, so one user gets
 * half, and each of two gets a third. Further requests wait. Reactor only.
 */
public final class RequestMemoryBudget {
    private final Reactor reactor;
    private final long limitBytes;
    private final Set<UserMemoryAccount> waiting = new LinkedHashSet<>();
    private long totalBytes;

    public RequestMemoryBudget(Reactor reactor, long limitBytes) {
        this.reactor = reactor;
        this.limitBytes = limitBytes;
    }

    public UserMemoryAccount newAccount() {
        return new UserMemoryAccount();
    }

    /** Returns the SlowDown error for a request that does not fit into the memory budget. */
    public static S3Exception refusal() {
        return S3Error.SLOW_DOWN.exception("Too many of your requests are in progress.");
    }

    private record Waiter(long bytes, CompletableFuture<RequestMemoryReservation> granted) {}

    /** The memory that one user's requests hold, and that user's requests that wait for memory. */
    public final class UserMemoryAccount {
        private final SequencedMap<Waiter, Reactor.Timer> queue = new LinkedHashMap<>();
        private long usedBytes;

        private UserMemoryAccount() {}

        public boolean fits(long bytes) {
            return usedBytes == 0 ? totalBytes < limitBytes : usedBytes + bytes <= limitBytes - totalBytes;
        }

        /** Takes memory now. Fails with SlowDown if it does not fit. */
        public RequestMemoryReservation take(long bytes) {
            if (!fits(bytes)) {
                throw refusal();
            }
            return new RequestMemoryReservation(this, bytes);
        }

        /** Waits for memory that does not fit now, or fails with SlowDown. The caller bounds the number of waiters. */
        public CompletableFuture<RequestMemoryReservation> await(long bytes, Duration timeout) {
            Waiter waiter = new Waiter(bytes, new CompletableFuture<>());
            waiting.add(this);
            queue.put(waiter, reactor.schedule(timeout, () -> {
                queue.remove(waiter);
                waiter.granted.completeExceptionally(refusal());
                grantAll();
            }));
            return waiter.granted;
        }

        private void grant() {
            while (!queue.isEmpty() && fits(queue.firstEntry().getKey().bytes)) {
                var first = queue.pollFirstEntry();
                first.getValue().cancel();
                RequestMemoryReservation lease = take(first.getKey().bytes);
                reactor.execute(() -> first.getKey().granted.complete(lease));
            }
        }
    }

    private void grantAll() {
        if (!waiting.isEmpty()) {
            waiting.forEach(UserMemoryAccount::grant);
            waiting.removeIf(account -> account.queue.isEmpty());
        }
    }

    /** The memory reserved by one request. */
    public final class RequestMemoryReservation {
        private final UserMemoryAccount account;
        private long bytes;

        private RequestMemoryReservation(UserMemoryAccount account, long bytes) {
            this.account = account;
            resize(bytes);
        }

        /**
         * Reserves additional bytes. Fails with SlowDown if the user has other requests and would far exceed its share.
         */
        public void grow(long more) {
            // Waiting requests fill the account to its limit, so those that run may exceed it a little.
            if (account.usedBytes > bytes && !account.fits(more - limitBytes / 4)) {
                throw refusal();
            }
            resize(bytes + more);
        }

        /**
         * Sets the reserved size without checking the limit, for memory that is already in use. 0 releases the
         * reservation.
         */
        public void resize(long newBytes) {
            long change = newBytes - bytes;
            bytes = newBytes;
            account.usedBytes += change;
            totalBytes += change;
            if (change < 0) {
                grantAll();
            }
        }
    }
}
