package io.spirula.osd.watch;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.op.WatchNotify;
import io.spirula.common.msgr.Connection;
import io.spirula.common.pg.NotifyReplies;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.WatchEffect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's watch on an object, on the PG's primary. A disconnected client keeps the watch if it reconnects before
 * the timeout. Ceph: Watch.
 */
public final class Watch {
    private static final Logger LOG = LoggerFactory.getLogger(Watch.class);

    private final ObjectId object;
    private final ObjectContext.Watch stored;
    private final Reactor reactor;
    private final Consumer<Watch> onTimeout;
    private final Map<Long, InFlightNotify> inFlightNotifies = new LinkedHashMap<>(2);
    private @Nullable Connection connection;
    private @Nullable Runnable release;
    private boolean pings;
    private boolean overdue;
    private Reactor.@Nullable Timer timer;

    /**
     * Creates a disconnected watch and starts its timeout.
     *
     * @param onTimeout called when the client has neither pinged nor reconnected within the timeout
     */
    Watch(ObjectId object, ObjectContext.Watch stored, Reactor reactor, Consumer<Watch> onTimeout) {
        this.object = object;
        this.stored = stored;
        this.reactor = reactor;
        this.onTimeout = onTimeout;
        restartTimeout();
    }

    public ObjectId object() {
        return object;
    }

    /** Returns the watch as the object_info_t stores it. */
    public ObjectContext.Watch stored() {
        return stored;
    }

    NotifyReplies.Watcher asWatcher() {
        return new NotifyReplies.Watcher(stored.client().number(), stored.cookie());
    }

    boolean isConnected() {
        return connection != null;
    }

    @Nullable
    Connection connection() {
        return connection;
    }

    /**
     * Handles a watch request of a new or reconnected client. Unanswered notifications are sent again over a new
     * connection.
     */
    void connected(Connection client, boolean willPing) {
        boolean known = client.equals(connection);
        connection = client;
        pings = willPing;
        overdue = false;
        if (pings) {
            restartTimeout();
        } else {
            cancelTimeout();
        }
        if (!known) {
            inFlightNotifies.values().forEach(this::send);
        } else if (!inFlightNotifies.isEmpty()) {
            LOG.debug("a watcher reconnects over the connection that has its notifications: {}", client);
        }
    }

    /** Charges the watch's memory to the client's cephx user until the watch ends, unless it is charged already. */
    void chargeTo(Connection client) {
        if (release == null) {
            release = client.keep(WatchEffect.watchBytes(object));
        }
    }

    void disconnected() {
        connection = null;
        if (!pings) {
            restartTimeout();
        }
    }

    void pinged() {
        if (isConnected()) {
            overdue = false;
            restartTimeout();
        }
    }

    /**
     * Marks the watch as timed out. It lasts until its removal has committed, and is kept if the client reconnects
     * first.
     */
    void markTimedOut() {
        overdue = true;
    }

    boolean isOverdue() {
        return overdue;
    }

    private void restartTimeout() {
        cancelTimeout();
        timer = reactor.schedule(Duration.ofSeconds(stored.timeoutSeconds()), () -> onTimeout.accept(this));
    }

    private void cancelTimeout() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    void begin(InFlightNotify notification) {
        inFlightNotifies.put(notification.id(), notification);
        send(notification);
    }

    private void send(InFlightNotify notification) {
        if (connection != null && !connection.isClosed()) {
            connection.send(notification.toWatcher(stored.cookie()));
        }
    }

    void acknowledged(Connection from, long notification, Bytes reply) {
        InFlightNotify known = inFlightNotifies.remove(notification);
        if (known != null) {
            known.answered(from, this, reply);
        }
    }

    void forget(InFlightNotify notification) {
        inFlightNotifies.remove(notification.id());
    }

    /**
     * Ends a watch that is removed from the object. If {@code sendDisconnect}, the client is sent a disconnect message.
     */
    void end(boolean sendDisconnect) {
        if (sendDisconnect && connection != null && !connection.isClosed()) {
            connection.send(
                    new WatchNotify(stored.cookie(), 0, 0, WatchNotify.Op.DISCONNECT, Bytes.EMPTY, 0, 0, Bytes.EMPTY));
        }
        new ArrayList<>(inFlightNotifies.values()).forEach(n -> n.left(this));
        stop();
    }

    /** Stops the watch's timer and forgets its notifications, at the end of the interval. */
    void stop() {
        if (release != null) {
            release.run();
            release = null;
        }
        cancelTimeout();
        connection = null;
        inFlightNotifies.clear();
    }
}
