package io.spirula.librados;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.types.Errno;
import io.spirula.librados.objecter.Operation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The future of one object operation, which the application holds and the objecter completes. */
final class OperationFuture<T> extends CompletableFuture<T> implements Operation.Listener {
    private final Object what;
    private final Function<OsdOpReply, T> read;
    private final RadosClient client;
    private final int cost;
    private final @Nullable Executor callbacks;

    /**
     * Creates the future of an operation whose reply {@code read} converts to the result.
     *
     * @param what the description of the call for error messages
     * @param callbacks the executor that completes the future; null for the reactor
     * @param cost the bytes that the operation takes from the client's throttle until it completes
     */
    OperationFuture(
            Object what, Function<OsdOpReply, T> read, RadosClient client, int cost, @Nullable Executor callbacks) {
        this.what = what;
        this.read = read;
        this.client = client;
        this.cost = cost;
        this.callbacks = callbacks;
    }

    @Override
    public void answered(OsdOpReply reply) {
        client.throttle.release(cost);
        RadosClient.on(callbacks, () -> finish(reply));
    }

    private void finish(OsdOpReply reply) {
        if (reply.result() < 0) {
            completeExceptionally(new RadosException(-reply.result(), what.toString()));
            return;
        }
        try {
            complete(read.apply(reply));
        } catch (MalformedInput e) {
            completeExceptionally(new RadosException(Errno.EIO, what + ": " + e.getMessage(), e));
        } catch (RadosException e) {
            completeExceptionally(e);
        }
    }

    @Override
    public void failed(int errno, String reason) {
        client.throttle.release(cost);
        refused(new RadosException(errno, reason));
    }

    /**
     * Fails the future without releasing the client's throttle, as for an operation that the throttle has not admitted.
     */
    void refused(RadosException error) {
        RadosClient.on(callbacks, () -> completeExceptionally(error));
    }
}
