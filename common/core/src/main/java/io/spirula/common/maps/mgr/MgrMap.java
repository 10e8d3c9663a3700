package io.spirula.common.maps.mgr;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.format.Formatter;
import io.spirula.common.types.EntityAddrs;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.function.Consumer;

/**
 * The manager map: the active manager, the standbys and the modules. Ceph: MgrMap (mon/MgrMap.h), version 12.
 *
 * @param activeGid the active manager's global id; 0 for none
 * @param available whether the active manager serves requests
 * @param modules the names of the enabled modules
 * @param services the modules' URIs, by module name
 * @param availableModules all modules of the active manager
 * @param activeChange the time when the active manager became active
 * @param alwaysOnModules the modules that cannot be disabled, by release
 * @param clients the active manager's own connections to the cluster, which are blocklisted when another manager takes
 *     over
 */
public record MgrMap(
        int epoch,
        EntityAddrs activeAddrs,
        long activeGid,
        boolean available,
        String activeName,
        NavigableMap<Long, MgrStandby> standbys,
        NavigableSet<String> modules,
        NavigableMap<String, String> services,
        List<MgrModule> availableModules,
        Instant activeChange,
        NavigableMap<Integer, NavigableSet<String>> alwaysOnModules,
        long activeFeatures,
        int lastFailureOsdEpoch,
        List<ModuleRadosClient> clients) {
    /** A RADOS client instance of a manager module, which is blocklisted on failover. */
    public record ModuleRadosClient(String name, EntityAddrs addrs) {}

    public static final Codec<MgrMap> CODEC = Codec.struct(12, 6, MgrMap::encode, MgrMap::decode);
    public static final MgrMap EMPTY = new MgrMap(
            0,
            EntityAddrs.NONE,
            0,
            false,
            "",
            SortedCollections.none(),
            SortedCollections.noneOf(),
            SortedCollections.none(),
            List.of(),
            Instant.EPOCH,
            SortedCollections.none(),
            0,
            0,
            List.of());

    public MgrMap {
        availableModules = List.copyOf(availableModules);
        clients = List.copyOf(clients);
    }

    /** Returns a copy of this map with another epoch and with changes. */
    public MgrMap with(int newEpoch, Consumer<Builder> change) {
        Builder b = new Builder();
        change.accept(b);
        return new MgrMap(
                newEpoch,
                b.activeAddrs,
                b.activeGid,
                b.available,
                b.activeName,
                b.standbys,
                b.modules,
                b.services,
                b.availableModules,
                b.activeChange,
                b.alwaysOnModules,
                b.activeFeatures,
                lastFailureOsdEpoch,
                clients);
    }

    /** The mutable fields of a manager map, for {@link #with}. */
    public final class Builder {
        public EntityAddrs activeAddrs = MgrMap.this.activeAddrs;
        public long activeGid = MgrMap.this.activeGid;
        public boolean available = MgrMap.this.available;
        public String activeName = MgrMap.this.activeName;
        public NavigableMap<Long, MgrStandby> standbys = MgrMap.this.standbys;
        public NavigableSet<String> modules = MgrMap.this.modules;
        public NavigableMap<String, String> services = MgrMap.this.services;
        public List<MgrModule> availableModules = MgrMap.this.availableModules;
        public Instant activeChange = MgrMap.this.activeChange;
        public NavigableMap<Integer, NavigableSet<String>> alwaysOnModules = MgrMap.this.alwaysOnModules;
        public long activeFeatures = MgrMap.this.activeFeatures;
    }

    public Bytes encoded() {
        return CODEC.toBytes(this);
    }

    /** Writes the map into the formatter's current object, as {@code ceph mgr dump --format json} does. */
    public void dump(Formatter f) {
        MgrMapDump.dump(this, f);
    }

    private void encode(Encoder out) {
        out.u32(epoch).put(EntityAddrs.CODEC, activeAddrs).u64(activeGid).bool(available);
        out.string(activeName);
        out.map(standbys, (k, e) -> e.u64(k), (v, e) -> e.put(MgrStandby.CODEC, v));
        out.put(SortedCollections.NAMES, modules).put(SortedCollections.TEXTS, services);
        out.list(availableModules, (m, e) -> e.put(MgrModule.CODEC, m));
        out.time(activeChange);
        out.map(alwaysOnModules, (k, e) -> e.u32((int) k), (v, e) -> e.put(SortedCollections.NAMES, v));
        out.u64(activeFeatures).u32(lastFailureOsdEpoch);
        out.list(clients, (c, e) -> e.put(EntityAddrs.CODEC, c.addrs));
        out.list(clients, (c, e) -> e.string(c.name));
    }

    private static MgrMap decode(Decoder in, int version) {
        if (version < 6) {
            throw new MalformedInput("a manager map of version " + version + ", older than nautilus");
        }
        return new MgrMap(
                in.i32(),
                in.get(EntityAddrs.CODEC),
                in.u64(),
                in.bool(),
                in.string(),
                SortedCollections.map(in, 14, Decoder::u64, e -> e.get(MgrStandby.CODEC)),
                in.get(SortedCollections.NAMES),
                in.get(SortedCollections.TEXTS),
                in.list(6, e -> e.get(MgrModule.CODEC)),
                version >= 7 ? in.time() : Instant.EPOCH,
                version >= 8
                        ? SortedCollections.map(in, 8, Decoder::i32, e -> e.get(SortedCollections.NAMES))
                        : SortedCollections.none(),
                version >= 9 ? in.u64() : 0,
                version >= 10 ? in.i32() : 0,
                decodeClients(in, version));
    }

    private static List<ModuleRadosClient> decodeClients(Decoder d, int version) {
        List<EntityAddrs> addrs = version >= 11 ? d.list(5, e -> e.get(EntityAddrs.CODEC)) : List.of();
        List<String> names = version >= 12 ? d.list(4, Decoder::string) : List.of();
        if (version >= 12 && names.size() != addrs.size()) {
            throw new MalformedInput(addrs.size() + " addresses of clients and " + names.size() + " names");
        }
        List<ModuleRadosClient> clients = new ArrayList<>();
        for (int i = 0; i < addrs.size(); i++) {
            clients.add(new ModuleRadosClient(version >= 12 ? names.get(i) : "", addrs.get(i)));
        }
        return clients;
    }
}
