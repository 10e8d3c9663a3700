package io.spirula.common.message.mon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.types.Uuid;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Encoded full and incremental OSD maps by epoch, and the range of epochs that the sender has. Ceph: MOSDMap.
 *
 * @param oldest the oldest epoch that the monitors keep (cluster_osdmap_trim_lower_bound for OSDs)
 * @param gapRemovedSnaps the snapshots that were removed in the epochs before the first sent one, as (first, count)
 *     ranges by pool
 */
public record OsdMapMessage(
        Uuid fsid,
        Map<Integer, Bytes> incrementals,
        Map<Integer, Bytes> fulls,
        int oldest,
        int newest,
        Map<Long, Map<Long, Long>> gapRemovedSnaps)
        implements Message {
    public static final MessageType<OsdMapMessage> TYPE =
            new MessageType<>(41, "MOSDMap", 4, 3, OsdMapMessage::encode, OsdMapMessage::decode);

    public OsdMapMessage {
        incrementals = SortedCollections.copy(incrementals);
        fulls = SortedCollections.copy(fulls);
        gapRemovedSnaps = SortedCollections.copy(gapRemovedSnaps);
    }

    private void encode(Payload.PayloadEncoder out) {
        out.expect(Stream.concat(incrementals.values().stream(), fulls.values().stream())
                .mapToInt(map -> map.size() + 2 * Integer.BYTES)
                .sum());
        out.put(Uuid.CODEC, fsid)
                .map(incrementals, (e, o) -> o.u32(e), (b, o) -> o.bytes(b))
                .map(fulls, (e, o) -> o.u32(e), (b, o) -> o.bytes(b))
                .u32(oldest)
                .u32(newest)
                .map(
                        gapRemovedSnaps,
                        (pool, o) -> o.u64(pool),
                        (set, o) -> o.map(set, (from, s) -> s.u64(from), (count, s) -> s.u64(count)));
    }

    private static OsdMapMessage decode(Payload.PayloadDecoder in) {
        return new OsdMapMessage(
                in.get(Uuid.CODEC),
                in.map(Decoder::i32, Decoder::bytes),
                in.map(Decoder::i32, Decoder::bytes),
                in.i32(),
                in.i32(),
                in.version() >= 4 ? in.map(Decoder::u64, d -> d.map(Decoder::u64, Decoder::u64)) : Map.of());
    }
}
