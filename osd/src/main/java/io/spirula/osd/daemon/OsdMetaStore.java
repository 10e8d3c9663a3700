package io.spirula.osd.daemon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.common.message.CompatSet;
import io.spirula.common.message.osd.OsdSuperblock;
import io.spirula.common.store.CacheCounters;
import io.spirula.common.store.LruMap;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.Uuid;
import io.spirula.osd.OsdException;
import io.spirula.osd.peering.PgPeering;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An OSD's data outside of placement groups: its identity, and the OSD maps, as full maps and incremental maps, with a
 * cache of decoded ones. Ceph: the meta collection with osd_superblock, osdmap.N, inc_osdmap.N. Used on the store's
 * reactor only.
 */
public final class OsdMetaStore {
    private static final CompatSet FEATURES =
            new CompatSet(Map.of(), Map.of(), new TreeMap<>(Map.of(1L, "initial feature set (spirula 1)")));
    private static final int CACHED_MAPS = 50;

    private static final ObjectId SUPERBLOCK = object("osd_superblock");
    private static final ObjectId FULL = object("osdmaps");
    private static final ObjectId INCREMENTAL = object("inc_osdmaps");
    private static final Bytes SUPERBLOCK_KEY = Bytes.of("superblock");

    /** The key of the {@link #storeEpoch}. Its value is empty until the first boot. */
    private static final Bytes STORE_EPOCH_KEY = Bytes.of("store_epoch");

    /** The key of {@link #wasUnreachable}, which is absent if that is false. */
    private static final Bytes UNREACHABLE_KEY = Bytes.of("unreachable");

    private final ObjectStore store;
    private final LruMap<Integer, OsdMap> decoded = new LruMap<>(CACHED_MAPS);
    /**
     * The newest incremental OSD maps. Peers that need maps are usually a few epochs behind, so the reactor need not
     * read the store for them.
     */
    private final TreeMap<Integer, Bytes> increments = new TreeMap<>();

    private final int found;
    private OsdSuperblock superblock;
    private @Nullable Bytes storeEpoch;
    private boolean wasUnreachable;
    private boolean hasTrimmed;

    private OsdMetaStore(ObjectStore store, OsdSuperblock superblock) {
        this.store = store;
        found = superblock.newestMap();
        this.superblock = superblock;
        storeEpoch = value(store, SUPERBLOCK, STORE_EPOCH_KEY);
        wasUnreachable = value(store, SUPERBLOCK, UNREACHABLE_KEY) != null;
    }

    private static ObjectId object(String name) {
        return ObjectId.head(-1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of(name), 0);
    }

    /**
     * Creates a new OSD's store.
     *
     * @throws OsdException if the store belongs to another OSD
     */
    static void initialize(ObjectStore store, Uuid cluster, int whoami, Uuid osdFsid, Runnable durable) {
        if (store.exists(CollectionId.META)) {
            OsdMetaStore existing = open(store);
            existing.check(cluster, whoami);
            durable.run();
            return;
        }
        OsdSuperblock fresh =
                new OsdSuperblock(cluster, whoami, 0, 0, 0, 0, FEATURES, 0, 0, osdFsid, 0, Instant.EPOCH, 0);
        Transaction transaction = new Transaction()
                .add(new Transaction.CreateCollection(CollectionId.META))
                .add(CollectionId.META, new ObjectChange.Touch(FULL))
                .add(CollectionId.META, new ObjectChange.Touch(INCREMENTAL))
                .add(CollectionId.META, new ObjectChange.Touch(SUPERBLOCK))
                .add(put(SUPERBLOCK, STORE_EPOCH_KEY, Bytes.EMPTY))
                .add(put(SUPERBLOCK, SUPERBLOCK_KEY, OsdSuperblock.CODEC.toBytes(fresh)));
        store.submit(transaction, durable);
    }

    /**
     * Opens the meta collection of an OSD's store.
     *
     * @throws OsdException if the store has none
     * @throws StoreException if the superblock is lost
     */
    public static OsdMetaStore open(ObjectStore store) {
        if (!store.exists(CollectionId.META)) {
            throw new OsdException("the store has no OSD superblock: create it with --mkfs");
        }
        Bytes encoded = value(store, SUPERBLOCK, SUPERBLOCK_KEY);
        if (encoded == null) {
            throw new StoreException(StoreException.Kind.DAMAGED, "the OSD's superblock is lost");
        }
        return new OsdMetaStore(store, OsdSuperblock.CODEC.fromBytes(encoded));
    }

    /**
     * Checks the store's identity.
     *
     * @throws OsdException if it belongs to another cluster or another OSD
     */
    void check(@Nullable Uuid cluster, int whoami) {
        if (superblock.whoami() != whoami) {
            throw new OsdException("the store is osd." + superblock.whoami() + "'s and not osd." + whoami + "'s");
        }
        if (cluster != null && !superblock.clusterFsid().equals(cluster)) {
            throw new OsdException(
                    "the store belongs to cluster " + superblock.clusterFsid() + " and not to " + cluster);
        }
    }

    /** Returns whether no OSD has asked to be marked up with this store yet. */
    boolean isNew() {
        return storeEpoch != null && storeEpoch.isEmpty();
    }

    /** Returns the newest epoch before this store's first boot, or 0 if release 0.1.0 has created the store. */
    int storeEpoch() {
        return storeEpoch == null || storeEpoch.isEmpty() ? 0 : new Decoder(storeEpoch).i32();
    }

    /** Records the {@link #storeEpoch} of a new store. It becomes durable before any PG does. */
    void saveStoreEpoch(int epoch) {
        storeEpoch = new Encoder().u32(epoch).toBytes();
        store.submit(new Transaction().add(put(SUPERBLOCK, STORE_EPOCH_KEY, storeEpoch)), () -> {});
    }

    /** Returns whether the OSD has stayed down because peers could not connect to it, and has not been up since. */
    boolean wasUnreachable() {
        return wasUnreachable;
    }

    void saveUnreachable(boolean isUnreachable) {
        if (isUnreachable != wasUnreachable) {
            wasUnreachable = isUnreachable;
            Transaction change = isUnreachable
                    ? new Transaction().add(put(SUPERBLOCK, UNREACHABLE_KEY, Bytes.of("1")))
                    : new Transaction()
                            .add(CollectionId.META, new ObjectChange.OmapRemove(SUPERBLOCK, List.of(UNREACHABLE_KEY)));
            store.submit(change, () -> {});
        }
    }

    public OsdSuperblock superblock() {
        return superblock;
    }

    /**
     * Rebuilds the full OSD maps that the store {@linkplain ObjectStore#INCOMPLETE has lost}, from the incremental
     * maps. If a map cannot be rebuilt, trims it and all older maps.
     *
     * @throws StoreException if a PG may need a map that cannot be rebuilt
     */
    void restoreLostMaps() {
        List<Bytes> mark = List.of(ObjectStore.INCOMPLETE);
        if (store.omapValues(CollectionId.META, FULL, mark).isEmpty()) {
            return;
        }
        Transaction transaction = new Transaction().add(CollectionId.META, new ObjectChange.OmapRemove(FULL, mark));
        int first = oldest();
        Bytes before = null;
        for (int epoch = Math.max(1, oldest()); epoch <= newest(); epoch++) {
            Bytes full = full(epoch);
            Bytes incremental = full == null ? incremental(epoch) : null;
            if (incremental != null && before != null) {
                OsdMapIncremental change = OsdMapIncremental.CODEC.fromBytes(incremental);
                OsdMap next = OsdMap.CODEC.fromBytes(before).apply(change);
                if (change.leadsTo(next)) {
                    full = next.encoded();
                    transaction.add(put(FULL, key(epoch), full));
                }
            }
            first = full == null ? epoch + 1 : first;
            before = full;
        }
        if (first > oldest() && first > oldestNeeded()) {
            throw new StoreException(StoreException.Kind.DAMAGED, "the OSD map of epoch " + (first - 1) + " is lost");
        }
        trim(first, transaction);
        save(first, newest(), superblock.clusterOsdmapTrimLowerBound(), transaction);
        store.submit(transaction, () -> {});
    }

    /**
     * Returns the oldest OSD map epoch that a stored PG still needs: the lowest epoch that any PG has persisted.
     * Returns the newest epoch if there is no PG.
     */
    private int oldestNeeded() {
        return store.collections().stream()
                .map(CollectionId::pg)
                .filter(Objects::nonNull)
                .mapToInt(pg -> PgPeering.stored(store, pg).epoch())
                .reduce(newest(), Math::min);
    }

    /** Returns the newest OSD map's epoch; 0 before the first one. */
    public int newest() {
        return superblock.newestMap();
    }

    /** Returns the newest OSD map's epoch at the time when the store was opened; 0 for a new store. */
    int found() {
        return found;
    }

    public int oldest() {
        return superblock.oldestMap();
    }

    /** Adds the next OSD map to {@code transaction}, with the incremental map that led to it if there was one. */
    void add(OsdMap map, Bytes full, @Nullable Bytes incremental, Transaction transaction) {
        decoded.put(map.epoch(), map);
        transaction.add(put(FULL, key(map.epoch()), full));
        if (incremental != null) {
            Bytes compact = incremental.compact();
            increments.put(map.epoch(), compact);
            if (increments.size() > CACHED_MAPS) {
                increments.pollFirstEntry();
            }
            transaction.add(put(INCREMENTAL, key(map.epoch()), compact));
        }
    }

    /**
     * Returns the transaction op that stores a single OSD map older than the stored range, which an imported PG needs.
     */
    public static Transaction.Op olderMap(int epoch, Bytes full) {
        return put(FULL, key(epoch), full);
    }

    /**
     * Removes the OSD maps before the epoch {@code oldest}. The first trim after a start also removes the
     * {@linkplain #olderMap single old maps} that were stored for imported PGs.
     */
    void trim(int oldest, Transaction transaction) {
        if (oldest <= superblock.oldestMap() || superblock.oldestMap() == 0) {
            return;
        }
        if (!hasTrimmed) {
            hasTrimmed = true;
            transaction.add(CollectionId.META, new ObjectChange.OmapRemoveRange(FULL, key(0), key(oldest())));
        }
        List<Bytes> keys = new ArrayList<>();
        for (int epoch = superblock.oldestMap(); epoch < oldest; epoch++) {
            keys.add(key(epoch));
            decoded.remove(epoch);
            increments.remove(epoch);
        }
        transaction.add(CollectionId.META, new ObjectChange.OmapRemove(FULL, keys));
        transaction.add(CollectionId.META, new ObjectChange.OmapRemove(INCREMENTAL, keys));
    }

    /**
     * Writes the epochs of the oldest and newest stored OSD maps to the superblock.
     *
     * @param trimLowerBound the oldest map that is needed in the cluster, as far as is known
     */
    void save(int oldest, int newest, int trimLowerBound, Transaction transaction) {
        save(oldest, newest, superblock.cleanThru(), superblock.mounted(), trimLowerBound, transaction);
    }

    /**
     * Records a clean shutdown in the superblock: the epoch in which this OSD booted ({@code mounted}), and the last
     * epoch that it completed ({@code cleanThru}). Source: OSD::shutdown.
     */
    void saveCleanStop(int mounted, int cleanThru) {
        Transaction transaction = new Transaction();
        save(oldest(), newest(), cleanThru, mounted, superblock.clusterOsdmapTrimLowerBound(), transaction);
        store.submit(transaction, () -> {});
    }

    private void save(int oldest, int newest, int cleanThru, int mounted, int trimLowerBound, Transaction transaction) {
        OsdSuperblock s = superblock;
        superblock = new OsdSuperblock(
                s.clusterFsid(),
                s.whoami(),
                newest,
                oldest,
                newest,
                s.weight(),
                s.compatFeatures(),
                cleanThru,
                mounted,
                s.osdFsid(),
                s.purgedSnapsLast(),
                s.lastPurgedSnapsScrub(),
                trimLowerBound);
        transaction.add(put(SUPERBLOCK, SUPERBLOCK_KEY, OsdSuperblock.CODEC.toBytes(superblock)));
    }

    /** Returns the OSD map of an epoch, or null if it is not kept. */
    @Nullable
    OsdMap map(int epoch) {
        OsdMap cached = decoded.get(epoch);
        if (cached != null) {
            return cached;
        }
        Bytes full = full(epoch);
        if (full == null) {
            return null;
        }
        OsdMap map = OsdMap.CODEC.fromBytes(full);
        decoded.put(epoch, map);
        return map;
    }

    public @Nullable Bytes full(int epoch) {
        return value(store, FULL, key(epoch));
    }

    /**
     * Returns the incremental map that led to an epoch's map, without a read of the store; null if it is not in memory.
     */
    @Nullable
    Bytes recentIncremental(int epoch) {
        return increments.get(epoch);
    }

    /** Returns the incremental map that led to an epoch's map; null if it is not kept, or cannot be read. */
    public @Nullable Bytes incremental(int epoch) {
        try {
            return value(store, INCREMENTAL, key(epoch));
        } catch (StoreException e) {
            e.requireDamage();
            return null;
        }
    }

    private static @Nullable Bytes value(ObjectStore store, ObjectId object, Bytes key) {
        return store.omapValues(CollectionId.META, object, List.of(key)).get(key);
    }

    /** Reads the newest incremental maps into memory. */
    void loadIncrements() {
        for (int epoch = Math.max(1, newest() - CACHED_MAPS + 1); epoch <= newest(); epoch++) {
            Bytes incremental = incremental(epoch);
            if (incremental != null) {
                increments.put(epoch, incremental);
            }
        }
    }

    private static Bytes key(int epoch) {
        return Bytes.of(String.format("%010d", Integer.toUnsignedLong(epoch)));
    }

    private static Transaction.Op put(ObjectId object, Bytes key, Bytes value) {
        SortedMap<Bytes, Bytes> one = new TreeMap<>(Map.of(key, value));
        return new Transaction.Change(CollectionId.META, new ObjectChange.OmapSet(object, one));
    }

    CacheCounters cacheCounters() {
        return decoded.counters();
    }
}
