package io.spirula.common.tenant;

import io.spirula.common.env.Reactor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares the time of one reactor among tenants, in two ways.
 *
 * <ul>
 *   <li>A tenant that has used up its time slice yields, so that the reactor reads the sockets of the others.
 *   <li>A task cannot be preempted, so expensive work has a price, which is added to the tenant's debt. The debt
 *       decreases in real time, as in a leaky bucket, and the tenant pauses while it exceeds a burst.
 * </ul>
 *
 * <p>A task costs the time for which it holds up the others, but at most four times its CPU time. So a cheap task does
 * not pay for a garbage collection that interrupts it. Callers bound the number of queued tasks. All methods must be
 * called on the reactor.
 */
public final class TenantScheduler {
    /** The reason of the pauses after long tasks. */
    public static final String CPU_TIME = "CPU time";

    /** The length of a time slice that never ends. */
    public static final Duration ENDLESS = Duration.ofNanos(Long.MAX_VALUE);

    /** The most that a task can cost, as a multiple of its CPU time. */
    private static final int STRETCH_MAX = 4;

    private static final long UNMEASURED = Long.MIN_VALUE;

    /** The period in which a paused tenant looks for a change of the settings. */
    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The lengths of time slices.
     *
     * @param contended the slice while time is scarce
     * @param alone the slice at other times, and of exempt tenants
     * @param gap the least time between two slices of a tenant
     * @param presence the time for which a tenant competes after its last request
     */
    public record Slices(Duration contended, Duration alone, Duration gap, Duration presence) {
        public static final Slices NONE = new Slices(ENDLESS, ENDLESS, Duration.ZERO, Duration.ZERO);
    }

    /**
     * The price of CPU time, and the limits of a tenant's debt.
     *
     * @param free the CPU time of each task that costs nothing
     * @param factor the debt for each further unit of CPU time
     * @param burst the debt up to which a tenant does not pause
     * @param longestPause the most debt beyond the burst
     */
    public record Prices(Duration free, double factor, Duration burst, Duration longestPause) {}

    private final Reactor reactor;
    private final ThrottleLedger ledger;
    private final Slices slices;
    private final Prices prices;
    private final BooleanSupplier isOverloaded;

    private @Nullable Tenant latest;
    private long latestAtNanos;

    /** True if another tenant was still present at the latest request. */
    private boolean hasRival;

    private long rivalAtNanos;

    /** The total of all measurements. It is subtracted from the clock, so that nested work counts only once. */
    private long measuredNanos;

    private @Nullable Tenant running;

    /**
     * Creates a scheduler without tenants.
     *
     * @param isOverloaded tells whether time is scarce even for a tenant that is alone
     */
    public TenantScheduler(
            Reactor reactor, ThrottleLedger ledger, Slices slices, Prices prices, BooleanSupplier isOverloaded) {
        this.reactor = reactor;
        this.ledger = ledger;
        this.slices = slices;
        this.prices = prices;
        this.isOverloaded = isOverloaded;
    }

    /**
     * Creates a tenant. The caller may forget it once it {@linkplain Tenant#isIdle is idle}.
     *
     * @param onResume runs after each pause, for work that waits elsewhere than in the tenant's queue
     */
    public Tenant newTenant(String name, Runnable onResume) {
        return new Tenant(name, onResume);
    }

    private long now() {
        return reactor.clock().nanoTime();
    }

    /** One tenant's debt, time slice and queue of tasks. */
    public final class Tenant {
        private final String name;
        private final Runnable onResume;
        private final Queue<Runnable> tasks = new ArrayDeque<>(1);
        private long paidAtNanos = now();
        private long ranUntilNanos = paidAtNanos;
        private long beganAtNanos;
        private long sliceUsedNanos;
        private boolean isPaused;

        private Tenant(String name, Runnable onResume) {
            this.name = name;
            this.onResume = onResume;
        }

        /** Records that a request of this tenant has arrived, which makes time scarce for the others. */
        public void compete() {
            if (latest != null && !equals(latest)) {
                hasRival = true;
                rivalAtNanos = latestAtNanos;
            }
            latest = this;
            latestAtNanos = now();
            hasRival = hasRival && isPresent(rivalAtNanos);
        }

        private boolean isPresent(long seenAtNanos) {
            return now() - seenAtNanos < slices.presence.toNanos();
        }

        /** Returns whether time is scarce, and the operator has not exempted this tenant. */
        public boolean isContended() {
            boolean hasCompetitor =
                    equals(latest) ? hasRival && isPresent(rivalAtNanos) : latest != null && isPresent(latestAtNanos);
            return (hasCompetitor || isOverloaded.getAsBoolean())
                    && ledger.settings().appliesTo(name);
        }

        /** Returns whether new work of this tenant has to wait. */
        public boolean isPaused() {
            return isPaused || !tasks.isEmpty();
        }

        /** Returns whether this tenant has neither tasks nor debt. */
        public boolean isIdle() {
            return !isPaused() && debtNanos() == 0;
        }

        /** Runs and measures a task after the tenant's earlier ones: at once, unless it pauses or another task runs. */
        public void submit(Runnable task) {
            if (running != null || isPaused()) {
                defer(task);
            } else {
                tasks.add(task);
                runSlice();
            }
        }

        /** Queues a task like {@link #submit}, but never runs it before this method has returned. */
        public void defer(Runnable task) {
            tasks.add(task);
            if (!equals(running)) {
                pause();
            }
        }

        private void runSlice() {
            running = this;
            try {
                while (!isPaused && !tasks.isEmpty()) {
                    measure(tasks.remove());
                }
            } finally {
                running = null;
                if (!tasks.isEmpty()) { // A task that throws must not strand the others.
                    pause();
                }
            }
        }

        /** Runs work at once, even during a pause, and charges its CPU time except for that of nested measurements. */
        public void measure(Runnable work) {
            long start = beginWork();
            try {
                work.run();
            } finally {
                endWork(start);
            }
        }

        /** Begins a measurement like that of {@link #measure}. Returns the argument for {@link #endWork}. */
        public long beginWork() {
            if (slices.alone.equals(ENDLESS) && !isContended()) {
                return UNMEASURED;
            }
            beganAtNanos = now();
            if (beganAtNanos - ranUntilNanos > slices.contended.toNanos()) {
                sliceUsedNanos = 0;
            }
            return reactor.clock().cpuNanos() - measuredNanos;
        }

        /** Ends the latest measurement, which {@link #beginWork} has begun in the same task of the reactor. */
        public void endWork(long start) {
            if (start == UNMEASURED) {
                return;
            }
            long cpuNanos = Math.max(0, reactor.clock().cpuNanos() - measuredNanos - start);
            measuredNanos += cpuNanos;
            ranUntilNanos = now();
            long nanos = Math.clamp(ranUntilNanos - beganAtNanos, cpuNanos, STRETCH_MAX * cpuNanos);
            sliceUsedNanos += nanos;
            charge((long) (prices.factor * (nanos - prices.free.toNanos())), CPU_TIME);
            if (sliceUsedNanos > (isContended() ? slices.contended : slices.alone).toNanos()) {
                pause();
            }
        }

        /**
         * Adds to this tenant's debt if time is scarce.
         *
         * @param nanos the price; nothing happens unless it is positive
         * @param reason the kind of work, for the operator
         */
        public void charge(long nanos, String reason) {
            if (nanos <= 0 || !isContended()) {
                return;
            }
            long burst = prices.burst.toNanos();
            long before = debtNanos();
            double most = (double) (burst + prices.longestPause.toNanos());
            long after =
                    (long) Math.min(most, before + nanos * ledger.settings().factor());
            paidAtNanos = now() + after;
            if (after > burst) {
                ledger.recordPause(name, reason, after - Math.max(before, burst));
                pause();
            }
        }

        private long debtNanos() {
            return Math.max(0, paidAtNanos - now());
        }

        private long pauseLeftNanos() {
            return ledger.settings().appliesTo(name) ? debtNanos() - prices.burst.toNanos() : 0;
        }

        private void pause() {
            if (!isPaused) {
                isPaused = true;
                long nanos = Math.clamp(pauseLeftNanos(), slices.gap.toNanos(), RECHECK_NANOS);
                reactor.schedule(Duration.ofNanos(nanos), this::resume);
            }
        }

        private void resume() {
            isPaused = false;
            if (pauseLeftNanos() > 0) {
                pause();
                return;
            }
            sliceUsedNanos = 0;
            runSlice();
            onResume.run();
        }
    }
}
