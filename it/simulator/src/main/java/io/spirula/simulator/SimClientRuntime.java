package io.spirula.simulator;

import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.mgr.client.ClientRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the blocking clients of one manager's process. Each job has a thread, but runs only within an event of the host,
 * while the simulation's thread waits for it to block or to end. So the seed still determines the order of all steps.
 * The threads end when the host crashes, which a run with such jobs must cause at its end.
 */
final class SimClientRuntime implements ClientRuntime {
    /** Unwinds the thread of a job whose host has crashed. */
    private static final class HostCrashed extends Error {}

    private final class Job {
        private final Semaphore resumed = new Semaphore(0);
        private @Nullable Throwable failure;

        /** Runs the job until it blocks or ends. Called by the simulation's thread. */
        void resume() {
            running = this;
            resumed.release();
            paused.acquireUninterruptibly();
            running = null;
            if (failure != null) {
                throw new IllegalStateException("a job of the manager has failed", failure);
            }
        }

        void run(Runnable work) {
            resumed.acquireUninterruptibly();
            try {
                work.run();
            } catch (RuntimeException | Error e) {
                failure = hasCrashed ? null : e;
            } finally {
                jobs.remove(this);
                paused.release();
            }
        }
    }

    /** The host as the jobs see it: unlike its events, they may block. */
    private final class JobReactor implements Reactor {
        @Override
        public void execute(Runnable task) {
            host.execute(task);
        }

        @Override
        public Timer schedule(Duration delay, Runnable task) {
            return host.schedule(delay, task);
        }

        @Override
        public Clock clock() {
            return host;
        }

        @Override
        public boolean isCurrent() {
            return running == null;
        }
    }

    private final SimHost host;
    private final SimNetwork network;
    private final RandomGenerator random;
    private final Reactor reactor = new JobReactor();
    private final Semaphore paused = new Semaphore(0);
    private final List<Job> jobs = new ArrayList<>();
    private @Nullable Job running;
    private boolean hasCrashed;

    SimClientRuntime(SimHost host, SimNetwork network, RandomGenerator random) {
        this.host = host;
        this.network = network;
        this.random = random;
        host.onCrash(() -> {
            hasCrashed = true;
            List.copyOf(jobs).forEach(Job::resume);
        });
    }

    @Override
    public void execute(Runnable work) {
        host.execute(() -> {
            Job job = new Job();
            jobs.add(job);
            Thread.startVirtualThread(() -> job.run(work));
            job.resume();
        });
    }

    @Override
    public <T> T get(CompletableFuture<T> future, Duration timeout)
            throws ExecutionException, InterruptedException, TimeoutException {
        Job job = Objects.requireNonNull(running, "only a job may block");
        if (!future.isDone() && !hasCrashed) {
            CompletableFuture<Boolean> woken = new CompletableFuture<>();
            Reactor.Timer deadline = host.schedule(timeout, () -> woken.complete(false));
            Futures.whenDone(future, (value, error) -> woken.complete(true));
            Futures.whenDone(woken, (isDone, error) -> host.execute(job::resume));
            paused.release();
            job.resumed.acquireUninterruptibly();
            deadline.cancel();
        }
        if (hasCrashed) {
            throw new HostCrashed();
        }
        if (!future.isDone()) {
            throw new TimeoutException();
        }
        return future.get();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public Rados connect(Config config) {
        return ClientBootstrap.connect(config, environment());
    }

    /** Returns the environment of a client whose blocking calls work in this runtime's jobs. */
    RadosEnvironment environment() {
        return ClientBootstrap.environment(reactor, random, network.messengers(host), this);
    }

    @Override
    public Network network(String name) {
        return new Network(reactor, network.messengers(host), () -> {});
    }
}
