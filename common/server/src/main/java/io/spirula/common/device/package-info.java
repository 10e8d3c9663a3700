/** Judges a disk's health by its SMART data. No class of this package touches a disk. */
@org.jspecify.annotations.NullMarked
package io.spirula.common.device;
