package io.spirula.rbd.internal;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.rbd.MirrorImage;
import io.spirula.common.rbd.MirrorPeer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The mirroring settings of one namespace of a pool. All methods throw RadosException. */
public record NamespaceMirrorSettings(RbdPoolNamespace pool) {
    private static final String OBJECT = "rbd_mirroring";
    private static final int MODE_IMAGE = 1;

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
        Decoder found = pool.find(OBJECT, "mirror_image_get", in -> in.string(image));
        MirrorImage entry = found == null ? null : found.get(MirrorImage.CODEC);
        return entry != null && entry.state() == MirrorImage.ENABLED && entry.mode() == MirrorImage.BY_SNAPSHOTS
                ? entry.globalId().utf8()
                : null;
    }

    /** Returns the ids of the peers that images are sent to. Only a pool's default namespace has peers. */
    public List<String> receivers() {
        Decoder found = pool.find(OBJECT, "mirror_peer_list", RbdPoolNamespace.NO_INPUT);
        List<MirrorPeer> peers = found == null ? List.of() : found.list(MirrorPeer.CODEC::decode);
        return peers.stream()
                .filter(peer -> peer.direction() != MirrorPeer.RECEIVE)
                .map(peer -> peer.uuid().utf8())
                .sorted()
                .toList();
    }

    /** Returns an image's mirror snapshots, the oldest first. */
    static List<MirrorSnapshot> mirrorSnapshots(ImageHeader image) {
        return image.snapshots().stream()
                .map(MirrorSnapshot::of)
                .filter(Objects::nonNull)
                .toList();
    }

    /**
     * Returns whether an image with snapshot-based mirroring is primary in this cluster, according to its newest mirror
     * snapshot.
     */
    static boolean isPrimary(ImageHeader image) {
        List<MirrorSnapshot> marks = mirrorSnapshots(image);
        return !marks.isEmpty() && marks.getLast().isPrimary();
    }
}
