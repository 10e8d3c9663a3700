/** The statistics of placement groups, pools, OSDs and their stores. */
package io.spirula.common.pg.stats;
