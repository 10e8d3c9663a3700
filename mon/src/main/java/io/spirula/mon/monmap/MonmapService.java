package io.spirula.mon.monmap;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.mon.MonMapMessage;
import io.spirula.common.types.EntityAddrs;
import io.spirula.mon.service.DaemonMetadata;
import io.spirula.mon.service.PaxosService;
import io.spirula.mon.session.MonSession;
import io.spirula.mon.session.MonSessionMap;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The monitor map, and the metadata that each monitor reports. Ceph: MonmapMonitor. */
public final class MonmapService extends PaxosService {
    public static final String PREFIX = "monmap";

    private static final String INJECTED = "injected";
    private static final String METADATA = "mon_metadata";

    /**
     * The time for which subscribers are not told that a monitor has moved. A client drops its session with a monitor
     * that has moved, so the reply to {@code mon set-addrs} must reach it first.
     */
    private static final Duration MOVE_NOTICE_DELAY = Duration.ofMillis(500);

    private final Reactor reactor;
    private final Clock clock;
    private final MonSessionMap sessions;
    private final UnaryOperator<MonMap> withOwnAddrs;
    private MonMap map;
    private @Nullable MonMap pending;
    private boolean hasMonitorMoved;
    private Runnable whenChanged = () -> {};

    /**
     * Creates the service that keeps the monitor map.
     *
     * @param initial the map of a new cluster; ignored if the store has a map
     * @param withOwnAddrs puts this monitor's current addresses into each map, if the monitor follows its DNS name
     */
    public MonmapService(
            KeyValueStore store,
            Reactor reactor,
            MonSessionMap sessions,
            MonMap initial,
            UnaryOperator<MonMap> withOwnAddrs) {
        super(PREFIX, store);
        this.reactor = reactor;
        clock = reactor.clock();
        this.sessions = sessions;
        this.withOwnAddrs = withOwnAddrs;
        map = withOwnAddrs.apply(initial);
    }

    /** Returns the newest map in a store, or null if there is none. */
    public static @Nullable MonMap load(KeyValueStore store) {
        Bytes stored = store.get(PREFIX, Long.toString(store.number(PREFIX, LAST_COMMITTED)));
        return stored == null ? null : MonMap.CODEC.fromBytes(stored);
    }

    /**
     * Returns the transaction that injects a monitor map into a stopped monitor's store as its newest map, bypassing
     * Paxos. Used for {@code ceph-mon --inject-monmap}.
     */
    public static StoreTransaction injection(KeyValueStore store, MonMap map) {
        StoreTransaction change = new StoreTransaction()
                .put(PREFIX, Integer.toString(map.epoch()), map.encoded())
                .put(PREFIX, LAST_COMMITTED, map.epoch())
                .put(PREFIX, INJECTED, 1);
        return store.number(PREFIX, FIRST_COMMITTED) == 0 ? change.put(PREFIX, FIRST_COMMITTED, map.epoch()) : change;
    }

    /**
     * Proposes the current monitor map as a new epoch, on the leader, in three cases. If the map was put into a stopped
     * monitor's store, the proposal spreads it to the other monitors. If monitors have moved, it commits their
     * addresses. If the map lacks the current release and features, the proposal adds them.
     */
    public void bringUpToDate() {
        MonMap committed = load(store());
        boolean isAhead = committed != null
                && (committed.epoch() < map.epoch() || !committed.monitors().equals(map.monitors()));
        if (stored(INJECTED) != null || isAhead || !map.equals(map.ofPacific())) {
            change(pendingMap());
        }
    }

    /**
     * Returns the newest known map, which is the committed one or came from another monitor. Monitors that have moved
     * may have newer addresses in it than in the committed map of the same epoch.
     */
    public MonMap map() {
        return map;
    }

    /** Adopts a newer monitor map that another monitor has sent. */
    public void adopt(MonMap newer) {
        if (newer.epoch() > map.epoch()) {
            map = withOwnAddrs.apply(newer);
        }
    }

    /** Notes the new addresses of another monitor, until the next epoch. Returns whether the map has changed. */
    public boolean move(String name, EntityAddrs addrs) {
        MonMap before = map;
        map = map.withMoved(name, addrs);
        return !map.equals(before);
    }

    /**
     * Sets the provisional monitor map of a new cluster, which lists the monitors expected to form the first quorum.
     * Does nothing once a real map, with an epoch above 0, exists.
     */
    public void expect(MonMap seed) {
        if (map.epoch() == 0) {
            map = seed;
        }
    }

    /** Sets the listener that is called when a committed map has other monitors than the previous one. */
    public void listen(Runnable listener) {
        whenChanged = listener;
    }

    /** Returns the monitor map with the pending changes. */
    public MonMap pendingMap() {
        return pending == null ? map : pending;
    }

    /** Proposes a map. Its epoch and time are set when it is encoded. */
    public void change(MonMap next) {
        propose();
        pending = next;
    }

    @Override
    protected void createInitial() {
        pending = map.withEpoch(1, clock.now());
        propose();
    }

    @Override
    protected void updateFromPaxos(long version) {
        MonMap committed = mapOf(version);
        if (committed != null && committed.epoch() > map.epoch()) {
            MonMap before = map;
            map = withOwnAddrs.apply(committed);
            hasMonitorMoved = before.monitors().values().stream()
                    .anyMatch(old -> old.isPlaced()
                            && committed.rank(old.name()) >= 0
                            && !old.addrs().equals(committed.addrs(old.name())));
            boolean same = committed.ranks().equals(before.ranks())
                    && committed.monitors().equals(before.monitors())
                    && committed.strategy() == before.strategy()
                    && committed.disallowedLeaders().equals(before.disallowedLeaders());
            if (!same) {
                whenChanged.run();
            }
        }
    }

    @Override
    protected void createPending() {
        pending = null;
    }

    @Override
    protected void encodePending(StoreTransaction transaction, long version) {
        MonMap next = pendingMap().ofPacific().withEpoch((int) version, clock.now());
        transaction.put(prefix(), Long.toString(version), next.encoded());
        transaction.erase(prefix(), INJECTED);
    }

    /** Adds a monitor's metadata to a transaction if it has changed. */
    public void rememberMetadata(String name, Map<String, String> metadata, StoreTransaction into) {
        Bytes encoded = DaemonMetadata.encode(metadata);
        if (!metadata.isEmpty() && !Objects.equals(encoded, store().get(METADATA, name))) {
            into.put(METADATA, name, encoded);
        }
    }

    public Map<String, String> metadata(String name) {
        return DaemonMetadata.decode(store().get(METADATA, name));
    }

    public @Nullable MonMap mapOf(long epoch) {
        return stored(Long.toString(epoch), MonMap.CODEC);
    }

    @Override
    protected void afterCommit() {
        Runnable publish = () -> sessions.subscribers("monmap", this::sendMap);
        if (hasMonitorMoved) {
            hasMonitorMoved = false;
            reactor.schedule(MOVE_NOTICE_DELAY, publish);
        } else {
            publish.run();
        }
    }

    /** Sends a subscriber the map if it is newer than the last one it received. */
    public void sendMap(MonSession session) {
        session.sendIfNewer("monmap", map.epoch(), () -> new MonMapMessage(map.encoded()));
    }
}
