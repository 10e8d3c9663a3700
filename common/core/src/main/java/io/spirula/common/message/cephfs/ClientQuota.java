package io.spirula.common.message.cephfs;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import java.time.Instant;

/** The quota and the usage of a directory, which clients enforce. Ceph: MClientQuota. */
public record ClientQuota(long ino, RecursiveStats tree, Quota quota) implements Message {
    public static final MessageType<ClientQuota> TYPE =
            new MessageType<>(0x314, "MClientQuota", 1, 1, ClientQuota::encode, ClientQuota::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.u64(ino).time(tree.ctime()).u64(tree.bytes()).u64(tree.files()).u64(tree.directories());
        out.put(Quota.CODEC, quota);
    }

    private static ClientQuota decode(Payload.PayloadDecoder in) {
        long ino = in.u64();
        Instant ctime = in.time();
        return new ClientQuota(ino, new RecursiveStats(in.u64(), in.u64(), in.u64(), 0, ctime), in.get(Quota.CODEC));
    }
}
