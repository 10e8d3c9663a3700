package io.spirula.common.message.quorum;

import io.spirula.common.message.HealthChecks;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;

/** Reports a monitor's own health checks to the leader. Ceph: MMonHealthChecks. */
public record MonHealthChecks(long version, HealthChecks healthChecks) implements Message {
    public static final MessageType<MonHealthChecks> TYPE = new MessageType<>(
            0x608,
            "MMonHealthChecks",
            1,
            1,
            (m, out) -> PaxosServiceHeader.encode(m.version, out).put(HealthChecks.CODEC, m.healthChecks),
            in -> new MonHealthChecks(PaxosServiceHeader.decode(in), in.get(HealthChecks.CODEC)));
}
