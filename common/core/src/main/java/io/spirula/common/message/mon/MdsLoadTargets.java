package io.spirula.common.message.mon;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import java.util.List;

/**
 * The ranks to which a metadata server may move directories, so that clients open sessions there. Ceph:
 * MMDSLoadTargets.
 */
public record MdsLoadTargets(long gid, List<Integer> targets) implements Message {
    public static final MessageType<MdsLoadTargets> TYPE =
            new MessageType<>(0x20a, "MMDSLoadTargets", 1, 1, MdsLoadTargets::encode, MdsLoadTargets::decode);

    public MdsLoadTargets {
        targets = List.copyOf(targets);
    }

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(0, out).u64(gid).list(targets, (rank, o) -> o.u32((int) rank));
    }

    private static MdsLoadTargets decode(Payload.PayloadDecoder in) {
        PaxosServiceHeader.decode(in);
        return new MdsLoadTargets(in.u64(), in.list(4, Decoder::i32));
    }
}
