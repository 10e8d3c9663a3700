package io.spirula.librados;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.op.ObjectOpResult;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.types.Errno;
import io.spirula.librados.objecter.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The future of one object operation, which the application holds and the objecter completes. */
final class OperationFuture<T> extends CompletableFuture<T> implements Operation.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(OperationFuture.class);

    /** Whether the operation is a write or calls an object class. */
    final boolean mayWrite;

    private final Object what;
    private final Function<OsdOpReply, T> read;
    private final RadosClient client;
    private final int cost;
    private final @Nullable Executor callbacks;
    private List<Consumer<OperationListener.Outcome>> observers = List.of();
    private long startNanos;
    private int attempts;
    private int osd = -1;

    /**
     * Creates the future of an operation whose reply {@code read} converts to the result.
     *
     * @param what the description of the call for error messages
     * @param callbacks the executor that completes the future; null for the reactor
     * @param cost the bytes that the operation takes from the client's throttle until it completes
     */
    OperationFuture(
            Object what,
            Function<OsdOpReply, T> read,
            boolean mayWrite,
            RadosClient client,
            int cost,
            @Nullable Executor callbacks) {
        this.what = what;
        this.read = read;
        this.mayWrite = mayWrite;
        this.client = client;
        this.cost = cost;
        this.callbacks = callbacks;
    }

    /** Reports the operation's start to the client's listeners, which then learn of its end, too. */
    void observe(OperationListener.Request request) {
        startNanos = client.reactor.clock().nanoTime();
        observers = new ArrayList<>(client.listeners.size());
        for (OperationListener listener : client.listeners) {
            try {
                observers.add(listener.started(request));
            } catch (RuntimeException e) {
                LOG.warn("a listener has failed at the start of an operation", e);
            }
        }
    }

    @Override
    public void sent(int toOsd) {
        attempts++;
        osd = toOsd;
    }

    @Override
    public void answered(OsdOpReply reply) {
        client.throttle.release(cost);
        if (reply.result() < 0) {
            // An OSD checks caps, the blocklist and space before it looks for an earlier attempt's result.
            fail(RadosException.of(-reply.result(), what.toString()).written(mayWrite && attempts > 1));
            return;
        }
        report(null, reply);
        if (callbacks == null) {
            finish(reply);
        } else {
            RadosClient.on(callbacks, () -> finish(reply));
        }
    }

    private void finish(OsdOpReply reply) {
        try {
            if (!isDone()) { // The buffer of a cancelled read belongs to the application again.
                complete(read.apply(reply));
            }
        } catch (RuntimeException e) {
            completeExceptionally(
                    e instanceof MalformedInput
                            ? RadosException.of(Errno.EIO, what + ": " + e.getMessage(), e)
                                    .written(mayWrite)
                            : RadosException.of(e));
        }
    }

    @Override
    public void failed(int errno, String reason) {
        client.throttle.release(cost);
        fail(RadosException.of(errno, reason).written(mayWrite && attempts > 0));
    }

    /**
     * Fails the future without releasing the client's throttle, as for an operation that the throttle has not admitted.
     */
    void fail(RadosException error) {
        report(error, null);
        RadosClient.on(callbacks, () -> completeExceptionally(error));
    }

    private void report(@Nullable RadosException error, @Nullable OsdOpReply reply) {
        if (observers.isEmpty()) {
            return;
        }
        long receivedBytes = 0;
        if (reply != null) {
            for (ObjectOpResult result : reply.ops()) {
                receivedBytes += result.output().size();
            }
        }
        Duration elapsed = Duration.ofNanos(client.reactor.clock().nanoTime() - startNanos);
        OperationListener.Outcome outcome = new OperationListener.Outcome(error, elapsed, receivedBytes, attempts, osd);
        for (Consumer<OperationListener.Outcome> observer : observers) {
            try {
                observer.accept(outcome);
            } catch (RuntimeException e) {
                LOG.warn("a listener has failed at the end of an operation", e);
            }
        }
    }
}
