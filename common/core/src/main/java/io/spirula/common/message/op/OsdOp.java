package io.spirula.common.message.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.common.maps.ObjectLocator;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.message.TraceInfo;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A client's request with operations on one object or on one placement group. Either all of them take effect or none
 * does. Ceph: MOSDOp.
 *
 * @param pg the placement group that the client computed, not the raw hash
 * @param epoch the epoch of the client's map
 * @param flags the {@code FLAG_*} of this class
 * @param reqId the request's id if the sender forwards it; otherwise {@link ReqId#NONE}, and the id is made of the
 *     sender and {@link #tid}
 * @param object the object with the snapshot to read and the full hash
 * @param retryAttempt 0 for the first attempt
 * @param features the client's feature bits
 */
public record OsdOp(
        long tid,
        ShardPgId pg,
        int epoch,
        int flags,
        ReqId reqId,
        int clientIncarnation,
        Instant mtime,
        ObjectId object,
        List<ObjectOp> ops,
        SnapContext snaps,
        int retryAttempt,
        long features)
        implements Message {
    /**
     * Requests a reply when the operation has been applied. Ceph: CEPH_OSD_FLAG_ACK. The other constants have Ceph's
     * names, too.
     */
    public static final int FLAG_ACK = 0x0001;

    public static final int FLAG_ONNVRAM = 0x0002;
    public static final int FLAG_ONDISK = 0x0004;
    public static final int FLAG_READ = 0x0010;
    public static final int FLAG_WRITE = 0x0020;
    public static final int FLAG_ORDERSNAP = 0x0040;
    public static final int FLAG_BALANCE_READS = 0x0100;
    public static final int FLAG_PARALLELEXEC = 0x0200;
    public static final int FLAG_PGOP = 0x0400;
    public static final int FLAG_LOCALIZE_READS = 0x2000;
    public static final int FLAG_RWORDERED = 0x4000;
    public static final int FLAG_IGNORE_CACHE = 0x8000;
    public static final int FLAG_IGNORE_OVERLAY = 0x20000;
    public static final int FLAG_MAP_SNAP_CLONE = 0x80000;
    public static final int FLAG_REDIRECTED = 0x200000;
    public static final int FLAG_KNOWN_REDIR = 0x400000;
    public static final int FLAG_FULL_TRY = 0x800000;
    public static final int FLAG_FULL_FORCE = 0x1000000;
    public static final int FLAG_RETURNVEC = 0x4000000;
    public static final int FLAG_SUPPORTSPOOLEIO = 0x8000000;

    /**
     * Fails a request with ENXIO if its PG lacks the members to serve it. Like one that times out, a write that was
     * sent again may have taken effect. Ceph has no such flag, and ignores it.
     */
    public static final int FLAG_FAIL_FAST = 0x80000000;

    /** The size up to which the inputs of several operations are joined by a copy. */
    private static final int LARGEST_COPIED_BYTES = 32 << 10;

    public static final MessageType<OsdOp> TYPE = new MessageType<>(42, "MOSDOp", 8, 3, OsdOp::encode, OsdOp::decode);

    public OsdOp {
        ops = List.copyOf(ops);
    }

    public boolean hasFlag(int flag) {
        return (flags & flag) != 0;
    }

    private void encode(Payload.PayloadEncoder out) {
        out.put(ShardPgId.CODEC, pg).u32(object.hash()).u32(epoch).u32(flags).put(ReqId.CODEC, reqId);
        TraceInfo.encode(out);
        out.u32(clientIncarnation)
                .time(mtime)
                .put(ObjectLocator.CODEC, locator())
                .bytes(object.name())
                .u16(ops.size());
        List<Bytes> inputs = new ArrayList<>(ops.size());
        long inputBytes = 0;
        for (ObjectOp op : ops) {
            ObjectOp.encodeHeader(op.code(), op.flags(), op.args(), op.input().size(), out);
            if (!op.input().isEmpty()) {
                inputs.add(op.input());
                inputBytes += op.input().size();
            }
        }
        out.data(inputBytes > LARGEST_COPIED_BYTES ? ScatteredBytes.join(inputs) : Bytes.concat(inputs));
        out.u64(object.snap()).put(SnapContext.CODEC, snaps).u32(retryAttempt).u64(features);
    }

    private ObjectLocator locator() {
        return object.name().isEmpty()
                ? new ObjectLocator(object.pool(), Bytes.EMPTY, object.namespace(), object.hash() & 0xffffffffL)
                : ObjectLocator.of(object.pool(), object.namespace(), object.key());
    }

    private static OsdOp decode(Payload.PayloadDecoder in) {
        if (in.version() != TYPE.version()) {
            throw new MalformedInput("a request in version " + in.version() + ", from a client before luminous");
        }
        ShardPgId pg = in.get(ShardPgId.CODEC);
        int hash = in.i32();
        int epoch = in.i32();
        int flags = in.i32();
        ReqId reqId = in.get(ReqId.CODEC);
        TraceInfo.decode(in);
        int incarnation = in.i32();
        Instant mtime = in.time();
        ObjectLocator locator = in.get(ObjectLocator.CODEC);
        Bytes name = in.name();
        List<ObjectOp> ops = decodeOps(in.u16(), in, in.data());
        ObjectId object = new ObjectId(pg.pg().pool(), locator.namespace(), locator.key(), name, in.u64(), hash, false);
        return new OsdOp(
                in.tid(),
                pg,
                epoch,
                flags,
                reqId,
                incarnation,
                mtime,
                object,
                ops,
                in.get(SnapContext.CODEC),
                in.i32(),
                in.u64());
    }

    private static List<ObjectOp> decodeOps(int count, Decoder in, Bytes data) {
        if ((long) count * ObjectOp.HEADER_SIZE > in.remaining()) {
            throw new MalformedInput(count + " operations do not fit the request");
        }
        List<ObjectOp> ops = new ArrayList<>(count);
        int at = 0;
        for (int i = 0; i < count; i++) {
            ObjectOp.DecodedCephOsdOp h = ObjectOp.DecodedCephOsdOp.decode(in);
            ops.add(new ObjectOp(h.code(), h.flags(), h.args(), h.payload(data, at)));
            at += h.payloadLength();
        }
        if (!data.isOnHeap() && ops.stream().anyMatch(op -> op.input().size() > LARGEST_COPIED_BYTES)) {
            ops.replaceAll(OsdOp::withSmallInputOnHeap);
        }
        return ops;
    }

    /** Copies an input such as an attribute. Reading it in place would move the large data beside it to the heap. */
    private static ObjectOp withSmallInputOnHeap(ObjectOp op) {
        if (op.input().isEmpty() || op.input().size() > LARGEST_COPIED_BYTES) {
            return op;
        }
        byte[] input = new byte[op.input().size()];
        ScatteredBytes.gather(op.input(), ByteBuffer.wrap(input));
        return new ObjectOp(op.code(), op.flags(), op.args(), Bytes.wrap(input));
    }

    /**
     * Returns the priority of clients' requests, which is lower than that of other messages. Ceph:
     * osd_client_op_priority.
     */
    @Override
    public int priority() {
        return 63;
    }
}
