package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import java.util.List;

/**
 * The capabilities and locks that a client holds, sent to an MDS in the state reconnect. Ceph: MClientReconnect.
 *
 * @param more whether another such message follows
 */
public record ClientReconnect(List<ReconnectedCap> caps, boolean more) implements Message {
    public static final MessageType<ClientReconnect> TYPE =
            new MessageType<>(23, "MClientReconnect", 5, 4, ClientReconnect::encode, ClientReconnect::decode);

    /**
     * One capability that a reconnecting client holds. Ceph: cap_reconnect_t.
     *
     * @param follows the id of the snapshot before the client's oldest unflushed cap snap of the inode, or 0 if there
     *     is no such cap snap
     */
    public record ReconnectedCap(
            long ino,
            FilePath path,
            long capId,
            int wanted,
            int issued,
            long realm,
            List<FileLock> fcntl,
            List<FileLock> flock,
            long follows) {
        private void encode(Encoder whole) {
            whole.u64(ino).struct(2, 1, out -> {
                out.bytes(path.path())
                        .u64(capId)
                        .u32(wanted)
                        .u32(issued)
                        .u64(realm)
                        .u64(path.ino());
                out.sized(o -> o.list(fcntl, FileLock.CODEC::encode).list(flock, FileLock.CODEC::encode));
                out.u64(follows);
            });
        }

        private static ReconnectedCap decode(Decoder whole) {
            long ino = whole.u64();
            return whole.struct(2, (in, version) -> {
                Bytes path = in.name();
                long capId = in.u64();
                int wanted = in.i32();
                int issued = in.i32();
                long realm = in.u64();
                long base = in.u64();
                Decoder locks = new Decoder(in.bytes());
                return new ReconnectedCap(
                        ino,
                        new FilePath(base, path),
                        capId,
                        wanted,
                        issued,
                        realm,
                        locks(locks),
                        locks(locks),
                        version >= 2 ? in.u64() : 0);
            });
        }

        private static List<FileLock> locks(Decoder in) {
            return in.hasRemaining() ? in.list(41, FileLock.CODEC::decode) : List.of();
        }
    }

    private void encode(Payload.PayloadEncoder out) {
        out.data(new Encoder()
                .list(caps, ReconnectedCap::encode)
                .u32(0)
                .bool(more)
                .toBytes());
    }

    /**
     * Decodes the message, skipping the client's snap realms: the MDS sends the client the current ones in any case.
     */
    private static ClientReconnect decode(Payload.PayloadDecoder in) {
        Decoder data = new Decoder(in.data());
        List<ReconnectedCap> caps = data.list(14, ReconnectedCap::decode);
        if (in.version() < 5) {
            return new ClientReconnect(caps, false);
        }
        data.list(6, Decoder::structBytes);
        return new ClientReconnect(caps, data.bool());
    }
}
