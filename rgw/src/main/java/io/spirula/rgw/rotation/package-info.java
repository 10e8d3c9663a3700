/** The rotation and retirement of the key ring's keys, in all zones of a realm. */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.rotation;
