package io.spirula.crush;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable CRUSH map: the hierarchy of buckets and devices, the rules, the names and the tunables. It may be shared
 * between threads. {@link CrushMapper} maps inputs to devices with it, and {@link CrushEditor} creates changed maps.
 */
public final class CrushMap extends AbstractCrushMap {
    /** The results of {@link #bucketsAround}, or null before its first call. */
    private volatile @Nullable Map<Integer, List<@Nullable Bucket>> bucketsByItem;

    CrushMap(AbstractCrushMap content) {
        super(content);
    }

    /** Returns a map without buckets, rules and names, with the default tunables. */
    public static CrushMap empty() {
        return new CrushMap(new CrushEditor(Tunables.defaults()));
    }

    /**
     * Decodes a map from Ceph's encoding, including the shorter encodings of old releases.
     *
     * @throws MalformedCrushMap if the bytes are not an encoded map
     */
    public static CrushMap decode(byte[] bytes) {
        return new CrushMapDecoder(bytes).decode();
    }

    /** Returns the map in Ceph's encoding for current clients. */
    public byte[] encode() {
        return encode(CrushFeatures.ALL);
    }

    /** Returns the map in Ceph's encoding for a peer with the given feature bits. */
    public byte[] encode(long features) {
        return new CrushMapEncoder(this, features).encode();
    }

    @Override
    List<@Nullable Bucket> bucketsAround(int item) {
        Map<Integer, List<@Nullable Bucket>> index = bucketsByItem;
        if (index == null) {
            index = new HashMap<>();
            for (Bucket bucket : buckets()) {
                index.computeIfAbsent(bucket.id(), id -> new ArrayList<>(2)).add(bucket);
                for (int child : bucket.items) {
                    index.computeIfAbsent(child, id -> new ArrayList<>(2)).add(bucket);
                }
            }
            bucketsByItem = index;
        }
        return index.getOrDefault(item, List.of());
    }
}
