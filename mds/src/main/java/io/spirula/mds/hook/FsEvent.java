package io.spirula.mds.hook;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.EscapedUtf8;
import java.time.Instant;

/**
 * Describes a change of the namespace or of attributes, for {@link FsHook} plugins and for the file system's event log.
 *
 * @param seq the position in the event log; 0 before the change, and if the change is not logged
 * @param operation Ceph's name of the request, such as {@code create} or {@code rename}
 * @param source the old path of a rename, or the existing path of a link; otherwise empty
 * @param client the name with which the client has authenticated
 */
public record FsEvent(
        long seq, Instant time, String operation, String path, String source, String client, long uid, long gid) {
    public static final Codec<FsEvent> CODEC = Codec.struct(1, 1, FsEvent::encode, FsEvent::decode);

    public FsEvent withSeq(long position) {
        return new FsEvent(position, time, operation, path, source, client, uid, gid);
    }

    private void encode(Encoder out) {
        out.u64(seq)
                .time(time)
                .string(operation)
                .bytes(EscapedUtf8.encode(path))
                .bytes(EscapedUtf8.encode(source))
                .string(client)
                .u32(uid)
                .u32(gid);
    }

    private static FsEvent decode(Decoder in) {
        return new FsEvent(
                in.u64(),
                in.time(),
                in.string(),
                EscapedUtf8.decode(in.bytes()),
                EscapedUtf8.decode(in.bytes()),
                in.string(),
                in.u32(),
                in.u32());
    }
}
