package io.spirula.osd.cls.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.rbd.SnapshotNamespace;
import java.util.SortedMap;

/**
 * The state of an image's migration to another pool, format or layout. Both the source and the destination have one,
 * which names the other image. Ceph: cls::rbd::MigrationSpec.
 *
 * @param role {@link #SOURCE} or {@link #DESTINATION}
 * @param snapshots maps the source's snapshot ids to those in the destination
 * @param overlap how many bytes come from the source as long as they are not copied
 * @param sourceSpec the description of a source outside of this cluster, or empty
 */
record MigrationSpec(
        int role,
        long pool,
        Bytes namespace,
        Bytes name,
        Bytes id,
        SortedMap<Long, Long> snapshots,
        long overlap,
        boolean flatten,
        boolean mirroring,
        int state,
        Bytes description,
        int mirrorMode,
        Bytes sourceSpec) {
    static final int SOURCE = 1;
    static final int DESTINATION = 2;

    static final Codec<MigrationSpec> CODEC =
            Codec.of(MigrationSpec::encode, in -> in.struct(3, MigrationSpec::decode));

    MigrationSpec withState(int newState, Bytes newDescription) {
        return new MigrationSpec(
                role,
                pool,
                namespace,
                name,
                id,
                snapshots,
                overlap,
                flatten,
                mirroring,
                newState,
                newDescription,
                mirrorMode,
                sourceSpec);
    }

    private void encode(Encoder out) {
        out.struct(
                3,
                sourceSpec.isEmpty() ? 1 : 3,
                o -> o.u8(role)
                        .u64(pool)
                        .bytes(namespace)
                        .bytes(name)
                        .bytes(id)
                        .map(snapshots, (key, e) -> e.u64(key), (value, e) -> e.u64(value))
                        .u64(overlap)
                        .bool(flatten)
                        .bool(mirroring)
                        .u8(state)
                        .bytes(description)
                        .u8(mirrorMode)
                        .bytes(sourceSpec));
    }

    private static MigrationSpec decode(Decoder in, int version) {
        return new MigrationSpec(
                in.u8(),
                in.u64(),
                in.name(),
                in.name(),
                in.name(),
                SnapshotNamespace.decodeIds(in),
                in.u64(),
                in.bool(),
                in.bool(),
                in.u8(),
                in.name(),
                version >= 2 ? in.u8() : 0,
                version >= 3 ? in.name() : Bytes.EMPTY);
    }
}
