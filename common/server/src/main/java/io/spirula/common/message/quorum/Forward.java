package io.spirula.common.message.quorum;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;

/**
 * A client's message that a peon forwards to the leader, with the client's identity and capabilities. Ceph: MForward,
 * but with a different encoding.
 *
 * @param routeTid the id that relates the reply, a {@link Route}, to this message
 * @param epoch the epoch of the election; requests from earlier epochs were sent again to the next leader
 * @param socketAddr the actual source address of the client's connection
 * @param caps the client's capabilities, as in {@link io.spirula.common.auth.AuthenticatedPeer}
 */
public record Forward(
        long routeTid,
        int epoch,
        EntityId client,
        EntityAddrs clientAddrs,
        EntityAddr socketAddr,
        EntityName name,
        long globalId,
        long features,
        Bytes caps,
        Payload message)
        implements Message {
    public static final MessageType<Forward> TYPE =
            new MessageType<>(46, "MForward", 4, 4, Forward::encode, Forward::decode);

    private void encode(Payload.PayloadEncoder out) {
        out.u64(routeTid)
                .u32(epoch)
                .put(EntityId.CODEC, client)
                .put(EntityAddrs.CODEC, clientAddrs)
                .put(EntityAddr.CODEC, socketAddr)
                .put(EntityName.CODEC, name)
                .u64(globalId)
                .u64(features)
                .bytes(caps)
                .put(ForwardedMessage.CODEC, message);
    }

    private static Forward decode(Payload.PayloadDecoder in) {
        return new Forward(
                in.u64(),
                in.i32(),
                in.get(EntityId.CODEC),
                in.get(EntityAddrs.CODEC),
                in.get(EntityAddr.CODEC),
                in.get(EntityName.CODEC),
                in.u64(),
                in.u64(),
                in.bytes(),
                in.get(ForwardedMessage.CODEC));
    }
}
