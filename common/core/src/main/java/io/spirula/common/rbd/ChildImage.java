package io.spirula.common.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import java.util.Comparator;
import java.util.SortedSet;
import java.util.TreeSet;

/** Identifies an rbd image that was cloned from a snapshot. Ceph: cls::rbd::ChildImageSpec. */
public record ChildImage(long pool, Bytes namespace, Bytes image) implements Comparable<ChildImage> {
    public static final Codec<ChildImage> CODEC =
            Codec.struct(2, 1, (c, out) -> out.u64(c.pool).bytes(c.image).bytes(c.namespace), ChildImage::decode);

    public static final Codec<SortedSet<ChildImage>> SET =
            Codec.of((all, out) -> out.list(all, CODEC::encode), in -> new TreeSet<>(in.list(CODEC::decode)));

    private static final Comparator<ChildImage> ORDER = Comparator.comparingLong(ChildImage::pool)
            .thenComparing(ChildImage::namespace)
            .thenComparing(ChildImage::image);

    private static ChildImage decode(Decoder in, int version) {
        long pool = in.u64();
        Bytes image = in.name();
        return new ChildImage(pool, version >= 2 ? in.name() : Bytes.EMPTY, image);
    }

    @Override
    public int compareTo(ChildImage other) {
        return ORDER.compare(this, other);
    }
}
