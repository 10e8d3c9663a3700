package io.spirula.common.message.pg;

import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.pg.PastIntervals;
import io.spirula.common.pg.PgHistory;
import io.spirula.common.types.ShardPgId;
import java.time.Instant;
import java.util.Map;

/**
 * Tells an OSD to create placement groups. Each has the epoch and time of its creation, and its history as far as it is
 * known. Ceph: MOSDPGCreate2.
 */
public record OsdPgCreate2(int epoch, Map<ShardPgId, CreationStamp> pgs, Map<ShardPgId, HistoryAndIntervals> pasts)
        implements Message {
    /** The epoch and time of a placement group's creation. */
    public record CreationStamp(int epoch, Instant stamp) {}

    /** The known history of a placement group. */
    public record HistoryAndIntervals(PgHistory history, PastIntervals intervals) {}

    public static final MessageType<OsdPgCreate2> TYPE =
            new MessageType<>(120, "MOSDPGCreate2", 2, 1, OsdPgCreate2::encode, OsdPgCreate2::decode);

    public OsdPgCreate2 {
        pgs = SortedCollections.copy(pgs);
        pasts = SortedCollections.copy(pasts);
    }

    private void encode(Payload.PayloadEncoder out) {
        out.u32(epoch)
                .map(
                        pgs,
                        (pg, o) -> o.put(ShardPgId.CODEC, pg),
                        (c, o) -> o.u32(c.epoch).time(c.stamp))
                .map(
                        pasts,
                        (pg, o) -> o.put(ShardPgId.CODEC, pg),
                        (p, o) -> o.put(PgHistory.CODEC, p.history).put(PastIntervals.CODEC, p.intervals));
    }

    private static OsdPgCreate2 decode(Payload.PayloadDecoder in) {
        return new OsdPgCreate2(
                in.i32(),
                in.map(d -> d.get(ShardPgId.CODEC), d -> new CreationStamp(d.i32(), d.time())),
                in.version() >= 2
                        ? in.map(
                                d -> d.get(ShardPgId.CODEC),
                                d -> new HistoryAndIntervals(d.get(PgHistory.CODEC), d.get(PastIntervals.CODEC)))
                        : Map.of());
    }
}
