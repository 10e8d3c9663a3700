package io.spirula.rbd.internal;

import static io.spirula.librados.internal.RadosCalls.refuseIf;
import static io.spirula.rbd.internal.ImageHeader.HEAD;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.env.Futures;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.rbd.ParentSnapshotSpec;
import io.spirula.common.types.Errno;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.IoCtx;
import io.spirula.librados.IoCtxRuntime;
import io.spirula.librados.RadosException;
import io.spirula.librados.internal.RadosCalls;
import io.spirula.rbd.internal.ImageLayout.ObjectExtent;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The state of an image or of one of its snapshots at one time, with that of its ancestors. Reads its data. Ceph:
 * librbd's image/RefreshRequest.cc and io/ObjectRequest.cc.
 *
 * @param snapshot the snapshot's id, or {@link ImageHeader#HEAD}
 * @param snapContext all snapshots of the image
 * @param data the data pool, at the snapshot or with the snap context
 * @param overlapBytes the length of the image's start in which missing objects have the parent's data
 */
public record ImageView(
        ImageHeader header,
        long snapshot,
        long sizeBytes,
        ImageLayout layout,
        long features,
        long flags,
        SnapContext snapContext,
        IoCtx data,
        String objectPrefix,
        @Nullable ImageView parent,
        long overlapBytes) {
    /** The names of the features, by the number of their bit. */
    public static final List<String> FEATURE_NAMES = List.of(
            "layering",
            "striping",
            "exclusive-lock",
            "object-map",
            "fast-diff",
            "deep-flatten",
            "journaling",
            "data-pool",
            "operations",
            "migrating",
            "non-primary",
            "dirty-cache");

    private static final long UNREADABLE = FeatureBits.MIGRATING | FeatureBits.DIRTY_CACHE | ~FeatureBits.ALL;
    private static final long UNWRITABLE = FeatureBits.JOURNALING | FeatureBits.NON_PRIMARY;
    private static final int ANCESTORS_MAX = 64;
    private static final int NAME_LENGTH_MAX = 256;

    /** The maximum number of reads from ancestors for one object of a clone, and the memory that each may take. */
    private static final int FAN_OUT_MAX = 8192;

    private static final int READ_OVERHEAD_BYTES = 4096;

    /** The limits of the images on which the manager works. They bound the time for which a tenant can occupy it. */
    private static final long MANAGED_OBJECTS_MAX = 16L << 20;

    private static final int MANAGED_SNAPSHOTS_MAX = 1024;

    private static final List<String> QUERIES = List.of(
            "get_size",
            "get_features",
            "get_flags",
            "get_snapcontext",
            "get_object_prefix",
            "get_data_pool",
            "parent_get",
            "parent_overlap_get");

    /** Reads the headers of an image and of its ancestors. Fails with EOPNOTSUPP if this library cannot read one. */
    public static ImageView load(ImageHeader image, long snapshot) {
        ImageView view = load(image, snapshot, 0);
        refuseIf(
                view.fanOut() > FAN_OUT_MAX,
                Errno.EOPNOTSUPP,
                "the stripe units are too small for a clone with such large objects");
        refuseIf(
                image.pool().isManager()
                        && (view.objectCount() > MANAGED_OBJECTS_MAX
                                || view.snapContext.snaps().size() > MANAGED_SNAPSHOTS_MAX),
                Errno.EOPNOTSUPP,
                "it has too many objects or snapshots");
        for (ImageView above = view.parent; above != null; above = above.parent) {
            refuseIf(
                    above.data.poolId() != above.header.pool().io().poolId()
                            && !image.pool().mayUse(above.data),
                    Errno.EOPNOTSUPP,
                    "not all writers of its pool may use the data pool of an ancestor");
        }
        return view;
    }

    private static ImageView load(ImageHeader image, long snapshot, int generation) {
        refuseIf(generation > ANCESTORS_MAX, Errno.ELOOP, "a clone may have at most " + ANCESTORS_MAX + " ancestors");
        RbdPoolNamespace pool = image.pool();
        Map<String, Decoder> answers = pool.queryAll(image.header(), QUERIES, in -> in.u64(snapshot));
        Function<String, Decoder> answer = method -> Objects.requireNonNull(answers.get(method));
        long features = answer.apply("get_features").u64();
        refuseFeatures(image, features & UNREADABLE, "read");
        Decoder size = answer.apply("get_size");
        ImageLayout layout = layout(image, size.u8(), features);
        long sizeBytes = size.u64();
        refuseIf(sizeBytes < 0 || sizeBytes > ImageLayout.IMAGE_BYTES_MAX, Errno.EFBIG, "the image is too large");

        String prefix = answer.apply("get_object_prefix").string();
        IoCtx data = answer.apply("get_data_pool").u64() < 0
                ? pool.io()
                : image.existingDataPool().io();

        refuseIf(prefix.length() > NAME_LENGTH_MAX, Errno.ENAMETOOLONG, "the image's object prefix");
        SnapContext snaps = answer.apply("get_snapcontext").get(SnapContext.CODEC);
        Decoder overlap = answer.apply("parent_overlap_get");
        long overlapBytes = overlap.bool() ? Math.clamp(overlap.u64(), 0, sizeBytes) : 0;
        ImageView parent = overlapBytes == 0
                ? null
                : loadParent(image, ParentSnapshotSpec.CODEC.decode(answer.apply("parent_get")), generation + 1);
        return new ImageView(
                image,
                snapshot,
                sizeBytes,
                layout,
                features,
                answer.apply("get_flags").u64(),
                generation == 0 ? snaps : SnapContext.EMPTY,
                snapshot == HEAD ? data.withSnapContext(snaps) : data.atSnapshot(snapshot),
                prefix,
                parent,
                overlapBytes);
    }

    private static ImageLayout layout(ImageHeader image, int order, long features) {
        long objectSize = 1L << Math.min(order, Integer.SIZE);
        Decoder striping = (features & FeatureBits.STRIPING) == 0 ? null : image.query("get_stripe_unit_count");
        long unit = striping == null ? objectSize : striping.u64();
        long count = striping == null ? 1 : striping.u64();
        refuseIf(!ImageLayout.isValid(objectSize, unit, count), Errno.EOPNOTSUPP, ImageLayout.LIMITS);
        return ImageLayout.of((int) objectSize, (int) unit, (int) count);
    }

    private static ImageView loadParent(ImageHeader child, ParentSnapshotSpec link, int generation) {
        RbdPoolNamespace pool = child.pool().other(link.pool(), link.namespace());
        if (pool == null) {
            throw RadosException.of(Errno.ENODEV, "the pool of the parent of " + child.describe() + " does not exist");
        }
        ImageHeader parent = new ImageHeader(pool, link.image().utf8());
        IoCtx own = child.pool().io();
        if (pool.isManager()
                && (link.pool() != own.poolId() || !link.namespace().equals(own.namespace()))) {
            // A tenant can name any parent in a header, but only a reader of the parent can register a clone there.
            refuseIf(
                    generation > 1 || !parent.children(link.snapshot()).contains(child.asChild()),
                    Errno.EOPNOTSUPP,
                    "an ancestor in another pool or namespace does not list it");
        }
        return load(parent, link.snapshot(), generation);
    }

    private static void refuseFeatures(ImageHeader image, long features, String verb) {
        if (features != 0) {
            int bit = Long.numberOfTrailingZeros(features);
            String name = bit < FEATURE_NAMES.size() ? FEATURE_NAMES.get(bit) : "number " + bit;
            throw RadosException.of(
                    Errno.EOPNOTSUPP, "cannot " + verb + " " + image.describe() + ", which has the feature " + name);
        }
    }

    /** Fails with EOPNOTSUPP if the image has a feature whose rules this library's writes would break. */
    public void checkWritable() {
        refuseFeatures(header, features & UNWRITABLE, "write");
        if (has(FeatureBits.OPERATIONS) && header.hasUnknownFeatures()) {
            refuseFeatures(header, FeatureBits.OPERATIONS, "write");
        }
        if (hasValidObjectMap()) {
            ObjectMap.checkSize(objectCount());
        }
    }

    public boolean has(long feature) {
        return (features & feature) != 0;
    }

    public long objectCount() {
        return layout.objectCount(sizeBytes);
    }

    /** Returns the smallest stripe unit of the image and its ancestors, in bytes. */
    int smallestStripeUnit() {
        int own = layout.file().stripeUnit();
        return parent == null ? own : Math.min(own, parent.smallestStripeUnit());
    }

    private int fanOut() {
        return parent == null ? 1 : layout.objectSize() / smallestStripeUnit();
    }

    /** Returns the memory that a request for one object may need. */
    long requestBytes() {
        return Math.max(layout.objectSize(), (long) READ_OVERHEAD_BYTES * fanOut());
    }

    boolean hasValidObjectMap() {
        return has(FeatureBits.OBJECT_MAP) && (flags & ImageHeader.FLAG_OBJECT_MAP_INVALID) == 0;
    }

    /** Returns the object map, or null if the image has no valid one. */
    @Nullable
    ObjectMap loadObjectMap() {
        return hasValidObjectMap() ? ObjectMap.load(header, snapshot, objectCount()) : null;
    }

    Bytes objectName(long object) {
        return Bytes.of(objectPrefix + "." + HexFormat.of().toHexDigits(object));
    }

    AsyncIoCtx objects() {
        return IoCtxRuntime.onReactor(data);
    }

    /** Returns the part of an extent that has the parent's data while its object does not exist. May be empty. */
    ObjectExtent inherited(ObjectExtent extent) {
        long left = (long) layout.bytesBefore(extent.object(), overlapBytes) - extent.offset();
        return new ObjectExtent(extent.object(), extent.offset(), Math.clamp(left, 0, extent.length()));
    }

    ImageView withData(IoCtx other) {
        return new ImageView(
                header,
                snapshot,
                sizeBytes,
                layout,
                features,
                flags,
                snapContext,
                other,
                objectPrefix,
                parent,
                overlapBytes);
    }

    /**
     * Reads a range, as far as it lies within the image. Holes are zeros.
     *
     * @param ifMissing runs for each object that the image itself lacks, on any thread
     */
    Bytes read(long offset, int length, Runnable ifMissing) {
        byte[] target = new byte[Math.clamp(sizeBytes - offset, 0, length)];
        try (RequestWindow reads = new RequestWindow(data, requestBytes())) {
            ImageView own = withData(reads.io());
            layout.forEachExtent(
                    Math.min(offset, sizeBytes),
                    target.length,
                    extent -> reads.add(() -> own.read(extent, () -> target, offset, ifMissing)));
        }
        return Bytes.wrap(target);
    }

    /**
     * Returns the parent's data for an {@linkplain #inherited inherited} extent; nothing if no ancestor has an object
     * there.
     */
    CompletableFuture<Bytes> readParent(ObjectExtent extent) {
        AtomicReference<byte[]> found = new AtomicReference<>(new byte[0]);
        Supplier<byte[]> target = () -> found.updateAndGet(old -> old.length == 0 ? new byte[extent.length()] : old);
        List<CompletableFuture<Void>> reads = new ArrayList<>();
        layout.forEachPart(extent, (offset, from, length) -> readParent(offset, length, target, offset - from, reads));
        return Futures.all(reads).thenApply(done -> Bytes.wrap(Objects.requireNonNull(found.get())));
    }

    private void readParent(
            long offset, int length, Supplier<byte[]> target, long targetOffset, List<CompletableFuture<Void>> reads) {
        ImageView source = Objects.requireNonNull(parent);
        source.layout.forEachExtent(
                offset, length, extent -> reads.add(source.read(extent, target, targetOffset, () -> {})));
    }

    /**
     * Reads an extent into an array of zeros. The object map is not consulted: a client that has been fenced without
     * noticing would take new data for a hole.
     *
     * @param target returns the array; is called only for objects that exist
     * @param targetOffset the offset in the image to which the array's first byte corresponds
     */
    private CompletableFuture<Void> read(
            ObjectExtent extent, Supplier<byte[]> target, long targetOffset, Runnable ifMissing) {
        CompletableFuture<Void> own = objects()
                .read(objectName(extent.object()), extent.offset(), extent.length())
                .thenAccept(stored -> {
                    byte[] array = target.get();
                    layout.forEachPart(
                            new ObjectExtent(extent.object(), extent.offset(), stored.size()),
                            (offset, from, length) ->
                                    stored.slice(from, length).copyTo(array, (int) (offset - targetOffset)));
                });
        return RadosCalls.ifAbsent(own, () -> {
            ClusterAccess.requirePool(data);
            ifMissing.run();
            List<CompletableFuture<Void>> reads = new ArrayList<>();
            layout.forEachPart(
                    inherited(extent),
                    (offset, from, length) -> readParent(offset, length, target, targetOffset, reads));
            return Futures.all(reads);
        });
    }

    /** Returns all versions of an object, the oldest first. */
    CompletableFuture<ObjectVersions> versions(long object) {
        return RadosCalls.ifAbsent(objects().listSnaps(objectName(object)).thenApply(ObjectVersions::new), () -> {
            ClusterAccess.requirePool(data);
            return CompletableFuture.completedFuture(ObjectVersions.NONE);
        });
    }

    /** Returns the names of the known features in a mask. */
    public static List<String> featureNames(long mask) {
        return IntStream.range(0, FEATURE_NAMES.size())
                .filter(bit -> (mask >> bit & 1) != 0)
                .mapToObj(FEATURE_NAMES::get)
                .toList();
    }

    /** Returns the mask of features, each of which prints as one of the {@link #FEATURE_NAMES}. */
    public static long featureMask(Set<? extends Enum<?>> features) {
        return features.stream()
                .mapToLong(feature -> 1L << FEATURE_NAMES.indexOf(feature.toString()))
                .sum();
    }
}
