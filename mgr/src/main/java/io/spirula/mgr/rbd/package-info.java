/**
 * The module {@code rbd_support}: the queue of tasks that remove rbd images, schedules of mirror snapshots, and metrics
 * of images. It reaches the pools only through {@link io.spirula.mgr.rbd.RbdBackend}, so that it does not block.
 */
package io.spirula.mgr.rbd;
