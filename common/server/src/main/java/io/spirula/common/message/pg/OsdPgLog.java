package io.spirula.common.message.pg;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.pg.PastIntervals;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgLease;
import io.spirula.common.pg.PgLogSlice;
import io.spirula.common.pg.PgMissing;
import org.jspecify.annotations.Nullable;

/**
 * A part of a placement group's log with its info. A replica sends it as the reply to a query, and a primary to
 * activate a replica. {@code to} and {@code from} are shards. Ceph: MOSDPGLog.
 */
public record OsdPgLog(
        int epoch,
        PgInfo info,
        PgLogSlice log,
        PgMissing missing,
        int queryEpoch,
        PastIntervals pastIntervals,
        int to,
        int from,
        @Nullable PgLease lease)
        implements Message.HighPriority {
    public static final MessageType<OsdPgLog> TYPE =
            new MessageType<>(83, "MOSDPGLog", 6, 5, OsdPgLog::encode, OsdPgLog::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.u32(epoch)
                .put(PgInfo.CODEC, info)
                .put(PgLogSlice.CODEC, log)
                .put(PgMissing.CODEC, missing)
                .u32(queryEpoch)
                .put(PastIntervals.CODEC, pastIntervals)
                .u8(to)
                .u8(from);
        out.bool(lease != null);
        if (lease != null) {
            out.put(PgLease.CODEC, lease);
        }
    }

    private static OsdPgLog decode(Payload.PayloadDecoder in) {
        return new OsdPgLog(
                in.i32(),
                in.get(PgInfo.CODEC),
                in.get(PgLogSlice.CODEC),
                in.get(PgMissing.CODEC),
                in.i32(),
                in.get(PastIntervals.CODEC),
                (byte) in.u8(),
                (byte) in.u8(),
                in.bool() ? in.get(PgLease.CODEC) : null);
    }
}
