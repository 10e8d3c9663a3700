package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.types.ShardPgId;
import java.util.List;

/** Tells an OSD to remove its stray copies of placement groups. Ceph: MOSDPGRemove. */
public record OsdPgRemove(int epoch, List<ShardPgId> pgs) implements Message {
    public static final MessageType<OsdPgRemove> TYPE =
            new MessageType<>(84, "MOSDPGRemove", 3, 3, OsdPgRemove::encode, OsdPgRemove::decode);

    public OsdPgRemove {
        pgs = List.copyOf(pgs);
    }

    private void encode(Payload.PayloadEncoder out) {
        out.u32(epoch).list(pgs, (v, o) -> o.put(ShardPgId.CODEC, v));
    }

    private static OsdPgRemove decode(Payload.PayloadDecoder in) {
        return new OsdPgRemove(in.i32(), in.list(d -> d.get(ShardPgId.CODEC)));
    }
}
