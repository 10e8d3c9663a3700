package io.spirula.mgr.client;

import io.spirula.common.config.Config;
import io.spirula.common.env.FutureWaiter;
import io.spirula.common.env.Reactor;
import io.spirula.common.msgr.MessengerFactory;
import io.spirula.common.types.Errno;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/**
 * The threads, random numbers and network of the manager's blocking clients. {@link #execute} starts a job on a thread
 * of its own. A job must block only in this runtime and in the clients that it returns, and must not hold a lock
 * meanwhile, because the simulator runs one thread at a time.
 */
public interface ClientRuntime extends Executor, FutureWaiter {
    /** Returns the runtime with virtual threads and a real network, in which each client has its own reactor. */
    static ClientRuntime real() {
        return new RealClientRuntime();
    }

    /**
     * The reactor of one client, and the factory of its messengers.
     *
     * @param release ends the use of the reactor, after its queued tasks
     */
    record Network(Reactor reactor, MessengerFactory messengers, Runnable release) {}

    /** Returns a generator that all jobs may use. */
    RandomGenerator random();

    /**
     * Connects a librados client. Blocks until it has an OSD map.
     *
     * @throws RadosException if the client cannot connect
     */
    Rados connect(Config config);

    /** Returns the network for a client that does not use librados. The name is that of the reactor's thread. */
    Network network(String name);

    /**
     * Blocks until a request that has its own timeout completes, and returns its result.
     *
     * @throws RadosException if the request fails
     */
    default <T> T await(CompletableFuture<T> request) {
        return await(request, Duration.ofHours(1));
    }

    /**
     * Blocks until a future completes, and returns its result.
     *
     * @throws RadosException if the future fails, or with ETIMEDOUT
     */
    default <T> T await(CompletableFuture<T> future, Duration timeout) {
        try {
            return get(future, timeout);
        } catch (ExecutionException | TimeoutException e) {
            throw RadosException.of(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RadosException.of(Errno.EINTR, "interrupted", e);
        }
    }
}
