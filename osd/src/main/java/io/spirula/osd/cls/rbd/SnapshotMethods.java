package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.rbd.SnapshotNamespace;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ClassMethodHelpers;
import io.spirula.osd.cls.OmapAccess;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** The cls_rbd methods that add, remove, rename and protect an image's snapshots. */
final class SnapshotMethods {
    /** The key of the newest snapshot id that the image has ever had. */
    static final String SEQUENCE = "snap_seq";

    /** The omap key of the maximum number of snapshots that the image may have. */
    private static final String LIMIT = "snap_limit";

    private static final long UNLIMITED = -1;
    /** The greatest id of a snapshot. Ceph: CEPH_MAXSNAP. */
    private static final long GREATEST_ID = -3;

    private SnapshotMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                query("get_snapcontext", SnapshotMethods::context),
                query(
                        "get_snapshot_name",
                        (object, in, out) -> out.bytes(named(object, in).name())),
                query(
                        "get_snapshot_timestamp",
                        (object, in, out) -> out.time(named(object, in).created())),
                query("snapshot_get", (object, in, out) -> named(object, in).describe(out)),
                change("snapshot_add", SnapshotMethods::add),
                change("snapshot_remove", SnapshotMethods::remove),
                change("snapshot_rename", SnapshotMethods::rename),
                change("snapshot_trash_add", SnapshotMethods::moveToTrash),
                query("get_protection_status", SnapshotMethods::getProtection),
                change("set_protection_status", SnapshotMethods::setProtection),
                query("snapshot_get_limit", (object, in, out) -> out.u64(limit(object))),
                change("snapshot_set_limit", SnapshotMethods::setLimit));
    }

    /** Returns the snap context for writes to the image's data objects: the ids of all snapshots, the newest first. */
    private static void context(ClassMethodContext object, Decoder in, Encoder out) {
        List<Long> ids = new ArrayList<>();
        OmapAccess.pairs(object, ImageSnapshot.PREFIX)
                .map(pair ->
                        OmapAccess.name(ImageSnapshot.PREFIX, pair.getKey()).utf8())
                .forEach(hex -> ids.add(Long.parseUnsignedLong(hex, 16)));
        out.u64(OmapAccess.get(object, SEQUENCE, OmapAccess.U64)).list(ids.reversed(), (id, o) -> o.u64(id));
    }

    private static ImageSnapshot named(ClassMethodContext object, Decoder in) {
        long id = in.u64();
        require(id != ImageHeaderMethods.HEAD, Errno.EINVAL);
        return ImageSnapshot.get(object, id);
    }

    static long limit(ClassMethodContext object) {
        return OmapAccess.getOr(object, LIMIT, OmapAccess.U64, UNLIMITED);
    }

    private static void add(ClassMethodContext object, Decoder in) {
        Bytes name = in.name();
        long id = in.u64();
        SnapshotNamespace namespace = in.hasRemaining() ? SnapshotNamespace.decode(in) : new SnapshotNamespace.User();
        require(!(namespace instanceof SnapshotNamespace.Unknown), Errno.EINVAL);
        require(Long.compareUnsigned(id, GREATEST_ID) <= 0, Errno.EINVAL);
        long sequence = OmapAccess.get(object, SEQUENCE, OmapAccess.U64);
        require(Long.compareUnsigned(id, sequence) >= 0, Errno.ESTALE); // Another client was faster.
        long size = ImageHeaderMethods.size(object);
        long flags = ImageHeaderMethods.flags(object);
        checkNewSnapshot(object, id, name, namespace);
        ParentSpecAndOverlap parent = ParentSpecAndOverlap.of(object);
        if (namespace instanceof SnapshotNamespace.Trash) {
            ImageFeatures.setOperations(object, FeatureBits.SNAPSHOT_TRASH, FeatureBits.SNAPSHOT_TRASH);
        }
        OmapAccess.put(object, SEQUENCE, OmapAccess.U64, id);
        ImageSnapshot snapshot = new ImageSnapshot(
                id, name, size, ImageSnapshot.UNPROTECTED, parent, flags, namespace, object.now(), 0, null);
        snapshot.store(object);
    }

    private static void checkNewSnapshot(ClassMethodContext object, long id, Bytes name, SnapshotNamespace namespace) {
        long limit = limit(object);
        long count = 0;
        for (Iterator<ImageSnapshot> i = ImageSnapshot.all(object).iterator(); i.hasNext(); ) {
            ImageSnapshot other = i.next();
            require(Long.compareUnsigned(++count, limit) < 0, Errno.EDQUOT);
            boolean sameName = name.equals(other.name()) && namespace.overlaps(other.namespace());
            require(!sameName && id != other.id(), Errno.EEXIST);
        }
    }

    private static void remove(ClassMethodContext object, Decoder in) {
        long id = in.u64();
        ImageSnapshot snapshot = ImageSnapshot.get(object, id);
        require(snapshot.protection() == ImageSnapshot.UNPROTECTED && snapshot.children() == 0, Errno.EBUSY);
        boolean othersHaveParent = false;
        boolean othersAreInTrash = false;
        for (Iterator<ImageSnapshot> i = ImageSnapshot.all(object).iterator(); i.hasNext(); ) {
            ImageSnapshot other = i.next();
            othersHaveParent |= other.id() != id && other.hasParent();
            othersAreInTrash |= other.id() != id && other.namespace() instanceof SnapshotNamespace.Trash;
        }
        ParentSpecAndOverlap parent = ParentSpecAndOverlap.of(object);
        boolean hasParent = parent.image().exists();
        boolean headHasParent = hasParent && parent.overlap() != null;
        OmapAccess.remove(object, ImageSnapshot.key(id));
        if (hasParent && !headHasParent && !othersHaveParent) {
            OmapAccess.removeAny(object, ParentSpecAndOverlap.KEY);
        }
        long ended = othersHaveParent || headHasParent ? 0 : FeatureBits.CLONE_CHILD;
        if (!othersAreInTrash) {
            ended |= FeatureBits.SNAPSHOT_TRASH;
        }
        if (ended != 0) {
            ImageFeatures.setOperations(object, 0, ended);
        }
    }

    private static void rename(ClassMethodContext object, Decoder in) {
        long id = in.u64();
        Bytes name = in.name();
        boolean exists = ImageSnapshot.all(object)
                .anyMatch(other -> other.namespace() instanceof SnapshotNamespace.User
                        && other.name().equals(name));
        require(!exists, Errno.EEXIST);
        ImageSnapshot snapshot = ImageSnapshot.get(object, id);
        require(snapshot.namespace() instanceof SnapshotNamespace.User, Errno.EINVAL);
        snapshot.withName(snapshot.namespace(), name).store(object);
    }

    /** Moves a snapshot that clones still use to the trash namespace, which frees its name. */
    private static void moveToTrash(ClassMethodContext object, Decoder in) {
        ImageSnapshot snapshot = ImageSnapshot.get(object, in.u64());
        require(snapshot.protection() == ImageSnapshot.UNPROTECTED, Errno.EBUSY);
        require(!(snapshot.namespace() instanceof SnapshotNamespace.Trash), Errno.EEXIST);
        ImageFeatures.setOperations(object, FeatureBits.SNAPSHOT_TRASH, FeatureBits.SNAPSHOT_TRASH);
        int type = snapshot.namespace().type();
        snapshot.withName(new SnapshotNamespace.Trash(snapshot.name(), type), ClassMethodHelpers.randomUuid(object))
                .store(object);
    }

    private static void getProtection(ClassMethodContext object, Decoder in, Encoder out) {
        int protection = named(object, in).protection();
        require(protection < ImageSnapshot.PROTECTIONS, Errno.EIO);
        out.u8(protection);
    }

    private static void setProtection(ClassMethodContext object, Decoder in) {
        long id = in.u64();
        int protection = in.u8();
        ClassMethodHelpers.requireExistence(object);
        ImageFeatures.require(object, FeatureBits.LAYERING);
        require(id != ImageHeaderMethods.HEAD && protection < ImageSnapshot.PROTECTIONS, Errno.EINVAL);
        ImageSnapshot.get(object, id).withProtection(protection).store(object);
    }

    private static void setLimit(ClassMethodContext object, Decoder in) {
        long limit = in.u64();
        if (limit == UNLIMITED) {
            OmapAccess.remove(object, Bytes.of(LIMIT));
            return;
        }
        long count = Format1Header.isIn(object)
                ? Format1Header.read(object).snapshots().size()
                : OmapAccess.pairs(object, ImageSnapshot.PREFIX).count();
        require(Long.compareUnsigned(limit, count) >= 0, Errno.ERANGE);
        OmapAccess.put(object, LIMIT, OmapAccess.U64, limit);
    }
}
