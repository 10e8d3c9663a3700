package io.spirula.librados.objecter;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.op.WatchNotify;
import io.spirula.common.pg.NotifyReplies;
import io.spirula.common.types.Errno;
import java.time.Duration;

/**
 * A pending notify, which lasts until all watchers have replied or it times out. A new primary does not know it, so it
 * is resent there and gets a new notify id.
 */
public final class ObjectNotify extends LingerOp {
    private static final int OBSOLETE_VERSION = 1;

    /**
     * The contents of a notification.
     *
     * @param seconds how long the OSD waits for the watchers' replies; 0 for the OSD's default
     *     (osd_default_notify_timeout)
     * @param timeout the time limit of the whole notification
     */
    public record NotifyRequest(Bytes payload, int seconds, Duration timeout) {}

    /** Gets the result of a notification, once, on the reactor. */
    public interface Listener {
        /**
         * Called when all watchers have replied or timed out.
         *
         * @param replies the replies, and the watchers that have not replied in time
         */
        void completed(NotifyReplies replies);

        void failed(int errno, String reason);

        /** Called each time right before the notification is sent. A listener that refuses must end it. */
        default boolean maySend() {
            return true;
        }
    }

    private final NotifyRequest question;
    private final Listener listener;
    private final Reactor.Timer deadline;
    private Operation registration;
    /** The notify id that the OSD has assigned; 0 until its reply arrives. */
    private long id;

    ObjectNotify(
            long cookie,
            OperationTarget.OfObject object,
            NotifyRequest question,
            Objecter objecter,
            Listener listener) {
        super(cookie, object, question.timeout, objecter);
        this.question = question;
        this.listener = listener;
        registration = ask();
        deadline = objecter.reactor.schedule(
                question.timeout,
                () -> fail(
                        Errno.ETIMEDOUT,
                        "waited " + question.timeout.toMillis() / 1000.0 + " s for the watchers of " + object));
    }

    @Override
    public Operation registration() {
        return registration;
    }

    @Override
    public void send() {
        objecter.cancel(registration);
        id = 0;
        registration = ask();
        objecter.submit(registration);
    }

    private Operation ask() {
        Bytes input = new Encoder(12 + question.payload.size())
                .u32(OBSOLETE_VERSION)
                .u32(question.seconds)
                .bytes(question.payload)
                .toBytes();
        ObjectOp op = new ObjectOp(OsdOpCode.NOTIFY, new ObjectOpArgs.Notify(cookie), input);
        return operation(op, OsdOp.FLAG_READ, new Operation.Listener() {
            @Override
            public boolean maySendTo(int osd) {
                return listener.maySend();
            }

            @Override
            public void answered(OsdOpReply reply) {
                ObjectNotify.this.answered(reply);
            }

            @Override
            public void failed(int errno, String reason) {
                fail(errno, reason);
            }
        });
    }

    private void answered(OsdOpReply reply) {
        if (reply.result() < 0) {
            fail(-reply.result(), object.toString());
        } else if (!reply.ops().isEmpty() && reply.ops().get(0).output().size() >= 8) {
            id = new Decoder(reply.ops().get(0).output()).u64();
        }
    }

    @Override
    public void take(WatchNotify message) {
        if (message.op() != WatchNotify.Op.NOTIFY_COMPLETE || id != 0 && message.notifyId() != id) {
            return; // the end of an earlier attempt
        }
        NotifyReplies replies;
        try {
            replies = NotifyReplies.CODEC.fromBytes(message.data());
        } catch (MalformedInput e) {
            fail(Errno.EIO, object + ": cannot decode the watchers' replies: " + e.getMessage());
            return;
        }
        if (message.result() < 0 && message.result() != -Errno.ETIMEDOUT) {
            fail(-message.result(), object.toString());
        } else {
            end();
            listener.completed(replies);
        }
    }

    private void fail(int errno, String reason) {
        end();
        listener.failed(errno, reason);
    }

    /** Ends the notification without a call of its listener. */
    public void end() {
        deadline.cancel();
        objecter.lingers().remove(this);
        objecter.cancel(registration);
    }

    @Override
    public void stop() {
        fail(Errno.ESHUTDOWN, "the client was closed while waiting for the watchers of " + object);
    }
}
