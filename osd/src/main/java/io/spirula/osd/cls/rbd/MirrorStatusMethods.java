package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethod.Flag.PROMOTE;
import static io.spirula.osd.cls.ClassMethod.Flag.READ;
import static io.spirula.osd.cls.ClassMethod.Flag.WRITE;
import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.rbd.MirrorImage;
import io.spirula.common.rbd.MirrorPeer;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.OmapAccess;
import io.spirula.osd.cls.rbd.MirrorStatus.OnDiskStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The cls_rbd methods with which rbd-mirror daemons report the status of images, and users read it. */
final class MirrorStatusMethods {
    private static final String LOCAL = "status_global_";
    private static final String REMOTE = "remote_status_global_";

    private MirrorStatusMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                change("mirror_image_status_set", Set.of(READ, WRITE, PROMOTE), MirrorStatusMethods::set),
                change("mirror_image_status_remove", (object, in) -> remove(object, in.name())),
                query("mirror_image_status_get", MirrorStatusMethods::get),
                query("mirror_image_status_list", MirrorStatusMethods::list),
                query("mirror_image_status_get_summary", MirrorStatusMethods::summarize),
                change("mirror_image_status_remove_down", (object, in) -> removeDown(object)),
                query("mirror_image_instance_get", MirrorStatusMethods::getInstance),
                query("mirror_image_instance_list", MirrorStatusMethods::listInstances));
    }

    /** Returns the omap key prefix of an image's mirror statuses at remote sites. */
    private static Bytes remotePrefix(Bytes globalId) {
        return Bytes.concat(List.of(Bytes.of(REMOTE), globalId, Bytes.of("_")));
    }

    /** Stores the mirror status that the caller reports for an image. Ignores it if the image is no longer mirrored. */
    private static void set(ClassMethodContext object, Decoder in) {
        Bytes globalId = in.name();
        MirrorStatus status = in.get(MirrorStatus.CODEC);
        if (!MirrorImageMethods.isEnabled(object, globalId)) {
            return;
        }
        Bytes key = status.site().isEmpty()
                ? OmapAccess.key(LOCAL, globalId)
                : Bytes.concat(List.of(remotePrefix(globalId), status.site()));
        MirrorStatus stored = new MirrorStatus(Bytes.EMPTY, status.state(), status.description(), object.now(), false);
        OmapAccess.put(
                object, key, OnDiskStatus.CODEC, new OnDiskStatus(MirrorStatus.DaemonInstance.caller(object), stored));
    }

    /** Removes an image's local and remote mirror statuses. */
    static void remove(ClassMethodContext object, Bytes globalId) {
        List<Bytes> keys = new ArrayList<>(List.of(OmapAccess.key(LOCAL, globalId)));
        OmapAccess.pairs(object, remotePrefix(globalId)).forEach(pair -> keys.add(pair.getKey()));
        if (object.exists()) {
            object.removeOmap(keys);
        }
    }

    private static MirrorStatus current(ClassMethodContext object, Bytes site, Bytes value) {
        OnDiskStatus stored = ClassMethodContext.stored(OnDiskStatus.CODEC, value);
        MirrorStatus status = stored.status();
        boolean isUp = stored.reporter().isUp(object);
        return new MirrorStatus(site, status.state(), status.description(), status.updated(), isUp);
    }

    /** Returns the status of an image at each cluster. This cluster's is the first, if it has one. */
    private static List<MirrorStatus> statuses(ClassMethodContext object, Bytes globalId) {
        List<MirrorStatus> statuses = new ArrayList<>();
        Bytes local = OmapAccess.raw(object, OmapAccess.key(LOCAL, globalId));
        if (local != null) {
            statuses.add(current(object, Bytes.EMPTY, local));
        }
        Bytes prefix = remotePrefix(globalId);
        OmapAccess.pairs(object, prefix)
                .forEach(
                        pair -> statuses.add(current(object, OmapAccess.name(prefix, pair.getKey()), pair.getValue())));
        return statuses;
    }

    private static @Nullable MirrorStatus local(List<MirrorStatus> statuses) {
        return statuses.isEmpty() || !statuses.getFirst().site().isEmpty() ? null : statuses.getFirst();
    }

    /** Encodes an image's local and remote mirror statuses as Ceph's cls::rbd::MirrorImageStatus. */
    private static void encode(List<MirrorStatus> statuses, Encoder out) {
        MirrorStatus local = local(statuses);
        List<MirrorStatus> remote = local == null ? statuses : statuses.subList(1, statuses.size());
        out.struct(2, 1, o -> {
            (local == null ? MirrorStatus.NONE : local).encode(o, false);
            o.bool(local != null).list(remote, (status, e) -> status.encode(e, true));
        });
    }

    private static void get(ClassMethodContext object, Decoder in, Encoder out) {
        List<MirrorStatus> statuses = statuses(object, in.name());
        require(!statuses.isEmpty(), Errno.ENOENT);
        encode(statuses, out);
    }

    private static void list(ClassMethodContext object, Decoder in, Encoder out) {
        SortedMap<Bytes, MirrorImage> images =
                OmapAccess.ListRequest.decode(in).read(object, MirrorImageMethods.IMAGE, MirrorImage.CODEC);
        OmapAccess.encode(images, MirrorImage.CODEC, out);
        SortedMap<Bytes, List<MirrorStatus>> statuses = new TreeMap<>();
        images.forEach((id, image) -> statuses.put(id, statuses(object, image.globalId())));
        statuses.values().removeIf(List::isEmpty);
        out.map(statuses, (id, o) -> o.bytes(id), MirrorStatusMethods::encode);
    }

    /**
     * Counts the mirrored images in each state, for {@code rbd mirror pool status}. The input lists the peers to
     * consider.
     */
    private static void summarize(ClassMethodContext object, Decoder in, Encoder out) {
        List<MirrorPeer> peers = in.hasRemaining() ? in.list(MirrorPeer.CODEC::decode) : List.of();
        Set<Bytes> receivers = new HashSet<>();
        Set<Integer> directions = new HashSet<>();
        for (MirrorPeer peer : peers) {
            directions.add(peer.direction());
            if (peer.direction() != MirrorPeer.RECEIVE) {
                receivers.add(peer.mirrorUuid());
            }
        }
        int direction = directions.isEmpty()
                ? MirrorPeer.RECEIVE
                : directions.size() == 1 ? directions.iterator().next() : MirrorPeer.BOTH;
        SortedMap<Integer, Integer> counts = new TreeMap<>();
        OmapAccess.values(object, MirrorImageMethods.IMAGE, MirrorImage.CODEC)
                .map(image -> summary(statuses(object, image.globalId()), direction, receivers))
                .forEach(state -> counts.merge(state, 1, Integer::sum));
        out.map(counts, (state, o) -> o.u8(state), (count, o) -> o.u32(count));
    }

    /**
     * Combines an image's mirror statuses at all sites into one state: error if any site reports one, and otherwise the
     * least advanced state. The state is unknown if a cluster that should receive the image has not reported.
     */
    private static int summary(List<MirrorStatus> statuses, int direction, Set<Bytes> receivers) {
        MirrorStatus local = local(statuses);
        Integer state = direction != MirrorPeer.SEND && local != null && local.isUp() ? (Integer) local.state() : null;
        if (direction != MirrorPeer.RECEIVE) {
            Set<Bytes> missing = new HashSet<>(receivers);
            for (MirrorStatus remote : statuses) {
                if (remote.site().isEmpty()) {
                    continue;
                }
                missing.remove(remote.site());
                if (remote.state() == MirrorStatus.ERROR) {
                    state = MirrorStatus.ERROR;
                } else if (state == null) {
                    state = remote.currentState();
                } else if (state != MirrorStatus.ERROR) {
                    state = Math.min(state, remote.currentState());
                }
            }
            if (!missing.isEmpty()) {
                return MirrorStatus.UNKNOWN;
            }
        }
        return state == null ? MirrorStatus.UNKNOWN : state;
    }

    private static void removeDown(ClassMethodContext object) {
        List<Bytes> down = new ArrayList<>();
        for (String prefix : List.of(LOCAL, REMOTE)) {
            for (Map.Entry<Bytes, Bytes> pair : OmapAccess.pairs(object, prefix).toList()) {
                OnDiskStatus stored = ClassMethodContext.stored(OnDiskStatus.CODEC, pair.getValue());
                if (!stored.reporter().isUp(object)) {
                    down.add(pair.getKey());
                }
            }
        }
        if (!down.isEmpty()) {
            object.removeOmap(down);
        }
    }

    private static void getInstance(ClassMethodContext object, Decoder in, Encoder out) {
        OnDiskStatus stored = OmapAccess.get(object, OmapAccess.key(LOCAL, in.bytes()), OnDiskStatus.CODEC);
        require(stored.reporter().isUp(object), Errno.ESTALE);
        out.put(MirrorStatus.DaemonInstance.CODEC, stored.reporter());
    }

    private static void listInstances(ClassMethodContext object, Decoder in, Encoder out) {
        OmapAccess.ListRequest asked = OmapAccess.ListRequest.decode(in);
        SortedMap<Bytes, MirrorStatus.DaemonInstance> found = new TreeMap<>();
        new OmapAccess.ListRequest(asked.after(), Long.MAX_VALUE)
                .read(object, MirrorImageMethods.IMAGE, MirrorImage.CODEC)
                .forEach((id, image) -> {
                    OnDiskStatus stored =
                            OmapAccess.find(object, OmapAccess.key(LOCAL, image.globalId()), OnDiskStatus.CODEC);
                    boolean isFull = Long.compareUnsigned(found.size(), asked.max()) >= 0;
                    if (!isFull && stored != null && stored.reporter().isUp(object)) {
                        found.put(id, stored.reporter());
                    }
                });
        OmapAccess.encode(found, MirrorStatus.DaemonInstance.CODEC, out);
    }
}
