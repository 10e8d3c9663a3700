package io.spirula.common.message.mgr;

import io.spirula.common.encoding.Codec;

/**
 * The description of a performance counter, which determines how a report encodes its value. {@code kind} is a set of
 * PERFCOUNTER_* bits. Ceph: PerfCounterType.
 */
public record PerfCounterType(String path, String description, String nick, int kind, int priority, int unit) {
    public static final Codec<PerfCounterType> CODEC = Codec.struct(
            3,
            1,
            (t, out) -> out.string(t.path)
                    .string(t.description)
                    .string(t.nick)
                    .u8(t.kind)
                    .u8(t.priority)
                    .u8(t.unit),
            (in, version) -> new PerfCounterType(
                    in.string(),
                    in.string(),
                    in.string(),
                    in.u8(),
                    version >= 2 ? in.u8() : 5,
                    version >= 3 ? in.u8() : 1));
}
