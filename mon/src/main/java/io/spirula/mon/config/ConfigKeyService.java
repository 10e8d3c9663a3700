package io.spirula.mon.config;

import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.mon.KvData;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.mon.service.PaxosService;
import io.spirula.mon.session.MonSession;
import io.spirula.mon.session.MonSessionMap;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A store of keys with arbitrary values, for administrators, manager modules and the central configuration. Each
 * version contains the changes that it made. Ceph: KVMonitor.
 */
public final class ConfigKeyService extends PaxosService {

    /**
     * The config-key prefixes that only administrators may access. The monitors and the manager trust the values under
     * them, so a client that could write them would gain those daemons' privileges.
     */
    private static final List<String> RESERVED =
            List.of("config/", "config-history/", MonitorStateSnapshot.STORE_PREFIX, MonitorStateSnapshot.HOSTS_PREFIX);

    private static final String SUBSCRIPTION = "kv:";

    /** The monitor store's prefix for config-key entries, as in Ceph. */
    public static final String KEYS = "mon_config_key";

    private final MonSessionMap sessions;

    /** The uncommitted changes to the config-key store. An empty value means that the key is removed. */
    private final NavigableMap<String, Optional<Bytes>> pending = new TreeMap<>();

    private NavigableMap<String, Bytes> ofManager = Collections.emptyNavigableMap();
    private long ofManagerVersion;

    public ConfigKeyService(KeyValueStore store, MonSessionMap sessions) {
        super("kv", store);
        this.sessions = sessions;
    }

    /**
     * Returns the config-key prefix for the records of {@code fs subvolume authorize} in a volume. Each record names
     * the tenant that owns one auth ID.
     */
    public static String tenantsOf(String volume) {
        return "mgr/volumes/tenant/" + volume + "/";
    }

    /**
     * Returns whether a client with config-key caps may read and write a key. Reserved prefixes also need the caps for
     * {@code ceph auth}.
     */
    static boolean isAccessible(String key, MonCaps caps) {
        return RESERVED.stream().noneMatch(key::startsWith) || caps.managesKeys();
    }

    public @Nullable Bytes value(String key) {
        return store().get(KEYS, key);
    }

    /** Returns the value of a config-key including uncommitted changes, or null if the key does not exist. */
    public @Nullable Bytes latest(String key) {
        Optional<Bytes> change = pending.get(key);
        return change == null ? value(key) : change.orElse(null);
    }

    /** Passes every key with a prefix, and its value, to {@code action} in order. */
    public void scan(String keyPrefix, BiConsumer<String, Bytes> action) {
        store().scan(KEYS, keyPrefix, (key, value) -> {
            boolean fits = key.startsWith(keyPrefix);
            if (fits) {
                action.accept(key, value);
            }
            return fits;
        });
    }

    /** Returns the config-key entries whose keys start with a prefix, including uncommitted changes. */
    public NavigableMap<String, Bytes> allLatest(String keyPrefix) {
        NavigableMap<String, Bytes> all = new TreeMap<>();
        scan(keyPrefix, all::put);
        pending.forEach((key, value) -> {
            if (key.startsWith(keyPrefix)) {
                all.compute(key, (k, old) -> value.orElse(null));
            }
        });
        return all;
    }

    /** Returns an immutable copy of the committed config-key entries that belong to manager modules. */
    public NavigableMap<String, Bytes> managerValues() {
        if (ofManagerVersion != version()) {
            Map<String, Optional<Bytes>> updates = new TreeMap<>();
            boolean isIncremental = ofManagerVersion > 0
                    && ofManagerVersion < version()
                    && MonitorStateSnapshot.STORE_PREFIXES.stream()
                            .allMatch(start -> collect(ofManagerVersion + 1, start, updates));
            if (!isIncremental) {
                TreeMap<String, Bytes> all = new TreeMap<>();
                MonitorStateSnapshot.STORE_PREFIXES.forEach(start -> scan(start, all::put));
                ofManager = Collections.unmodifiableNavigableMap(all);
            } else if (!updates.isEmpty()) {
                TreeMap<String, Bytes> all = new TreeMap<>(ofManager);
                updates.forEach((key, value) ->
                        all.compute(key, (k, old) -> value.map(Bytes::compact).orElse(null)));
                ofManager = Collections.unmodifiableNavigableMap(all);
            }
            ofManagerVersion = version();
        }
        return ofManager;
    }

    /** Renames all keys that start with {@code from} to start with {@code to}. */
    public void move(String from, String to) {
        allLatest(from).forEach((key, value) -> {
            remove(key);
            put(to + key.substring(from.length()), value);
        });
    }

    public void put(String key, Bytes value) {
        propose();
        pending.put(key, Optional.of(value.compact()));
    }

    public void remove(String key) {
        propose();
        pending.put(key, Optional.empty());
    }

    @Override
    protected void updateFromPaxos(long version) {
        // Values are read from the store when they are needed.
    }

    @Override
    protected void createPending() {
        pending.clear();
    }

    @Override
    protected void encodePending(StoreTransaction transaction, long version) {
        pending.forEach((key, value) ->
                value.ifPresentOrElse(v -> transaction.put(KEYS, key, v), () -> transaction.erase(KEYS, key)));
        transaction.put(prefix(), Long.toString(version), KvData.encode(pending));
    }

    @Override
    protected long versionsKept() {
        return 100;
    }

    @Override
    protected void afterCommit() {
        sessions.subscriptions(ConfigKeyService::isSubscription, this::send);
    }

    public static boolean isSubscription(String what) {
        return what.startsWith(SUBSCRIPTION);
    }

    /**
     * Sends a subscriber the changes since its last update, or all values if these changes are no longer known. The
     * caller must check that the subscriber may read the keys.
     */
    public void send(MonSession session, String what) {
        MonSession.Subscription s = session.subscriptions().get(what);
        if (s == null || s.next() > version()) {
            return;
        }
        String keyPrefix = what.substring(SUBSCRIPTION.length());
        TreeMap<String, Optional<Bytes>> updates = new TreeMap<>();
        boolean incremental = s.next() > 1 && s.next() >= firstCommitted() && collect(s.next(), keyPrefix, updates);
        if (!incremental) {
            updates.clear();
            scan(keyPrefix, (key, value) -> updates.put(key, Optional.of(value)));
        }
        updates.keySet().removeIf(key -> !isAccessible(key, session.caps()));
        session.send(new KvData(version(), keyPrefix, incremental, KvData.encode(updates)));
        session.sent(what, version());
    }

    private boolean collect(long from, String keyPrefix, Map<String, Optional<Bytes>> updates) {
        for (long v = from; v <= version(); v++) {
            Bytes changes = stored(Long.toString(v));
            if (changes == null) {
                return false;
            }
            KvData.decode(changes).forEach((key, value) -> {
                if (key.startsWith(keyPrefix)) {
                    updates.put(key, value);
                }
            });
        }
        return true;
    }
}
