package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.types.ShardPgId;
import io.spirula.common.types.Uuid;
import java.util.List;

/** Tells an OSD to scrub some of the placement groups whose primary it is. Ceph: MOSDScrub2. */
public record OsdScrub2(Uuid fsid, int epoch, List<ShardPgId> pgs, boolean repair, boolean deep) implements Message {
    public static final MessageType<OsdScrub2> TYPE =
            new MessageType<>(121, "MOSDScrub2", 1, 1, OsdScrub2::encode, OsdScrub2::decode);

    public OsdScrub2 {
        pgs = List.copyOf(pgs);
    }

    private void encode(Payload.PayloadEncoder out) {
        out.put(Uuid.CODEC, fsid)
                .u32(epoch)
                .list(pgs, (v, o) -> o.put(ShardPgId.CODEC, v))
                .bool(repair)
                .bool(deep);
    }

    private static OsdScrub2 decode(Payload.PayloadDecoder in) {
        return new OsdScrub2(in.get(Uuid.CODEC), in.i32(), in.list(d -> d.get(ShardPgId.CODEC)), in.bool(), in.bool());
    }
}
