/**
 * The messages between a CephFS client and a metadata server, and their structures. Source: include/ceph_fs.h and
 * messages/MClient*.h of pacific.
 */
package io.spirula.common.message.cephfs;
