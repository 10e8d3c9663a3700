package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgLease;
import io.spirula.common.pg.PgLeaseAck;
import io.spirula.common.types.ShardPgId;
import org.jspecify.annotations.Nullable;

/**
 * Carries a PG's info: from the primary to activate a replica, or from the replica to confirm its activation. Ceph:
 * MOSDPGInfo2.
 */
public record OsdPgInfo2(
        ShardPgId pg,
        int epochSent,
        int minEpoch,
        PgInfo info,
        @Nullable PgLease lease,
        @Nullable PgLeaseAck leaseAck) implements Message.HighPriority {
    public static final MessageType<OsdPgInfo2> TYPE =
            new MessageType<>(132, "MOSDPGInfo2", 1, 1, OsdPgInfo2::encode, OsdPgInfo2::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.put(ShardPgId.CODEC, pg).u32(epochSent).u32(minEpoch).put(PgInfo.CODEC, info);
        out.bool(lease != null);
        if (lease != null) {
            out.put(PgLease.CODEC, lease);
        }
        out.bool(leaseAck != null);
        if (leaseAck != null) {
            out.put(PgLeaseAck.CODEC, leaseAck);
        }
    }

    private static OsdPgInfo2 decode(Payload.PayloadDecoder in) {
        return new OsdPgInfo2(
                in.get(ShardPgId.CODEC),
                in.i32(),
                in.i32(),
                in.get(PgInfo.CODEC),
                in.bool() ? in.get(PgLease.CODEC) : null,
                in.bool() ? in.get(PgLeaseAck.CODEC) : null);
    }
}
