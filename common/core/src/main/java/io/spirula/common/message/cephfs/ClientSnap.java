package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import java.util.List;

/**
 * A change of snapshot realms. Ceph: MClientSnap.
 *
 * @param split the realm to which the inodes and realms move, in {@link #SPLIT}; it is the first one of the trace
 * @param trace the {@link SnapRealm realms}, in the encoding that the session's features select
 */
public record ClientSnap(int op, long split, List<Long> inodes, List<Long> realms, Bytes trace) implements Message {
    public static final MessageType<ClientSnap> TYPE =
            new MessageType<>(0x312, "MClientSnap", 1, 1, ClientSnap::encode, ClientSnap::decode);

    public static final int UPDATE = 0;
    public static final int CREATE = 1;
    public static final int DESTROY = 2;
    public static final int SPLIT = 3;

    private void encode(Payload.PayloadEncoder out) {
        out.u32(op).u64(split).u32(inodes.size()).u32(realms.size()).u32(trace.size());
        inodes.forEach(out::u64);
        realms.forEach(out::u64);
        out.raw(trace);
    }

    private static ClientSnap decode(Payload.PayloadDecoder in) {
        int op = in.i32();
        long split = in.u64();
        int inodes = in.count(8);
        int realms = in.count(8);
        int traceBytes = in.i32();
        return new ClientSnap(op, split, SnapRealm.ids(in, inodes), SnapRealm.ids(in, realms), in.raw(traceBytes));
    }
}
