/** The encodings of rbd that the OSD's object class and the client library share. Ceph: cls_rbd_types. */
@org.jspecify.annotations.NullMarked
package io.spirula.common.rbd;
