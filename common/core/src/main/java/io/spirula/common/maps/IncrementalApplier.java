package io.spirula.common.maps;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.IntervalSet;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Applies an incremental to an OSD map, which yields the map of the next epoch. The steps depend on each other, so they
 * keep the order of Ceph's OSDMap::apply_incremental. The old and the new map share all unchanged parts.
 */
final class IncrementalApplier {
    /** The highest number of OSDs. A map with more is considered corrupt. */
    private static final int MAX_OSDS = 1 << 20;

    private final OsdMapIncremental inc;
    private final OsdMap map;

    private IncrementalApplier(OsdMap from, OsdMapIncremental inc) {
        this.inc = inc;
        this.map = from.copy();
    }

    static OsdMap apply(OsdMap from, OsdMapIncremental inc) {
        if (inc.epoch != from.epoch + 1) {
            throw new IllegalArgumentException("epoch " + inc.epoch + " does not follow " + from.epoch);
        }
        if (inc.epoch != 1 && !inc.fsid.equals(from.fsid)) {
            throw new IllegalArgumentException(
                    "the incremental is for cluster " + inc.fsid + ", the map for " + from.fsid);
        }
        if (!inc.fullMap.isEmpty()) {
            return OsdMap.CODEC.fromBytes(inc.fullMap);
        }
        IncrementalApplier change = new IncrementalApplier(from, inc);
        change.base();
        change.pools();
        change.osds();
        change.placement();
        change.rest();
        return change.map;
    }

    private void base() {
        if (inc.epoch == 1) {
            map.fsid = inc.fsid;
        }
        map.epoch = inc.epoch;
        map.modified = inc.modified;
        if (inc.newFlags >= 0) {
            map.flags = inc.newFlags;
        }
        if (inc.newMaxOsd >= 0) {
            resize(inc.newMaxOsd);
        }
        if (inc.newPoolMax != -1) {
            map.poolMax = (int) inc.newPoolMax;
        }
    }

    private void resize(int count) {
        if (count > MAX_OSDS) {
            throw new MalformedInput("a map for " + count + " OSDs");
        }
        OsdMapEntry[] osds = new OsdMapEntry[count];
        Arrays.setAll(osds, map::osd);
        map.osds = osds;
    }

    private void pools() {
        map.pools = SortedCollections.changed(map.pools, !inc.newPools.isEmpty() || !inc.oldPools.isEmpty(), pools -> {
            inc.newPools.forEach((id, pool) ->
                    pools.put(id, pool.toBuilder().lastChange(inc.epoch).build()));
            inc.oldPools.forEach(pools::remove);
        });
        map.poolNames = putAndRemove(map.poolNames, inc.newPoolNames, inc.oldPools);
        map.newRemovedSnaps = inc.newRemovedSnaps;
        map.newPurgedSnaps = inc.newPurgedSnaps;
        map.removedSnapsQueue = SortedCollections.changed(
                map.removedSnapsQueue,
                !inc.newRemovedSnaps.isEmpty() || !inc.newPurgedSnaps.isEmpty(),
                this::changeSnapsQueue);
        map.erasureCodeProfiles = SortedCollections.changed(
                map.erasureCodeProfiles,
                !inc.newErasureCodeProfiles.isEmpty() || !inc.oldErasureCodeProfiles.isEmpty(),
                profiles -> {
                    inc.oldErasureCodeProfiles.forEach(profiles::remove);
                    profiles.putAll(inc.newErasureCodeProfiles);
                });
    }

    private void changeSnapsQueue(TreeMap<Long, IntervalSet> queue) {
        inc.newRemovedSnaps.forEach((pool, snaps) -> queue.merge(pool, snaps, IntervalSet::plus));
        inc.newPurgedSnaps.forEach((pool, snaps) -> {
            IntervalSet queued = queue.get(pool);
            if (queued == null) {
                throw new MalformedInput("snapshots of pool " + pool + " were purged that were not removed");
            }
            IntervalSet left = queued.minus(snaps);
            queue.compute(pool, (id, old) -> left.isEmpty() ? null : left);
        });
    }

    private void osds() {
        map.osds = map.osds.clone();
        inc.newWeight.forEach((osd, weight) -> change(osd, o -> reweighted(o, weight)));
        inc.newPrimaryAffinity.forEach((osd, affinity) -> change(osd, o -> o.withPrimaryAffinity(affinity)));
        map.primaryAffinitySet |= !inc.newPrimaryAffinity.isEmpty();
        inc.newState.forEach((osd, bits) -> flip(osd, bits == 0 ? OsdState.UP : bits));
        inc.newUpClient.forEach((osd, client) -> change(
                osd,
                o -> o.withState((o.state() | OsdState.EXISTS | OsdState.UP) & ~OsdState.STOP)
                        .withUpAddrs(client, of(inc.newHbBackUp, osd), of(inc.newHbFrontUp, osd))
                        .withInfo(o.info().withUpFrom(inc.epoch))));
        inc.newUpCluster.forEach((osd, addrs) -> change(osd, o -> o.withCluster(addrs)));
        inc.newUpThru.forEach(
                (osd, epoch) -> change(osd, o -> o.withInfo(o.info().withUpThru(epoch))));
        inc.newLastCleanInterval.forEach((osd, clean) ->
                change(osd, o -> o.withInfo(o.info().withLastClean(clean.begin(), clean.end()))));
        inc.newLost.forEach((osd, epoch) -> change(osd, o -> o.withInfo(o.info().withLostAt(epoch))));
        inc.newXinfo.forEach((osd, xinfo) -> change(osd, o -> o.withXInfo(xinfo)));
        inc.newUuid.forEach((osd, uuid) -> change(osd, o -> o.withUuid(uuid)));
    }

    private static OsdMapEntry reweighted(OsdMapEntry osd, int weight) {
        OsdMapEntry changed = osd.withWeight(weight);
        return weight == OsdMapEntry.OUT
                ? changed
                : changed.withState((osd.state() | OsdState.EXISTS) & ~(OsdState.AUTOOUT | OsdState.NEW))
                        .withXInfo(osd.xinfo().withOldWeight(0));
    }

    private void flip(int number, int bits) {
        OsdMapEntry osd = osd(number);
        if (osd.has(OsdState.UP) && (bits & OsdState.UP) != 0) {
            osd = osd.withInfo(osd.info().withDownAt(inc.epoch))
                    .withXInfo(osd.xinfo().withDownStamp(inc.modified));
        }
        if (osd.exists() && (bits & OsdState.EXISTS) != 0) { // The OSD was destroyed, so only its weight remains.
            map.primaryAffinitySet = true;
            map.osds[number] = OsdMapEntry.NONE.withWeight(osd.weight());
        } else {
            map.osds[number] = osd.withState(osd.state() ^ bits);
        }
    }

    private static EntityAddrs of(NavigableMap<Integer, EntityAddrs> addrs, int osd) {
        return addrs.getOrDefault(osd, EntityAddrs.NONE);
    }

    private void change(int number, UnaryOperator<OsdMapEntry> change) {
        map.osds[number] = change.apply(osd(number));
    }

    private OsdMapEntry osd(int number) {
        if (number < 0 || number >= map.osds.length) {
            throw new MalformedInput("a change of osd." + number + " in a map for " + map.osds.length + " OSDs");
        }
        return map.osds[number];
    }

    private void placement() {
        map.pgTemp = putOrRemove(map.pgTemp, inc.newPgTemp, List.of());
        map.primaryTemp = putOrRemove(map.primaryTemp, inc.newPrimaryTemp, -1);
        map.pgUpmap = putAndRemove(map.pgUpmap, inc.newPgUpmap, inc.oldPgUpmap);
        map.pgUpmapItems = putAndRemove(map.pgUpmapItems, inc.newPgUpmapItems, inc.oldPgUpmapItems);
        map.pgUpmapPrimaries = putAndRemove(map.pgUpmapPrimaries, inc.newPgUpmapPrimaries, inc.oldPgUpmapPrimaries);
        if (inc.unknownFields != null) {
            map.unknownFields = inc.unknownFields;
        }
    }

    private void rest() {
        if (!inc.newLastUpChange.equals(Instant.EPOCH)) {
            map.lastUpChange = inc.newLastUpChange;
        }
        if (!inc.newLastInChange.equals(Instant.EPOCH)) {
            map.lastInChange = inc.newLastInChange;
        }
        map.blocklist = blocklist(map.blocklist, inc.newBlocklist, inc.oldBlocklist);
        map.rangeBlocklist = blocklist(map.rangeBlocklist, inc.newRangeBlocklist, inc.oldRangeBlocklist);
        map.crushNodeFlags = putOrRemove(map.crushNodeFlags, inc.newCrushNodeFlags, 0);
        map.deviceClassFlags = putOrRemove(map.deviceClassFlags, inc.newDeviceClassFlags, 0);
        map.clusterSnapshot = inc.clusterSnapshot;
        map.clusterSnapshotEpoch = inc.clusterSnapshot.isEmpty() ? 0 : inc.epoch;
        map.nearfullRatio = inc.newNearfullRatio >= 0 ? inc.newNearfullRatio : map.nearfullRatio;
        map.backfillfullRatio = inc.newBackfillfullRatio >= 0 ? inc.newBackfillfullRatio : map.backfillfullRatio;
        map.fullRatio = inc.newFullRatio >= 0 ? inc.newFullRatio : map.fullRatio;
        if (inc.newRequireMinCompatClient != CephRelease.UNCHANGED) {
            map.requireMinCompatClient = inc.newRequireMinCompatClient;
        }
        if (inc.newRequireOsdRelease != CephRelease.UNCHANGED) {
            requireOsdRelease(inc.newRequireOsdRelease);
        }
        if (!inc.crush.isEmpty()) {
            newCrush(inc.crush);
        }
        if (inc.newStretchMode != null) {
            map.stretchMode = inc.newStretchMode;
        }
    }

    /**
     * Returns a copy of {@code before} with {@code changes} applied. A change to the value {@code none} removes the
     * key.
     */
    private static <K, V> NavigableMap<K, V> putOrRemove(NavigableMap<K, V> before, Map<K, V> changes, V none) {
        return SortedCollections.changed(before, !changes.isEmpty(), after -> {
            after.putAll(changes);
            changes.keySet().forEach(key -> after.remove(key, none));
        });
    }

    private static <K, V> NavigableMap<K, V> putAndRemove(NavigableMap<K, V> before, Map<K, V> added, Set<K> removed) {
        return SortedCollections.changed(before, !added.isEmpty() || !removed.isEmpty(), after -> {
            after.putAll(added);
            removed.forEach(after::remove);
        });
    }

    /**
     * Returns a blocklist with entries added and removed. An added address that is already listed keeps its old
     * expiration time.
     */
    private static NavigableMap<EntityAddr, Instant> blocklist(
            NavigableMap<EntityAddr, Instant> before, Map<EntityAddr, Instant> added, List<EntityAddr> removed) {
        return SortedCollections.changed(before, !added.isEmpty() || !removed.isEmpty(), after -> {
            added.forEach(after::putIfAbsent);
            removed.forEach(after::remove);
        });
    }

    private void requireOsdRelease(CephRelease release) {
        map.requireOsdRelease = release;
        if (release.atLeast(CephRelease.LUMINOUS)) { // The required release replaces these flags.
            map.flags &= ~OsdMapFlag.LEGACY_REQUIRE;
            map.flags |= OsdMapFlag.RECOVERY_DELETES.mask();
        }
    }

    private void newCrush(Bytes crush) {
        map.crush = EncodedCrush.of(crush);
        if (map.requireOsdRelease.atLeast(CephRelease.LUMINOUS)) {
            map.crushVersion++;
        }
    }
}
