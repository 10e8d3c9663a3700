/**
 * The health checks that need the statistics of individual PGs or OSDs. The manager computes them and reports the
 * results to the monitor.
 */
package io.spirula.mgr.health;
