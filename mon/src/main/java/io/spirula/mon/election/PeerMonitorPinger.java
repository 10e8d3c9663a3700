package io.spirula.mon.election;

import io.spirula.common.env.Reactor;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.Message;
import io.spirula.common.message.quorum.MonPing;
import io.spirula.common.timer.SingleTaskTimer;
import java.time.Duration;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Pings the other monitors and records the states of the links in {@link ConnectivityScoreStore}. Runs with every
 * election strategy, so that scores exist if the operator switches to {@code connectivity}. A link is alive while pings
 * are answered in time, so a link that works in one direction only is dead at both ends. (Ceph counts another monitor's
 * ping as an answer.) A monitor is pinged after its first message. Used only on the monitor's reactor. Source: Ceph's
 * mon/Elector.cc, ping_check and the following functions.
 */
public final class PeerMonitorPinger {
    /**
     * The number of ping timeouts after which an unanswered ping to another monitor is sent again, in case the first
     * ping was lost.
     */
    private static final int RETRY_AFTER_TIMEOUTS = 5;

    /** The state of the pings to one peer monitor. Times are monotonic nanoseconds. */
    private static final class PingState {
        private boolean alive;
        /** The time up to which the link's state has been counted in its connectivity score. */
        private long accounted;

        private long sent;
        /** The time of the unanswered ping, or null if all have been answered. */
        private @Nullable Instant asked;

        private PingState(boolean alive, long accounted) {
            this.alive = alive;
            this.accounted = accounted;
        }
    }

    private final Reactor reactor;
    private final Elector.ElectionMessageSender network;
    private final ConnectivityScoreStore connectivity;
    private final Supplier<MonMap> map;
    private final Supplier<ConnectivitySettings> settings;
    /** The links by the other monitor's name, because ranks change. */
    private final SortedMap<String, PingState> links = new TreeMap<>();

    private final SingleTaskTimer timer;
    private long due;

    public PeerMonitorPinger(
            Reactor reactor,
            Elector.ElectionMessageSender network,
            ConnectivityScoreStore connectivity,
            Supplier<MonMap> map,
            Supplier<ConnectivitySettings> settings) {
        this.reactor = reactor;
        timer = new SingleTaskTimer(reactor);
        this.network = network;
        this.connectivity = connectivity;
        this.map = map;
        this.settings = settings;
    }

    /**
     * Starts to ping the monitors for which connectivity scores were loaded from the store. Normally pings start only
     * after a monitor's first message. A monitor that failed while this one was down sends none, so its link would
     * count as alive forever.
     */
    public void start() {
        long patience = RETRY_AFTER_TIMEOUTS * settings.get().timeout().toNanos();
        connectivity
                .tracker()
                .ownLinks()
                .forEach((rank, known) -> begin(rank, new PingState(known.alive(), now() + patience)));
    }

    private void begin(int rank, PingState link) {
        links.put(map.get().ranks().get(rank), link);
        ping(rank, link);
        if (!timer.isSet()) {
            schedule();
        }
    }

    public void stop() {
        links.clear();
        timer.cancel();
    }

    private long now() {
        return reactor.clock().nanoTime();
    }

    /** Records that a message has arrived from a monitor. Pings it immediately if its link was dead. */
    public void heard(int rank) {
        int self = connectivity.tracker().rank();
        if (self < 0 || rank < 0 || rank == self) {
            return;
        }
        PingState link = links.get(map.get().ranks().get(rank));
        if (link == null) {
            connectivity.alive(rank, Duration.ZERO);
            begin(rank, new PingState(true, now()));
        } else if (!link.alive && now() - link.sent >= settings.get().interval().toNanos()) {
            ping(rank, link);
        }
    }

    /**
     * Handles a ping or its reply.
     *
     * @param from the sender's rank, or -1 for a monitor that is not in the map, whose messages are ignored
     */
    public void receive(int from, MonPing m, Consumer<Message> reply) {
        if (from < 0) {
            return;
        }
        heard(from);
        connectivity.learn(m.scores());
        switch (m.op()) {
            case PING -> reply.accept(new MonPing(MonPing.Op.PING_REPLY, m.stamp(), connectivity.encoded(), 0));
            case PING_REPLY -> answered(from, m.stamp());
        }
    }

    private void answered(int rank, Instant stamp) {
        PingState link = links.get(map.get().ranks().get(rank));
        if (link == null || !stamp.equals(link.asked)) {
            return;
        }
        link.asked = null;
        link.accounted = Math.min(link.accounted, now());
        if (now() - link.sent > settings.get().timeout().toNanos()) {
            ping(rank, link); // The reply is too late to count, but the link works again.
        } else if (!link.alive || link.sent > link.accounted) {
            long span = Math.max(0, link.sent - link.accounted);
            link.accounted += span;
            link.alive = true;
            connectivity.alive(rank, Duration.ofNanos(span));
        }
    }

    private void ping(int rank, PingState link) {
        link.sent = now();
        link.asked = reactor.clock().now();
        network.send(rank, new MonPing(MonPing.Op.PING, link.asked, connectivity.encoded(), 0));
    }

    private void schedule() {
        Duration interval = settings.get().interval();
        due = now() + interval.toNanos();
        timer.set(interval, this::check);
    }

    private void check() {
        long now = now();
        long late = now - due;
        // If the timer fires very late, this monitor itself was paused, so the gap does not count against the others.
        links.values().forEach(link -> {
            link.accounted += Math.min(late, Math.max(0, now - link.accounted));
            link.sent += Math.min(late, now - link.sent);
        });
        schedule();
        MonMap current = map.get();
        links.keySet().removeIf(name -> current.rank(name) < 0);
        links.forEach((name, link) -> check(current.rank(name), link));
    }

    private void check(int rank, PingState link) {
        long timeout = settings.get().timeout().toNanos();
        long silent = now() - link.accounted;
        if (link.alive ? silent > timeout : silent >= timeout) {
            link.alive = false;
            link.accounted += silent;
            connectivity.dead(rank, Duration.ofNanos(silent));
        }
        boolean lost = !link.alive && now() - link.sent >= RETRY_AFTER_TIMEOUTS * timeout && network.isConnected(rank);
        if (link.asked == null || lost) {
            ping(rank, link);
        }
    }
}
