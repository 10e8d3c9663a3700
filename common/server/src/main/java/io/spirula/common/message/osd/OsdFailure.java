package io.spirula.common.message.osd;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Uuid;

/**
 * An OSD's report to the monitors that a peer OSD does not answer heartbeats, or the withdrawal of such a report. Ceph:
 * MOSDFailure.
 */
public record OsdFailure(
        long version, Uuid fsid, int target, EntityAddrs targetAddrs, int epoch, int flags, int failedForSeconds)
        implements Message {
    /** Marks a report of a failure. A message without this flag withdraws the report. Ceph: FLAG_FAILED. */
    public static final int FLAG_FAILED = 1;

    /** Marks a failure report about an OSD that refuses connections, and so is certainly down. */
    public static final int FLAG_IMMEDIATE = 2;

    public static final MessageType<OsdFailure> TYPE =
            new MessageType<>(72, "MOSDFailure", 4, 4, OsdFailure::encode, OsdFailure::decode);

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out);
        out.put(Uuid.CODEC, fsid)
                .u32(target)
                .put(EntityAddrs.CODEC, targetAddrs)
                .u32(epoch)
                .u8(flags)
                .u32(failedForSeconds);
    }

    private static OsdFailure decode(Payload.PayloadDecoder in) {
        return new OsdFailure(
                PaxosServiceHeader.decode(in),
                in.get(Uuid.CODEC),
                in.i32(),
                in.get(EntityAddrs.CODEC),
                in.i32(),
                in.u8(),
                in.i32());
    }
}
