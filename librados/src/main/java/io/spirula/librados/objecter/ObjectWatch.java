package io.spirula.librados.objecter;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.op.WatchNotify;
import io.spirula.common.types.Errno;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A client's watch on one object. It is registered once, and then reconnected to each new primary of the object
 * (RECONNECT, each time with a higher generation). It sends pings at intervals (PING), until its client ends it or an
 * OSD replies that there is no such watch.
 */
public final class ObjectWatch extends LingerOp {
    private static final long PING_MS_MAX = 5000;
    private static final long PING_MS_MIN = 1000;

    /** Gets the events of a watch, on the reactor. */
    public interface Listener {
        /** Called when the watch is registered. */
        void registered();

        /** Called when the watch could not be registered. No other event follows. */
        void failed(int errno, String reason);

        /**
         * Called for a notification, which has to be answered with {@link #acknowledge}. May come before
         * {@link #registered}, and again if the notifier had to repeat it.
         */
        void notified(WatchNotify notification);

        /** Called when the watch has ended, with ENOTCONN, ETIMEDOUT or ESHUTDOWN. No other event follows. */
        void lost(int errno, String reason);
    }

    private enum State {
        REGISTERING,
        WATCHING,
        ENDED
    }

    private final int seconds;
    private final int writeFlags;
    private final Listener listener;
    private State state = State.REGISTERING;
    private Operation registration;
    private @Nullable Operation ping;
    private Reactor.Timer nextPing = () -> {};
    private boolean wasSent;
    private int generation;
    private int endErrno;
    private long validThroughNanos;

    ObjectWatch(
            long cookie,
            OperationTarget.OfObject object,
            int seconds,
            Duration timeout,
            boolean fullTry,
            Objecter objecter,
            Listener listener) {
        super(cookie, object, timeout, objecter);
        this.seconds = seconds;
        writeFlags = OsdOp.FLAG_WRITE | (fullTry ? OsdOp.FLAG_FULL_TRY : 0);
        this.listener = listener;
        validThroughNanos = objecter.reactor.clock().nanoTime();
        registration = register();
    }

    @Override
    public Operation registration() {
        return registration;
    }

    /**
     * Returns the milliseconds since the watch was last confirmed, or a negative errno if it has ended. Ceph:
     * linger_check.
     */
    public long ageMillis() {
        return state == State.ENDED ? -endErrno : (objecter.reactor.clock().nanoTime() - validThroughNanos) / 1_000_000;
    }

    @Override
    public void send() {
        wasSent |= registration.attempts > 0;
        objecter.cancel(registration);
        cancelPing();
        registration = switch (state) {
            case REGISTERING -> register();
            case WATCHING -> reconnect();
            case ENDED -> registration;
        };
        objecter.submit(registration);
    }

    private Operation register() {
        ObjectOp op = watch(ObjectOpArgs.Watch.WATCH, 0, seconds);
        return operation(op, writeFlags | OsdOp.FLAG_READ, Operation.Listener.of(this::registered, this::fail));
    }

    private void registered(OsdOpReply reply) {
        if (reply.result() < 0) {
            fail(-reply.result(), object.toString());
        } else {
            state = State.WATCHING;
            validThroughNanos = registration.sentNanos;
            schedulePing();
            listener.registered();
        }
    }

    private void fail(int errno, String reason) {
        endWith(Errno.ENOTCONN);
        listener.failed(errno, reason);
    }

    private Operation reconnect() {
        var done = Operation.Listener.of(reply -> confirm(registration, reply), (errno, reason) -> {
            if (errno == Errno.ETIMEDOUT) {
                send(); // no OSD has said that the watch is gone, so reconnecting continues
            } else {
                lose(errno);
            }
        });
        return operation(watch(ObjectOpArgs.Watch.RECONNECT, ++generation, 0), writeFlags | OsdOp.FLAG_READ, done);
    }

    /**
     * Handles the OSD's reply to a watch's reconnect or ping. A success confirms that the watch was valid when the
     * request was sent. An error ends the watch.
     */
    private void confirm(Operation proof, OsdOpReply reply) {
        if (reply.result() < 0) {
            lose(-reply.result());
        } else {
            validThroughNanos = proof.sentNanos;
        }
    }

    private void schedulePing() {
        long millis = seconds == 0 ? PING_MS_MAX : Math.clamp(seconds * 1000L / 3, PING_MS_MIN, PING_MS_MAX);
        nextPing = objecter.reactor.schedule(Duration.ofMillis(millis), this::ping);
    }

    private void ping() {
        if ((ping == null || !objecter.isInFlight(ping)) && !objecter.isInFlight(registration)) {
            // If a ping fails, the next one may be answered.
            var done = Operation.Listener.of(reply -> confirm(Objects.requireNonNull(ping), reply), (errno, why) -> {});
            // Flagged as a read, because a full or paused pool would otherwise end its watches. The OSD knows that it
            // changes nothing.
            ping = operation(watch(ObjectOpArgs.Watch.PING, generation, 0), OsdOp.FLAG_READ, done);
            objecter.submit(ping);
        }
        if (state == State.WATCHING) {
            schedulePing();
        }
    }

    private void cancelPing() {
        if (ping != null) {
            objecter.cancel(ping);
            ping = null;
        }
    }

    @Override
    public void take(WatchNotify message) {
        switch (message.op()) {
            case NOTIFY -> listener.notified(message);
            case DISCONNECT -> {
                if (state == State.REGISTERING) {
                    fail(Errno.ENOTCONN, object + ": the watch was disconnected during its registration");
                } else {
                    lose(Errno.ENOTCONN);
                }
            }
            case NOTIFY_COMPLETE -> {} // for notifiers
        }
    }

    private void lose(int errno) {
        // A notice that the object was removed and the failure to find it give the same error. Source: Objecter.cc,
        // _normalize_watch_error.
        int told = errno == Errno.ENOENT ? Errno.ENOTCONN : errno;
        endWith(told);
        listener.lost(told, object + ": the watch was lost");
    }

    private void endWith(int errno) {
        state = State.ENDED;
        endErrno = errno;
        objecter.lingers().remove(this);
        objecter.cancel(registration);
        cancelPing();
        nextPing.cancel();
    }

    /**
     * Acknowledges a notification with a reply for the notifier. The OSD ignores it if the notify has already
     * completed.
     */
    public void acknowledge(long notification, Bytes reply) {
        Bytes input = new Encoder(24 + reply.size())
                .u64(notification)
                .u64(cookie)
                .bytes(reply)
                .toBytes();
        objecter.submit(operation(
                new ObjectOp(OsdOpCode.NOTIFY_ACK, new ObjectOpArgs.Notify(cookie), input),
                OsdOp.FLAG_READ,
                Operation.Listener.of(answer -> {}, (errno, reason) -> {})));
    }

    /** Ends a watch that nobody wants any more. If the OSD does not learn of that, the watch times out there. */
    public void withdraw() {
        if (state == State.ENDED) {
            return;
        }
        if (wasSent || registration.attempts > 0) {
            end(Operation.Listener.of(reply -> {}, (errno, reason) -> {}));
        } else {
            endWith(Errno.ENOTCONN);
        }
    }

    /** Ends the watch. Its listener gets no further event; {@code done} gets the OSD's reply. */
    public void end(Operation.Listener done) {
        endWith(Errno.ENOTCONN);
        objecter.submit(operation(watch(ObjectOpArgs.Watch.UNWATCH, 0, 0), writeFlags, done));
    }

    @Override
    public void stop() {
        boolean registering = state == State.REGISTERING;
        endWith(Errno.ENOTCONN);
        if (registering) {
            listener.failed(Errno.ESHUTDOWN, "the client was closed");
        } else {
            listener.lost(Errno.ESHUTDOWN, "the client was closed");
        }
    }

    private ObjectOp watch(int what, int gen, int timeoutSeconds) {
        return new ObjectOp(OsdOpCode.WATCH, new ObjectOpArgs.Watch(cookie, 0, what, gen, timeoutSeconds), Bytes.EMPTY);
    }
}
