package io.spirula.mon.mgrmap;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.CephRelease;
import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.maps.mgr.MgrModule;
import io.spirula.common.message.mon.MgrMapMessage;
import io.spirula.common.mgrlink.MgrModuleNames;
import io.spirula.common.types.EntityAddrs;
import io.spirula.mon.service.PaxosService;
import io.spirula.mon.session.MonSession;
import io.spirula.mon.session.MonSessionMap;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The manager map, which contains the address of the active manager. The manager runs in the leading monitor's process.
 * Ceph: MgrMonitor.
 */
public final class MgrmapService extends PaxosService {
    private static final String PREFIX = "mgr";

    private final Clock clock;
    private final MonSessionMap sessions;
    private Consumer<MgrMap> listener = map -> {};
    private MgrMap map = MgrMap.EMPTY;
    private @Nullable MgrMap pending;

    public MgrmapService(KeyValueStore store, Clock clock, MonSessionMap sessions) {
        super(PREFIX, store);
        this.clock = clock;
        this.sessions = sessions;
    }

    /**
     * Returns the transaction that replaces all manager maps in a restored backup by the newest one, renumbered to at
     * least {@code epoch}. The epoch must be high, because clients ignore a map whose epoch they have already seen.
     */
    public static StoreTransaction restoration(KeyValueStore backup, int epoch) {
        StoreTransaction changes = new StoreTransaction();
        Bytes stored = backup.get(PREFIX, Long.toString(backup.number(PREFIX, LAST_COMMITTED)));
        if (stored == null) {
            return changes;
        }
        changes.eraseAll(backup, PREFIX);
        MgrMap newest = MgrMap.CODEC.fromBytes(stored);
        int next = Math.max(epoch, newest.epoch() + 1);
        return changes.put(
                        PREFIX,
                        Integer.toString(next),
                        newest.with(next, b -> {}).encoded())
                .put(PREFIX, FIRST_COMMITTED, next)
                .put(PREFIX, LAST_COMMITTED, next);
    }

    /** Sets the listener that receives each new map. */
    public void listen(Consumer<MgrMap> newListener) {
        listener = newListener;
    }

    public MgrMap map() {
        return map;
    }

    @Override
    protected void createInitial() {
        NavigableSet<String> enabled = new TreeSet<>(List.of("iostat", "nfs", "restful"));
        pending = MgrMap.EMPTY.with(1, b -> {
            b.modules = enabled;
            b.alwaysOnModules = alwaysOn();
        });
        propose();
    }

    /** Returns the modules that are always enabled, by release of the manager. */
    private static NavigableMap<Integer, NavigableSet<String>> alwaysOn() {
        TreeSet<String> nautilus = new TreeSet<>(MgrModuleNames.ALWAYS_ON);
        nautilus.removeAll(List.of("orchestrator", "pg_autoscaler", "telemetry"));
        nautilus.add("orchestrator_cli");
        return new TreeMap<>(Map.of(
                CephRelease.NAUTILUS.number(), nautilus,
                CephRelease.OCTOPUS.number(), new TreeSet<>(MgrModuleNames.ALWAYS_ON),
                CephRelease.PACIFIC.number(), new TreeSet<>(MgrModuleNames.ALWAYS_ON)));
    }

    /** Publishes the address of the active manager. */
    public void activate(String name, long gid, EntityAddrs addrs, long features) {
        List<MgrModule> modules = Stream.concat(MgrModuleNames.ALWAYS_ON.stream(), MgrModuleNames.OPTIONAL.stream())
                .sorted()
                .map(m -> new MgrModule(m, true, "", Collections.emptyNavigableMap()))
                .toList();
        pending = latest().with(latest().epoch() + 1, b -> {
            b.activeName = name;
            b.activeGid = gid;
            b.activeAddrs = addrs;
            b.available = true;
            b.activeChange = clock.steadyNow();
            b.activeFeatures = features;
            b.availableModules = modules;
        });
        propose();
    }

    /** Returns the map with the pending changes. */
    public MgrMap latest() {
        return pending == null ? map : pending;
    }

    public void enable(String module, boolean on) {
        propose();
        TreeSet<String> modules = new TreeSet<>(latest().modules());
        if (on) {
            modules.add(module);
        } else {
            modules.remove(module);
        }
        pending = latest().with(map.epoch() + 1, b -> b.modules = modules);
    }

    /** Publishes the URL of a manager module's HTTP service, or removes it if {@code url} is empty. */
    public void serve(String module, String url) {
        if (latest().services().getOrDefault(module, "").equals(url)) {
            return;
        }
        propose();
        TreeMap<String, String> services = new TreeMap<>(latest().services());
        services.compute(module, (name, old) -> url.isEmpty() ? null : url);
        pending = latest().with(map.epoch() + 1, b -> b.services = services);
    }

    /**
     * Makes the active manager appear restarted, by giving the manager map a new activation time. Clients then
     * reconnect to it.
     */
    public void reactivate() {
        propose();
        pending = latest().with(map.epoch() + 1, b -> b.activeChange = clock.steadyNow());
    }

    /** Returns the map of an epoch, or null if it is not in the store. */
    @Nullable
    public MgrMap mapOf(long epoch) {
        return stored(Long.toString(epoch), MgrMap.CODEC);
    }

    @Override
    protected void updateFromPaxos(long version) {
        map = Objects.requireNonNullElse(mapOf(version), map);
    }

    @Override
    protected void createPending() {
        pending = null;
    }

    @Override
    protected void encodePending(StoreTransaction transaction, long version) {
        transaction.put(prefix(), Long.toString(version), latest().encoded());
    }

    @Override
    protected void afterCommit() {
        sessions.subscribers("mgrmap", this::sendMap);
        listener.accept(map);
    }

    /** Sends a subscriber the map if it is newer than the last one it received. */
    public void sendMap(MonSession session) {
        session.sendIfNewer("mgrmap", map.epoch(), () -> new MgrMapMessage(map.encoded()));
    }
}
