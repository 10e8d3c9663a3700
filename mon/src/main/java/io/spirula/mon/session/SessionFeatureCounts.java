package io.spirula.mon.session;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.EntityType;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Counts the entities that are connected to monitors, by their feature bits. Ceph: FeatureMap.
 *
 * @param counts the numbers by entity type and feature bits
 */
public record SessionFeatureCounts(SortedMap<EntityType, SortedMap<Long, Long>> counts) {
    public static final Codec<SessionFeatureCounts> CODEC =
            Codec.struct(1, 1, SessionFeatureCounts::encode, SessionFeatureCounts::decode);

    static SessionFeatureCounts of(Iterable<MonSession> sessions) {
        SortedMap<EntityType, SortedMap<Long, Long>> counts = new TreeMap<>();
        for (MonSession s : sessions) {
            add(counts, s.name().type(), s.connection().peerFeatures(), 1);
        }
        return new SessionFeatureCounts(counts);
    }

    private static void add(
            SortedMap<EntityType, SortedMap<Long, Long>> counts, EntityType type, long bits, long count) {
        counts.computeIfAbsent(type, t -> new TreeMap<>()).merge(bits, count, Long::sum);
    }

    public Map<Long, Long> of(EntityType type) {
        return counts.getOrDefault(type, Collections.emptySortedMap());
    }

    SessionFeatureCounts plus(SessionFeatureCounts other) {
        SortedMap<EntityType, SortedMap<Long, Long>> sum = new TreeMap<>();
        for (SessionFeatureCounts part : new SessionFeatureCounts[] {this, other}) {
            part.counts.forEach((type, byBits) -> byBits.forEach((bits, count) -> add(sum, type, bits, count)));
        }
        return new SessionFeatureCounts(sum);
    }

    private void encode(Encoder out) {
        out.map(
                counts,
                (type, o) -> o.u32(type.code()),
                (byBits, o) -> o.map(byBits, (bits, k) -> k.u64(bits), (count, v) -> v.u64(count)));
    }

    private static SessionFeatureCounts decode(Decoder in) {
        SortedMap<EntityType, SortedMap<Long, Long>> counts = new TreeMap<>();
        in.map(k -> EntityType.of(k.i32()), v -> v.map(Decoder::u64, Decoder::u64))
                .forEach((type, byBits) -> byBits.forEach((bits, count) -> add(counts, type, bits, count)));
        return new SessionFeatureCounts(counts);
    }
}
