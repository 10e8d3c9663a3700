/** The commands that show running daemons: their configuration, services, devices and file systems. */
package io.spirula.mgr.status;
