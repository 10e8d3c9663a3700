package io.spirula.common.pg.scrub;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.ObjectId;
import java.util.List;

/**
 * An object whose info, snap set and clones do not match, as a scrub reports it to clients. Ceph:
 * inconsistent_snapset_t, in the encoding of common/scrub_types.cc.
 *
 * @param errors the kinds of errors: the bits of this class
 * @param clones the clones that the snap set does not contain
 * @param missing the clones that the snap set contains but that do not exist
 * @param snapSet the snap set as it is stored; empty if it cannot be decoded
 */
public record InconsistentSnapSet(long errors, ObjectId object, List<Long> clones, List<Long> missing, Bytes snapSet) {
    // The bits of Ceph's inc_snapset_t.
    public static final long SNAPSET_MISSING = 1;
    public static final long SNAPSET_CORRUPTED = 1 << 1;
    public static final long CLONE_MISSING = 1 << 2;
    public static final long SNAPSET_INVALID = 1 << 3;
    public static final long HEADLESS = 1 << 5;
    public static final long SIZE_DIFFERS = 1 << 6;
    public static final long INFO_MISSING = 1 << 7;
    public static final long INFO_CORRUPTED = 1 << 8;
    public static final long EXTRA_CLONES = 1 << 9;

    public static final Codec<InconsistentSnapSet> CODEC =
            Codec.struct(2, 1, InconsistentSnapSet::encode, InconsistentSnapSet::decode);

    public InconsistentSnapSet {
        clones = List.copyOf(clones);
        missing = List.copyOf(missing);
    }

    private void encode(Encoder out) {
        out.u64(errors)
                .put(InconsistentObject.NAME, object)
                .list(clones, (s, l) -> l.u64(s))
                .list(missing, (s, l) -> l.u64(s))
                .bytes(snapSet);
    }

    private static InconsistentSnapSet decode(Decoder in, int version) {
        return new InconsistentSnapSet(
                in.u64(),
                in.get(InconsistentObject.NAME),
                in.list(Decoder::u64),
                in.list(Decoder::u64),
                version >= 2 ? in.bytes().compact() : Bytes.EMPTY);
    }
}
