package io.spirula.rbd.internal;

import static io.spirula.librados.internal.RadosCalls.refuseIf;
import static io.spirula.rbd.internal.ImageHeader.HEAD;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.rbd.ChildImage;
import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.rbd.ParentSnapshotSpec;
import io.spirula.common.rbd.TrashEntry;
import io.spirula.common.types.Errno;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.IoCtx;
import io.spirula.librados.IoCtxRuntime;
import io.spirula.librados.RadosException;
import io.spirula.librados.call.Interrupts;
import io.spirula.librados.internal.RadosCalls;
import java.util.HexFormat;
import java.util.function.Consumer;

/**
 * Creates one image. Its name is listed first, so that an interrupted creation can be found and removed, and it can be
 * opened only when it is complete. Ceph: librbd's image/CreateRequest.cc and image/CloneRequest.cc.
 *
 * @param features the features, without those that follow from the layout and the data pool
 * @param dataPool the name of the pool for the data objects; empty for the image's own pool
 */
public record ImageCreation(RbdPoolNamespace pool, String name, ImageLayout layout, long features, String dataPool) {
    private static final String INFO = "rbd_info";

    /** Creates the image, and runs {@code initializer} before others can open it. Removes it again after a failure. */
    public void create(long sizeBytes, Consumer<ImageHeader> initializer) {
        IoCtx data = dataPool.isEmpty()
                ? pool.io()
                : IoCtxRuntime.inPool(pool.io(), pool.rados().poolId(dataPool));
        if ((features & FeatureBits.OBJECT_MAP) != 0) {
            ObjectMap.checkSize(layout.objectCount(sizeBytes));
        }
        preparePools(data);
        // With at most 14 digits, the object prefix fits into rbd_image_info_t.
        ImageHeader image =
                new ImageHeader(pool, HexFormat.of().toHexDigits(pool.random().nextLong(), 14));
        ImageDirectory directory = new ImageDirectory(pool);
        directory.reserve(name, image.id());
        try {
            // A removal needs this object, and could not create it in a full pool.
            pool.io().create(Bytes.of(TrashEntry.OBJECT), false);
            createHeader(image, sizeBytes, data.poolId());
            initializer.accept(image);
            directory.publish(name, image.id());
        } catch (RuntimeException e) {
            try {
                ImageHeader failed = new ImageHeader(pool.withFullTry(), image.id());
                Interrupts.runDespite(
                        () -> new ImageRemoval(pool.clock(), () -> false).removeNamed(failed, name, done -> {}));
            } catch (RadosException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    /** Creates the image as a clone v2 of a snapshot. */
    public void createClone(ImageView parent) {
        refuseIf(parent.snapshot() == HEAD, Errno.EINVAL, "only a snapshot can be cloned");
        refuseIf(
                !parent.has(features & FeatureBits.LAYERING),
                Errno.EOPNOTSUPP,
                "a clone and its parent need the feature layering");
        ImageHeader source = parent.header();
        refuseIf(
                !source.pool().rados().fsid().equals(pool.rados().fsid()),
                Errno.EXDEV,
                "the parent is in another cluster");
        refuseIf(parent.has(FeatureBits.NON_PRIMARY), Errno.EOPNOTSUPP, "the parent has the feature non-primary");
        IoCtx io = source.pool().io();
        var link = new ParentSnapshotSpec(io.poolId(), io.namespace(), Bytes.of(source.id()), parent.snapshot());
        create(parent.sizeBytes(), image -> {
            long cloneV2 = FeatureBits.CLONE_CHILD;
            image.change("op_features_set", in -> in.u64(cloneV2).u64(cloneV2));
            image.change("parent_attach", in -> {
                in.put(ParentSnapshotSpec.CODEC, link);
                in.u64(parent.sizeBytes()).bool(false);
            });
            source.change("child_attach", in -> in.u64(parent.snapshot()).put(ChildImage.CODEC, image.asChild()));
            source.metadata()
                    .forEach((key, value) -> image.change(
                            "metadata_set", in -> in.u32(1).bytes(key).bytes(value)));
            ImageView.load(image, HEAD); // Fails if the clone has too many ancestors.
        });
    }

    private void preparePools(IoCtx data) {
        OsdMap map = ClusterAccess.latestOsdMap(pool.rados());
        PgPool own = map.pool(pool.io().poolId());
        refuseIf(
                own != null && !own.isReplicated(),
                Errno.EOPNOTSUPP,
                "an erasure-coded pool can only be the data pool of an image");
        refuseIf(
                ClusterAccess.appendAlignment(data) != 0,
                Errno.EOPNOTSUPP,
                "pool '" + data.poolName() + "' needs allow_ec_overwrites");
        refuseIf(!data.snapshots().isEmpty(), Errno.EINVAL, "pool '" + data.poolName() + "' has pool snapshots");
        if (data.namespace().isEmpty() && RadosCalls.orNull(() -> data.stat(INFO)) == null) {
            data.removeSelfManagedSnapshot(data.createSelfManagedSnapshot()); // This rules out pool snapshots.
            data.write(Bytes.of(INFO), 0, Bytes.of("overwrite validated"));
        }
    }

    private void createHeader(ImageHeader image, long sizeBytes, long dataPoolId) {
        FileLayout file = layout.file();
        boolean isSeparate = dataPoolId != pool.io().poolId();
        boolean isStriped = file.stripeCount() != 1 || file.stripeUnit() != file.objectSize();
        image.change(
                "create",
                in -> in.u64(sizeBytes)
                        .u8(Integer.numberOfTrailingZeros(file.objectSize()))
                        .u64(features
                                | (isSeparate ? FeatureBits.DATA_POOL : 0)
                                | (isStriped ? FeatureBits.STRIPING : 0))
                        .string("rbd_data." + (isSeparate ? pool.io().poolId() + "." : "") + image.id())
                        .u64(isSeparate ? dataPoolId : -1));
        if (isStriped) {
            image.change(
                    "set_stripe_unit_count", in -> in.u64(file.stripeUnit()).u64(file.stripeCount()));
        }
        if ((features & FeatureBits.OBJECT_MAP) != 0) {
            ObjectMap.resize(image, layout.objectCount(sizeBytes));
        }
    }
}
