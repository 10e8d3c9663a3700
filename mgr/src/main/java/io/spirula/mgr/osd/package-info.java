/** The commands that need the statistics of OSDs: their usage, their weights, and whether they may be stopped. */
package io.spirula.mgr.osd;
