package io.spirula.common.message.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.message.TraceInfo;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.PgId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The reply to an {@link OsdOp}. Ceph: MOSDOpReply.
 *
 * @param flags the request's flags, with {@link OsdOp#FLAG_ONDISK} and {@link OsdOp#FLAG_ACK} according to its progress
 * @param result 0, a count or a negative errno
 * @param badReplayVersion the replay version combined with the user version, for old clients
 * @param userVersion the object's version as clients see it
 * @param retryAttempt the number of the request's attempt
 */
public record OsdOpReply(
        long tid,
        Bytes object,
        PgId pg,
        long flags,
        int result,
        EVersion badReplayVersion,
        int epoch,
        List<ObjectOpResult> ops,
        int retryAttempt,
        EVersion replayVersion,
        long userVersion,
        @Nullable RequestRedirect redirect)
        implements Message {
    public static final MessageType<OsdOpReply> TYPE =
            new MessageType<>(43, "MOSDOpReply", 8, 2, OsdOpReply::encode, OsdOpReply::decode);

    public OsdOpReply {
        ops = List.copyOf(ops);
    }

    private void encode(Payload.PayloadEncoder out) {
        out.bytes(object)
                .put(PgId.CODEC, pg)
                .u64(flags)
                .u32(result)
                .put(EVersion.CODEC, badReplayVersion)
                .u32(epoch)
                .u32(ops.size());
        for (ObjectOpResult op : ops) {
            ObjectOp.encodeHeader(op.code(), op.flags(), op.args(), op.output().size(), out);
            out.data(op.output());
        }
        out.u32(retryAttempt);
        for (ObjectOpResult op : ops) {
            out.u32(op.result());
        }
        out.put(EVersion.CODEC, replayVersion).u64(userVersion).bool(redirect != null);
        if (redirect != null) {
            out.put(RequestRedirect.CODEC, redirect);
        }
        TraceInfo.encode(out);
    }

    private static OsdOpReply decode(Payload.PayloadDecoder in) {
        if (in.version() < TYPE.version()) {
            throw new MalformedInput("a reply in version " + in.version() + ", from an OSD before luminous");
        }
        Bytes object = in.name();
        PgId pg = in.get(PgId.CODEC);
        long flags = in.u64();
        int result = in.i32();
        EVersion badReplayVersion = in.get(EVersion.CODEC);
        int epoch = in.i32();
        int count = in.count(ObjectOp.HEADER_SIZE);
        List<ObjectOp.DecodedCephOsdOp> headers = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            headers.add(ObjectOp.DecodedCephOsdOp.decode(in));
        }
        int retryAttempt = in.i32();
        int at = 0;
        List<ObjectOpResult> ops = new ArrayList<>(count);
        for (ObjectOp.DecodedCephOsdOp h : headers) {
            ops.add(new ObjectOpResult(h.code(), h.flags(), h.args(), in.i32(), h.payload(in.data(), at)));
            at += h.payloadLength();
        }
        EVersion replayVersion = in.get(EVersion.CODEC);
        long userVersion = in.u64();
        RequestRedirect redirect = in.bool() ? in.get(RequestRedirect.CODEC) : null;
        return new OsdOpReply(
                in.tid(),
                object,
                pg,
                flags,
                result,
                badReplayVersion,
                epoch,
                ops,
                retryAttempt,
                replayVersion,
                userVersion,
                redirect);
    }
}
