package io.spirula.osd.backend;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.pglog.EncodedLogEntry;
import io.spirula.osd.pglog.PgFastInfo;
import io.spirula.osd.store.ObjectChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A write as the body of an MOSDRepOp carries it. Only this package can reach that encoding. */
record ReplicatedWrite(PgLogEntry entry, @Nullable PgFastInfo info, List<ObjectChange> changes) {
    static final Codec<ReplicatedWrite> CODEC = Codec.of(ReplicatedWrite::encode, ReplicatedWrite::decode);

    private void encode(Encoder out) {
        var segments = new WriteRecord(new PgWrite(List.of(EncodedLogEntry.of(entry, info)), changes)).segments();
        out.bytes(segments.head()).bytes(segments.data());
    }

    private static ReplicatedWrite decode(Decoder in) {
        EVersion version = new EVersion(0, 0);
        ObjectId none = ObjectId.MIN;
        PgWrite write = WriteRecord.decode(new OsdRepOp(
                0,
                0,
                0,
                ReqId.NONE,
                new ShardPgId(new PgId(1, 0), 0),
                none,
                0,
                version,
                in.bytes(),
                OsdRepOp.NO_STATS,
                version,
                none,
                none,
                new PgShard(0, 0),
                false,
                version,
                in.bytes()));
        EncodedLogEntry logged = write.records().getFirst();
        return new ReplicatedWrite(logged.entry(), logged.info(), write.changes());
    }
}
