/** The {@code rbd} command: the daily work with disk images, with the syntax of Ceph's command of that name. */
@org.jspecify.annotations.NullMarked
package io.spirula.tools.rbd;
