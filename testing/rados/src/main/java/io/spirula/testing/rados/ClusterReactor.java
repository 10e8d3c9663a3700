package io.spirula.testing.rados;

import io.spirula.common.admin.http.BlockingReactorCall;
import io.spirula.common.msgr.netty.NettyReactor;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The thread that a cluster's monitors and OSDs share, with methods for other threads to run tasks on it.
 *
 * @param managers the thread of the managers
 */
public record ClusterReactor(NettyReactor reactor, NettyReactor managers) implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    static ClusterReactor start() {
        return new ClusterReactor(NettyReactor.start("spirula-cluster"), NettyReactor.start("spirula-cluster-mgr"));
    }

    /** Runs a task on the cluster's reactor and waits for it. Returns its result, or throws its exception. */
    <T> T call(Supplier<T> task) {
        return await(done -> done.accept(task.get()));
    }

    /** Runs a task without a result, like {@link #call}. */
    public void run(Runnable task) {
        call(() -> {
            task.run();
            return true;
        });
    }

    /**
     * Starts an asynchronous task on the cluster's reactor. Blocks until the task passes a result to its callback, and
     * returns that result.
     */
    public <T> T await(Consumer<Consumer<T>> start) {
        try {
            return BlockingReactorCall.await(reactor, start, TIMEOUT);
        } catch (TimeoutException e) {
            throw new IllegalStateException("timed out waiting for the cluster's reactor", e);
        }
    }

    @Override
    public void close() {
        managers.close();
        reactor.close();
    }
}
