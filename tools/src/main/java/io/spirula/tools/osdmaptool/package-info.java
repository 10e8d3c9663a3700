/**
 * The {@code osdmaptool} command, which shows, tests and creates OSD maps in files, with the options and texts of
 * upstream Ceph.
 */
package io.spirula.tools.osdmaptool;
