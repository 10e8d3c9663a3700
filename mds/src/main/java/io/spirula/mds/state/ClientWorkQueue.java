package io.spirula.mds.state;

import io.spirula.common.env.Reactor;
import io.spirula.common.tenant.SharedBudget;
import io.spirula.common.tenant.TenantScheduler;
import io.spirula.common.tenant.ThrottleLedger;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of cephx keys through the rank's {@link TenantScheduler}, and sets the prices of their work. While
 * other keys are active or the journal is behind, a key's expensive tasks get an eighth of the time and 8 MB/s of the
 * journal.
 */
public final class ClientWorkQueue {
    /** Even a key that is alone yields, because beacons and the first messages of other keys need the reactor. */
    private static final TenantScheduler.Slices SLICES = new TenantScheduler.Slices(
            Duration.ofNanos(500_000), Duration.ofMillis(100), Duration.ofNanos(50_000), Duration.ofSeconds(2));

    private static final TenantScheduler.Prices PRICES =
            new TenantScheduler.Prices(Duration.ofNanos(250_000), 8, Duration.ofSeconds(1), Duration.ofSeconds(5));
    private static final long FREE_BYTES = 2048;
    private static final long NANOS_PER_BYTE = 125;

    /** The accounts of a cephx key. */
    static final class Share {
        private final TenantScheduler.Tenant time;
        private final SharedBudget.Account queuedBytes;

        /** The bytes of metadata that are charged when the key's running or next task ends. */
        private long owedBytes;

        private Share(TenantScheduler.Tenant time, SharedBudget.Account queuedBytes) {
            this.time = time;
            this.queuedBytes = queuedBytes;
        }

        boolean isIdle() {
            return time.isIdle();
        }
    }

    private final TenantScheduler scheduler;
    private final SharedBudget queues;
    private final ThrottleLedger ledger;
    private @Nullable Share running;

    public ClientWorkQueue(
            Reactor reactor, ThrottleLedger ledger, long queueBytesMax, BooleanSupplier isJournalBehind) {
        this.ledger = ledger;
        scheduler = new TenantScheduler(reactor, ledger, SLICES, PRICES, isJournalBehind);
        queues = new SharedBudget("request memory", queueBytesMax, SharedBudget.Rule.SEPARATE, ledger);
    }

    private Share shareOf(CephxKeyResourceUsage account) {
        if (account.work == null) {
            account.work = new Share(scheduler.newTenant(account.key, () -> {}), queues.newAccount(account.key));
        }
        return account.work;
    }

    /** Tells the operator that another limit of the rank has affected a request of a cephx key. */
    public void record(CephxKeyResourceUsage account, String reason, ThrottleLedger.Effect effect) {
        ledger.record(account.key, reason, effect);
    }

    /** Returns whether a new task of a cephx key would have to wait. */
    public boolean isPaused(CephxKeyResourceUsage account) {
        return shareOf(account).time.isPaused();
    }

    /** Returns whether the queued tasks of a cephx key exceed their memory, so that the caller must refuse another. */
    public boolean isFull(CephxKeyResourceUsage account) {
        return !shareOf(account).queuedBytes.admits(0);
    }

    /**
     * Runs a task for a cephx key now, or queues it if the key pauses. Within another task, it runs as a part of that.
     *
     * @param bytes the memory that the task takes while it is queued
     */
    public void submit(CephxKeyResourceUsage account, long bytes, Runnable work) {
        if (running != null) {
            work.run();
            return;
        }
        Share share = shareOf(account);
        share.queuedBytes.add(bytes);
        share.time.submit(() -> {
            share.queuedBytes.add(-bytes);
            run(share, work);
        });
    }

    private void run(Share share, Runnable work) {
        share.time.compete();
        running = share;
        try {
            work.run();
        } finally {
            running = null;
        }
        share.time.charge(NANOS_PER_BYTE * (share.owedBytes - FREE_BYTES), "metadata I/O");
        share.owedBytes = 0;
    }

    /** Charges the running task's cephx key for bytes written to the metadata pool, or for the equivalent in reads. */
    public void spend(long bytes) {
        owe(running, bytes);
    }

    /** Returns a callback that charges the running task's key like {@link #spend}, but after the task has ended. */
    public LongConsumer debtor() {
        Share share = running;
        return bytes -> owe(share, bytes);
    }

    private static void owe(@Nullable Share share, long bytes) {
        if (share != null) {
            share.owedBytes += bytes;
        }
    }
}
