/** The manager daemon, which creates and wires its modules, and its reports to the monitor. */
package io.spirula.mgr.daemon;
