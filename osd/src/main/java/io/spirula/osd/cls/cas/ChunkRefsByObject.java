package io.spirula.osd.cls.cas;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.ObjectId;
import java.util.SortedMap;
import java.util.TreeMap;

/** References by object, with the number of references of each object. Ceph: chunk_refs_by_object_t. */
final class ChunkRefsByObject implements ChunkReferences {
    static final int TYPE = 1;

    private final SortedMap<ObjectId, Integer> counts = new TreeMap<>();

    /** Encodes the referring objects as a multiset: each object once for each of its references. */
    void encode(Encoder out) {
        out.struct(1, 1, o -> {
            o.u32(counts.values().stream().mapToInt(Integer::intValue).sum());
            counts.forEach((source, count) -> {
                for (int i = 0; i < count; i++) {
                    o.put(ObjectId.CODEC, source);
                }
            });
        });
    }

    static ChunkRefsByObject decode(Decoder in) {
        ChunkRefsByObject references = new ChunkRefsByObject();
        in.struct(1, (body, version) -> body.list(ObjectId.CODEC::decode)).forEach(references::add);
        return references;
    }

    @Override
    public void add(ObjectId source) {
        counts.merge(source, 1, Integer::sum);
    }

    @Override
    public boolean remove(ObjectId source) {
        boolean refers = counts.containsKey(source);
        counts.computeIfPresent(source, (_, count) -> count == 1 ? null : count - 1);
        return refers;
    }

    @Override
    public boolean isEmpty() {
        return counts.isEmpty();
    }
}
