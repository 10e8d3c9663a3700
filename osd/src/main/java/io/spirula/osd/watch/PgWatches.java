package io.spirula.osd.watch;

import static io.spirula.common.config.OsdConf.OSD_CLIENT_WATCH_TIMEOUT;
import static io.spirula.common.config.OsdConf.OSD_DEFAULT_NOTIFY_TIMEOUT;

import io.spirula.common.msgr.Connection;
import io.spirula.common.pg.ObjectInfo.Watcher;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.WatchEffect;
import io.spirula.osd.op.WatchRegistry;
import io.spirula.osd.pgcore.OsdServices;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * The watches on one PG's objects, on the primary. Each object_info_t stores the watches; this class adds the
 * connections and the pending notifications, which last for one interval. Clients reconnect to the next primary, where
 * the timeout starts anew. Ceph: Watch, Notify, and PrimaryLogPG::do_osd_op_effects.
 */
public final class PgWatches implements WatchRegistry {
    /**
     * The maximum number of pending notifications in a PG. When it is reached, the oldest notification of the user with
     * the most is timed out.
     */
    private static final int MOST_NOTIFICATIONS = 4096;

    private final OsdServices osd;
    private final LongSupplier notifyIds;
    private final WatchTimeoutHandler expiry;
    private final Map<ObjectId, Map<Watcher, Watch>> watches = new LinkedHashMap<>();
    /** The {@linkplain ObjectContext#watchesVersion version} of each object's stored watches that was seen last. */
    private final Map<ObjectId, Object> seen = new HashMap<>();

    private final Map<Long, InFlightNotify> notifications = new LinkedHashMap<>();

    /**
     * Creates the empty watch state of one PG.
     *
     * @param notifyIds supplies notification ids that are unique on this OSD
     */
    public PgWatches(OsdServices osd, WatchTimeoutHandler expiry, LongSupplier notifyIds) {
        this.osd = osd;
        this.expiry = expiry;
        this.notifyIds = notifyIds;
    }

    /** Applies the watch effects of an operation that has succeeded. */
    public void apply(Connection from, EntityId client, ObjectContext context, List<WatchEffect> effects) {
        if (effects.isEmpty()) {
            return;
        }
        seen(context);
        for (WatchEffect effect : effects) {
            switch (effect) {
                case WatchEffect.Connect e ->
                    find(context.id(), e.cookie(), client).ifPresent(watch -> {
                        watch.chargeTo(from);
                        if (!from.isClosed()) {
                            watch.connected(from, e.pings());
                        }
                    });
                case WatchEffect.Disconnect e ->
                    find(context.id(), e.cookie(), client).ifPresent(watch -> end(watch, false));
                case WatchEffect.DisconnectAll e -> of(context.id()).forEach(watch -> end(watch, true));
                case WatchEffect.Ping e ->
                    find(context.id(), e.cookie(), client).ifPresent(Watch::pinged);
                case WatchEffect.Notify e -> notify(from, client, context, e);
                case WatchEffect.NotifyAck e -> acknowledge(from, context.id(), client, e);
            }
        }
    }

    private Optional<Watch> find(ObjectId object, long cookie, EntityId client) {
        return Optional.ofNullable(watches.getOrDefault(object, Map.of()).get(new Watcher(cookie, client)));
    }

    private List<Watch> of(ObjectId object) {
        return List.copyOf(watches.getOrDefault(object, Map.of()).values());
    }

    /** Returns the watches on the objects that were used in this interval. */
    public List<Watch> list() {
        return watches.values().stream().flatMap(m -> m.values().stream()).toList();
    }

    private void notify(Connection from, EntityId client, ObjectContext context, WatchEffect.Notify e) {
        if (notifications.size() >= MOST_NOTIFICATIONS) {
            Map<Object, List<InFlightNotify>> byKey = notifications.values().stream()
                    .collect(Collectors.groupingBy(InFlightNotify::owner, LinkedHashMap::new, Collectors.toList()));
            Collections.max(byKey.values(), Comparator.comparingInt(List::size))
                    .getFirst()
                    .timeOut();
        }
        InFlightNotify notification = new InFlightNotify(
                new InFlightNotify.NotifyMessageFields(
                        e.notifyId(), e.cookie(), context.userVersion(), client.number(), e.payload()),
                from,
                ended -> notifications.remove(ended.id()));
        notifications.put(notification.id(), notification);
        notification.begin(of(context.id()), Duration.ofSeconds(e.timeoutSeconds()), osd.reactor());
    }

    private void acknowledge(Connection from, ObjectId object, EntityId client, WatchEffect.NotifyAck e) {
        if (e.watchCookie() != 0) {
            find(object, e.watchCookie(), client).ifPresent(watch -> watch.acknowledged(from, e.notifyId(), e.reply()));
            return;
        }
        for (Watch watch : of(object)) {
            if (watch.stored().client().equals(client)) {
                watch.acknowledged(from, e.notifyId(), e.reply());
            }
        }
    }

    /**
     * Starts tracking the watches in an object's object_info_t when the object is accessed. For each watcher that has
     * not reconnected in this interval, the watch timeout starts now.
     */
    public void seen(ObjectContext context) {
        if (!context.isWatched() || seen.get(context.id()) == context.watchesVersion()) {
            return;
        }
        seen.put(context.id(), context.watchesVersion());
        Map<Watcher, Watch> known = watches.computeIfAbsent(context.id(), id -> new LinkedHashMap<>(2));
        for (ObjectContext.Watch stored : context.watches()) {
            known.computeIfAbsent(
                    new Watcher(stored.cookie(), stored.client()),
                    key -> new Watch(context.id(), stored, osd.reactor(), this::expire));
        }
    }

    private void expire(Watch watch) {
        watch.markTimedOut();
        expiry.expire(watch, () -> end(watch, true));
    }

    private void end(Watch watch, boolean sendDisconnect) {
        Map<Watcher, Watch> there = watches.get(watch.object());
        if (there != null
                && there.remove(
                        new Watcher(watch.stored().cookie(), watch.stored().client()), watch)) {
            watch.end(sendDisconnect);
            if (there.isEmpty()) {
                watches.remove(watch.object());
                seen.remove(watch.object());
            }
        }
    }

    /** Handles a closed connection: its watches are disconnected. */
    public void closed(Connection connection) {
        for (Watch watch : list()) {
            if (connection.equals(watch.connection())) {
                watch.disconnected();
            }
        }
    }

    /** Removes the watches of blocklisted clients. Ceph: check_blocklisted_watchers. */
    public void mapAdvanced() {
        for (Watch watch : list()) {
            if (osd.map().isBlocklisted(watch.stored().address())) {
                expire(watch);
            }
        }
    }

    /** Returns the connections of the connected watchers. */
    public List<Connection> connections() {
        return list().stream().map(Watch::connection).filter(Objects::nonNull).toList();
    }

    /** Drops all watches and notifications at the end of the interval. */
    public void reset() {
        notifications.values().forEach(InFlightNotify::stop);
        notifications.clear();
        list().forEach(Watch::stop);
        watches.clear();
        seen.clear();
    }

    @Override
    public long nextNotifyId() {
        return notifyIds.getAsLong();
    }

    @Override
    public boolean isConnected(ObjectId object, long cookie, EntityId client) {
        return find(object, cookie, client).filter(Watch::isConnected).isPresent();
    }

    @Override
    public int watchSeconds() {
        return osd.config().get(OSD_CLIENT_WATCH_TIMEOUT).intValue();
    }

    @Override
    public int notifySeconds() {
        return osd.config().get(OSD_DEFAULT_NOTIFY_TIMEOUT).intValue();
    }
}
