/** The disks under an OSD: what the kernel and udev know about them, and their SMART data. */
@org.jspecify.annotations.NullMarked
package io.spirula.osd.device;
