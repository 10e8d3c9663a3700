package io.spirula.rbd;

import java.time.Instant;

/**
 * An image in the trash. Ceph: rbd_trash_image_info_t.
 *
 * @param id the id, by which it is restored or removed
 * @param name the name that it had, which other images may have, too
 * @param deleted the time at which it was moved to the trash
 * @param keptUntil the time before which it cannot be removed
 */
public record TrashedImage(String id, String name, Instant deleted, Instant keptUntil) {}
