package io.spirula.common.tenant;

import io.spirula.common.env.Reactor;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/**
 * Shares a limited amount among tenants, usually bytes of memory. A request whose tenant has used up its share waits or
 * is refused. Not thread-safe.
 */
public final class SharedBudget {
    private static final int GUARANTEED_SHARES_MIN = 4;

    /** Decides whether a tenant may take more. */
    @FunctionalInterface
    public interface Rule {
        /** A tenant may hold as much as remains free. So one tenant gets half, and each of two gets a third. */
        Rule PROPORTIONAL = (budget, used, more) -> used == 0 ? budget.free() > 0 : used + more <= budget.free();

        /** The limit applies to each tenant by itself. A tenant's only request may exceed it. */
        Rule SEPARATE = (budget, used, more) -> used == 0 || used + more <= budget.limit;

        /**
         * Returns the rule by which one tenant may take everything, and each of the others still gets its
         * {@linkplain #guaranteedShare guaranteed share}. So the total may reach twice the limit.
         */
        static Rule guaranteed(IntSupplier tenants) {
            return (budget, used, more) ->
                    more <= budget.free() || used + more <= budget.guaranteedShare(tenants.getAsInt());
        }

        boolean admits(SharedBudget budget, long used, long more);
    }

    private record Waiter(long amount, Reactor reactor, CompletableFuture<Optional<Reservation>> granted) {}

    private final String resource;
    private final long limit;
    private final Rule rule;
    private final ThrottleLedger ledger;
    private final Map<String, Account> inUse = new HashMap<>();
    private final Set<Account> waiting = new LinkedHashSet<>();
    private long total;

    /**
     * Creates an unused budget.
     *
     * @param resource the budget's name for the operator
     */
    public SharedBudget(String resource, long limit, Rule rule, ThrottleLedger ledger) {
        this.resource = resource;
        this.limit = limit;
        this.rule = rule;
        this.ledger = ledger;
    }

    /** Creates an account that the caller keeps for as long as it knows the tenant. */
    public Account newAccount(String tenant) {
        return new Account(tenant, false);
    }

    /** Returns a tenant's account for immediate use. The budget keeps it only while it holds something. */
    public Account accountOf(String tenant) {
        Account known = inUse.get(tenant);
        return known == null ? new Account(tenant, true) : known;
    }

    public long limit() {
        return limit;
    }

    /** Returns the amount that all tenants hold. */
    public long used() {
        return total;
    }

    /** Returns the rest of the limit, which is negative if the limit is exceeded. */
    public long free() {
        return limit - total;
    }

    /** Returns an equal part of the limit for each of that many tenants, but at most a quarter. */
    public long guaranteedShare(int tenants) {
        return Math.max(1, limit / Math.max(GUARANTEED_SHARES_MIN, tenants));
    }

    private void grantAll() {
        if (!waiting.isEmpty()) {
            waiting.forEach(Account::grant);
            waiting.removeIf(account -> account.queue.isEmpty());
        }
    }

    /** The amount that one tenant holds, and its requests that wait for more. */
    public final class Account {
        private final String tenant;
        private final boolean isKeptByBudget;
        private final SequencedMap<Waiter, Reactor.Timer> queue = new LinkedHashMap<>();
        private long used;

        private Account(String tenant, boolean isKeptByBudget) {
            this.tenant = tenant;
            this.isKeptByBudget = isKeptByBudget;
        }

        public SharedBudget budget() {
            return SharedBudget.this;
        }

        public long used() {
            return used;
        }

        /** Returns whether the budget's rule lets this tenant take that much more. */
        public boolean fits(long amount) {
            return rule.admits(SharedBudget.this, used, amount);
        }

        /** Returns whether an amount {@link #fits}. If not, records that the caller refuses a request. */
        public boolean admits(long amount) {
            boolean fits = fits(amount);
            if (!fits) {
                record(ThrottleLedger.Effect.REFUSED);
            }
            return fits;
        }

        /** Tells the operator that this budget has affected the tenant. */
        public void record(ThrottleLedger.Effect effect) {
            ledger.record(tenant, resource, effect);
        }

        /** Takes an amount without a check, or returns it if it is negative. */
        public void add(long amount) {
            used += amount;
            total += amount;
            if (isKeptByBudget && used == 0) {
                inUse.remove(tenant, this);
            } else if (isKeptByBudget) {
                inUse.putIfAbsent(tenant, this);
            }
            if (amount < 0) {
                grantAll();
            }
        }

        /** Takes an amount without a check. */
        public Reservation reserve(long amount) {
            Reservation reservation = new Reservation(this);
            reservation.resize(amount);
            return reservation;
        }

        /**
         * Waits for an amount that does not fit now, behind the tenant's earlier requests. The result is empty after
         * the timeout. The caller bounds the number of waiters.
         */
        public CompletableFuture<Optional<Reservation>> await(long amount, Reactor reactor, Duration timeout) {
            Waiter waiter = new Waiter(amount, reactor, new CompletableFuture<>());
            record(ThrottleLedger.Effect.QUEUED);
            waiting.add(this);
            queue.put(waiter, reactor.schedule(timeout, () -> {
                queue.remove(waiter);
                record(ThrottleLedger.Effect.REFUSED);
                waiter.granted.complete(Optional.empty());
                grantAll();
            }));
            return waiter.granted;
        }

        private void grant() {
            while (!queue.isEmpty() && fits(queue.firstEntry().getKey().amount)) {
                var first = queue.pollFirstEntry();
                first.getValue().cancel();
                Waiter waiter = first.getKey();
                Reservation reservation = reserve(waiter.amount);
                waiter.reactor.execute(() -> waiter.granted.complete(Optional.of(reservation)));
            }
        }
    }

    /** The amount that one request holds. */
    public static final class Reservation {
        private final Account account;
        private long amount;

        private Reservation(Account account) {
            this.account = account;
        }

        public Account account() {
            return account;
        }

        public long amount() {
            return amount;
        }

        /** Sets the amount without a check. */
        public void resize(long newAmount) {
            long change = newAmount - amount;
            amount = newAmount;
            account.add(change);
        }

        /** Returns everything to the budget. May be called more than once. */
        public void release() {
            resize(0);
        }
    }
}
