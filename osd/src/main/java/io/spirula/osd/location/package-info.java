/** The location of an OSD in the CRUSH hierarchy, from {@code crush_location} or {@code crush_location_hook}. */
package io.spirula.osd.location;
