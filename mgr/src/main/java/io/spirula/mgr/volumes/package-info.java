/** The manager's commands for volumes and subvolumes of CephFS. Ceph: the manager's module volumes. */
package io.spirula.mgr.volumes;
