package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import org.jspecify.annotations.Nullable;

/**
 * The reply to a {@link ClientRequest}, in the encoding for clients with {@link ClientSession#REPLY_ENCODING}. Ceph:
 * MClientReply.
 *
 * @param result a negative errno, or a number that is not negative
 * @param safe whether the change is durable; otherwise a second reply follows
 * @param extra a {@link ReaddirPage}, the number of a created inode, a {@link FileLock} or an attribute's value
 * @param snapTrace the {@link SnapRealm realms} of the inodes
 */
public record ClientReply(
        long tid,
        int code,
        int result,
        int mdsMapEpoch,
        boolean safe,
        @Nullable Dentry dentry,
        @Nullable InodeStat target,
        Bytes extra,
        Bytes snapTrace)
        implements Message {
    public static final MessageType<ClientReply> TYPE =
            new MessageType<>(26, "MClientReply", 1, 1, ClientReply::encode, ClientReply::decode);

    /** The dentry that a request refers to. A reply with a dentry but no target inode is a negative lookup. */
    public record Dentry(InodeStat directory, DirStat fragment, Bytes name, LeaseStat lease) {}

    private void encode(Payload.PayloadEncoder out) {
        out.u32(code)
                .u32(result)
                .u32(mdsMapEpoch)
                .bool(safe)
                .bool(dentry != null)
                .bool(target != null);
        out.sized(this::encodeTrace).bytes(extra).bytes(snapTrace);
    }

    private void encodeTrace(Encoder out) {
        if (dentry != null) {
            out.put(InodeStat.CODEC, dentry.directory).put(DirStat.CODEC, dentry.fragment);
            out.bytes(dentry.name).put(LeaseStat.CODEC, dentry.lease);
        }
        if (target != null) {
            out.put(InodeStat.CODEC, target);
        }
    }

    private static ClientReply decode(Payload.PayloadDecoder in) {
        int code = in.i32();
        int result = in.i32();
        int epoch = in.i32();
        boolean safe = in.bool();
        boolean hasDentry = in.bool();
        boolean hasTarget = in.bool();
        Decoder trace = new Decoder(in.bytes());
        Dentry dentry = hasDentry
                ? new Dentry(
                        trace.get(InodeStat.CODEC), trace.get(DirStat.CODEC), trace.name(), trace.get(LeaseStat.CODEC))
                : null;
        InodeStat target = hasTarget ? trace.get(InodeStat.CODEC) : null;
        return new ClientReply(in.tid(), code, result, epoch, safe, dentry, target, in.bytes(), in.bytes());
    }
}
