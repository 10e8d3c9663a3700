package io.spirula.osd.cls.cas;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.ObjectId;

/**
 * The references of objects to a chunk. New chunks know each referring object. Chunks that Ceph's tools have compacted
 * know only the number of references, by hash, by pool or in total. Ceph: chunk_refs_t.
 */
sealed interface ChunkReferences permits ChunkRefsByObject, ChunkRefCounts {
    Codec<ChunkReferences> CODEC = Codec.struct(
            1,
            1,
            (references, out) -> {
                switch (references) {
                    case ChunkRefsByObject r -> r.encode(out.u8(ChunkRefsByObject.TYPE));
                    case ChunkRefCounts r -> r.encode(out.u8(r.grouping().code()));
                }
            },
            in -> decode(in));

    private static ChunkReferences decode(Decoder in) {
        int type = in.u8();
        if (type == ChunkRefsByObject.TYPE) {
            return ChunkRefsByObject.decode(in);
        }
        for (ChunkRefCounts.Grouping grouping : ChunkRefCounts.Grouping.values()) {
            if (grouping.code() == type) {
                return ChunkRefCounts.decode(grouping, in);
            }
        }
        throw new MalformedInput("no type " + type + " of chunk references");
    }

    void add(ObjectId source);

    /** Removes one reference. Returns false if there is none. */
    boolean remove(ObjectId source);

    boolean isEmpty();
}
