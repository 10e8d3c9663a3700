package io.spirula.common.message.mon;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.Uuid;
import java.util.OptionalLong;

/** Requests the space usage of the cluster, or of one pool. Ceph: MStatfs. */
public record Statfs(long tid, long version, Uuid fsid, OptionalLong dataPool) implements Message {
    public static final MessageType<Statfs> TYPE =
            new MessageType<>(13, "MStatfs", 2, 1, Statfs::encode, Statfs::decode);

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out).put(Uuid.CODEC, fsid).bool(dataPool.isPresent());
        dataPool.ifPresent(pool -> out.u64(pool));
    }

    private static Statfs decode(Payload.PayloadDecoder in) {
        return new Statfs(
                in.tid(),
                PaxosServiceHeader.decode(in),
                in.get(Uuid.CODEC),
                in.version() >= 2 && in.bool() ? OptionalLong.of(in.u64()) : OptionalLong.empty());
    }
}
