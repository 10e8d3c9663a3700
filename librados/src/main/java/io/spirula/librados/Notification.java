package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.op.WatchNotify;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/** A notification that a client sends to all watchers of an object. */
public final class Notification {
    private final WatchNotify message;
    private final BiConsumer<Long, Bytes> answer;
    private final AtomicBoolean answered = new AtomicBoolean();
    private volatile boolean later;

    Notification(WatchNotify message, BiConsumer<Long, Bytes> answer) {
        this.message = message;
        this.answer = answer;
    }

    /** {@return the notifier's data} */
    public Bytes payload() {
        return message.payload();
    }

    /** {@return the notify id, which the OSD assigns} */
    public long id() {
        return message.notifyId();
    }

    /** {@return the cookie of the watch that receives the notification} */
    public long cookie() {
        return message.cookie();
    }

    /** {@return the global id of the client that sent the notification} */
    public long notifier() {
        return message.notifierId();
    }

    /**
     * Replies to the notification, once. The notifier gets the reply. Does not block. Ceph: rados_notify_ack.
     *
     * @param reply the data for the notifier
     */
    public void acknowledge(Bytes reply) {
        Objects.requireNonNull(reply, "reply");
        if (answered.compareAndSet(false, true)) {
            answer.accept(message.notifyId(), reply);
        }
    }

    /**
     * Defers the reply: after {@link WatchHandler#notified} has returned, the notifier waits until {@link #acknowledge}
     * is called or its timeout has passed.
     */
    public void answerLater() {
        later = true;
    }

    void handled() {
        if (!later) {
            acknowledge(Bytes.EMPTY);
        }
    }
}
