package io.spirula.common.message.mon;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;

/**
 * Requests the snapshots whose removal was completed after epoch {@code start} and not after epoch {@code last}. Ceph:
 * MMonGetPurgedSnaps.
 */
public record MonGetPurgedSnaps(long version, int start, int last) implements Message {
    public static final MessageType<MonGetPurgedSnaps> TYPE = new MessageType<>(
            76,
            "MMonGetPurgedSnaps",
            1,
            1,
            (m, out) -> PaxosServiceHeader.encode(m.version, out).u32(m.start).u32(m.last),
            in -> new MonGetPurgedSnaps(PaxosServiceHeader.decode(in), in.i32(), in.i32()));
}
