package io.spirula.common.message.mon;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import java.util.List;
import java.util.Map;

/**
 * A metadata server's request to remove the data of snapshots from its pools. The monitors send it back after the
 * commit. Ceph: MRemoveSnaps.
 *
 * @param snaps the ids of the snapshots by pool
 */
public record RemoveSnaps(Map<Integer, List<Long>> snaps) implements Message {
    public static final MessageType<RemoveSnaps> TYPE =
            new MessageType<>(90, "MRemoveSnaps", 1, 1, RemoveSnaps::encode, RemoveSnaps::decode);

    public RemoveSnaps {
        snaps = SortedCollections.copy(snaps);
    }

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(0, out)
                .map(snaps, (pool, o) -> o.u32((int) pool), (ids, o) -> o.list(ids, (id, e) -> e.u64(id)));
    }

    private static RemoveSnaps decode(Payload.PayloadDecoder in) {
        PaxosServiceHeader.decode(in);
        return new RemoveSnaps(in.map(Decoder::i32, d -> d.list(8, Decoder::u64)));
    }
}
