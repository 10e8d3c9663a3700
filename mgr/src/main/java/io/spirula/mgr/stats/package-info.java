/** The data that daemons report to the manager: statistics of PGs and OSDs, slow operations, counters and services. */
package io.spirula.mgr.stats;
