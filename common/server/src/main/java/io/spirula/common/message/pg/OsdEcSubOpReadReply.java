package io.spirula.common.message.pg;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.message.TraceInfo;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The reply to {@link OsdEcSubOpRead}. Ceph: MOSDECSubOpReadReply with an ECSubReadReply for one object. Unlike there,
 * the data is in the message's data segment, where it needs no copies.
 *
 * @param pg the placement group with the receiver's shard
 * @param offset the position of the data in the shard; 0 if the read failed
 * @param result 0 or a negative errno; ERANGE if the shard is newer than expected
 * @param attributes the object's attributes; empty if they were not requested
 */
public record OsdEcSubOpReadReply(
        ShardPgId pg,
        int epoch,
        int minEpoch,
        PgShard from,
        long tid,
        ObjectId object,
        long offset,
        int result,
        Bytes data,
        SortedMap<Bytes, Bytes> attributes)
        implements Message {
    public static final MessageType<OsdEcSubOpReadReply> TYPE = new MessageType<>(
            111, "MOSDECSubOpReadReply", 2, 1, OsdEcSubOpReadReply::encode, OsdEcSubOpReadReply::decode);

    private record ShardExtent(long offset, Bytes data) {}

    /** Returns the error reply to an EC shard read, with a positive {@code errno} from the OSD {@code osd}. */
    public static OsdEcSubOpReadReply failed(OsdEcSubOpRead read, int errno, int osd) {
        return new OsdEcSubOpReadReply(
                read.pg().at(read.from().shard()),
                read.epoch(),
                read.minEpoch(),
                new PgShard(osd, read.pg().shard()),
                read.tid(),
                read.object(),
                0,
                -errno,
                Bytes.EMPTY,
                new TreeMap<>());
    }

    private void encode(Payload.PayloadEncoder out) {
        out.put(ShardPgId.CODEC, pg).u32(epoch);
        out.struct(1, 1, body -> {
            body.put(PgShard.CODEC, from).u64(tid);
            body.map(
                    result < 0 ? Map.of() : Map.of(object, List.of(new ShardExtent(offset, Bytes.EMPTY))),
                    (key, o) -> o.put(ObjectId.CODEC, key),
                    (pieces, o) -> o.list(pieces, (p, one) -> one.u64(p.offset).bytes(p.data)));
            body.map(
                    attributes.isEmpty() ? Map.of() : Map.of(object, attributes),
                    (key, o) -> o.put(ObjectId.CODEC, key),
                    (all, o) -> o.map(all, (k, e) -> e.bytes(k), (v, e) -> e.bytes(v)));
            body.map(
                    result < 0 ? Map.of(object, result) : Map.of(),
                    (key, o) -> o.put(ObjectId.CODEC, key),
                    (errno, o) -> o.u32(errno));
        });
        out.u32(minEpoch);
        TraceInfo.encode(out);
        out.data(data);
    }

    private static OsdEcSubOpReadReply decode(Payload.PayloadDecoder in) {
        ShardPgId pg = in.get(ShardPgId.CODEC);
        int epoch = in.i32();
        Decoder reply = new Decoder(in.structBytes());
        int minEpoch = in.i32();
        TraceInfo.decode(in);
        return reply.struct(1, (body, version) -> {
            PgShard from = body.get(PgShard.CODEC);
            long tid = body.u64();
            Map<ObjectId, List<ShardExtent>> pieces =
                    body.map(d -> d.get(ObjectId.CODEC), d -> d.list(one -> new ShardExtent(one.u64(), one.bytes())));
            Map<ObjectId, Map<Bytes, Bytes>> attributes =
                    body.map(d -> d.get(ObjectId.CODEC), d -> d.map(Decoder::name, Decoder::bytes));
            Map<ObjectId, Integer> errors = body.map(d -> d.get(ObjectId.CODEC), Decoder::i32);
            if (pieces.size() + errors.size() != 1 || pieces.values().stream().anyMatch(all -> all.size() != 1)) {
                throw new MalformedInput("a reply to a read of a shard has not exactly one result");
            }
            if (!errors.isEmpty()) {
                Map.Entry<ObjectId, Integer> e = errors.entrySet().iterator().next();
                return new OsdEcSubOpReadReply(
                        pg, epoch, minEpoch, from, tid, e.getKey(), 0, e.getValue(), Bytes.EMPTY, new TreeMap<>());
            }
            Map.Entry<ObjectId, List<ShardExtent>> e =
                    pieces.entrySet().iterator().next();
            ShardExtent piece = e.getValue().getFirst();
            return new OsdEcSubOpReadReply(
                    pg,
                    epoch,
                    minEpoch,
                    from,
                    tid,
                    e.getKey(),
                    piece.offset,
                    0,
                    piece.data.isEmpty() ? in.data() : piece.data,
                    new TreeMap<>(attributes.getOrDefault(e.getKey(), Map.of())));
        });
    }
}
