package io.spirula.mon.osdmap;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.mon.OsdMapMessage;
import io.spirula.common.msgr.Connection;
import io.spirula.mon.session.MonSession;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends committed OSD maps to the sessions of a monitor.
 *
 * <p>After the loss of a rack, each of thousands of subscribers needs megabytes, which the sockets' buffers could not
 * hold at once. So the subscribers take turns at a limited rate, and those that need the same epochs get the same
 * message, which the messenger encodes once.
 */
public final class OsdMapSender {
    /** The most maps in one message. Ceph: osd_map_message_max. */
    private static final int MESSAGE_MAPS_MAX = 40;

    /** The size from which a message takes no further map. Ceph: osd_map_message_max_bytes. */
    private static final int MESSAGE_BYTES_MAX = 1 << 20;

    /**
     * The maximum bytes of OSD maps queued for one subscriber. Maps are not trimmed while a PG is unclean, so the whole
     * history may not fit into memory.
     */
    private static final long UNDELIVERED_BYTES_MAX = 8 << 20;

    /** The pace for all subscribers together: 333 MB a second. */
    private static final int NANOS_PER_BYTE = 3;

    private static final Duration BURST = Duration.ofMillis(25);

    private final OsdmapService osdmap;
    private final StoredOsdMaps stored;
    private final Reactor reactor;
    private final SequencedSet<MonSession> waiting = new LinkedHashSet<>();
    private @Nullable Batch lastBatch;
    private @Nullable Batch newestFull;
    private long paidAtNanos;
    private boolean scheduled;

    /** The message for a session that wants the maps from epoch {@code first} on, and the last epoch in it. */
    private record Batch(int first, int last, OsdMapMessage message) {}

    OsdMapSender(OsdmapService osdmap, StoredOsdMaps stored, Reactor reactor) {
        this.osdmap = osdmap;
        this.stored = stored;
        this.reactor = reactor;
        paidAtNanos = reactor.clock().nanoTime();
    }

    private int newest() {
        return osdmap.map().epoch();
    }

    private int oldest() {
        return (int) osdmap.firstCommitted();
    }

    /** Drops the cached messages. */
    void mapChanged() {
        lastBatch = null;
        newestFull = null;
    }

    /**
     * Sends a subscriber the maps that it lacks, now or in its turn. A subscriber that reads slowly needs further
     * calls.
     */
    public void sendMaps(MonSession session) {
        if (unserved(session) != null) {
            waiting.add(session);
            sendToWaiting();
        }
    }

    /** Returns a session's subscription if there are maps for it, otherwise null. */
    private MonSession.@Nullable Subscription unserved(MonSession session) {
        MonSession.Subscription s = session.subscriptions().get("osdmap");
        return s == null || newest() == 0 || Long.compareUnsigned(newest(), s.next()) < 0 ? null : s;
    }

    private long debtNanos() {
        return Math.max(0, paidAtNanos - reactor.clock().nanoTime());
    }

    private void sendToWaiting() {
        if (scheduled) {
            return;
        }
        long start = reactor.clock().nanoTime();
        long debt = debtNanos();
        while (!waiting.isEmpty() && debt < BURST.toNanos()) {
            debt += NANOS_PER_BYTE * sendNext(waiting.removeFirst());
        }
        paidAtNanos = start + debt;
        if (!waiting.isEmpty()) {
            scheduled = true;
            reactor.schedule(Duration.ofNanos(debtNanos()), () -> {
                scheduled = false;
                sendToWaiting();
            });
        }
    }

    /** Sends a subscriber at most one message. Returns the bytes of its maps. */
    private long sendNext(MonSession session) {
        MonSession.Subscription s = unserved(session);
        Connection connection = session.connection();
        if (s == null || connection.isClosed() || connection.undeliveredBytes() >= UNDELIVERED_BYTES_MAX) {
            return 0;
        }
        Batch batch = s.next() == 0 ? newestFull() : batch((int) s.next());
        if (batch == null) {
            return 0;
        }
        session.send(batch.message);
        if (batch.last < newest()) {
            session.subscribe("osdmap", batch.last + 1L, s.onetime());
            waiting.add(session);
        } else {
            session.osdEpoch(newest());
            session.sent("osdmap", newest());
        }
        return bytes(batch.message.incrementals()) + bytes(batch.message.fulls());
    }

    /**
     * Answers an OSD's request with the maps from epoch {@code first} on, except those that its subscription delivers.
     * An OSD that reads slowly gets only the first ones, and subscribes to the rest.
     */
    public void sendIncrements(MonSession session, int first) {
        if (unserved(session) != null) {
            sendMaps(session);
            return;
        }
        for (Batch batch = batch(Math.max(first, session.osdEpoch() + 1));
                batch != null && session.connection().undeliveredBytes() < UNDELIVERED_BYTES_MAX;
                batch = batch(batch.last + 1)) {
            session.send(batch.message);
        }
    }

    private Batch newestFull() {
        if (newestFull == null) {
            newestFull = new Batch(
                    0, newest(), message(Map.of(), Map.of(newest(), osdmap.map().encoded())));
        }
        return newestFull;
    }

    /**
     * Returns incrementals from epoch {@code first} on, the oldest full map if that epoch is trimmed, or null if there
     * is no map.
     */
    private @Nullable Batch batch(int first) {
        if (lastBatch == null || lastBatch.first != first) {
            OsdMapMessage message = first < oldest() ? maps(oldest(), oldest(), 0, 0) : maps(0, 0, first, newest());
            int count = message.incrementals().size() + message.fulls().size();
            if (count == 0) {
                return null;
            }
            lastBatch = new Batch(first, Math.max(first, oldest()) + count - 1, message);
        }
        return lastBatch;
    }

    /**
     * Returns the requested full and incremental maps, as far as the store has them and they fit. Ceph: MMonGetOSDMap.
     */
    public OsdMapMessage maps(int fullFirst, int fullLast, int incrementalFirst, int incrementalLast) {
        return message(
                range(incrementalFirst, incrementalLast, stored::increment), range(fullFirst, fullLast, stored::full));
    }

    private Map<Integer, Bytes> range(int first, int last, IntFunction<@Nullable Bytes> encoded) {
        Map<Integer, Bytes> part = new TreeMap<>();
        int end = Math.min(last, newest());
        for (int e = Math.max(first, oldest());
                e <= end && part.size() < MESSAGE_MAPS_MAX && bytes(part) < MESSAGE_BYTES_MAX;
                e++) {
            Bytes map = encoded.apply(e);
            if (map == null) {
                break; // The store is being trimmed or replaced.
            }
            part.put(e, map);
        }
        return part;
    }

    private static long bytes(Map<Integer, Bytes> maps) {
        long sum = 0;
        for (Bytes map : maps.values()) {
            sum += map.size();
        }
        return sum;
    }

    OsdMapMessage message(Map<Integer, Bytes> increments, Map<Integer, Bytes> fulls) {
        return new OsdMapMessage(osdmap.map().fsid(), increments, fulls, oldest(), newest(), Map.of());
    }
}
