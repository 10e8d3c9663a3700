package io.spirula.common.message.mon;

import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.CompatSet;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.Uuid;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A metadata server's periodic message to the monitors, with the state that it wants. The monitors acknowledge it with
 * a beacon of the same sequence number. A daemon sends {@link MdsState#BOOT} until it appears in the MDS map. The
 * monitors grant a new state only if the daemon has seen its latest map, so a daemon repeats its beacon when a map
 * arrives without the wanted state. Ceph: MMDSBeacon.
 *
 * <p>When the monitors replace a daemon, they blocklist the address from which its beacons came. The daemon must
 * therefore use the same address for its connections to OSDs.
 *
 * @param epochSeen the epoch of the last map that the daemon has received
 * @param gid the global id of the daemon's session with the monitors
 * @param metadata facts about the daemon and its host; sent only with the state {@code BOOT}
 * @param fileSystem the name of the file system that the daemon prefers ({@code mds_join_fs}), or empty
 */
public record MdsBeacon(
        long epochSeen,
        Uuid fsid,
        long gid,
        MdsState state,
        long seq,
        String name,
        CompatSet compat,
        List<MdsHealthMetric> health,
        Map<String, String> metadata,
        long features,
        String fileSystem)
        implements Message.HighPriority {
    public static final MessageType<MdsBeacon> TYPE =
            new MessageType<>(100, "MMDSBeacon", 8, 6, MdsBeacon::encode, MdsBeacon::decode);

    public MdsBeacon {
        health = List.copyOf(health);
        metadata = SortedCollections.copy(metadata);
    }

    /** Returns the monitors' acknowledgement of this beacon. */
    public MdsBeacon acknowledged(int epoch, long monitorFeatures) {
        return new MdsBeacon(
                epoch, fsid, gid, state, seq, name, CompatSet.EMPTY, List.of(), Map.of(), monitorFeatures, "");
    }

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(epochSeen, out);
        out.put(Uuid.CODEC, fsid).u64(gid).u32(state.code()).u64(seq).string(name);
        out.u32(-1).string("").put(CompatSet.CODEC, compat);
        out.struct(1, 1, o -> o.list(health, MdsHealthMetric.CODEC::encode));
        if (state == MdsState.BOOT) {
            out.put(SortedCollections.TEXTS, new TreeMap<>(metadata));
        }
        out.u64(features).u32(-1).bool(false).string(fileSystem);
    }

    private static MdsBeacon decode(Payload.PayloadDecoder in) {
        long epochSeen = PaxosServiceHeader.decode(in);
        Uuid fsid = in.get(Uuid.CODEC);
        long gid = in.u64();
        MdsState state = MdsState.of(in.i32());
        return new MdsBeacon(
                epochSeen,
                fsid,
                gid,
                state,
                in.u64(),
                in.string(),
                in.skip(4).skip(in.count(1)).get(CompatSet.CODEC),
                in.struct(1, (d, version) -> d.list(MdsHealthMetric.CODEC::decode)),
                state == MdsState.BOOT ? in.get(SortedCollections.TEXTS) : Map.of(),
                in.u64(),
                in.skip(5).string());
    }
}
