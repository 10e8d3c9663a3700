package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.found;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.rbd.MirrorPeer;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ClassMethodHelpers;
import io.spirula.osd.cls.OmapAccess;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The cls_rbd methods for a pool's mirroring settings: its mode, mirror UUID and peers. */
final class MirrorPoolMethods {
    private static final Bytes UUID = Bytes.of("mirror_uuid");
    private static final String MODE = "mirror_mode";
    private static final int DISABLED = 0;

    /** The mirror mode init-only: the pool has peers for its namespaces, but its own images are not mirrored. */
    private static final int INIT_ONLY = 3;

    private static final String REMOTE_NAMESPACE = "remote_namespace";
    private static final String PEER = "mirror_peer_";

    private MirrorPoolMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                query("mirror_uuid_get", (object, in, out) -> out.bytes(uuid(object, Errno.ENOENT))),
                change("mirror_uuid_set", MirrorPoolMethods::setUuid),
                query("mirror_mode_get", (object, in, out) -> out.u32(OmapAccess.get(object, MODE, OmapAccess.U32))),
                change("mirror_mode_set", MirrorPoolMethods::setMode),
                query(
                        "mirror_remote_namespace_get",
                        (object, in, out) -> out.bytes(OmapAccess.get(object, REMOTE_NAMESPACE, OmapAccess.STRING))),
                change("mirror_remote_namespace_set", MirrorPoolMethods::setRemoteNamespace),
                change("mirror_peer_ping", MirrorPoolMethods::ping),
                query("mirror_peer_list", (object, in, out) -> out.list(peers(object), MirrorPeer.CODEC::encode)),
                change("mirror_peer_add", MirrorPoolMethods::addPeer),
                change(
                        "mirror_peer_remove",
                        (object, in) -> OmapAccess.removeAny(object, OmapAccess.key(PEER, in.name()))),
                change("mirror_peer_set_client", MirrorPoolMethods::setClient),
                change("mirror_peer_set_cluster", MirrorPoolMethods::setSite),
                change("mirror_peer_set_direction", MirrorPoolMethods::setDirection));
    }

    /**
     * Returns the pool's mirror UUID.
     *
     * @throws io.spirula.osd.cls.ClassMethodException with the errno {@code otherwise} if the pool has none
     */
    private static Bytes uuid(ClassMethodContext object, int otherwise) {
        return found(OmapAccess.raw(object, UUID), otherwise);
    }

    private static boolean isEnabled(ClassMethodContext object) {
        return OmapAccess.getOr(object, MODE, OmapAccess.U32, DISABLED) != DISABLED;
    }

    private static void setUuid(ClassMethodContext object, Decoder in) {
        Bytes uuid = in.name();
        require(!uuid.isEmpty() && !isEnabled(object), Errno.EINVAL);
        OmapAccess.putRaw(object, UUID, uuid);
    }

    private static void setMode(ClassMethodContext object, Decoder in) {
        int mode = in.i32();
        require(mode >= DISABLED && mode <= INIT_ONLY, Errno.EINVAL);
        if (mode != DISABLED) {
            uuid(object, Errno.EINVAL);
            OmapAccess.put(object, MODE, OmapAccess.U32, mode);
        } else {
            require(peers(object).isEmpty(), Errno.EBUSY);
            OmapAccess.removeAny(object, MODE);
            OmapAccess.removeAny(object, UUID);
            OmapAccess.removeAny(object, REMOTE_NAMESPACE);
        }
    }

    /**
     * Sets the remote namespace to which this namespace is mirrored. Fails with EINVAL if mirroring is already enabled.
     */
    private static void setRemoteNamespace(ClassMethodContext object, Decoder in) {
        Bytes namespace = in.name();
        int mode = OmapAccess.getOr(object, MODE, OmapAccess.U32, DISABLED);
        require(mode == DISABLED || mode == INIT_ONLY, Errno.EINVAL);
        OmapAccess.put(object, REMOTE_NAMESPACE, OmapAccess.STRING, namespace);
    }

    private static List<MirrorPeer> peers(ClassMethodContext object) {
        return OmapAccess.values(object, PEER, MirrorPeer.CODEC).toList();
    }

    private static void store(ClassMethodContext object, MirrorPeer peer) {
        OmapAccess.put(object, OmapAccess.key(PEER, peer.uuid()), MirrorPeer.CODEC, peer);
    }

    /**
     * Implements {@code mirror_peer_ping}: records that another cluster's rbd-mirror daemon replicates this pool. Adds
     * that cluster as a peer if it is new.
     */
    private static void ping(ClassMethodContext object, Decoder in) {
        Bytes site = in.name();
        Bytes mirrorUuid = in.name();
        require(in.u8() == MirrorPeer.SEND, Errno.EINVAL);
        require(isEnabled(object) && !site.isEmpty() && !mirrorUuid.isEmpty(), Errno.EINVAL);
        MirrorPeer peer = reporting(peers(object), site, mirrorUuid);
        if (peer == null) {
            peer = new MirrorPeer(
                    ClassMethodHelpers.randomUuid(object),
                    site,
                    Bytes.EMPTY,
                    MirrorPeer.SEND,
                    mirrorUuid,
                    Instant.EPOCH);
        }
        MirrorPeer reported = peer.reported(mirrorUuid, object.now());
        require(reported.isValid(), Errno.EINVAL);
        store(object, reported);
    }

    /**
     * Finds the peer that sent a ping, by site name or mirror UUID, and renames it if its site name has changed.
     * Returns null if it is unknown.
     */
    private static @Nullable MirrorPeer reporting(List<MirrorPeer> peers, Bytes site, Bytes mirrorUuid) {
        MirrorPeer sameSite = first(peers, peer -> peer.site().equals(site));
        if (sameSite != null
                && (sameSite.mirrorUuid().isEmpty() || sameSite.mirrorUuid().equals(mirrorUuid))) {
            return sameSite;
        }
        MirrorPeer samePool = first(peers, peer -> peer.mirrorUuid().equals(mirrorUuid));
        if (samePool == null) {
            return sameSite;
        }
        return sameSite == null ? samePool.withSite(site) : samePool; // The new name belongs to another peer.
    }

    private static @Nullable MirrorPeer first(List<MirrorPeer> peers, Predicate<MirrorPeer> condition) {
        return peers.stream().filter(condition).findFirst().orElse(null);
    }

    private static void addPeer(ClassMethodContext object, Decoder in) {
        MirrorPeer peer = in.get(MirrorPeer.CODEC);
        require(isEnabled(object) && peer.isValid(), Errno.EINVAL);
        require(!peer.uuid().equals(uuid(object, Errno.ENOENT)), Errno.EINVAL);
        require(peer.direction() != MirrorPeer.SEND, Errno.EINVAL);
        for (MirrorPeer other : peers(object)) {
            require(!other.uuid().equals(peer.uuid()), Errno.ESTALE);
            boolean samePool =
                    !peer.mirrorUuid().isEmpty() && other.mirrorUuid().equals(peer.mirrorUuid());
            require(!other.site().equals(peer.site()) && !samePool, Errno.EEXIST);
        }
        store(object, peer);
    }

    private static MirrorPeer peer(ClassMethodContext object, Bytes uuid) {
        return OmapAccess.get(object, OmapAccess.key(PEER, uuid), MirrorPeer.CODEC);
    }

    private static void setClient(ClassMethodContext object, Decoder in) {
        Bytes uuid = in.name();
        Bytes client = in.name();
        store(object, peer(object, uuid).withClient(client));
    }

    private static void setSite(ClassMethodContext object, Decoder in) {
        Bytes uuid = in.name();
        Bytes site = in.name();
        boolean taken = peers(object).stream()
                .anyMatch(other -> !other.uuid().equals(uuid) && other.site().equals(site));
        require(!taken, Errno.EEXIST);
        store(object, peer(object, uuid).withSite(site));
    }

    private static void setDirection(ClassMethodContext object, Decoder in) {
        Bytes uuid = in.name();
        int direction = in.u8();
        store(object, peer(object, uuid).withDirection(direction));
    }
}
