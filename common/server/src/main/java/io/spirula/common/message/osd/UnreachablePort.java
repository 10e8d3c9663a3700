package io.spirula.common.message.osd;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.EntityAddr;

/**
 * A port of one OSD that another OSD cannot reach. Either of them reports it in its {@link OsdBeacon}.
 *
 * @param from the OSD that tries to reach the port
 * @param to the OSD that listens at {@code addr}
 */
public record UnreachablePort(int from, int to, Role role, EntityAddr addr) {
    /** The most entries of one beacon that are sent and read. */
    public static final int REPORTED_MAX = 32;

    /** The four ports of an OSD. The ordinal is the code in the message. */
    public enum Role {
        PUBLIC,
        CLUSTER,
        FRONT_HEARTBEAT,
        BACK_HEARTBEAT
    }

    @SuppressWarnings("EnumOrdinal")
    void encode(Encoder out) {
        out.u32(from).u32(to).u8(role.ordinal()).put(EntityAddr.CODEC, addr);
    }

    @SuppressWarnings("EnumOrdinal")
    static UnreachablePort decode(Decoder in) {
        return new UnreachablePort(
                in.i32(),
                in.i32(),
                Decoder.constant(Role.values(), Role::ordinal, in.u8(), "role of a port"),
                in.get(EntityAddr.CODEC));
    }
}
