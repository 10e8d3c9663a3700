package io.spirula.rbd;

import java.time.Instant;

/**
 * A snapshot that a user has taken of an image. Ceph: rbd_snap_info_t.
 *
 * @param id the id, which is greater for later snapshots
 * @param name the name
 * @param sizeBytes the size that the image had
 * @param created the time at which it was taken
 * @param isProtected whether it is protected from removal
 */
public record SnapshotInfo(long id, String name, long sizeBytes, Instant created, boolean isProtected) {}
