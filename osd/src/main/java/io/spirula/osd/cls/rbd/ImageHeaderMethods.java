package io.spirula.osd.cls.rbd;

import static io.spirula.osd.cls.ClassMethodHelpers.change;
import static io.spirula.osd.cls.ClassMethodHelpers.found;
import static io.spirula.osd.cls.ClassMethodHelpers.query;
import static io.spirula.osd.cls.ClassMethodHelpers.require;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.rbd.SnapshotDescription;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ClassMethod;
import io.spirula.osd.cls.ClassMethodContext;
import io.spirula.osd.cls.ClassMethodHelpers;
import io.spirula.osd.cls.OmapAccess;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** The cls_rbd methods for the properties in an image's header: size, features, flags, striping and times. */
final class ImageHeaderMethods {
    /** The value that stands for the image itself where a snapshot's id is expected. Ceph: CEPH_NOSNAP. */
    static final long HEAD = SnapshotDescription.HEAD;

    private static final long NO_POOL = -1;
    private static final String SIZE = "size";
    private static final String ORDER = "order";
    private static final String OBJECT_PREFIX = "object_prefix";
    private static final String DATA_POOL = "data_pool_id";
    private static final String FLAGS = "flags";
    private static final String STRIPE_UNIT = "stripe_unit";
    private static final String STRIPE_COUNT = "stripe_count";
    private static final Codec<Instant> TIME = Codec.of((value, out) -> out.time(value), Decoder::time);

    private ImageHeaderMethods() {}

    static List<ClassMethod> methods() {
        return List.of(
                change("create", ImageHeaderMethods::create),
                query("get_features", ImageHeaderMethods::getFeatures),
                change("set_features", ImageHeaderMethods::setFeatures),
                query("get_all_features", (object, in, out) -> out.u64(FeatureBits.ALL)),
                query("op_features_get", (object, in, out) -> out.u64(ImageFeatures.operations(object))),
                change("op_features_set", ImageHeaderMethods::setOperationFeatures),
                query("get_size", ImageHeaderMethods::getSize),
                change("set_size", ImageHeaderMethods::setSize),
                query(
                        "get_object_prefix",
                        (object, in, out) -> out.bytes(OmapAccess.get(object, OBJECT_PREFIX, OmapAccess.STRING))),
                query(
                        "get_data_pool",
                        (object, in, out) -> out.u64(OmapAccess.getOr(object, DATA_POOL, OmapAccess.U64, NO_POOL))),
                query("get_stripe_unit_count", ImageHeaderMethods::getStriping),
                change("set_stripe_unit_count", ImageHeaderMethods::setStriping),
                query("get_flags", ImageHeaderMethods::getFlags),
                change("set_flags", ImageHeaderMethods::setFlags),
                timeGetter("create"),
                timeGetter("access"),
                timeGetter("modify"),
                timeSetter("access"),
                timeSetter("modify"));
    }

    private static void create(ClassMethodContext object, Decoder in) {
        long size = in.u64();
        int order = in.u8();
        long features = in.u64();
        Bytes objectPrefix = in.name();
        long dataPool = in.hasRemaining() ? in.u64() : NO_POOL;
        require((features & ~FeatureBits.ALL) == 0, Errno.ENOSYS);
        require(!objectPrefix.isEmpty(), Errno.EINVAL);
        require(OmapAccess.raw(object, Bytes.of(OBJECT_PREFIX)) == null, Errno.EEXIST);
        require((features & FeatureBits.OPERATIONS) == 0, Errno.EINVAL);
        boolean hasDataPool = (features & FeatureBits.DATA_POOL) != 0;
        require(hasDataPool == (dataPool != NO_POOL), Errno.EINVAL);

        SortedMap<Bytes, Bytes> values = new TreeMap<>();
        values.put(Bytes.of(SIZE), OmapAccess.U64.toBytes(size));
        values.put(Bytes.of(ORDER), OmapAccess.U8.toBytes(order));
        values.put(Bytes.of("features"), OmapAccess.U64.toBytes(features));
        values.put(Bytes.of(OBJECT_PREFIX), OmapAccess.STRING.toBytes(objectPrefix));
        values.put(Bytes.of(SnapshotMethods.SEQUENCE), OmapAccess.U64.toBytes(0L));
        for (String time : List.of("create", "access", "modify")) {
            values.put(Bytes.of(time + "_timestamp"), TIME.toBytes(object.now()));
        }
        if (hasDataPool) {
            values.put(Bytes.of(DATA_POOL), OmapAccess.U64.toBytes(dataPool));
        }
        object.setOmap(values);
    }

    private static void getFeatures(ClassMethodContext object, Decoder in, Encoder out) {
        in.u64(); // a snapshot's id; snapshots have no features of their own
        boolean readOnly = in.hasRemaining() && in.bool();
        long features = found(ImageFeatures.find(object), Errno.ENOENT);
        out.u64(features).u64(features & (readOnly ? FeatureBits.NEEDED_TO_READ : FeatureBits.NEEDED_TO_WRITE));
    }

    private static void setFeatures(ClassMethodContext object, Decoder in) {
        long features = in.u64();
        long asked = in.u64();
        long old = Objects.requireNonNullElse(ImageFeatures.find(object), 0L);
        require((asked & FeatureBits.INTERNAL) == 0, Errno.EINVAL);
        long mask = asked & FeatureBits.ALL; // Newer clients may disable features that this class does not know.
        require((features & mask & ~FeatureBits.MUTABLE) == 0, Errno.EINVAL);
        require((~features & mask & ~(FeatureBits.MUTABLE | FeatureBits.DEEP_FLATTEN)) == 0, Errno.EINVAL);
        ImageFeatures.store(object, old & ~mask | features & mask);
    }

    private static void setOperationFeatures(ClassMethodContext object, Decoder in) {
        long features = in.u64();
        long mask = in.u64();
        require((mask & ~FeatureBits.ALL_OPERATIONS) == 0, Errno.EINVAL);
        ImageFeatures.setOperations(object, features, mask);
    }

    static long size(ClassMethodContext object) {
        return OmapAccess.get(object, SIZE, OmapAccess.U64);
    }

    static long flags(ClassMethodContext object) {
        return OmapAccess.getOr(object, FLAGS, OmapAccess.U64, 0L);
    }

    private static void getSize(ClassMethodContext object, Decoder in, Encoder out) {
        long snapshot = in.u64();
        int order = OmapAccess.get(object, ORDER, OmapAccess.U8);
        long size = snapshot == HEAD
                ? size(object)
                : ImageSnapshot.get(object, snapshot).imageSize();
        out.u8(order).u64(size);
    }

    /**
     * Sets the image's size. Shrinking also reduces a clone's parent overlap, which stays reduced if the image grows
     * again.
     */
    private static void setSize(ClassMethodContext object, Decoder in) {
        long size = in.u64();
        long old = size(object);
        ParentSpecAndOverlap parent = Long.compareUnsigned(size, old) < 0 ? ParentSpecAndOverlap.find(object) : null;
        OmapAccess.put(object, SIZE, OmapAccess.U64, size);
        if (parent != null && parent.image().exists() && Long.compareUnsigned(parent.overlapOrZero(), size) > 0) {
            parent.withOverlap(size).store(object);
        }
    }

    private static void getStriping(ClassMethodContext object, Decoder in, Encoder out) {
        ImageFeatures.require(object, FeatureBits.STRIPING);
        Long unit = OmapAccess.find(object, STRIPE_UNIT, OmapAccess.U64);
        if (unit == null) {
            unit = 1L << found(OmapAccess.find(object, ORDER, OmapAccess.U8), Errno.EIO);
        }
        out.u64(unit).u64(OmapAccess.getOr(object, STRIPE_COUNT, OmapAccess.U64, 1L));
    }

    private static void setStriping(ClassMethodContext object, Decoder in) {
        long unit = in.u64();
        long count = in.u64();
        require(unit != 0 && count != 0, Errno.EINVAL);
        ClassMethodHelpers.requireExistence(object);
        ImageFeatures.require(object, FeatureBits.STRIPING);
        long objectSize = 1L << OmapAccess.get(object, ORDER, OmapAccess.U8);
        require(Long.remainderUnsigned(objectSize, unit) == 0, Errno.EINVAL);
        OmapAccess.put(object, STRIPE_UNIT, OmapAccess.U64, unit);
        OmapAccess.put(object, STRIPE_COUNT, OmapAccess.U64, count);
    }

    private static void getFlags(ClassMethodContext object, Decoder in, Encoder out) {
        long id = in.u64();
        out.u64(id == HEAD ? flags(object) : ImageSnapshot.get(object, id).flags());
    }

    private static void setFlags(ClassMethodContext object, Decoder in) {
        long flags = in.u64();
        long mask = in.u64();
        long id = in.hasRemaining() ? in.u64() : HEAD;
        if (id == HEAD) {
            OmapAccess.put(object, FLAGS, OmapAccess.U64, flags(object) & ~mask | flags & mask);
        } else {
            ImageSnapshot snapshot = ImageSnapshot.get(object, id);
            snapshot.withFlags(snapshot.flags() & ~mask | flags & mask).store(object);
        }
    }

    private static ClassMethod timeGetter(String event) {
        return query(
                "get_" + event + "_timestamp",
                (object, in, out) -> out.time(OmapAccess.getOr(object, event + "_timestamp", TIME, Instant.EPOCH)));
    }

    private static ClassMethod timeSetter(String event) {
        return change("set_" + event + "_timestamp", (object, in) -> {
            ClassMethodHelpers.requireExistence(object);
            OmapAccess.put(object, event + "_timestamp", TIME, object.now());
        });
    }
}
