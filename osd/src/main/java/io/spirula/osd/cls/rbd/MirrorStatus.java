package io.spirula.osd.cls.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityId;
import io.spirula.osd.cls.ClassMethodContext;
import java.time.Instant;

/**
 * The progress of mirroring one image to one cluster, as the daemon that copies the image has reported it. Ceph:
 * cls::rbd::MirrorImageSiteStatus.
 *
 * @param site the mirror UUID of the other cluster's pool, or empty for this cluster
 * @param isUp whether the daemon still runs
 */
record MirrorStatus(Bytes site, int state, Bytes description, Instant updated, boolean isUp) {
    static final int UNKNOWN = 0;
    static final int ERROR = 1;

    static final MirrorStatus NONE = new MirrorStatus(Bytes.EMPTY, UNKNOWN, Bytes.EMPTY, Instant.EPOCH, false);

    static final Codec<MirrorStatus> CODEC = Codec.of(
            (status, out) -> {
                int version = status.site.isEmpty() ? 1 : 2;
                out.struct(version, version, o -> status.encode(o, version > 1));
            },
            in -> in.struct(2, (body, version) -> decode(body, version > 1)));

    void encode(Encoder out, boolean withSite) {
        if (withSite) {
            out.bytes(site);
        }
        out.u8(state).bytes(description).time(updated).bool(isUp);
    }

    private static MirrorStatus decode(Decoder in, boolean withSite) {
        return new MirrorStatus(withSite ? in.name() : Bytes.EMPTY, in.u8(), in.name(), in.time(), in.bool());
    }

    /** Returns the reported mirroring state, or {@link #UNKNOWN} if the rbd-mirror daemon is down. */
    int currentState() {
        return isUp ? state : UNKNOWN;
    }

    /** A client with its address. Ceph: entity_inst_t. */
    record DaemonInstance(EntityId name, EntityAddr address) {
        static final Codec<DaemonInstance> CODEC = Codec.of(
                (i, out) -> out.put(EntityId.CODEC, i.name).put(EntityAddr.CODEC, i.address),
                in -> new DaemonInstance(in.get(EntityId.CODEC), in.get(EntityAddr.CODEC)));

        /** Returns the calling client, with the address type {@code any}, because its messenger protocol may change. */
        static DaemonInstance caller(ClassMethodContext object) {
            return new DaemonInstance(object.caller(), object.callerAddress().withKind(EntityAddr.Kind.ANY));
        }

        /**
         * Returns whether this rbd-mirror instance is up, that is, whether it watches the object that holds its status
         * reports.
         */
        boolean isUp(ClassMethodContext object) {
            return object.isWatchedBy(name, address);
        }
    }

    /** An image's mirror status as stored in the omap, with the rbd-mirror instance that reported it. */
    record OnDiskStatus(DaemonInstance reporter, MirrorStatus status) {
        static final Codec<OnDiskStatus> CODEC = Codec.of(
                (s, out) -> out.struct(1, 1, o -> o.put(DaemonInstance.CODEC, s.reporter))
                        .put(MirrorStatus.CODEC, s.status),
                in -> new OnDiskStatus(
                        in.struct(1, (body, version) -> body.get(DaemonInstance.CODEC)), in.get(MirrorStatus.CODEC)));
    }
}
