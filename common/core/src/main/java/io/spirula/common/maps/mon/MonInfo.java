package io.spirula.common.maps.mon;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.types.EntityAddrs;
import java.util.List;
import java.util.NavigableMap;
import java.util.stream.IntStream;

/** One monitor of the monitor map. Ceph: mon_info_t. */
public record MonInfo(
        String name, EntityAddrs addrs, int priority, int weight, NavigableMap<String, String> crushLocation) {
    public static final Codec<MonInfo> CODEC = Codec.struct(5, 1, MonInfo::encode, MonInfo::decode);

    private static final String UNNAMED = "noname-";
    private static final int LETTERS = 26;

    public static MonInfo of(String name, EntityAddrs addrs) {
        return new MonInfo(name, addrs, 0, 0, SortedCollections.none());
    }

    /**
     * Returns whether the monitor's address is known. It is unknown for an initial member of a new cluster that has not
     * been contacted yet.
     */
    public boolean isPlaced() {
        return !addrs.front().isBlank();
    }

    /** Returns this monitor's entry with another name. */
    public MonInfo named(String newName) {
        return new MonInfo(newName, addrs, priority, weight, crushLocation);
    }

    /** Returns entries for monitors of which only the addresses are known. */
    public static List<MonInfo> unnamed(List<EntityAddrs> addrs) {
        return IntStream.range(0, addrs.size())
                .mapToObj(i -> unnamed(i, addrs.get(i)))
                .toList();
    }

    /**
     * Returns an entry for a monitor of which only the addresses are known. As in Ceph, its name is {@code noname-a}
     * for the first, and so on.
     */
    public static MonInfo unnamed(int index, EntityAddrs addrs) {
        String label = index < LETTERS ? String.valueOf((char) ('a' + index)) : Integer.toString(index);
        return of(UNNAMED + label, addrs);
    }

    /** Returns whether only the monitor's addresses are known, and not its name. */
    public boolean isUnnamed() {
        return name.startsWith(UNNAMED);
    }

    public MonInfo withAddrs(EntityAddrs newAddrs) {
        return new MonInfo(name, newAddrs, priority, weight, crushLocation);
    }

    public MonInfo withPriority(int newPriority) {
        return new MonInfo(name, addrs, newPriority, weight, crushLocation);
    }

    public MonInfo withWeight(int newWeight) {
        return new MonInfo(name, addrs, priority, newWeight, crushLocation);
    }

    public MonInfo withLocation(NavigableMap<String, String> newLocation) {
        return new MonInfo(name, addrs, priority, weight, newLocation);
    }

    private void encode(Encoder out) {
        out.string(name)
                .put(EntityAddrs.CODEC, addrs)
                .u16(priority)
                .u16(weight)
                .put(SortedCollections.TEXTS, crushLocation);
    }

    private static MonInfo decode(Decoder in, int version) {
        return new MonInfo(
                in.string(),
                in.get(EntityAddrs.CODEC),
                version >= 2 ? in.u16() : 0,
                version >= 4 ? in.u16() : 0,
                version >= 5 ? in.get(SortedCollections.TEXTS) : SortedCollections.none());
    }
}
