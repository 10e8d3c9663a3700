package io.spirula.librados.call;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A future that refuses to be awaited on a thread that has to complete it. Its dependent futures do the same. */
public class ClientFuture<T> extends CompletableFuture<T> {
    /** The client's knowledge of its own threads. */
    public interface BlockingCheck {
        /** Throws an exception if the calling thread must not block. */
        void checkMayBlock();
    }

    private final BlockingCheck client;

    public ClientFuture(BlockingCheck client) {
        this.client = client;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new ClientFuture<>(client);
    }

    @Override
    public T join() {
        checkMayWait();
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        checkMayWait();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        checkMayWait();
        return super.get(timeout, unit);
    }

    private void checkMayWait() {
        if (!isDone()) {
            client.checkMayBlock();
        }
    }
}
