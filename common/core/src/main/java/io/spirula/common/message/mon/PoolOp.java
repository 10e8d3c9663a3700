package io.spirula.common.message.mon;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.Uuid;

/** Creates or deletes a pool or one of its snapshots. Ceph: MPoolOp. */
public record PoolOp(
        long tid, long version, Uuid fsid, int pool, int op, long auid, long snap, String name, int crushRule)
        implements Message {
    /** Creates a pool. The following constants are the other operations. Ceph: POOL_OP_*. */
    public static final int CREATE = 0x01;

    public static final int DELETE = 0x02;
    public static final int CREATE_SNAP = 0x11;
    public static final int DELETE_SNAP = 0x12;
    public static final int CREATE_UNMANAGED_SNAP = 0x21;
    public static final int DELETE_UNMANAGED_SNAP = 0x22;

    public static final MessageType<PoolOp> TYPE =
            new MessageType<>(49, "MPoolOp", 4, 2, PoolOp::encode, PoolOp::decode);

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out)
                .put(Uuid.CODEC, fsid)
                .u32(pool)
                .u32(op)
                .u64(auid)
                .u64(snap)
                .string(name)
                .u8(0)
                .u16(crushRule);
    }

    private static PoolOp decode(Payload.PayloadDecoder in) {
        return new PoolOp(
                in.tid(),
                PaxosServiceHeader.decode(in),
                in.get(Uuid.CODEC),
                in.i32(),
                in.i32(),
                in.u64(),
                in.u64(),
                in.string(),
                (short) in.skip(1).u16());
    }
}
