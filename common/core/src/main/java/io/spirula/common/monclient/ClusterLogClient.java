package io.spirula.common.monclient;

import io.spirula.common.env.Logs;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.Message;
import io.spirula.common.message.mon.LogAck;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.message.mon.LogMessage;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Uuid;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a daemon's entries for the cluster log to the monitors, and keeps them until the monitors acknowledge them.
 * There is at most one unacknowledged message. It is sent again after a timeout and when a new session opens. If too
 * many entries accumulate, the oldest are dropped, and an entry states their number. Ceph: LogClient.
 */
public final class ClusterLogClient implements ClusterLog {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterLogClient.class);
    private static final int KEPT_MAX = 5_000;
    /** The maximum number of log entries in one message. Ceph: mon_client_max_log_entries_per_message. */
    private static final int MESSAGE_MAX = 1_000;
    /** The time for which cluster log entries are batched before they are sent. Ceph: mon_client_log_interval. */
    public static final Duration BATCH_INTERVAL = Duration.ofSeconds(1);

    private static final Duration RESEND_TIMEOUT = Duration.ofSeconds(10);

    /** The monitor session over which cluster log entries are sent. */
    public interface MonChannel {
        boolean hasSession();

        Uuid fsid();

        void send(Message message);
    }

    private final EntityName name;
    private final Supplier<EntityId> rank;
    private final Supplier<EntityAddrs> addrs;
    private final Reactor reactor;
    private final Duration gather;
    private final MonChannel monitors;
    private final ArrayDeque<LogEntry> kept = new ArrayDeque<>();
    private Reactor.Timer timer = () -> {};
    private boolean scheduled;
    private boolean inFlight;
    private long sequence;
    private long lost;

    /**
     * Creates the cluster log client of a daemon.
     *
     * @param rank returns the daemon's id in the headers of messages
     */
    public ClusterLogClient(
            EntityName name,
            Supplier<EntityId> rank,
            Supplier<EntityAddrs> addrs,
            Reactor reactor,
            Duration gather,
            MonChannel monitors) {
        this.name = name;
        this.rank = rank;
        this.addrs = addrs;
        this.reactor = reactor;
        this.gather = gather;
        this.monitors = monitors;
    }

    @Override
    public void log(LogEntry.Level level, String text) {
        log(level, text, LogEntry.CLUSTER);
    }

    public void log(LogEntry.Level level, String text, String channel) {
        Logs.log(
                LOG,
                level == LogEntry.Level.DEBUG ? org.slf4j.event.Level.DEBUG : org.slf4j.event.Level.INFO,
                "log_channel({}) log [{}] : {}",
                channel,
                level,
                text);
        if (kept.size() == KEPT_MAX) {
            kept.removeFirst();
            lost++;
        }
        keep(level, text, channel);
        if (!scheduled && !inFlight) {
            schedule(gather);
        }
    }

    private void keep(LogEntry.Level level, String text, String channel) {
        kept.addLast(
                new LogEntry(name, rank.get(), addrs.get(), reactor.clock().now(), ++sequence, level, text, channel));
    }

    private void schedule(Duration delay) {
        timer.cancel();
        scheduled = true;
        if (delay.isZero()) {
            reactor.execute(this::sendScheduled);
        } else {
            timer = reactor.schedule(delay, this::send);
        }
    }

    private void sendScheduled() {
        if (scheduled) {
            send();
        }
    }

    private void send() {
        scheduled = false;
        inFlight = false;
        if (kept.isEmpty() || !monitors.hasSession()) {
            return;
        }
        inFlight = true;
        List<LogEntry> batch = kept.stream().limit(MESSAGE_MAX).toList();
        monitors.send(new LogMessage(0, monitors.fsid(), batch));
        timer.cancel();
        timer = reactor.schedule(RESEND_TIMEOUT, this::send);
    }

    public EntityName name() {
        return name;
    }

    /**
     * Called when a session with a monitor opens. Sends all unacknowledged entries again, because the previous monitor
     * may not have received them.
     */
    public void sessionOpened() {
        if (!kept.isEmpty()) {
            schedule(Duration.ZERO);
        }
    }

    /**
     * Drops the log entries that the monitors have committed. An acknowledgement that covers no entry means that the
     * monitors are overloaded; the entries are then resent later.
     */
    public void acknowledged(LogAck ack) {
        boolean taken = false;
        while (!kept.isEmpty() && kept.getFirst().sequence() <= ack.last()) {
            kept.removeFirst();
            taken = true;
        }
        inFlight = false;
        if (taken && lost > 0) {
            keep(LogEntry.Level.WARN, lost + " earlier entries were lost", LogEntry.CLUSTER);
            lost = 0;
        }
        timer.cancel();
        scheduled = false;
        if (!kept.isEmpty()) {
            schedule(taken ? Duration.ZERO : BATCH_INTERVAL);
        }
    }

    /** Sends the accumulated entries immediately, for a daemon that is about to stop. */
    public void flush() {
        send();
    }
}
