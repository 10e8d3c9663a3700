package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.types.ShardPgId;
import io.spirula.common.types.Uuid;
import java.util.List;

/** Raises the priority of some placement groups' recovery or backfill, or resets it. Ceph: MOSDForceRecovery. */
public record OsdForceRecovery(Uuid fsid, List<ShardPgId> pgs, int options) implements Message {
    /** The option bit that forces recovery, as opposed to backfill. Ceph: OFR_RECOVERY. */
    public static final int RECOVERY = 1;

    public static final int BACKFILL = 2;
    public static final int CANCEL = 4;

    public static final MessageType<OsdForceRecovery> TYPE =
            new MessageType<>(151, "MOSDForceRecovery", 2, 2, OsdForceRecovery::encode, OsdForceRecovery::decode);

    public OsdForceRecovery {
        pgs = List.copyOf(pgs);
    }

    private void encode(Payload.PayloadEncoder out) {
        out.put(Uuid.CODEC, fsid).list(pgs, (v, o) -> o.put(ShardPgId.CODEC, v)).u8(options);
    }

    private static OsdForceRecovery decode(Payload.PayloadDecoder in) {
        return new OsdForceRecovery(in.get(Uuid.CODEC), in.list(d -> d.get(ShardPgId.CODEC)), in.u8());
    }
}
