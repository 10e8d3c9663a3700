package io.spirula.librados.objecter;

import io.spirula.common.message.op.WatchNotify;
import io.spirula.common.msgr.Connection;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A client's watches and unanswered notifications, by cookie. They are registered at their object's primary, and again
 * whenever the primary, the interval or the session changes. Used on the reactor. Source: the linger operations of
 * Ceph's osdc/Objecter.cc.
 */
public final class LingerOpRegistry {
    /**
     * The interval at which the client requests newer OSD maps and probes its connections while it has linger ops, even
     * if no operation is in flight. Ceph: objecter_tick_interval.
     */
    private static final Duration TICK = Duration.ofSeconds(5);

    private final Objecter objecter;
    private final SortedMap<Long, LingerOp> byCookie = new TreeMap<>();
    private final SortedSet<Long> sendAgain = new TreeSet<>();
    private long lastCookie;
    private boolean ticking;

    LingerOpRegistry(Objecter objecter) {
        this.objecter = objecter;
    }

    /**
     * Registers a watch.
     *
     * @param seconds the time without a ping after which the OSD ends the watch; 0 for the OSD's default
     *     (osd_client_watch_timeout)
     * @param timeout the time limit of the registration
     */
    public ObjectWatch watch(
            OperationTarget.OfObject object,
            int seconds,
            Duration timeout,
            boolean fullTry,
            ObjectWatch.Listener listener) {
        ObjectWatch watch = new ObjectWatch(++lastCookie, object, seconds, timeout, fullTry, objecter, listener);
        begin(watch);
        return watch;
    }

    /** Notifies all watchers of an object. {@code listener} gets their replies. */
    public ObjectNotify notify(
            OperationTarget.OfObject object, ObjectNotify.NotifyRequest question, ObjectNotify.Listener listener) {
        ObjectNotify notify = new ObjectNotify(++lastCookie, object, question, objecter, listener);
        begin(notify);
        return notify;
    }

    public boolean isEmpty() {
        return byCookie.isEmpty();
    }

    private void begin(LingerOp linger) {
        byCookie.put(linger.cookie(), linger);
        startTicking();
        linger.send();
    }

    void remove(LingerOp linger) {
        byCookie.remove(linger.cookie(), linger);
    }

    void take(Connection connection, WatchNotify message) {
        LingerOp linger = byCookie.get(message.cookie());
        if (linger != null) {
            OsdSession session = linger.registration().session;
            if (session != null && session.connection == connection) {
                linger.take(message);
            }
        }
    }

    /**
     * Checks all watches and notifies against a new OSD map. Those whose target has changed are marked, so that
     * {@link #sendAgain()} registers them again.
     */
    void scan(Predicate<Operation> moved) {
        byCookie.values().stream().filter(l -> moved.test(l.registration())).forEach(l -> sendAgain.add(l.cookie()));
    }

    void sessionIsGone(OsdSession session) {
        at(session).forEach(l -> sendAgain.add(l.cookie()));
    }

    /** Re-registers the linger ops whose primary, interval or session has changed. */
    void sendAgain() {
        List<Long> cookies = List.copyOf(sendAgain);
        sendAgain.clear();
        for (long cookie : cookies) {
            LingerOp linger = byCookie.get(cookie);
            if (linger != null) {
                linger.send();
            }
        }
    }

    List<LingerOp> at(OsdSession session) {
        return byCookie.values().stream()
                .filter(l -> l.registration().session == session)
                .toList();
    }

    private void startTicking() {
        if (!ticking) {
            ticking = true;
            objecter.reactor.schedule(TICK, () -> {
                ticking = false;
                if (!byCookie.isEmpty()) {
                    objecter.requestNewerMap();
                    probeSessions();
                    startTicking();
                }
            });
        }
    }

    private void probeSessions() {
        long now = objecter.reactor.clock().nanoTime();
        for (LingerOp linger : byCookie.values()) {
            OsdSession session = linger.registration().session;
            if (session != null) {
                session.probe(now);
            }
        }
    }

    void close() {
        List.copyOf(byCookie.values()).forEach(LingerOp::stop);
        byCookie.clear();
    }
}
