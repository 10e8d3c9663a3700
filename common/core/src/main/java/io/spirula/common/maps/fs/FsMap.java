package io.spirula.common.maps.fs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.message.CompatSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * All file systems of a cluster, and the standby metadata servers. Ceph: FSMap.
 *
 * @param defaultId the file system of clients that name none, or {@link #NONE}
 * @param fileSystems the file systems by their ids (fscid)
 * @param standbys the daemons that belong to no file system, by global id
 */
public record FsMap(
        int epoch,
        int nextId,
        int defaultId,
        CompatSet defaultCompat,
        boolean multipleEnabled,
        NavigableMap<Integer, MdsMap> fileSystems,
        NavigableMap<Long, Standby> standbys) {
    /** The id that stands for no file system. */
    public static final int NONE = -1;

    /** The initial FSMap of a cluster, without file systems. */
    public static final FsMap FIRST =
            new FsMap(1, 1, NONE, MdsCompat.DEFAULT, true, SortedCollections.none(), SortedCollections.none());

    public static final Codec<FsMap> CODEC = Codec.struct(7, 6, FsMap::encode, FsMap::decode);

    /** A standby MDS, and the epoch in which it last changed. */
    public record Standby(MdsInfo info, int epoch) {}

    public FsMap {
        fileSystems = SortedCollections.copy(fileSystems);
        standbys = SortedCollections.copy(standbys);
    }

    /** Returns the id of the file system with a name, or {@link #NONE}. */
    public int idOf(String name) {
        return find(fs -> fs.name().equals(name));
    }

    /** Returns the id of the file system in which an MDS holds a rank or is in standby-replay, or {@link #NONE}. */
    public int roleOf(long gid) {
        return find(fs -> fs.daemons().containsKey(gid));
    }

    private int find(Predicate<MdsMap> test) {
        return fileSystems.entrySet().stream()
                .filter(e -> test.test(e.getValue()))
                .mapToInt(Map.Entry::getKey)
                .findFirst()
                .orElse(NONE);
    }

    /** Returns a file system that is known to exist. */
    public MdsMap fileSystem(int id) {
        return Objects.requireNonNull(fileSystems.get(id), "file system");
    }

    /** Returns all MDS daemons, including the standbys, by global id. */
    public NavigableMap<Long, MdsInfo> daemons() {
        NavigableMap<Long, MdsInfo> all = new TreeMap<>();
        standbys.forEach((gid, standby) -> all.put(gid, standby.info));
        fileSystems.values().forEach(fs -> all.putAll(fs.daemons()));
        return all;
    }

    /** Returns the MDS map that the monitors send to the MDS with a global id. */
    public MdsMap viewOf(long gid) {
        int role = roleOf(gid);
        if (role != NONE) {
            return fileSystem(role);
        }
        Standby standby = standbys.get(gid);
        return MdsMap.EMPTY.with(b -> {
            b.epoch = standby == null ? epoch : standby.epoch;
            if (standby != null) {
                b.daemons.put(gid, standby.info);
            }
        });
    }

    public boolean usesPool(long pool) {
        return find(fs -> fs.usesPool(pool)) != NONE;
    }

    public Bytes encoded() {
        return CODEC.toBytes(this);
    }

    /** Returns a copy of this map with changes. */
    public FsMap with(Consumer<Builder> change) {
        Builder b = new Builder();
        change.accept(b);
        return new FsMap(b.epoch, b.nextId, b.defaultId, b.defaultCompat, b.multipleEnabled, b.fileSystems, b.standbys);
    }

    /** The mutable fields of an FSMap, for {@link #with}. */
    public final class Builder {
        public int epoch = FsMap.this.epoch;
        public int nextId = FsMap.this.nextId;
        public int defaultId = FsMap.this.defaultId;
        public CompatSet defaultCompat = FsMap.this.defaultCompat;
        public boolean multipleEnabled = FsMap.this.multipleEnabled;
        public final NavigableMap<Integer, MdsMap> fileSystems = new TreeMap<>(FsMap.this.fileSystems);
        public final NavigableMap<Long, Standby> standbys = new TreeMap<>(FsMap.this.standbys);

        private Builder() {}
    }

    private void encode(Encoder out) {
        BiConsumer<Long, Encoder> id = (gid, o) -> o.u64(gid);
        out.u32(epoch)
                .u64(nextId)
                .u32(defaultId)
                .put(CompatSet.CODEC, defaultCompat)
                .bool(multipleEnabled);
        out.list(
                fileSystems.entrySet(),
                (fs, e) -> e.struct(2, 1, f -> {
                    f.u32((int) fs.getKey()).bytes(fs.getValue().encoded());
                    f.struct(1, 1, mirror -> mirror.bool(false).u32(0)); // It is not mirrored, and has no peers.
                }));
        out.list(daemons().keySet(), (gid, e) -> e.u64(gid).u32(roleOf(gid)));
        out.map(standbys, id, (standby, e) -> e.put(MdsInfo.CODEC, standby.info));
        out.map(standbys, id, (standby, e) -> e.u32(standby.epoch));
        out.bool(true); // ever_enabled_multiple
    }

    private static FsMap decode(Decoder in) {
        return FIRST.with(b -> {
            b.epoch = in.i32();
            b.nextId = (int) in.u64();
            b.defaultId = in.i32();
            b.defaultCompat = in.get(CompatSet.CODEC);
            b.multipleEnabled = in.bool();
            in.list(e -> e.struct(2, (f, v) -> Map.entry(f.i32(), MdsMap.CODEC.fromBytes(f.bytes()))))
                    .forEach(fs -> b.fileSystems.put(fs.getKey(), fs.getValue()));
            Map<Long, MdsInfo> infos = in.skip(12 * in.count(12)).map(Decoder::u64, MdsInfo.CODEC::decode);
            Map<Long, Integer> epochs = in.map(Decoder::u64, Decoder::i32);
            infos.forEach((gid, info) -> b.standbys.put(gid, new Standby(info, epochs.getOrDefault(gid, b.epoch))));
        });
    }

    /**
     * Returns a copy with only the file systems whose names {@code isVisible} accepts, for example those that a
     * client's capabilities allow.
     */
    public FsMap limitedTo(Predicate<String> isVisible) {
        return with(b -> b.fileSystems.values().removeIf(fs -> !isVisible.test(fs.name())));
    }
}
