/**
 * The monitor commands that override the mapping of PGs (upmap, pg_temp, primary_temp), or make PGs peer or be created
 * again.
 */
package io.spirula.mon.pg;
