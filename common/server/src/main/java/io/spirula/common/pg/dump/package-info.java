/** The JSON form of PGs' state and statistics, and of the OSDs' ping times. */
package io.spirula.common.pg.dump;
