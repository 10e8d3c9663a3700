package io.spirula.librados;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.op.ObjectOpResult;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.types.Errno;
import io.spirula.librados.call.InFlightOpThrottle;
import io.spirula.librados.objecter.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The future of one object operation, which the application holds and the objecter completes. */
final class OperationFuture<T> extends ThrottledCall<T> implements Operation.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(OperationFuture.class);

    /** Whether the operation is a write or calls an object class. */
    private final boolean mayWrite;

    private final Function<OsdOpReply, T> read;
    private final @Nullable CallFuture<?> series;
    private final Runnable withdrawalOfSeries = this::withdrawIfUnsent;
    private @Nullable Operation inFlight;
    private List<Consumer<OperationListener.Outcome>> observers = List.of();
    private long startNanos;
    private int attempts;
    private int osd = -1;

    /** Creates the future of an operation whose reply {@code read} converts to the result. */
    OperationFuture(
            AsyncIoCtx io,
            Object what,
            InFlightOpThrottle.Permit permit,
            boolean mayWrite,
            Function<OsdOpReply, T> read) {
        super(io.client, io.callbacks, what, permit);
        this.read = read;
        this.mayWrite = mayWrite;
        series = io.series;
    }

    /** Passes the operation to the objecter, once the throttle admits it. */
    void submit(Operation operation, Duration timeout) {
        long begunNanos = client.reactor.clock().nanoTime();
        if (series != null) {
            series.onGivingUp(withdrawalOfSeries);
        }
        admit(timeout, () -> {
            inFlight = operation;
            client.objecter.submit(operation, begunNanos);
        });
    }

    /** Reports the operation's start to the client's listeners, which then learn of its end, too. */
    void observe(OperationListener.Request request) {
        startNanos = client.reactor.clock().nanoTime();
        observers = new ArrayList<>(client.listeners.size());
        for (OperationListener listener : client.listeners) {
            try {
                observers.add(listener.started(request));
            } catch (RuntimeException | Error e) {
                LOG.warn("a listener has failed at the start of an operation", e);
            }
        }
    }

    @Override
    public boolean maySendTo(int toOsd) {
        if (series != null && attempts == 0 && !series.maySend(mayWrite) || !maySend(mayWrite)) {
            return false;
        }
        attempts++;
        osd = toOsd;
        return true;
    }

    /** A series waits for the operations that it has sent, because its clean-up must follow them. */
    private void withdrawIfUnsent() {
        if (attempts == 0) {
            withdraw();
        }
    }

    @Override
    void withdraw() {
        if (inFlight != null) {
            client.objecter.cancel(inFlight);
            fail(withdrawn());
        }
        super.withdraw();
    }

    @Override
    public void answered(OsdOpReply reply) {
        if (reply.result() < 0) {
            // An OSD checks caps, the blocklist and space before it looks for an earlier attempt's result.
            fail(RadosException.ofOsd(-reply.result(), what.toString()).written(mayWrite && attempts > 1));
            return;
        }
        long receivedBytes = 0;
        for (ObjectOpResult result : reply.ops()) {
            receivedBytes += result.output().size();
        }
        permit.answered(receivedBytes);
        ended(null, receivedBytes);
        deliver(() -> finish(reply));
    }

    private void finish(OsdOpReply reply) {
        permit.release();
        try {
            T result;
            synchronized (this) { // The buffer of a cancelled read belongs to the application again.
                if (isGivenUp()) {
                    return;
                }
                result = read.apply(reply);
            }
            succeed(result);
        } catch (MalformedInput e) {
            super.fail(RadosException.of(Errno.EIO, what + ": " + e.getMessage(), e)
                    .written(mayWrite));
        } catch (RuntimeException | Error e) {
            super.fail(RadosException.of(e));
        }
    }

    @Override
    public void failed(int errno, String reason) {
        fail(RadosException.of(errno, reason).written(hasSentChange()));
    }

    @Override
    void fail(RadosException error) {
        ended(error, 0);
        super.fail(error);
    }

    private void ended(@Nullable RadosException error, long receivedBytes) {
        inFlight = null;
        if (series != null) {
            series.forget(withdrawalOfSeries);
        }
        if (observers.isEmpty()) {
            return;
        }
        Duration elapsed = Duration.ofNanos(client.reactor.clock().nanoTime() - startNanos);
        OperationListener.Outcome outcome = new OperationListener.Outcome(error, elapsed, receivedBytes, attempts, osd);
        for (Consumer<OperationListener.Outcome> observer : observers) {
            try {
                observer.accept(outcome);
            } catch (RuntimeException | Error e) {
                LOG.warn("a listener has failed at the end of an operation", e);
            }
        }
    }
}
