/** Finds OSDs, pools and CRUSH subtrees in an OSD map. */
package io.spirula.common.maps.lookup;
