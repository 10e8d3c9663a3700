package io.spirula.common.message.osd;

import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.PgId;
import java.time.Instant;
import java.util.List;

/**
 * An OSD's periodic message to the monitors that it is alive, with the oldest map that its placement groups need. Ceph:
 * MOSDBeacon.
 *
 * @param unreachable the sender's ports that its peers cannot reach, and theirs that it cannot reach. An OSD that has
 *     any sends beacons more often, and also while it is down.
 */
public record OsdBeacon(
        long version,
        List<PgId> pgs,
        int minLastEpochClean,
        Instant lastPurgedSnapsScrub,
        int reportIntervalSeconds,
        List<UnreachablePort> unreachable)
        implements Message {
    public static final MessageType<OsdBeacon> TYPE =
            new MessageType<>(79, "MOSDBeacon", 4, 1, OsdBeacon::encode, OsdBeacon::decode);

    public OsdBeacon {
        pgs = List.copyOf(pgs);
        unreachable = List.copyOf(unreachable);
    }

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out);
        out.list(pgs, (v, o) -> o.put(PgId.CODEC, v))
                .u32(minLastEpochClean)
                .time(lastPurgedSnapsScrub)
                .u32(reportIntervalSeconds);
        if (unreachable.isEmpty()) {
            out.version(3, 1); // Ceph's encoding
        } else {
            out.list(unreachable, UnreachablePort::encode);
        }
    }

    private static OsdBeacon decode(Payload.PayloadDecoder in) {
        return new OsdBeacon(
                PaxosServiceHeader.decode(in),
                in.list(d -> d.get(PgId.CODEC)),
                in.i32(),
                in.version() >= 2 ? in.time() : Instant.EPOCH,
                in.version() >= 3 ? in.i32() : 0,
                in.version() >= 4 ? in.list(UnreachablePort::decode) : List.of());
    }
}
