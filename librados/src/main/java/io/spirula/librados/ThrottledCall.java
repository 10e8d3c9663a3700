package io.spirula.librados;

import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.types.Errno;
import io.spirula.librados.call.InFlightOpThrottle;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A call that starts on the reactor once it has a permit of the client's throttle. */
class ThrottledCall<T> extends CallFuture<T> {
    /** Describes the call in errors. */
    final Object what;

    final InFlightOpThrottle.Permit permit;

    /** Completes when the call starts, or ends without having started. */
    private final CompletableFuture<Boolean> leftQueue = new CompletableFuture<>();

    ThrottledCall(RadosClient client, @Nullable Executor callbacks, Object what, InFlightOpThrottle.Permit permit) {
        super(client, callbacks);
        this.what = what;
        this.permit = permit;
    }

    /**
     * Runs {@code start} on the reactor as soon as the throttle admits the call, or fails the call at its timeout.
     * Blocks until then, unless the caller is a thread of the client. An interrupt gives the call up.
     */
    void admit(Duration timeout, Runnable start) {
        onGivingUp(this::withdraw);
        Runnable admitted = () -> {
            if (!client.isClosed() && !isGivenUp() && leftQueue.complete(true)) {
                start.run();
            } else {
                refuse(client.isClosed() ? RadosClient.closedException() : withdrawn());
                permit.release();
            }
        };
        InFlightOpThrottle.Admission admission = permit.request(() -> client.runOrReject(admitted));
        if (admission == InFlightOpThrottle.Admission.REFUSED) {
            refuse(RadosException.of(
                    Errno.EAGAIN,
                    InFlightOpThrottle.MAX_WAITING + " operations already wait for the throttle: " + what));
        } else if (admission != InFlightOpThrottle.Admission.GRANTED) {
            client.runOrReject(() -> limitWait(timeout));
        }
        if (admission == InFlightOpThrottle.Admission.CALLER_WAITS
                && client.mayBlock()
                && !client.waitFor(leftQueue, timeout)) {
            refuse(RadosException.of(Errno.EINTR, "interrupted"));
        }
    }

    private void limitWait(Duration timeout) {
        if (client.isClosed()) {
            refuse(RadosClient.closedException());
        } else if (!leftQueue.getNow(true)) {
            permit.release(); // The withdrawal of its series has come before the request.
        } else if (!leftQueue.isDone()) {
            Reactor.Timer deadline = client.reactor.schedule(
                    timeout,
                    () -> refuse(RadosException.of(
                            Errno.ETIMEDOUT,
                            "waited " + timeout.toMillis() / 1000.0 + " s for the throttle of in-flight operations: "
                                    + what)));
            Futures.whenDone(leftQueue, (started, error) -> deadline.cancel());
        }
    }

    /** Fails the call unless it has started. */
    private void refuse(RadosException why) {
        if (leftQueue.complete(false)) {
            fail(why);
        }
    }

    /** Takes the call out of the throttle. Runs on the reactor. */
    void withdraw() {
        refuse(withdrawn());
        permit.release();
    }

    RadosException withdrawn() {
        return RadosException.of(Errno.ECANCELED, "the caller has given up: " + what)
                .written(hasSentChange());
    }

    @Override
    void fail(RadosException error) {
        permit.release();
        super.fail(error);
    }
}
