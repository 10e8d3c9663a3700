package io.spirula.rbd;

import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.librados.IoCtx;
import io.spirula.rbd.internal.ImageHeader;
import io.spirula.rbd.internal.ImageView;
import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;

/**
 * The properties of an image or a snapshot. Ceph: rbd_image_info_t.
 *
 * @param id the id, which stays when the image is renamed
 * @param sizeBytes the size of the disk
 * @param objects the number of data objects if all data is written
 * @param objectSize the size of a data object in bytes
 * @param stripeUnit the number of consecutive bytes in one object
 * @param stripeCount the number of objects that get consecutive stripe units in turn
 * @param objectPrefix the start of the data objects' names
 * @param dataPool the name of the pool with the data objects
 * @param features the features
 * @param isObjectMapInvalid whether the object map is unused until upstream's {@code rbd object-map rebuild} has run
 * @param created the time at which the image was created
 * @param parent the snapshot whose data a clone inherits; empty if there is none
 */
public record ImageInfo(
        String id,
        long sizeBytes,
        long objects,
        int objectSize,
        int stripeUnit,
        int stripeCount,
        String objectPrefix,
        String dataPool,
        Set<Feature> features,
        boolean isObjectMapInvalid,
        Instant created,
        Optional<Parent> parent) {
    /**
     * The parent of a clone. Ceph: rbd_get_parent.
     *
     * @param pool the name of its pool
     * @param namespace its namespace; empty for the default one
     * @param image the name of the image, or its id if it is in the trash
     * @param snapshot the name of the snapshot, which is a UUID if a user has removed it
     * @param overlapBytes the length of the clone's start that inherits data
     */
    public record Parent(String pool, String namespace, String image, String snapshot, long overlapBytes) {}

    static ImageInfo of(ImageView view) {
        Set<Feature> features = Feature.ofMask(view.features());
        FileLayout layout = view.layout().file();
        return new ImageInfo(
                view.header().id(),
                view.sizeBytes(),
                view.objectCount(),
                layout.objectSize(),
                layout.stripeUnit(),
                layout.stripeCount(),
                view.objectPrefix(),
                view.data().poolName(),
                Collections.unmodifiableSet(features),
                features.contains(Feature.OBJECT_MAP) && view.flags() != 0,
                view.header().query("get_create_timestamp").time(),
                Optional.ofNullable(view.parent()).map(parent -> parent(parent, view.overlapBytes())));
    }

    private static Parent parent(ImageView view, long overlapBytes) {
        ImageHeader image = view.header();
        IoCtx io = image.pool().io();
        String name = image.name();
        return new Parent(
                io.poolName(),
                io.namespace().utf8(),
                name.isEmpty() ? image.id() : name,
                image.query("get_snapshot_name", view.snapshot()).string(),
                overlapBytes);
    }
}
