/**
 * Disk images in Ceph's RBD format 2, without native code. Start with {@link io.spirula.rbd.Rbd#of}. Images can be used
 * at the same time by this library, librbd and Linux. A null argument causes a NullPointerException before anything
 * changes.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rbd;
