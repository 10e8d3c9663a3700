package io.spirula.rbd.internal;

import io.spirula.common.encoding.Decoder;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The mirroring settings of one namespace of a pool. All methods throw RadosException. */
public record NamespaceMirrorSettings(RbdPoolNamespace pool) {
    private static final String OBJECT = "rbd_mirroring";
    private static final int MODE_IMAGE = 1;
    private static final int ENABLED = 1;
    private static final int BY_SNAPSHOTS = 1;
    private static final int RECEIVE_ONLY = 0;

    /** Returns whether the mirror mode is {@code image}, in which mirroring is enabled per image. */
    public boolean isByImage() {
        Decoder mode = pool.find(OBJECT, "mirror_mode_get", RbdPoolNamespace.NO_INPUT);
        return mode != null && mode.u32() == MODE_IMAGE;
    }

    /**
     * Returns the ids of the images with journal-based or snapshot-based mirroring. Stops listing once it has at least
     * {@code most}.
     */
    public List<String> images(int most) {
        return pool.names(
                OBJECT,
                "mirror_image_list",
                most,
                in -> in.map(Decoder::string, Decoder::string).keySet());
    }

    /** Returns an image's global mirror id, or null unless snapshot-based mirroring is enabled for it. */
    public @Nullable String globalId(String image) {
        record Entry(String globalId, int state, int mode) {}
        Decoder found = pool.find(OBJECT, "mirror_image_get", in -> in.string(image));
        Entry entry = found == null
                ? null
                : found.struct(2, (in, version) -> new Entry(in.string(), in.u8(), version >= 2 ? in.u8() : 0));
        return entry != null && entry.state == ENABLED && entry.mode == BY_SNAPSHOTS ? entry.globalId : null;
    }

    /** Returns the ids of the peers that images are sent to. Only a pool's default namespace has peers. */
    public List<String> receivers() {
        Decoder found = pool.find(OBJECT, "mirror_peer_list", RbdPoolNamespace.NO_INPUT);
        List<Peer> peers = found == null ? List.of() : found.list(in -> in.struct(2, Peer::decode));
        return peers.stream()
                .filter(peer -> peer.direction != RECEIVE_ONLY)
                .map(Peer::id)
                .sorted()
                .toList();
    }

    private record Peer(String id, int direction) {
        static Peer decode(Decoder in, int version) {
            String id = in.string();
            // The names of the site and of the client, and a pool, come before the direction.
            in.name();
            in.name();
            in.skip(8);
            return new Peer(id, version >= 2 ? in.u8() : -1);
        }
    }

    /** Returns an image's mirror snapshots, the oldest first. */
    static List<MirrorSnapshotNamespace> mirrorSnapshots(ImageHeader image) {
        return image.snapshots().stream()
                .map(MirrorSnapshotNamespace::of)
                .filter(Objects::nonNull)
                .toList();
    }

    /**
     * Returns whether an image with snapshot-based mirroring is primary in this cluster, according to its newest mirror
     * snapshot.
     */
    static boolean isPrimary(ImageHeader image) {
        List<MirrorSnapshotNamespace> marks = mirrorSnapshots(image);
        return !marks.isEmpty() && marks.getLast().isPrimary();
    }
}
