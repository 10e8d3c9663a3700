package io.spirula.common.message.mon;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.IntervalSet;
import java.util.Map;

/**
 * The snapshots whose removal was completed in a range of epochs, by epoch and pool. Ceph: MMonGetPurgedSnapsReply.
 *
 * @param last the end of the range, which is earlier than requested if the reply would be too long
 */
public record MonGetPurgedSnapsReply(long version, int start, int last, Map<Integer, Map<Long, IntervalSet>> snaps)
        implements Message {
    public static final MessageType<MonGetPurgedSnapsReply> TYPE = new MessageType<>(
            77, "MMonGetPurgedSnapsReply", 1, 1, MonGetPurgedSnapsReply::encode, MonGetPurgedSnapsReply::decode);

    public MonGetPurgedSnapsReply {
        snaps = SortedCollections.copy(snaps);
    }

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out)
                .u32(start)
                .u32(last)
                .map(
                        snaps,
                        (epoch, o) -> o.u32(epoch),
                        (pools, o) -> o.map(pools, (pool, m) -> m.u64(pool), (s, m) -> m.put(IntervalSet.CODEC, s)));
    }

    private static MonGetPurgedSnapsReply decode(Payload.PayloadDecoder in) {
        return new MonGetPurgedSnapsReply(
                PaxosServiceHeader.decode(in),
                in.i32(),
                in.i32(),
                in.map(Decoder::i32, d -> d.map(Decoder::u64, m -> m.get(IntervalSet.CODEC))));
    }
}
