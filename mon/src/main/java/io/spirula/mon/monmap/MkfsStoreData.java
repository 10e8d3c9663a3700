package io.spirula.mon.monmap;

import io.spirula.common.auth.Keyring;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreFailure;
import io.spirula.mon.store.StoreFormat;
import io.spirula.mon.store.StoreTransaction;

/**
 * The initial contents of a new monitor's store: the monitor map, to find the other monitors, and the keyring, to
 * authenticate with them. The monitor gets all other data from the quorum. Ceph: Monitor::mkfs.
 */
public final class MkfsStoreData {
    private static final String PREFIX = "mkfs";
    private static final String MONMAP = "monmap";
    private static final String KEYRING = "keyring";

    private MkfsStoreData() {}

    /**
     * Returns the contents of a new store.
     *
     * @param keyring the keys that a new cluster starts with, including {@code mon.}
     */
    public static StoreTransaction contents(MonMap map, Keyring keyring) {
        return StoreFormat.mark().append(seen(map)).append(keys(keyring));
    }

    /** Returns the transaction that stores the cluster's initial keyring. */
    public static StoreTransaction keys(Keyring keyring) {
        return new StoreTransaction().put(PREFIX, KEYRING, Bytes.of(keyring.print()));
    }

    /**
     * Returns the transaction that stores a monitor map outside of Paxos: the initial one, or a newer one from another
     * monitor.
     */
    public static StoreTransaction seen(MonMap map) {
        return new StoreTransaction().put(PREFIX, MONMAP, map.encoded());
    }

    /**
     * Returns the newest monitor map of a store: the committed one, the initial one, or the last one that came from
     * another monitor.
     */
    public static MonMap map(KeyValueStore store) {
        MonMap committed = MonmapService.load(store);
        Bytes stored = store.get(PREFIX, MONMAP);
        MonMap made = stored == null ? null : MonMap.CODEC.fromBytes(stored);
        if (committed != null && (made == null || committed.epoch() >= made.epoch())) {
            return committed;
        }
        if (made == null) {
            throw new StoreFailure(
                    "the store holds no monitor map: run ceph-mon --mkfs, or, where it is being rebuilt from the OSDs,"
                            + " ceph-monstore-tool PATH rebuild");
        }
        return made;
    }

    public static Keyring keyring(KeyValueStore store) {
        Bytes stored = store.get(PREFIX, KEYRING);
        return stored == null ? Keyring.EMPTY : Keyring.parse(stored.utf8());
    }
}
