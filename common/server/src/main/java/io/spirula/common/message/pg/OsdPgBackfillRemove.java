package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** Tells a backfill target to remove objects of the given versions. Ceph: MOSDPGBackfillRemove. */
public record OsdPgBackfillRemove(ShardPgId pg, int epoch, Map<ObjectId, EVersion> objects) implements Message {
    public static final MessageType<OsdPgBackfillRemove> TYPE = new MessageType<>(
            96, "MOSDPGBackfillRemove", 1, 1, OsdPgBackfillRemove::encode, OsdPgBackfillRemove::decode);

    public OsdPgBackfillRemove {
        objects = Collections.unmodifiableMap(new LinkedHashMap<>(objects));
    }

    private void encode(Payload.PayloadEncoder out) {
        out.put(ShardPgId.CODEC, pg)
                .u32(epoch)
                .map(objects, (k, o) -> o.put(ObjectId.CODEC, k), (v, o) -> o.put(EVersion.CODEC, v));
    }

    private static OsdPgBackfillRemove decode(Payload.PayloadDecoder in) {
        return new OsdPgBackfillRemove(
                in.get(ShardPgId.CODEC), in.i32(), in.map(d -> d.get(ObjectId.CODEC), d -> d.get(EVersion.CODEC)));
    }
}
