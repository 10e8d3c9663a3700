/**
 * The results of scrubs: maps of the objects' metadata and checksums on each OSD, and lists of inconsistent objects.
 */
package io.spirula.common.pg.scrub;
