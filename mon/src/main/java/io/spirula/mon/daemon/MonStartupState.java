package io.spirula.mon.daemon;

import static io.spirula.common.config.MonConf.MON_INITIAL_MEMBERS;

import io.spirula.common.auth.Keyring;
import io.spirula.common.config.Config;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityAddrs;
import io.spirula.mon.monmap.MkfsStoreData;
import io.spirula.mon.quorum.SeedMonMap;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreFailure;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The map, keys and addresses with which a monitor starts.
 *
 * @param initialMap the monitor map of the store, or for a new cluster the map of its expected first members
 * @param followsOwn whether this monitor's address follows its DNS name
 * @param hints the addresses of the stored map that {@code initialMap} lacks
 */
record MonStartupState(
        String name,
        MonMap initialMap,
        Keyring initialKeyring,
        LocalMonAddresses addresses,
        boolean followsOwn,
        List<EntityAddrs> hints) {
    /**
     * Reads the state from a monitor's store and configuration.
     *
     * @throws StoreFailure if the store is not a monitor's, or if this monitor's address is unknown
     */
    static MonStartupState read(String name, KeyValueStore store, Config config, @Nullable FollowedAddresses followed) {
        MonMap stored = MkfsStoreData.map(store);
        Keyring initialKeyring = MkfsStoreData.keyring(store);
        boolean followsOwn = followed != null && !followed.own().isEmpty();
        LocalMonAddresses addresses =
                LocalMonAddresses.of(name, stored, config, followed == null ? EntityAddrs.NONE : followed.own());
        EntityAddrs addrs = addresses.announced();
        MonMap initialMap =
                stored.epoch() == 0 ? SeedMonMap.expecting(stored, firstMembers(config), name, addrs) : stored;
        List<EntityAddrs> hints = stored.members().stream()
                .map(MonInfo::addrs)
                .filter(a -> initialMap.rank(a) < 0)
                .toList();
        return new MonStartupState(name, initialMap, initialKeyring, addresses, followsOwn, hints);
    }

    /**
     * Returns the names in {@code mon_initial_members}: the monitors that must form the first quorum of a new cluster.
     * If the list is empty, the monitor map determines them.
     */
    static List<String> firstMembers(Config config) {
        return Stream.of(config.get(MON_INITIAL_MEMBERS).split("[,;\\s]+"))
                .filter(member -> !member.isEmpty())
                .distinct()
                .toList();
    }

    /** Returns whether the monitor map in a store contains the address of this monitor. */
    static boolean isPlaced(KeyValueStore store, String name) {
        MonInfo self = MkfsStoreData.map(store).monitors().get(name);
        return self != null && self.isPlaced();
    }

    /** Returns a map with this monitor's current addresses, if they follow its DNS name. */
    MonMap withOwnAddrs(MonMap map) {
        return followsOwn ? map.withMoved(name, addresses.announced()) : map;
    }
}
