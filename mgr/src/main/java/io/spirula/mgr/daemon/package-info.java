/** The manager's constructor tree, and its reports to the monitor. */
package io.spirula.mgr.daemon;
