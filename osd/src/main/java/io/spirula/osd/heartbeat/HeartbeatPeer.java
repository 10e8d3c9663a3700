package io.spirula.osd.heartbeat;

import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.message.osd.UnreachablePort;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.EntityAddrs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The outstanding heartbeats, last replies and round-trip times of one heartbeat peer. Ceph: HeartbeatInfo. */
final class HeartbeatPeer {
    /**
     * The maximum number of unanswered heartbeats that are remembered for one peer. The oldest one's deadline decides
     * whether the peer has failed; the newer ones are kept to match replies.
     */
    private static final int MOST_OUTSTANDING = 100;

    private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();

    private record OutstandingPing(long deadlineNanos, boolean back, boolean front) {}

    private final EntityAddrs client;
    private final EntityAddrs back;
    private final EntityAddrs front;
    private final TreeMap<Long, OutstandingPing> outstanding = new TreeMap<>();
    private final RoundTripStats backTrips = new RoundTripStats();
    private final RoundTripStats frontTrips = new RoundTripStats();
    private @Nullable Long firstSent;
    private @Nullable Long lastBack;
    private @Nullable Long lastFront;
    private long minuteSince;
    private OsdStat.@Nullable PingTimes times;

    HeartbeatPeer(OsdMapEntry row) {
        client = row.client();
        back = row.heartbeatBack();
        front = row.heartbeatFront();
    }

    EntityAddrs client() {
        return client;
    }

    /** Returns the IP address of the peer's machine. */
    String machine() {
        return client.front().host();
    }

    boolean hasAnswered() {
        return lastBack != null || lastFront != null;
    }

    boolean isAt(OsdMapEntry row) {
        return back.equals(row.heartbeatBack()) && front.equals(row.heartbeatFront());
    }

    void sent(long nowNanos, Duration grace) {
        if (firstSent == null) {
            firstSent = nowNanos;
            minuteSince = nowNanos;
        }
        if (outstanding.size() >= MOST_OUTSTANDING) {
            Long second = outstanding.higherKey(outstanding.firstKey());
            if (second != null) {
                outstanding.remove(second);
            }
        }
        outstanding.put(nowNanos, new OutstandingPing(nowNanos + grace.toNanos(), false, front.isEmpty()));
    }

    /** Extends the deadline of each heartbeat by the time that it has waited between two moments. */
    void excuse(long fromNanos, long toNanos) {
        outstanding.replaceAll((sent, ping) -> new OutstandingPing(
                ping.deadlineNanos + Math.min(toNanos - fromNanos, toNanos - sent), ping.back, ping.front));
    }

    /** Records a heartbeat reply. Replies to heartbeats older than one answered on both networks are ignored. */
    void answered(HeartbeatNetwork side, long sentNanos, long nowNanos, Instant wall) {
        OutstandingPing ping = outstanding.get(sentNanos);
        if (ping == null || (side == HeartbeatNetwork.BACK ? ping.back : ping.front)) {
            return;
        }
        int micros = (int) Math.min((nowNanos - sentNanos) / 1000, Integer.MAX_VALUE);
        boolean isBack = side == HeartbeatNetwork.BACK;
        (isBack ? backTrips : frontTrips).add(micros);
        if (isBack) {
            lastBack = nowNanos;
        }
        if (!isBack || front.isEmpty()) {
            lastFront = nowNanos;
        }
        boolean answeredBack = ping.back || isBack;
        boolean answeredFront = ping.front || !isBack;
        if (answeredBack && answeredFront) {
            outstanding.headMap(sentNanos, true).clear();
            closeMinute(nowNanos, wall);
        } else {
            outstanding.put(sentNanos, new OutstandingPing(ping.deadlineNanos, answeredBack, answeredFront));
        }
    }

    private void closeMinute(long nowNanos, Instant wall) {
        if (nowNanos - minuteSince >= MINUTE_NANOS) {
            minuteSince = nowNanos;
            backTrips.close();
            frontTrips.close();
            times = new OsdStat.PingTimes((int) wall.getEpochSecond(), backTrips.summary(), frontTrips.summary());
        }
    }

    /** Returns whether a heartbeat reply is overdue on either network. */
    boolean isUnhealthy(long nowNanos) {
        return !outstanding.isEmpty() && nowNanos - outstanding.firstEntry().getValue().deadlineNanos > 0;
    }

    /** Returns the peer's heartbeat ports on which a reply was overdue at a given time and still is. */
    List<UnreachablePort> silentPorts(int whoami, int osd, long atNanos) {
        List<UnreachablePort> silent = new ArrayList<>();
        if (isUnhealthy(atNanos)) {
            long sent = outstanding.firstKey();
            if (!front.isEmpty() && (lastFront == null || lastFront - sent < 0)) {
                silent.add(new UnreachablePort(whoami, osd, UnreachablePort.Role.FRONT_HEARTBEAT, front.front()));
            }
            if (lastBack == null || lastBack - sent < 0) {
                silent.add(new UnreachablePort(whoami, osd, UnreachablePort.Role.BACK_HEARTBEAT, back.front()));
            }
        }
        return silent;
    }

    /** Returns whether the peer has answered on both networks and no answer is overdue. */
    boolean isHealthy(long nowNanos) {
        return lastBack != null && lastFront != null && !isUnhealthy(nowNanos);
    }

    /** Returns the last time at which the peer is known to have answered on both networks. */
    long silentSince(long nowNanos) {
        if (lastBack == null || lastFront == null) {
            return firstSent == null ? nowNanos : firstSent;
        }
        return Math.min(lastBack, lastFront);
    }

    OsdStat.@Nullable PingTimes times() {
        return times;
    }
}
