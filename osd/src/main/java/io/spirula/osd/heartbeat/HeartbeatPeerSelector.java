package io.spirula.osd.heartbeat;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.lookup.OsdSubtrees;
import io.spirula.crush.Bucket;
import io.spirula.crush.CrushMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Chooses an OSD's heartbeat peers: all that it shares a placement group with; its neighbors by number, so that every
 * OSD is watched; one in each of several other subtrees, so that enough subtrees can report a failure; and more until
 * there are enough. Ceph picks at random; this class picks cyclically, starting at its own OSD, so that no OSD is
 * picked by all others.
 */
public final class HeartbeatPeerSelector {
    private static final int WITNESSES = 5;

    private final OsdMap map;
    private final int whoami;
    private final NavigableSet<Integer> chosen = new TreeSet<>();

    private HeartbeatPeerSelector(OsdMap map, int whoami) {
        this.map = map;
        this.whoami = whoami;
    }

    /**
     * Returns the ids of an OSD's heartbeat peers.
     *
     * @param pgPeers the OSDs that share a PG with it, up or not
     */
    public static NavigableSet<Integer> of(
            OsdMap map, int whoami, Collection<Integer> pgPeers, HeartbeatSettings settings) {
        HeartbeatPeerSelector choice = new HeartbeatPeerSelector(map, whoami);
        pgPeers.forEach(choice::add);
        choice.add(choice.upFrom(whoami, 1));
        choice.add(choice.upFrom(whoami, -1));
        choice.otherSubtrees(settings.subtreeLevel(), Math.max(settings.minReporters(), settings.minPeers()));
        choice.fillUpTo(settings.minPeers());
        return Collections.unmodifiableNavigableSet(choice.chosen);
    }

    /**
     * Returns the peers that an OSD asks to {@linkplain InboundReachability connect to it}: one in each of a few other
     * subtrees. A peer in its own subtree says little about the network, and is taken only if there is no other.
     */
    public static List<Integer> witnesses(
            OsdMap map, int whoami, NavigableSet<Integer> peers, HeartbeatSettings settings) {
        List<Integer> inTurn = new ArrayList<>(peers.tailSet(whoami, false));
        inTurn.addAll(peers.headSet(whoami, false));
        Set<String> subtrees = new HashSet<>(Set.of(OsdSubtrees.nameOf(map, whoami, settings.subtreeLevel())));
        List<Integer> others = inTurn.stream()
                .filter(osd -> subtrees.add(OsdSubtrees.nameOf(map, osd, settings.subtreeLevel())))
                .limit(Math.max(WITNESSES, settings.minReporters()))
                .toList();
        return others.isEmpty() ? inTurn.stream().limit(1).toList() : others;
    }

    private void add(int osd) {
        if (osd >= 0 && osd != whoami && map.isUp(osd)) {
            chosen.add(osd);
        }
    }

    /**
     * Returns the next OSD that is up, searching the ids cyclically from {@code osd} in direction {@code step} (1 or
     * -1); this OSD if there is no other.
     */
    private int upFrom(int osd, int step) {
        int count = map.maxOsd();
        for (int i = 1; i < count; i++) {
            int at = Math.floorMod(osd + i * step, count);
            if (at == whoami || map.isUp(at)) {
                return at;
            }
        }
        return whoami;
    }

    private void otherSubtrees(String type, int most) {
        CrushMap crush = map.crushMap();
        int wanted = crush.typeId(type);
        if (wanted < 1) {
            return;
        }
        List<Bucket> subtrees = new ArrayList<>();
        int own = 0;
        for (Bucket bucket : crush.buckets()) {
            if (bucket.type() == wanted && !crush.isShadow(bucket.id())) {
                if (crush.leaves(bucket.id()).contains(whoami)) {
                    own = subtrees.size();
                } else {
                    subtrees.add(bucket);
                }
            }
        }
        int left = most;
        for (int i = 0; i < subtrees.size() && left > 0; i++) {
            Integer peer = upIn(subtrees.get((own + i) % subtrees.size()));
            if (peer != null) {
                add(peer);
                left--;
            }
        }
    }

    /**
     * Picks a heartbeat peer in a CRUSH subtree: an OSD that is up and is not a peer yet, or null if there is none. The
     * pick depends on this OSD's id, so that different OSDs pick different peers.
     */
    private @Nullable Integer upIn(Bucket subtree) {
        List<Integer> up = map.crushMap().leaves(subtree.id()).stream()
                .filter(osd -> map.isUp(osd) && !chosen.contains(osd))
                .toList();
        return up.isEmpty() ? null : up.get(whoami % up.size());
    }

    private void fillUpTo(int count) {
        int at = upFrom(whoami, 1);
        while (chosen.size() < count && at != whoami) {
            add(at);
            at = upFrom(at, 1);
        }
    }
}
