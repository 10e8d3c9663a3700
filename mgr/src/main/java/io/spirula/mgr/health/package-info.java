/** The health checks that need the statistics of single PGs or OSDs. The monitor gets their results. */
package io.spirula.mgr.health;
