package io.spirula.mon.mdsmap;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.mon.service.PaxosService;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The file system map of monitors that were restored from a backup or rebuilt from the OSDs.
 *
 * <p>The map of a backup is older than the pools. Its daemons are gone, and a rank that it shows as new may have been
 * created since: a daemon that created it again would overwrite the file system. So all ranks become failed, and the
 * next daemons read their journals.
 */
public final class FsMapRestorer {
    /**
     * The divisor that turns the current time in seconds into a file system map epoch higher than any that a real
     * cluster has reached.
     */
    private static final int SECONDS_AN_EPOCH = 10;

    private FsMapRestorer() {}

    /**
     * Returns the transaction that replaces the file system maps of a backup's store (which may be empty) by one map
     * with all ranks failed. Its epoch is higher than all earlier ones, because clients ignore lower epochs and Ceph's
     * MDS derives its OSD request ids from the epoch.
     */
    public static StoreTransaction changes(KeyValueStore backup, OsdMap pools, Instant now) {
        StoreTransaction changes =
                new StoreTransaction().eraseAll(backup, MdsmapService.PREFIX).eraseAll(backup, MdsmapService.METADATA);
        FsMap before = newest(backup);
        int epoch = Math.max(before.epoch() + 1, Math.toIntExact(now.getEpochSecond() / SECONDS_AN_EPOCH));
        FsMap map = before.with(b -> {
            b.epoch = epoch;
            b.standbys.clear();
            b.fileSystems
                    .values()
                    .removeIf(fs -> pools.pool(fs.metadataPool()) == null
                            || pools.pool(fs.dataPools().getFirst()) == null);
            b.fileSystems.replaceAll((id, fs) -> failed(fs, pools, epoch));
            b.defaultId = b.fileSystems.containsKey(b.defaultId) ? b.defaultId : FsMap.NONE;
        });
        return changes.put(MdsmapService.PREFIX, Integer.toString(epoch), map.encoded())
                .put(MdsmapService.PREFIX, PaxosService.FIRST_COMMITTED, epoch)
                .put(MdsmapService.PREFIX, PaxosService.LAST_COMMITTED, epoch);
    }

    private static FsMap newest(KeyValueStore store) {
        long epoch = store.number(MdsmapService.PREFIX, PaxosService.LAST_COMMITTED);
        Bytes stored = store.get(MdsmapService.PREFIX, Long.toString(epoch));
        return stored == null ? FsMap.FIRST : FsMap.CODEC.fromBytes(stored);
    }

    private static MdsMap failed(MdsMap before, OsdMap pools, int epoch) {
        return before.with(fs -> {
            fs.epoch = epoch;
            fs.daemons.clear();
            fs.up.clear();
            fs.in.add(0);
            fs.in.addAll(fs.damaged);
            fs.stopped.removeAll(fs.in);
            fs.failed.addAll(fs.in);
            fs.failed.removeAll(fs.damaged);
            fs.maxMds = fs.in.size();
            fs.dataPools.removeIf(id -> pools.pool(id) == null);
        });
    }

    /**
     * Returns advice for the operator: one line, with the command that recovers it, for each file system or data pool
     * that the pools' application tags name but the store's file system map lacks. Tags outlive {@code fs rm}, so only
     * the operator knows whether recovery is wanted.
     */
    public static List<String> advice(KeyValueStore store, OsdMap pools) {
        FsMap map = newest(store);
        List<Long> unused =
                pools.pools().keySet().stream().filter(id -> !map.usesPool(id)).toList();
        List<String> lines = new ArrayList<>();
        Map<String, Long> firstPools = new TreeMap<>();
        for (long id : unused) {
            String name = tag(pools, id, "metadata");
            Long data = unused.stream()
                    .filter(other -> name != null && name.equals(tag(pools, other, "data")))
                    .findFirst()
                    .orElse(null);
            if (name != null && data != null && map.idOf(name) == FsMap.NONE) {
                firstPools.put(name, data);
                lines.add("the file system " + name + " is missing: ceph fs new " + name + " " + pools.poolName(id)
                        + " " + pools.poolName(data) + " --force --recover; ceph fs set " + name + " joinable true");
            }
        }
        for (long id : unused) {
            String name = tag(pools, id, "data");
            if (name != null && (map.idOf(name) != FsMap.NONE || firstPools.getOrDefault(name, id) != id)) {
                lines.add("a data pool of " + name + " is missing: ceph fs add_data_pool " + name + " "
                        + pools.poolName(id));
            }
        }
        return lines;
    }

    /**
     * Returns the file system name in a pool's {@code cephfs} application tag {@code data} or {@code metadata}, or
     * null.
     */
    public static @Nullable String tag(OsdMap pools, long id, String role) {
        var pool = pools.pool(id);
        var tags = pool == null ? null : pool.applications().get("cephfs");
        return tags == null ? null : tags.get(role);
    }
}
