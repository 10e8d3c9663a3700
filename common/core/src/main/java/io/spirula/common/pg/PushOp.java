package io.spirula.common.pg;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One chunk of an object that recovery pushes to an OSD that is missing it. Ceph: PushOp.
 *
 * @param base an object version that the receiver already has, and from which it copies the regions that are not
 *     pushed; null if the chunks contain the whole object. Ceph lacks this field.
 */
public record PushOp(
        ObjectId object,
        EVersion version,
        Bytes data,
        IntervalSet dataIncluded,
        Bytes omapHeader,
        Map<Bytes, Bytes> omapEntries,
        Map<Bytes, Bytes> attributes,
        RecoveryInfo recoveryInfo,
        RecoveryProgress afterProgress,
        RecoveryProgress beforeProgress,
        @Nullable IncrementalPushBase base) {
    /**
     * The encoding version of a partial push, which builds on a {@link IncrementalPushBase}. The number is far above
     * Ceph's versions, so that an older decoder refuses the push instead of mistaking it for a whole object.
     */
    private static final int WITH_BASE = 128;

    public static final Codec<PushOp> CODEC = Codec.of(
            (push, out) -> {
                int version = push.base == null ? 1 : WITH_BASE;
                out.struct(version, version, push::encode);
            },
            in -> in.struct(WITH_BASE, PushOp::decode));

    public PushOp {
        omapEntries = SortedCollections.copy(omapEntries);
        attributes = SortedCollections.copy(attributes);
    }

    /** Returns this push with other data for the same ranges. */
    public PushOp withData(Bytes other) {
        return new PushOp(
                object,
                version,
                other,
                dataIncluded,
                omapHeader,
                omapEntries,
                attributes,
                recoveryInfo,
                afterProgress,
                beforeProgress,
                base);
    }

    private void encode(Encoder out) {
        out.put(ObjectId.CODEC, object)
                .put(EVersion.CODEC, version)
                .bytes(data)
                .put(IntervalSet.CODEC, dataIncluded)
                .bytes(omapHeader)
                .map(omapEntries, (k, m) -> m.bytes(k), (v, m) -> m.bytes(v))
                .map(attributes, (k, m) -> m.bytes(k), (v, m) -> m.bytes(v))
                .put(RecoveryInfo.CODEC, recoveryInfo)
                .put(RecoveryProgress.CODEC, afterProgress)
                .put(RecoveryProgress.CODEC, beforeProgress);
        if (base != null) {
            out.put(IncrementalPushBase.CODEC, base);
        }
    }

    private static PushOp decode(Decoder in, int structVersion) {
        return new PushOp(
                in.get(ObjectId.CODEC),
                in.get(EVersion.CODEC),
                in.bytes(),
                in.get(IntervalSet.CODEC),
                in.bytes(),
                in.map(Decoder::name, Decoder::bytes),
                in.map(Decoder::name, Decoder::bytes),
                in.get(RecoveryInfo.CODEC),
                in.get(RecoveryProgress.CODEC),
                in.get(RecoveryProgress.CODEC),
                structVersion >= WITH_BASE ? in.get(IncrementalPushBase.CODEC) : null);
    }
}
