/**
 * The object class {@code cephfs}: cephfs-data-scan uses it to recover the sizes and mtimes of files from their data
 * objects. Ceph: cls_cephfs.
 */
package io.spirula.osd.cls.cephfs;
