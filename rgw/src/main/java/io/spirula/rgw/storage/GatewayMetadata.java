package io.spirula.rgw.storage;

import io.spirula.common.kms.WrappingKey;
import io.spirula.common.store.CacheCounters;
import io.spirula.rgw.keyring.EncryptingTable;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.keyring.KeySetStore;
import io.spirula.rgw.store.CachedTable;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.ThrottledTable;
import io.spirula.rgw.store.WriteForwardingTable;
import io.spirula.rgw.stream.UserThrottle;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's users, buckets, settings and key ring, as one reactor sees them. They share one table, which this class
 * encrypts and caches, and whose changes it sends through the master zone.
 */
public final class GatewayMetadata {
    /** The table of users, buckets and settings. */
    public static final String ROOT = "root";

    /**
     * The namespace in the {@link NamedDocumentStore} for gateway-wide settings, such as default quotas, rate limits
     * and storage classes. Gateways follow the storage classes, and read the others only when they start.
     */
    public static final String GLOBAL = "global";

    private static final int MAX_GLOBAL = 1000;

    private final GatewayStore store;
    private final IdGenerator ids;
    private final Map<String, String> global;
    private final CacheCounters cacheCounters;
    private final EncryptingTable uncachedRoot;
    private final CachedTable root;
    private final MultisiteLink multisite;
    private final KeyRing keyRing;
    private final UserRegistry users;
    private final BucketRegistry buckets;
    private final NamedDocumentStore settings;
    private final WorkDivision division;

    /** @param main the instance on the gateway's main reactor; null for that one itself */
    GatewayMetadata(
            GatewayStore store,
            IdGenerator ids,
            Map<String, String> global,
            WrappingKey wrappingKey,
            KeySetStore.Resumer reactor,
            @Nullable GatewayMetadata main) {
        this.store = store;
        this.ids = ids;
        this.global = global;
        this.cacheCounters = main == null ? new CacheCounters() : main.cacheCounters;
        this.uncachedRoot = new EncryptingTable(store.table(ROOT), this::keyRing);
        this.root = new CachedTable(
                uncachedRoot, store.notices(), ids.clock(), cacheCounters, BucketRegistry::isOnlyListed);
        this.multisite = new MultisiteLink(root::commit);
        Table routed = new WriteForwardingTable(
                root,
                change -> multisite.callbacks().commit(change).whenComplete((unused, ignored) -> root.evict(change)));
        this.keyRing = new KeyRing(
                new KeySetStore(root, wrappingKey, reactor, main == null ? null : main.keyRing.store()),
                routed,
                () -> multisite.callbacks().askMasterForKeys(),
                ids.clock(),
                ids.random());
        this.users = new UserRegistry(routed);
        this.buckets = bucketsIn(routed);
        this.settings = new NamedDocumentStore(routed);
        this.division = new WorkDivision(store.roster(), buckets, ids.clock());
    }

    /** Reads the present gateway-wide settings, past all caches. */
    static CompletableFuture<SequencedMap<String, String>> readGlobal(GatewayStore store) {
        return new NamedDocumentStore(store.table(ROOT)).list(GLOBAL, "", MAX_GLOBAL);
    }

    private BucketRegistry bucketsIn(Table table) {
        return new BucketRegistry(
                store, table, root, ids, bucket -> multisite.callbacks().checkEmpty(bucket));
    }

    public UserRegistry users() {
        return users;
    }

    public BucketRegistry buckets() {
        return buckets;
    }

    /** Returns a view of the bucket registry whose metadata reads and writes pass through a user's throttle. */
    public BucketRegistry buckets(UserThrottle throttle) {
        return bucketsIn(new ThrottledTable(users.table(), throttle));
    }

    /** Returns the division of the periodic work among the gateways. Only the main reactor's knows the others. */
    public WorkDivision division() {
        return division;
    }

    /** Returns the settings of the whole gateway, such as roles and topics. */
    public NamedDocumentStore settings() {
        return settings;
    }

    /**
     * Returns the gateway-wide settings by name, such as default quotas, rate limits and storage classes. The values
     * are those that were stored when this gateway started.
     */
    public Map<String, String> global() {
        return global;
    }

    public KeyRing keyRing() {
        return keyRing;
    }

    public MultisiteLink multisite() {
        return multisite;
    }

    /**
     * Returns the table of users, buckets and settings for direct access. Writes through the returned table bypass
     * multisite replication.
     */
    public Table root() {
        return root;
    }

    /** Returns the table of {@link #root} without its cache. */
    public EncryptingTable uncachedRoot() {
        return uncachedRoot;
    }

    /** Returns the {@link CachedTable#revision} of the users, buckets and settings. */
    public long revision() {
        return root.revision();
    }

    /** Returns the counters of the cache, for all reactors together. */
    public CacheCounters cacheCounters() {
        return cacheCounters;
    }

    void enableCache(long bytes) {
        root.enableCache(bytes);
    }
}
