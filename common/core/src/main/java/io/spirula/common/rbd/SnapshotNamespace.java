package io.spirula.common.rbd;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.SortedCollections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The namespace of an rbd snapshot: user, group, trash or mirror. Snapshots in different namespaces may have the same
 * name. Ceph: cls::rbd::SnapshotNamespace.
 */
public sealed interface SnapshotNamespace {
    int USER = 0;
    int GROUP = 1;
    int TRASH = 2;
    int MIRROR = 3;

    static SnapshotNamespace decode(Decoder in) {
        return in.struct(1, (body, version) -> switch (body.i32()) {
            case USER -> new User();
            case GROUP -> new Group(body.u64(), body.name(), body.name());
            case TRASH -> new Trash(body.name(), body.i32());
            case MIRROR -> Mirror.decodeBody(body);
            default -> new Unknown();
        });
    }

    default void encode(Encoder out) {
        out.struct(1, 1, body -> {
            body.u32(type());
            switch (this) {
                case Group g -> body.u64(g.pool).bytes(g.group).bytes(g.snapshot);
                case Trash t -> body.bytes(t.name).u32(t.originalType);
                case Mirror m -> m.encodeBody(body);
                case User user -> {}
                case Unknown unknown -> {}
            }
        });
    }

    default Bytes toBytes() {
        Encoder out = new Encoder();
        encode(out);
        return out.toBytes();
    }

    default int type() {
        return switch (this) {
            case User user -> USER;
            case Group group -> GROUP;
            case Trash trash -> TRASH;
            case Mirror mirror -> MIRROR;
            case Unknown unknown -> -1;
        };
    }

    /**
     * Returns whether this namespace and another count as the same for name conflicts, so that two snapshots in them
     * must not have the same name.
     */
    default boolean overlaps(SnapshotNamespace other) {
        return this instanceof Trash ? other instanceof Trash : equals(other);
    }

    /** A snapshot that a user has made. */
    record User() implements SnapshotNamespace {}

    /** An image snapshot that belongs to a snapshot of an rbd group. */
    record Group(long pool, Bytes group, Bytes snapshot) implements SnapshotNamespace {}

    /**
     * A snapshot that was removed while clones used it.
     *
     * @param originalType the type of the snapshot's namespace before
     */
    record Trash(Bytes name, int originalType) implements SnapshotNamespace {}

    /**
     * A snapshot that mirroring copies to another cluster.
     *
     * @param peers the peers that still need the snapshot
     * @param primarySnapshot the id of the copied snapshot in the primary image
     * @param copiedObjects the number of the last object that has been copied
     * @param snapshots maps the primary image's snapshot ids to those in this image
     */
    record Mirror(
            int state,
            boolean complete,
            SortedSet<Bytes> peers,
            Bytes primary,
            long primarySnapshot,
            long copiedObjects,
            SortedMap<Long, Long> snapshots)
            implements SnapshotNamespace {
        private static final int PRIMARY = 0;
        private static final int NON_PRIMARY = 2;

        /** Returns the namespace of a new snapshot of a primary image, which is still incomplete. */
        public static Mirror ofPrimary(List<String> peers) {
            SortedSet<Bytes> ids = new TreeSet<>(peers.stream().map(Bytes::of).toList());
            return new Mirror(PRIMARY, false, ids, Bytes.EMPTY, SnapshotDescription.HEAD, 0, new TreeMap<>());
        }

        /** Returns whether the image was primary, and was not being demoted, when it got this snapshot. */
        public boolean isPrimary() {
            return state == PRIMARY;
        }

        static Mirror decodeBody(Decoder in) {
            return new Mirror(
                    in.u8(),
                    in.bool(),
                    new TreeSet<>(in.list(Decoder::name)),
                    in.name(),
                    in.u64(),
                    in.u64(),
                    decodeIds(in));
        }

        /** Returns whether this is a non-primary mirror snapshot, demoted or not. */
        public boolean isNonPrimary() {
            return state == NON_PRIMARY || state == NON_PRIMARY + 1;
        }

        public Mirror withoutPeer(Bytes peer) {
            SortedSet<Bytes> others = new TreeSet<>(peers);
            others.remove(peer);
            return new Mirror(state, complete, others, primary, primarySnapshot, copiedObjects, snapshots);
        }

        public Mirror withProgress(boolean nowComplete, long objects) {
            return new Mirror(
                    state,
                    nowComplete,
                    peers,
                    primary,
                    primarySnapshot,
                    isNonPrimary() ? objects : copiedObjects,
                    snapshots);
        }

        private void encodeBody(Encoder out) {
            out.u8(state)
                    .bool(complete)
                    .list(peers, (peer, o) -> o.bytes(peer))
                    .bytes(primary)
                    .u64(primarySnapshot)
                    .u64(copiedObjects)
                    .map(snapshots, (id, o) -> o.u64(id), (id, o) -> o.u64(id));
        }
    }

    /** A snapshot namespace of a newer Ceph release, which Spirula cannot decode. */
    record Unknown() implements SnapshotNamespace {}

    /** Decodes a map from snapshot ids to snapshot ids, sorted as unsigned numbers as in Ceph. */
    static SortedMap<Long, Long> decodeIds(Decoder in) {
        return SortedCollections.map(in, 16, new TreeMap<>(Long::compareUnsigned), Decoder::u64, Decoder::u64);
    }
}
