package io.spirula.osd.cls.refcount;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The references to an object. Ceph: obj_refcount.
 *
 * @param retired the tags that were removed, so that a repeated removal has no effect
 */
record ObjectRefcount(SortedSet<Bytes> tags, SortedSet<Bytes> retired) {
    static final Codec<ObjectRefcount> CODEC = Codec.struct(2, 1, ObjectRefcount::encode, ObjectRefcount::decode);

    static ObjectRefcount of(List<Bytes> tags) {
        return new ObjectRefcount(new TreeSet<>(tags), new TreeSet<>());
    }

    private void encode(Encoder out) {
        out.list(tags, (tag, e) -> e.bytes(tag).bool(true)).list(retired, (tag, e) -> e.bytes(tag));
    }

    private static ObjectRefcount decode(Decoder in, int version) {
        TreeSet<Bytes> tags = new TreeSet<>(in.map(Decoder::name, Decoder::bool).keySet());
        return new ObjectRefcount(tags, new TreeSet<>(version >= 2 ? in.list(Decoder::name) : List.of()));
    }
}
