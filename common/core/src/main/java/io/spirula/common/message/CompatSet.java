package io.spirula.common.message;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The features of an on-disk format, by number and name. Older code may ignore {@code compat} features, may only read
 * data with {@code readOnlyCompat} features, and must refuse data with {@code incompat} features. Ceph: CompatSet.
 */
public record CompatSet(Map<Long, String> compat, Map<Long, String> readOnlyCompat, Map<Long, String> incompat) {
    public static final CompatSet EMPTY = new CompatSet(Map.of(), Map.of(), Map.of());
    public static final Codec<CompatSet> CODEC = Codec.of(CompatSet::encode, CompatSet::decode);

    public CompatSet {
        compat = Collections.unmodifiableMap(new TreeMap<>(compat));
        readOnlyCompat = Collections.unmodifiableMap(new TreeMap<>(readOnlyCompat));
        incompat = Collections.unmodifiableMap(new TreeMap<>(incompat));
    }

    /** Returns whether a program that supports this compat set may write data that has the compat set {@code data}. */
    public boolean canWrite(CompatSet data) {
        return incompat.keySet().containsAll(data.incompat.keySet())
                && readOnlyCompat.keySet().containsAll(data.readOnlyCompat.keySet());
    }

    /** Returns the union of this compat set and {@code more}. */
    public CompatSet plus(CompatSet more) {
        return new CompatSet(
                union(compat, more.compat), union(readOnlyCompat, more.readOnlyCompat), union(incompat, more.incompat));
    }

    private static Map<Long, String> union(Map<Long, String> first, Map<Long, String> second) {
        Map<Long, String> all = new TreeMap<>(second);
        all.putAll(first);
        return all;
    }

    private void encode(Encoder out) {
        encode(compat, out);
        encode(readOnlyCompat, out);
        encode(incompat, out);
    }

    private static void encode(Map<Long, String> features, Encoder out) {
        long mask = 0;
        for (long id : features.keySet()) {
            mask |= 1L << id;
        }
        out.u64(mask).map(features, (id, o) -> o.u64(id), (name, o) -> o.string(name));
    }

    private static CompatSet decode(Decoder in) {
        return new CompatSet(features(in), features(in), features(in));
    }

    private static Map<Long, String> features(Decoder in) {
        return in.skip(8).map(Decoder::u64, Decoder::string);
    }
}
