package io.spirula.host.daemon;

import io.spirula.common.env.RetryBackoff;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.mon.store.StoreFailure;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one daemon running, and restarts it after each failure with a growing delay. The daemon's threads are in a
 * thread group with its name, from which the log takes that name.
 */
public final class Supervisor implements RestartableDaemon {
    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
    private static final Duration USUAL_DELAY_MAX = Duration.ofSeconds(30);
    private static final Duration STABLE_RUN = Duration.ofHours(1);

    /** The time in which a failed daemon's threads end and its peers close their links. Both keep it reachable. */
    private static final Duration COLLECTION_DELAY = Duration.ofSeconds(1);

    private final Supplier<HostedDaemon> owners;
    private final HostedDaemon.Main main;
    private final Thread thread;
    private final Semaphore wakes = new Semaphore(0);
    private volatile boolean isStopped;
    private volatile boolean isRestartDue;
    private final AtomicInteger failures = new AtomicInteger();
    private int failuresAfterJoining;
    private boolean mayHaveLeftBuffers;
    private volatile @Nullable HostedDaemon running;
    private volatile @Nullable RuntimeException lastFailure;

    private Supervisor(String name, Supplier<HostedDaemon> owners, HostedDaemon.Main main) {
        this.owners = owners;
        this.main = main;
        thread = Thread.ofPlatform()
                .group(new DaemonThreads(name))
                .name(name)
                .daemon()
                .unstarted(this::run);
    }

    /** Starts a daemon in the background. */
    static Supervisor start(String name, Supplier<HostedDaemon> owners, HostedDaemon.Main main) {
        Supervisor supervisor = new Supervisor(name, owners, main);
        supervisor.thread.start();
        return supervisor;
    }

    /** Returns the name of the daemon to which the calling thread belongs, or else {@code server}. */
    public static String currentDaemon() {
        return Thread.currentThread().getThreadGroup() instanceof DaemonThreads group ? group.getName() : "server";
    }

    private static final class DaemonThreads extends ThreadGroup {
        DaemonThreads(String name) {
            super(name);
        }

        @Override
        public void uncaughtException(Thread ended, Throwable error) {
            LOG.warn("the thread {} has ended", ended.getName(), error);
        }
    }

    private void run() {
        try {
            Duration delay = Duration.ZERO;
            while (pause(delay)) {
                delay = runOnce();
                if (mayHaveLeftBuffers && pause(COLLECTION_DELAY)) {
                    System.gc(); // Returns the pooled buffers of the failed daemon, which the others need.
                    delay = delay.minus(COLLECTION_DELAY);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits unless a restart is due. Returns false if the daemon is to end. */
    private boolean pause(Duration time) throws InterruptedException {
        wakes.drainPermits();
        if (!isStopped && !isRestartDue) {
            var _ = wakes.tryAcquire(time.toSeconds(), TimeUnit.SECONDS);
        }
        return !isStopped;
    }

    /** Returns the delay before the next run. */
    private Duration runOnce() {
        HostedDaemon daemon = owners.get();
        synchronized (this) {
            running = daemon;
            if (isRestartDue) {
                failures.set(0);
                failuresAfterJoining = 0;
                isRestartDue = false;
            }
        }
        long began = System.nanoTime();
        RuntimeException why = isStopped ? null : daemon.run(main);
        running = null;
        mayHaveLeftBuffers = why != null && daemon.hasMessengers();
        if (why == null) {
            return Duration.ZERO;
        }
        lastFailure = why;
        if (System.nanoTime() - began > STABLE_RUN.toNanos()) {
            failures.set(0);
            failuresAfterJoining = 0;
        }
        if (why instanceof StoreFailure.Removed) { // That is a usual step of growth, after which the store is deleted.
            LOG.info("has left the monitors");

            failures.incrementAndGet();
            return USUAL_DELAY_MAX;
        }

        long seconds = doubled(failures.getAndIncrement(), USUAL_DELAY_MAX);
        if (daemon.hasJoined()) { // Only then does a failure disturb the cluster.
            seconds = Math.max(seconds, doubled(failuresAfterJoining++, daemon.longestDelay()));
        }
        LOG.error("stopped: {}{}", why.getMessage(), isStopped ? "" : "; next start in " + seconds + " s");
        return Duration.ofSeconds(seconds);
    }

    private static long doubled(int times, Duration most) {
        return RetryBackoff.doubling(Duration.ofSeconds(1), most).delay(times).toSeconds();
    }

    /** Returns the reactors of the daemon's present run. */
    public List<NettyReactor> reactors() {
        HostedDaemon daemon = running;
        return daemon == null ? List.of() : daemon.reactors();
    }

    /** Returns the number of failures in a row. */
    public int failures() {
        return failures.get();
    }

    public @Nullable RuntimeException lastFailure() {
        return lastFailure;
    }

    /** Returns whether a stop has begun, after which the daemon never starts again. */
    public boolean isStopped() {
        return isStopped;
    }

    /** Returns whether the daemon has failed, and waits for its next start. */
    public boolean isWaiting() {
        return running == null && failures.get() > 0;
    }

    /** Returns whether the daemon's first start has neither succeeded nor failed yet. */
    public boolean isStarting() {
        HostedDaemon daemon = running;
        return failures.get() == 0 && (daemon == null || !daemon.hasStarted());
    }

    @Override
    public String name() {
        return thread.getName();
    }

    @Override
    public String problem() {
        RuntimeException why = lastFailure;
        HostedDaemon daemon = running;
        return daemon != null && daemon.hasStarted()
                ? ""
                : why == null || failures.get() == 0 ? "it is starting" : String.valueOf(why.getMessage());
    }

    @Override
    public synchronized void restart() {
        isRestartDue = true;
        interruptRun();
    }

    @Override
    public boolean isRestarting() {
        return !isStopped && (isRestartDue || isStarting());
    }

    private void interruptRun() {
        wakes.release();
        HostedDaemon run = running;
        if (run != null) {
            run.requestStop();
        }
    }

    /** Stops daemons at the same time. Returns false if one has not ended in time, as on a hanging disk. */
    public static boolean stop(List<Supervisor> daemons, Duration timeout) throws InterruptedException {
        for (Supervisor daemon : daemons) {
            daemon.isStopped = true;
            daemon.interruptRun();
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean haveEnded = true;
        for (Supervisor daemon : daemons) {
            if (!daemon.thread.join(Duration.ofNanos(deadline - System.nanoTime()))) {
                LOG.warn("{} has not stopped within {} s", daemon.thread.getName(), timeout.toSeconds());
                haveEnded = false;
            }
        }
        return haveEnded;
    }
}
