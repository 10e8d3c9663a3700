package io.spirula.common.message.mon;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;

/** Requests full and incremental OSD maps by ranges of epochs. A range from 0 to 0 is empty. Ceph: MMonGetOSDMap. */
public record MonGetOsdMap(long version, int fullFirst, int fullLast, int incrementalFirst, int incrementalLast)
        implements Message {
    public static final MessageType<MonGetOsdMap> TYPE =
            new MessageType<>(6, "MMonGetOSDMap", 1, 1, MonGetOsdMap::encode, MonGetOsdMap::decode);

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out)
                .u32(fullFirst)
                .u32(fullLast)
                .u32(incrementalFirst)
                .u32(incrementalLast);
    }

    private static MonGetOsdMap decode(Payload.PayloadDecoder in) {
        return new MonGetOsdMap(PaxosServiceHeader.decode(in), in.i32(), in.i32(), in.i32(), in.i32());
    }
}
