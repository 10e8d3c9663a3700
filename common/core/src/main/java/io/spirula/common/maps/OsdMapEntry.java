package io.spirula.common.maps;

import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Uuid;

/**
 * The entry of one OSD in the OSD map. Ceph stores each of these fields in a vector over all OSDs.
 *
 * @param state bits of {@link OsdState}
 * @param weight the share of its CRUSH weight that counts: {@link #IN} for all, 0 for out
 * @param primaryAffinity the probability of being chosen as primary: {@link #DEFAULT_AFFINITY} for always
 */
public record OsdMapEntry(
        int state,
        int weight,
        int primaryAffinity,
        EntityAddrs client,
        EntityAddrs cluster,
        EntityAddrs heartbeatBack,
        EntityAddrs heartbeatFront,
        OsdInfo info,
        OsdXInfo xinfo,
        Uuid uuid) {
    public static final int IN = 0x10000;
    public static final int OUT = 0;
    public static final int DEFAULT_AFFINITY = 0x10000;
    /** The entry for an OSD id that is not in use. */
    public static final OsdMapEntry NONE = new OsdMapEntry(
            0,
            0,
            DEFAULT_AFFINITY,
            EntityAddrs.NONE,
            EntityAddrs.NONE,
            EntityAddrs.NONE,
            EntityAddrs.NONE,
            OsdInfo.NONE,
            OsdXInfo.NONE,
            Uuid.ZERO);

    public boolean has(int stateBits) {
        return (state & stateBits) == stateBits;
    }

    public boolean exists() {
        return has(OsdState.EXISTS);
    }

    public boolean isUp() {
        return has(OsdState.EXISTS | OsdState.UP);
    }

    public boolean isIn() {
        return exists() && weight != OUT;
    }

    public OsdMapEntry withState(int newState) {
        return new OsdMapEntry(
                newState, weight, primaryAffinity, client, cluster, heartbeatBack, heartbeatFront, info, xinfo, uuid);
    }

    public OsdMapEntry withWeight(int newWeight) {
        return new OsdMapEntry(
                state, newWeight, primaryAffinity, client, cluster, heartbeatBack, heartbeatFront, info, xinfo, uuid);
    }

    public OsdMapEntry withPrimaryAffinity(int affinity) {
        return new OsdMapEntry(
                state, weight, affinity, client, cluster, heartbeatBack, heartbeatFront, info, xinfo, uuid);
    }

    /** Returns this entry with the addresses for clients and heartbeats that an OSD announces when it boots. */
    public OsdMapEntry withUpAddrs(EntityAddrs newClient, EntityAddrs back, EntityAddrs front) {
        return new OsdMapEntry(state, weight, primaryAffinity, newClient, cluster, back, front, info, xinfo, uuid);
    }

    public OsdMapEntry withCluster(EntityAddrs addrs) {
        return new OsdMapEntry(
                state, weight, primaryAffinity, client, addrs, heartbeatBack, heartbeatFront, info, xinfo, uuid);
    }

    public OsdMapEntry withInfo(OsdInfo newInfo) {
        return new OsdMapEntry(
                state, weight, primaryAffinity, client, cluster, heartbeatBack, heartbeatFront, newInfo, xinfo, uuid);
    }

    public OsdMapEntry withXInfo(OsdXInfo newXInfo) {
        return new OsdMapEntry(
                state, weight, primaryAffinity, client, cluster, heartbeatBack, heartbeatFront, info, newXInfo, uuid);
    }

    public OsdMapEntry withUuid(Uuid newUuid) {
        return new OsdMapEntry(
                state, weight, primaryAffinity, client, cluster, heartbeatBack, heartbeatFront, info, xinfo, newUuid);
    }
}
