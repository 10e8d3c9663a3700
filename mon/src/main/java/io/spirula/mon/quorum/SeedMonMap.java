package io.spirula.mon.quorum;

import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * The monitor map before a cluster's first quorum (epoch 0), as one monitor knows it. It may lack the names of monitors
 * that only {@code mon_host} lists, and the addresses of those that only {@code mon_initial_members} names. While
 * monitors probe each other, they exchange this information until all have the same names in the same order. No
 * election can be held until then, because all monitors must agree on the ranks. Ceph: MonMap::build_initial,
 * MonMap::set_initial_members, Monitor::handle_probe_reply.
 */
public final class SeedMonMap {
    private SeedMonMap() {}

    private static MonInfo unplaced(int index, String name) {
        return MonInfo.of(name, EntityAddrs.of(new EntityAddr(EntityAddr.Kind.LEGACY, index, "0.0.0.0", 0)));
    }

    /**
     * Returns the map that a monitor starts with.
     *
     * @param members the names of the monitors that must form the first quorum; if there are any, the map contains only
     *     these
     * @param self this monitor's name; {@code addrs} are its addresses
     */
    public static MonMap expecting(MonMap made, Collection<String> members, String self, EntityAddrs addrs) {
        MonMap map = made;
        if (made.rank(self) >= 0 || made.rank(addrs) >= 0 || members.contains(self)) {
            map = placed(made, self, addrs);
        }
        if (members.isEmpty()) {
            return map;
        }
        List<MonInfo> expected = new ArrayList<>(map.members());
        expected.removeIf(m -> !members.contains(m.name()));
        int unplaced = 0;
        for (String member : members) {
            if (map.rank(member) < 0) {
                expected.add(unplaced(++unplaced, member));
            }
        }
        return map.members().equals(expected) ? map : ordered(map, expected);
    }

    /**
     * Returns a copy of the monitor map that contains the given monitor with both its name and its addresses. An
     * existing entry that has only the name or only the addresses is completed. Known names and addresses are never
     * changed.
     */
    public static MonMap placed(MonMap map, String name, EntityAddrs addrs) {
        MonInfo known = map.monitors().get(name);
        int there = map.rank(addrs);
        MonInfo other = there < 0 ? null : map.monitor(there);
        if (known != null && known.isPlaced() || other != null && !other.isUnnamed()) {
            return map;
        }
        List<MonInfo> members = new ArrayList<>(map.members());
        if (known != null) {
            members.remove(other);
            members.set(members.indexOf(known), known.withAddrs(addrs));
        } else if (other != null) {
            members.set(there, other.named(name));
        } else {
            members.add(MonInfo.of(name, addrs));
        }
        return map.withMembers(members);
    }

    /**
     * Merges the map of another monitor into this monitor's. Returns {@code ours} itself if the other map contains
     * nothing new.
     *
     * @param peer the other monitor's name; {@code addrs} are its addresses
     */
    static MonMap merged(MonMap ours, MonMap theirs, String peer, EntityAddrs addrs) {
        MonMap merged = theirs.rank(peer) >= 0 || ours.rank(peer) >= 0 ? placed(ours, peer, addrs) : ours;
        for (MonInfo monitor : theirs.members()) {
            if (!monitor.isUnnamed() && monitor.isPlaced()) {
                merged = placed(merged, monitor.name(), monitor.addrs());
            } else if (!monitor.isUnnamed() && merged.rank(monitor.name()) < 0) {
                merged = with(merged, monitor);
            } else if (monitor.isUnnamed() && merged.rank(monitor.addrs()) < 0) {
                merged = with(merged, MonInfo.unnamed(merged.size(), monitor.addrs()));
            }
        }
        if (merged.members().equals(ours.members()) && theirs.ranks().equals(ours.ranks())) {
            return ours;
        }
        MonMap next = ordered(merged, merged.members());
        return next.members().equals(ours.members()) ? ours : next;
    }

    private static MonMap with(MonMap map, MonInfo added) {
        List<MonInfo> members = new ArrayList<>(map.members());
        members.add(added);
        return map.withMembers(members);
    }

    /**
     * Returns a map with the members in an order that is the same at all monitors: by name, then those without a name
     * by address.
     */
    private static MonMap ordered(MonMap map, List<MonInfo> members) {
        List<MonInfo> ranked = new ArrayList<>(members.stream()
                .filter(m -> !m.isUnnamed())
                .sorted(Comparator.comparing(MonInfo::name))
                .toList());
        List<MonInfo> unnamed = members.stream()
                .filter(MonInfo::isUnnamed)
                .sorted(Comparator.comparing(m -> m.addrs().front()))
                .toList();
        for (int i = 0; i < unnamed.size(); i++) {
            ranked.add(MonInfo.unnamed(i, unnamed.get(i).addrs()));
        }
        return map.withMembers(ranked);
    }
}
