package io.spirula.common.maps.mon;

import io.spirula.common.auth.KeyTypePolicy;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.format.Formatter;
import io.spirula.common.maps.CephRelease;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Uuid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The monitor map: the monitors of the cluster with their addresses and ranks. A monitor's rank is its index in
 * {@code ranks}. Ceph: MonMap (mon/MonMap.cc), version 10.
 *
 * @param persistentFeatures the features that all monitors must support, as bits of {@link #FEATURE_NAMES}
 * @param removedRanks the ranks whose monitors were removed since the last election
 * @param strategy the strategy of elections: {@link #CLASSIC}, {@link #DISALLOW} or {@link #CONNECTIVITY}
 * @param keyPolicy the types of keys; a map with the default policy is encoded as pacific encodes it, in version 9
 */
public record MonMap(
        Uuid fsid,
        int epoch,
        Instant lastChanged,
        Instant created,
        long persistentFeatures,
        long optionalFeatures,
        NavigableMap<String, MonInfo> monitors,
        List<String> ranks,
        CephRelease minMonRelease,
        NavigableSet<Integer> removedRanks,
        int strategy,
        NavigableSet<String> disallowedLeaders,
        boolean stretchMode,
        String tiebreaker,
        NavigableSet<String> stretchMarkedDown,
        KeyTypePolicy keyPolicy) {
    private static final Codec<MonMap> PACIFIC = Codec.struct(9, 6, MonMap::encode, MonMap::decode);
    private static final Codec<MonMap> WITH_POLICY = Codec.struct(10, 6, MonMap::encode, MonMap::decode);
    public static final Codec<MonMap> CODEC =
            Codec.of((map, out) -> out.put(map.statesKeyPolicy() ? WITH_POLICY : PACIFIC, map), WITH_POLICY::decode);
    /** The election strategy in which the monitor with the lowest rank becomes leader. */
    public static final int CLASSIC = 1;

    public static final int DISALLOW = 2;
    public static final int CONNECTIVITY = 3;

    public static final List<String> FEATURE_NAMES =
            List.of("kraken", "luminous", "mimic", "osdmap-prune", "nautilus", "octopus", "pacific", "elector-pinging");
    /** The features that all monitors of the release pacific support. */
    public static final long PACIFIC_FEATURES = 0xff;

    /** Encodes a set of features. Ceph: mon_feature_t. */
    private static final Codec<Long> FEATURES = Codec.struct(1, 1, (f, out) -> out.u64(f), in -> in.u64());

    public MonMap {
        ranks = List.copyOf(ranks);
        for (String name : ranks) {
            if (!monitors.containsKey(name)) {
                throw new MalformedInput("the ranks contain the unknown monitor '" + name + "'");
            }
        }
    }

    /** Creates a map for monitors of the release pacific. Their ranks follow the order of the list. */
    public static MonMap of(Uuid fsid, int epoch, Instant now, List<MonInfo> monitors) {
        TreeMap<String, MonInfo> byName = new TreeMap<>();
        monitors.forEach(m -> byName.put(m.name(), m));
        return new MonMap(
                fsid,
                epoch,
                now,
                now,
                PACIFIC_FEATURES,
                0,
                SortedCollections.copy(byName),
                monitors.stream().map(MonInfo::name).toList(),
                CephRelease.PACIFIC,
                SortedCollections.noneOf(),
                CLASSIC,
                SortedCollections.noneOf(),
                false,
                "",
                SortedCollections.noneOf(),
                KeyTypePolicy.DEFAULT);
    }

    public MonMap withEpoch(int newEpoch, Instant now) {
        return changed(c -> {
            c.epoch = newEpoch;
            c.lastChanged = now;
        });
    }

    /** Returns this monitor map with one more monitor, which has the last rank. */
    public MonMap with(MonInfo added) {
        return changed(c -> {
            c.monitors.put(added.name(), added);
            c.ranks.add(added.name());
        });
    }

    /** Returns this monitor map with a changed entry for an existing monitor. */
    public MonMap replacing(MonInfo entry) {
        return changed(c -> c.monitors.put(entry.name(), entry));
    }

    /**
     * Returns this monitor map with a monitor at other addresses. If another monitor has them, that one must have moved
     * too, and gets the vacated addresses until its own are known. Returns this map itself if the monitor is there
     * already, or has no addresses in it.
     */
    public MonMap withMoved(String name, EntityAddrs addrs) {
        MonInfo mover = monitors.get(name);
        int there = rank(addrs);
        if (mover == null || !mover.isPlaced() || there == rank(name)) {
            return this;
        }
        MonMap vacated = there < 0 ? this : replacing(monitor(there).withAddrs(mover.addrs()));
        return vacated.replacing(mover.withAddrs(addrs));
    }

    /** Returns this monitor map with exactly the given monitors. Their ranks follow the order of the list. */
    public MonMap withMembers(List<MonInfo> ranked) {
        return changed(c -> {
            c.monitors.clear();
            ranked.forEach(m -> c.monitors.put(m.name(), m));
            c.ranks = ranked.stream().map(MonInfo::name).toList();
        });
    }

    /** Returns this monitor map with other ranks for the same monitors. */
    public MonMap withRanks(List<String> newRanks) {
        return changed(c -> c.ranks = newRanks);
    }

    /** Returns this monitor map without a monitor. All higher ranks decrease by one. */
    public MonMap without(String removed) {
        return changed(c -> {
            c.monitors.remove(removed);
            c.ranks.remove(removed);
            c.removedRanks.add(rank(removed));
        });
    }

    /** Returns a copy of this monitor map with the given election strategy and disallowed leaders. */
    public MonMap withElections(int newStrategy, NavigableSet<String> newDisallowedLeaders) {
        return changed(c -> {
            c.strategy = newStrategy;
            c.disallowedLeaders = newDisallowedLeaders;
        });
    }

    /**
     * Returns this monitor map with the minimum release pacific and its monitor features. A map from upstream Ceph's
     * {@code monmaptool --create} has neither. Source: MonmapMonitor::apply_mon_features.
     */
    public MonMap ofPacific() {
        return changed(c -> {
            c.persistentFeatures |= PACIFIC_FEATURES;
            c.minMonRelease = CephRelease.PACIFIC;
        });
    }

    public MonMap withKeyPolicy(KeyTypePolicy policy) {
        return changed(c -> c.keyPolicy = policy);
    }

    boolean statesKeyPolicy() {
        return !keyPolicy.equals(KeyTypePolicy.DEFAULT);
    }

    public MonMap withFsid(Uuid newFsid) {
        return changed(c -> c.fsid = newFsid);
    }

    /** A mutable copy of the monitor map's fields, from which a changed map is built. */
    private final class MutableFields {
        Uuid fsid = MonMap.this.fsid;
        int epoch = MonMap.this.epoch;
        Instant lastChanged = MonMap.this.lastChanged;
        long persistentFeatures = MonMap.this.persistentFeatures;
        final NavigableMap<String, MonInfo> monitors = new TreeMap<>(MonMap.this.monitors);
        List<String> ranks = new ArrayList<>(MonMap.this.ranks);
        CephRelease minMonRelease = MonMap.this.minMonRelease;
        final NavigableSet<Integer> removedRanks = new TreeSet<>(MonMap.this.removedRanks);
        int strategy = MonMap.this.strategy;
        NavigableSet<String> disallowedLeaders = MonMap.this.disallowedLeaders;
        KeyTypePolicy keyPolicy = MonMap.this.keyPolicy;
    }

    private MonMap changed(Consumer<MutableFields> change) {
        MutableFields c = new MutableFields();
        change.accept(c);
        return new MonMap(
                c.fsid,
                c.epoch,
                c.lastChanged,
                created,
                c.persistentFeatures,
                optionalFeatures,
                SortedCollections.copy(c.monitors),
                c.ranks,
                c.minMonRelease,
                Collections.unmodifiableNavigableSet(c.removedRanks),
                c.strategy,
                c.disallowedLeaders,
                stretchMode,
                tiebreaker,
                stretchMarkedDown,
                c.keyPolicy);
    }

    public int size() {
        return ranks.size();
    }

    /** Returns the monitor with a rank. */
    public MonInfo monitor(int rank) {
        return monitor(ranks.get(rank));
    }

    private MonInfo monitor(String name) {
        return Objects.requireNonNull(monitors.get(name), name);
    }

    /** Returns the rank of the monitor with a name, or -1 if there is none. */
    public int rank(String name) {
        return ranks.indexOf(name);
    }

    /** Returns the rank of the monitor that has one of the given addresses, or -1 if none has. Ignores nonces. */
    public int rank(EntityAddrs addrs) {
        for (int rank = 0; rank < size(); rank++) {
            for (EntityAddr addr : monitor(rank).addrs().list()) {
                if (addrs.list().stream().anyMatch(a -> a.withNonce(0).equals(addr.withNonce(0)))) {
                    return rank;
                }
            }
        }
        return -1;
    }

    /** Returns all monitors in the order of their ranks. */
    public List<MonInfo> members() {
        return ranks.stream().map(this::monitor).toList();
    }

    /** Returns the addresses of the monitor with a name, or null if there is none. */
    public @Nullable EntityAddrs addrs(String name) {
        MonInfo info = monitors.get(name);
        return info == null ? null : info.addrs();
    }

    public Bytes encoded() {
        return CODEC.toBytes(this);
    }

    /**
     * Writes the map into the formatter's current object, as {@code ceph mon dump --format json} does, but without the
     * quorum.
     */
    public void dump(Formatter f) {
        MonMapText.dump(this, f);
    }

    /** Writes the fields of {@link #dump}, and the additional fields of Ceph 20. */
    public void dumpWithNewerMembers(Formatter f) {
        dump(f);
        MonMapText.dumpNewerMembers(this, f);
    }

    /** Writes one monitor into the formatter's current object. */
    public void dumpMonitor(int rank, Formatter f) {
        MonMapText.monitor(this, rank, f);
    }

    /** Returns the text of {@code ceph mon dump}. */
    public String print() {
        return MonMapText.print(this);
    }

    private void encode(Encoder out) {
        out.put(Uuid.CODEC, fsid).u32(epoch).time(lastChanged).time(created);
        out.put(FEATURES, persistentFeatures).put(FEATURES, optionalFeatures);
        out.map(monitors, (k, e) -> e.string(k), (v, e) -> e.put(MonInfo.CODEC, v));
        out.list(ranks, (r, e) -> e.string(r));
        out.u8(minMonRelease.number());
        out.list(removedRanks, (r, e) -> e.u32((int) r));
        out.u8(strategy);
        out.put(SortedCollections.NAMES, disallowedLeaders);
        out.bool(stretchMode).string(tiebreaker);
        out.put(SortedCollections.NAMES, stretchMarkedDown);
        if (statesKeyPolicy()) {
            out.put(KeyTypePolicy.CODEC, keyPolicy);
        }
    }

    private static MonMap decode(Decoder in, int version) {
        if (version < 6) {
            throw new MalformedInput("a monitor map of version " + version + ", older than nautilus");
        }
        return new MonMap(
                in.get(Uuid.CODEC),
                in.i32(),
                in.time(),
                in.time(),
                in.get(FEATURES),
                in.get(FEATURES),
                SortedCollections.map(in, 10, Decoder::string, e -> e.get(MonInfo.CODEC)),
                in.list(4, Decoder::string),
                version >= 7 ? CephRelease.of(in.u8()) : CephRelease.UNKNOWN,
                version >= 8 ? SortedCollections.set(in, 4, Decoder::i32) : SortedCollections.noneOf(),
                version >= 8 ? in.u8() : CLASSIC,
                version >= 8 ? in.get(SortedCollections.NAMES) : SortedCollections.noneOf(),
                version >= 9 && in.bool(),
                version >= 9 ? in.string() : "",
                version >= 9 ? in.get(SortedCollections.NAMES) : SortedCollections.noneOf(),
                version >= 10 ? in.get(KeyTypePolicy.CODEC) : KeyTypePolicy.DEFAULT);
    }
}
