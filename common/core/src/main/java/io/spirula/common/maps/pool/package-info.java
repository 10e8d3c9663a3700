/**
 * The pools of the OSD map: settings, flags and snapshots, and the hash functions that assign objects to placement
 * groups.
 */
package io.spirula.common.maps.pool;
