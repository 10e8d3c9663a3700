package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;

/** A message between two of Spirula's metadata servers, which encode its body themselves. Ceph has no such message. */
public record RankMessage(Bytes body) implements Message {
    public static final MessageType<RankMessage> TYPE = new MessageType<>(
            0x5f0, "MSpirulaRank", 1, 1, (m, out) -> out.bytes(m.body), in -> new RankMessage(in.bytes()));
}
