package io.spirula.common.message.quorum;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A message of the Paxos protocol among monitors. {@code values} contains encoded transactions by version. Ceph:
 * MMonPaxos.
 */
public record MonPaxos(
        int epoch,
        int op,
        long firstCommitted,
        long lastCommitted,
        long proposalFrom,
        long proposal,
        long uncommittedProposal,
        Instant leaseTimestamp,
        Instant sentTimestamp,
        long latestVersion,
        Bytes latestValue,
        Map<Long, Bytes> values,
        Bytes featureMap)
        implements Message.HighPriority {
    /** The op by which a new leader starts Paxos recovery after an election. Ceph: OP_COLLECT. */
    public static final int COLLECT = 1;

    public static final int LAST = 2;
    public static final int BEGIN = 3;
    public static final int ACCEPT = 4;
    public static final int COMMIT = 5;
    public static final int LEASE = 6;
    public static final int LEASE_ACK = 7;

    public static final MessageType<MonPaxos> TYPE =
            new MessageType<>(66, "MMonPaxos", 4, 3, MonPaxos::encode, MonPaxos::decode);

    public MonPaxos {
        values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
    }

    /**
     * Returns a copy with an encoded feature map, which counts the sending monitor's sessions by their feature bits.
     * Ceph: FeatureMap.
     */
    public MonPaxos withFeatureMap(Bytes newFeatureMap) {
        return new MonPaxos(
                epoch,
                op,
                firstCommitted,
                lastCommitted,
                proposalFrom,
                proposal,
                uncommittedProposal,
                leaseTimestamp,
                sentTimestamp,
                latestVersion,
                latestValue,
                values,
                newFeatureMap);
    }

    private void encode(Payload.PayloadEncoder out) {
        out.u32(epoch)
                .u32(op)
                .u64(firstCommitted)
                .u64(lastCommitted)
                .u64(proposalFrom)
                .u64(proposal)
                .u64(uncommittedProposal)
                .time(leaseTimestamp)
                .time(sentTimestamp)
                .u64(latestVersion)
                .bytes(latestValue)
                .map(values, (k, o) -> o.u64(k), (v, o) -> o.bytes(v))
                .bytes(featureMap);
    }

    private static MonPaxos decode(Payload.PayloadDecoder in) {
        return new MonPaxos(
                in.i32(),
                in.i32(),
                in.u64(),
                in.u64(),
                in.u64(),
                in.u64(),
                in.u64(),
                in.time(),
                in.time(),
                in.u64(),
                in.bytes(),
                in.map(Decoder::u64, Decoder::bytes),
                in.bytes());
    }
}
