package io.spirula.mds.rank;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.List;
import java.util.Map;

/**
 * The only message between rank 0 and another rank. It reports the sender's durable state, so it may be lost,
 * duplicated or delayed.
 *
 * @param sessions the clients with an open session
 * @param taken the number of the receiver's last handover that the sender has imported
 * @param handover the sender's unconfirmed {@link SubtreeExportRecord}, or empty
 * @param recalled the ids of the subtrees that rank 0 wants back
 * @param mayStop whether rank 0 has seen that the receiver is stopping, and has all its subtrees
 * @param directories encoded attributes: for rank 0, of subtrees' roots by the subtrees' ids; from rank 0, of the
 *     directories with quotas above the subtrees by their inode numbers
 */
record RankStatusMessage(
        List<Long> sessions,
        long taken,
        Bytes handover,
        List<Long> recalled,
        boolean mayStop,
        Map<Long, Bytes> directories) {
    static final Codec<RankStatusMessage> CODEC =
            Codec.struct(1, 1, RankStatusMessage::encode, RankStatusMessage::decode);

    private void encode(Encoder out) {
        out.list(sessions, (id, o) -> o.u64(id)).u64(taken).bytes(handover);
        out.list(recalled, (id, o) -> o.u64(id)).bool(mayStop);
        out.map(directories, (id, o) -> o.u64(id), (attributes, o) -> o.bytes(attributes));
    }

    private static RankStatusMessage decode(Decoder in) {
        return new RankStatusMessage(
                in.list(8, Decoder::u64),
                in.u64(),
                in.bytes(),
                in.list(8, Decoder::u64),
                in.bool(),
                in.map(Decoder::u64, Decoder::name));
    }
}
