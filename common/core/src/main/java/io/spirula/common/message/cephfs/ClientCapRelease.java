package io.spirula.common.message.cephfs;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import java.util.List;

/** The capabilities on inodes that a client has dropped from its cache. Ceph: MClientCapRelease. */
public record ClientCapRelease(List<Item> items, int epochBarrier) implements Message {
    public static final MessageType<ClientCapRelease> TYPE =
            new MessageType<>(0x313, "MClientCapRelease", 2, 1, ClientCapRelease::encode, ClientCapRelease::decode);

    /**
     * One released capability. Ceph: ceph_mds_cap_item.
     *
     * @param migrateSeq the capability's migration sequence number; Ceph's MDS ignores a release with an older one
     * @param issueSeq the sequence number of the last reply that carried the capability
     */
    public record Item(long ino, long capId, int migrateSeq, int issueSeq) {
        /** Releases a capability that has not migrated between ranks. */
        public Item(long ino, long capId, int issueSeq) {
            this(ino, capId, 0, issueSeq);
        }
    }

    private void encode(Payload.PayloadEncoder out) {
        out.list(items, (i, o) -> o.u64(i.ino).u64(i.capId).u32(i.migrateSeq).u32(i.issueSeq))
                .u32(epochBarrier);
    }

    private static ClientCapRelease decode(Payload.PayloadDecoder in) {
        return new ClientCapRelease(
                in.list(24, d -> new Item(d.u64(), d.u64(), d.i32(), d.i32())), in.version() >= 2 ? in.i32() : 0);
    }
}
