package io.spirula.mon.daemon;

import io.spirula.common.maps.mon.MonMap;
import io.spirula.mon.monmap.MkfsStoreData;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.paxos.PersistentPaxosState;
import io.spirula.mon.quorum.StoreSync;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's state in the store of a monitor that does not run.
 *
 * @param map the monitor map with which it would start
 * @param committedEpoch the epoch of its newest committed monitor map; 0 if it has none
 * @param osdMapEpoch the epoch of the newest OSD map that it has accepted
 * @param isWhole false for an unfinished copy of another monitor's store
 * @param hasPendingMap whether it has accepted a change of the monitor map, which others may have committed
 */
public record StoppedMonitor(MonMap map, int committedEpoch, int osdMapEpoch, boolean isWhole, boolean hasPendingMap) {
    public static StoppedMonitor read(KeyValueStore store) {
        MonMap committed = MonmapService.load(store);
        PersistentPaxosState.UncommittedValue pending =
                PersistentPaxosState.load(store).uncommitted();
        return new StoppedMonitor(
                MkfsStoreData.map(store),
                committed == null ? 0 : committed.epoch(),
                (int) store.number(OsdmapService.PREFIX, PersistentPaxosState.LAST_COMMITTED)
                        + (changes(pending, OsdmapService.PREFIX) ? 1 : 0),
                !StoreSync.isUnfinished(store),
                changes(pending, MonmapService.PREFIX));
    }

    private static boolean changes(PersistentPaxosState.@Nullable UncommittedValue pending, String prefix) {
        return pending != null
                && StoreTransaction.CODEC.fromBytes(pending.value()).changes().stream()
                        .anyMatch(change -> change.prefix().equals(prefix));
    }

    /**
     * Makes a monitor start with a newer map, as if it had learned the map from another monitor. The next leader
     * commits the map. Paxos's own state stays as it is, so the monitors still agree on everything that any of them has
     * accepted.
     *
     * @param map a map whose epoch is at most one above the newest one that any monitor has committed
     */
    public static void adopt(KeyValueStore store, MonMap map) {
        store.apply(MkfsStoreData.seen(map));
    }
}
