package io.spirula.common.message.mon;

import io.spirula.common.encoding.Codec;

/** The description of a command for clients: its signature, help, module, permissions and flags. Ceph: MonCommand. */
public record MonCommandDescription(
        String signature, String help, String module, String permissions, String availability, long flags) {
    public static final Codec<MonCommandDescription> CODEC = Codec.struct(
            1,
            1,
            (c, out) -> out.string(c.signature)
                    .string(c.help)
                    .string(c.module)
                    .string(c.permissions)
                    .string(c.availability)
                    .u64(c.flags),
            in -> new MonCommandDescription(in.string(), in.string(), in.string(), in.string(), in.string(), in.u64()));
}
