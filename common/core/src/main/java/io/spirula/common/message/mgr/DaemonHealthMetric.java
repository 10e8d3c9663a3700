package io.spirula.common.message.mgr;

import io.spirula.common.encoding.Codec;

/** A metric of a daemon's health: slow operations, pending creations. Ceph: DaemonHealthMetric. */
public record DaemonHealthMetric(int kind, long value) {
    public static final int SLOW_OPS = 0;

    public static final Codec<DaemonHealthMetric> CODEC = Codec.struct(
            1, 1, (m, out) -> out.u8(m.kind).u64(m.value), in -> new DaemonHealthMetric(in.u8(), in.u64()));
}
