package io.spirula.mon.daemon;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.backup.MonStoreBackup;
import io.spirula.mon.config.ConfigKeyService;
import io.spirula.mon.mdsmap.FsMapRestorer;
import io.spirula.mon.mgrmap.MgrmapService;
import io.spirula.mon.monmap.MkfsStoreData;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osd.OsdSecretStore;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.MemoryKeyValueStore;
import io.spirula.mon.store.StoreFailure;
import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds a monitor store from a backup and from the maps and keys that were collected from the OSDs.
 *
 * <p>Restoring a backup alone is dangerous. Its OSD map lacks newer pools, so the OSDs would delete them. The monitor
 * would also reuse epochs and the ids of pools, snapshots and clients. The restore therefore takes the newest OSD map
 * from any source, and requires that maps were collected from every OSD. All other ids and epochs restart above any
 * value that clients have seen.
 *
 * <p>The backup provides what no OSD knows: keys, configuration, and the data of the other monitor services.
 */
public final class MonBackupRestorer {
    private static final EntityName MON = new EntityName(EntityType.MON, "");
    private static final Duration CLOCK_SKEW_MAX = Duration.ofSeconds(10);

    private final MonStoreBackup backup;
    private final KeyValueStore old = new MemoryKeyValueStore();

    /**
     * The result of restoring a monitor store.
     *
     * @param epoch the epoch of the newest OSD map
     * @param keyless the OSDs that cannot start, because their cephx keys are unknown
     */
    public record Result(int epoch, Keyring keys, List<Integer> keyless) {}

    public MonBackupRestorer(MonStoreBackup backup) {
        this.backup = backup;
        old.apply(backup.keys());
    }

    /** Returns the key of an encrypted disk, or null if the backup has none. */
    public @Nullable Bytes diskKey(Uuid uuid) {
        return old.get(ConfigKeyService.KEYS, OsdSecretStore.dmcrypt(uuid));
    }

    /** Returns the monitor map of the backup. */
    public MonMap monitors() {
        return Objects.requireNonNull(MonmapService.load(old));
    }

    /**
     * Restores the backup into a store, for a cluster of one monitor.
     *
     * @param keys cephx keys that override the keys of the backup and of the OSDs
     * @param lost the OSDs whose stores are gone. Their keys are removed, so that such an OSD cannot return with maps
     *     that conflict with the restored ones
     * @throws StoreFailure if the restore would not be safe
     */
    public Result into(MonStoreRebuilder store, MonInfo monitor, Keyring keys, Set<Integer> lost, Instant now) {
        if (!store.cluster().equals(backup.fsid())) {
            throw new StoreFailure("the backup is of cluster " + backup.fsid() + ", and the OSDs belong to cluster "
                    + store.cluster() + ": use a backup of that one");
        }
        addNewerMaps(store);
        OsdMap map = store.maps().map(store.maps().newest());
        Instant latest = Collections.max(List.of(backup.taken(), map.modified()));
        if (now.plus(CLOCK_SKEW_MAX).isBefore(latest)) {
            throw new StoreFailure(
                    "this host's clock shows " + now + ", and the cluster was alive at " + latest + ": set the clock");
        }
        List<Integer> osds = OsdIdParser.existing(map, osd -> !map.osd(osd).has(OsdState.DESTROYED));
        List<Integer> absent =
                osds.stream().filter(osd -> isAbsent(store, map.osd(osd))).toList();
        List<Integer> missing =
                absent.stream().filter(osd -> !lost.contains(osd)).toList();
        if (!missing.isEmpty()) {
            throw new StoreFailure("the maps of the OSDs " + missing + " are missing, and may be the newest: give their"
                    + " directories, or list them after --lost if they are permanently lost");
        }
        List<Integer> alive = osds.stream().filter(osd -> !absent.contains(osd)).toList();
        Keyring all = merge(store.keys(), keys, alive);
        EntityAuth own = all.find(MON);
        int epoch = Math.max(MonStoreRebuilder.monMapEpoch(now), monitors().epoch() + 1);
        StoreTransaction contents = new StoreTransaction()
                .append(backup.keys())
                .append(AuthService.restoration(old, all, now))
                .append(MgrmapService.restoration(old, MonStoreRebuilder.monMapEpoch(now)))
                .append(FsMapRestorer.changes(old, map, now))
                .append(MkfsStoreData.keys(own == null ? Keyring.EMPTY : Keyring.EMPTY.with(MON, own)));
        contents.eraseAll(old, MonmapService.PREFIX);
        MonMap monMap = MonMap.of(backup.fsid(), epoch, now, List.of(monitor))
                .withElections(monitors().strategy(), Collections.emptyNavigableSet())
                .withKeyPolicy(monitors().keyPolicy());
        List<Integer> keyless = alive.stream()
                .filter(osd -> all.find(OsdIdParser.name(osd)) == null)
                .toList();
        return new Result(store.finish(contents, monMap, now), all, keyless);
    }

    /**
     * Returns whether an OSD's maps still have to be collected before the restore. An OSD that has never been up is not
     * needed, because it holds no data.
     */
    private static boolean isAbsent(MonStoreRebuilder store, OsdMapEntry osd) {
        return osd.info().upFrom() != 0 && !store.hasOsd(osd.uuid());
    }

    /** Adds the backup's maps that are newer than those of all OSDs. */
    private void addNewerMaps(MonStoreRebuilder store) {
        int newest = store.maps().newest();
        if (backup.epoch() <= newest) {
            return;
        }
        OsdMap map = OsdMap.CODEC.fromBytes(backup.firstMap());
        if (map.epoch() > newest) {
            store.addMap(map.epoch(), backup.firstMap(), null);
        }
        for (Bytes increment : backup.increments()) {
            if (map.epoch() == newest && map.crc() != store.maps().map(newest).crc()) {
                throw new StoreFailure("the backup and the OSDs have different maps of epoch " + newest
                        + ", because the monitors were restored or rebuilt since: use a later backup");
            }
            map = map.apply(OsdMapIncremental.CODEC.fromBytes(increment));
            if (map.epoch() > newest) {
                store.addMap(map.epoch(), map.encoded(), increment);
            }
        }
    }

    /**
     * Returns the keyring of the restored cluster, merged from the backup, the OSDs and the {@code given} keys. The
     * given keys take precedence. A key that was collected from an OSD overrides the backup's, because the OSD may have
     * been replaced since the backup.
     */
    private Keyring merge(Keyring ofOsds, Keyring given, List<Integer> osds) {
        TreeMap<EntityName, EntityAuth> all =
                new TreeMap<>(AuthService.entities(old).entries());
        ofOsds.entries()
                .forEach((name, auth) ->
                        all.merge(name, auth, (before, now) -> new EntityAuth(now.key(), before.caps())));
        all.putAll(given.entries());
        Set<EntityName> present =
                Set.copyOf(osds.stream().map(OsdIdParser::name).toList());
        all.keySet().removeIf(name -> name.type() == EntityType.OSD && !present.contains(name));
        return new Keyring(all);
    }
}
