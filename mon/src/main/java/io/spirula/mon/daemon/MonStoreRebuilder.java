package io.spirula.mon.daemon;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Uuid;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.election.Elector;
import io.spirula.mon.mdsmap.FsMapRestorer;
import io.spirula.mon.monmap.MkfsStoreData;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osdmap.OsdmapHistoryRebuilder;
import io.spirula.mon.paxos.PersistentPaxosState;
import io.spirula.mon.store.EncryptedStore;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.RocksKeyValueStore;
import io.spirula.mon.store.StoreFailure;
import io.spirula.mon.store.StoreFormat;
import io.spirula.mon.store.StoreTransaction;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a monitor's store from the data of the OSDs, for a cluster that has lost all monitors. The maps and keys of
 * each OSD are {@linkplain #addMap collected} first. {@link #finish} then creates a store that a monitor can start
 * with; until then, a monitor refuses to start with the incomplete store. Ceph: tools/rebuild_mondb.cc,
 * ceph_monstore_tool.cc.
 */
public final class MonStoreRebuilder implements AutoCloseable {
    private static final String PREFIX = "rebuild";
    private static final String CLUSTER = "fsid";
    private static final String OSD = "osd.";
    private static final int FLUSH_BATCH_SIZE = 60;

    private final KeyValueStore store;
    private final Runnable release;
    private final OsdmapHistoryRebuilder maps;
    private StoreTransaction collected = new StoreTransaction();

    /** Starts to rebuild a monitor's store. The caller closes it. */
    public MonStoreRebuilder(KeyValueStore store) {
        this(store, () -> {});
    }

    private MonStoreRebuilder(KeyValueStore store, Runnable release) {
        this.store = store;
        this.release = release;
        maps = new OsdmapHistoryRebuilder(store);
    }

    /**
     * Opens the store in a monitor's directory, or creates one.
     *
     * @throws StoreFailure if it is the store of a monitor that can run
     */
    public static MonStoreRebuilder open(Path directory, WrappingKey wrapping, RandomGenerator random) {
        Path path = directory.resolve("store.db");
        boolean exists = RocksKeyValueStore.exists(path);
        EncryptedStore store =
                exists ? EncryptedStore.open(path, wrapping, random) : EncryptedStore.create(path, wrapping, random);
        if (!exists) {
            store.apply(StoreFormat.mark().put(PREFIX, CLUSTER, Bytes.EMPTY));
        } else if (store.get(PREFIX, CLUSTER) == null) {
            store.close();
            throw new StoreFailure(
                    "'" + directory + "' holds a monitor's store: move it away, or name another directory");
        }
        try {
            return new MonStoreRebuilder(store.rewrap(wrapping), store::close);
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /**
     * Records the fsid of the cluster whose monitor store is being rebuilt.
     *
     * @throws StoreFailure if the store already holds data of another cluster
     */
    public void cluster(Uuid fsid) {
        Uuid known = knownCluster();
        if (known == null) {
            store.apply(new StoreTransaction().put(PREFIX, CLUSTER, Uuid.CODEC.toBytes(fsid)));
        } else if (!known.equals(fsid)) {
            throw new StoreFailure("error: cluster_uuid " + known + " != " + fsid
                    + ": this OSD belongs to another cluster than those before");
        }
    }

    private @Nullable Uuid knownCluster() {
        Bytes known = store.get(PREFIX, CLUSTER);
        return known == null || known.isEmpty() ? null : Uuid.CODEC.fromBytes(known);
    }

    /**
     * Adds an OSD map to the store unless the store already has that epoch. Returns whether the map was added. The map
     * is durable after {@link #flush}.
     */
    public boolean addMap(int epoch, Bytes full, @Nullable Bytes incremental) {
        StoreTransaction added = maps.missing(epoch, full, incremental);
        collected.append(added);
        if (collected.changes().size() >= FLUSH_BATCH_SIZE) {
            flush();
        }
        return !added.isEmpty();
    }

    /** Records that all OSD maps have been collected from the OSD with the given UUID. */
    public void addOsd(Uuid osd) {
        collected.put(PREFIX, OSD + osd, Bytes.EMPTY);
    }

    boolean hasOsd(Uuid osd) {
        return store.get(PREFIX, OSD + osd) != null;
    }

    /** Returns the cephx keys that have been collected from the OSDs. */
    Keyring keys() {
        return MkfsStoreData.keyring(store);
    }

    OsdmapHistoryRebuilder maps() {
        flush();
        return maps;
    }

    /** Adds an entity's key if it is missing. */
    public void addKey(EntityName name, EntityAuth auth) {
        Keyring known = MkfsStoreData.keyring(store);
        if (known.find(name) == null) {
            collected.append(MkfsStoreData.keys(known.with(name, auth)));
            flush();
        }
    }

    /** Makes the collected data durable. */
    public void flush() {
        if (!collected.isEmpty()) {
            store.apply(collected);
            collected = new StoreTransaction();
        }
    }

    /**
     * Returns the id of the cluster that the OSDs belong to.
     *
     * @throws StoreFailure if nothing has been collected
     */
    public Uuid cluster() {
        Uuid known = knownCluster();
        if (known == null) {
            throw new StoreFailure("there is nothing to rebuild a store from: collect the OSDs' maps first,"
                    + " with ceph-objectstore-tool --op update-mon-db");
        }
        return known;
    }

    /**
     * Completes the store of a monitor with one durable write.
     *
     * @param keys additional keys, which have priority over the collected ones
     * @param now the current time, from which the epoch of the new monitor map is derived
     * @return the epoch of the newest OSD map
     */
    public int finish(List<MonInfo> monitors, Keyring keys, Instant now) {
        flush();
        MonMap monMap = MonMap.of(cluster(), monMapEpoch(now), now, monitors);
        Keyring keyring = MkfsStoreData.keyring(store);
        for (var entry : keys.entries().entrySet()) {
            keyring = keyring.with(entry.getKey(), entry.getValue());
        }
        StoreTransaction contents = MkfsStoreData.keys(keyring)
                .append(AuthService.globalIdsFrom(now))
                .append(FsMapRestorer.changes(store, maps.map(maps.newest()), now));
        return finish(contents, monMap, now);
    }

    /**
     * Returns advice for the operator about the file systems and data pools that the rebuilt store lacks. Each line
     * names one of them and the command that recovers it.
     */
    public List<String> missingFileSystems() {
        return FsMapRestorer.advice(store, maps.map(maps.newest()));
    }

    /** Completes the store with the given contents and monitor map. Returns the epoch of the newest OSD map. */
    int finish(StoreTransaction contents, MonMap monMap, Instant now) {
        // No monitor commits once in each millisecond, so this is more than the version of any lost monitor.
        long version = now.toEpochMilli();
        contents.append(maps().complete(now))
                .append(MonmapService.injection(store, monMap))
                .put(
                        PersistentPaxosState.PREFIX,
                        Long.toString(version),
                        StoreTransaction.CODEC.toBytes(new StoreTransaction()))
                .put(PersistentPaxosState.PREFIX, PersistentPaxosState.FIRST_COMMITTED, version)
                .put(PersistentPaxosState.PREFIX, PersistentPaxosState.LAST_COMMITTED, version)
                .put(Elector.PREFIX, "joined", 1);
        contents.eraseAll(store, PREFIX);
        store.apply(contents);
        return maps.newest();
    }

    /**
     * Returns the epoch for the monitor map of a rebuilt store: the minutes since 1970. The epochs of the lost maps are
     * unknown, and this one is surely higher. It must be, because running clients ignore lower epochs, and a lost
     * monitor that returns must not override the new map.
     */
    static int monMapEpoch(Instant now) {
        return Math.toIntExact(now.getEpochSecond() / 60);
    }

    @Override
    public void close() {
        flush();
        release.run();
    }
}
