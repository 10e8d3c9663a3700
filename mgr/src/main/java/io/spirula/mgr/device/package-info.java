/** The OSDs' disks: their names, their health and the commands {@code ceph device}. */
@org.jspecify.annotations.NullMarked
package io.spirula.mgr.device;
