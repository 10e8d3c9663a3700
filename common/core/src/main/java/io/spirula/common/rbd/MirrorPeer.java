package io.spirula.common.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import java.time.Instant;

/**
 * Another cluster with which a pool is mirrored.
 *
 * @param site the name of the cluster
 * @param client the name by which this cluster's rbd-mirror daemons authenticate there
 * @param mirrorUuid the identity of the pool there, or empty if it is not known yet
 * @param seen when a daemon of that cluster last reported. Ceph: cls::rbd::MirrorPeer.
 */
public record MirrorPeer(Bytes uuid, Bytes site, Bytes client, int direction, Bytes mirrorUuid, Instant seen) {
    /** The mirroring direction rx-only: this cluster replicates the peer's images. */
    public static final int RECEIVE = 0;

    public static final int SEND = 1;
    public static final int BOTH = 2;

    public static final Codec<MirrorPeer> CODEC = Codec.struct(
            2,
            1,
            (p, out) -> out.bytes(p.uuid)
                    .bytes(p.site)
                    .bytes(p.client)
                    .u64(-1) // a pool, which nothing uses
                    .u8(p.direction)
                    .bytes(p.mirrorUuid)
                    .time(p.seen),
            MirrorPeer::decode);

    private static MirrorPeer decode(Decoder in, int version) {
        Bytes uuid = in.name();
        Bytes site = in.name();
        Bytes client = in.name();
        in.u64();
        return version >= 2
                ? new MirrorPeer(uuid, site, client, in.u8(), in.name(), in.time())
                : new MirrorPeer(uuid, site, client, BOTH, Bytes.EMPTY, Instant.EPOCH);
    }

    public boolean isValid() {
        return !uuid.isEmpty()
                && !site.isEmpty()
                && (direction == SEND || (direction == RECEIVE || direction == BOTH) && !client.isEmpty());
    }

    public MirrorPeer withSite(Bytes changed) {
        return new MirrorPeer(uuid, changed, client, direction, mirrorUuid, seen);
    }

    public MirrorPeer withClient(Bytes changed) {
        return new MirrorPeer(uuid, site, changed, direction, mirrorUuid, seen);
    }

    public MirrorPeer withDirection(int changed) {
        return new MirrorPeer(uuid, site, client, changed, mirrorUuid, seen);
    }

    /**
     * Returns a copy updated for a {@code mirror_peer_ping}: with the mirror UUID and last-seen time, and rx-only
     * changed to rx-tx.
     */
    public MirrorPeer reported(Bytes newMirrorUuid, Instant now) {
        return new MirrorPeer(uuid, site, client, direction == RECEIVE ? BOTH : direction, newMirrorUuid, now);
    }
}
