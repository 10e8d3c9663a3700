/** The messages to and from the manager: daemons' reports, commands, and digests for the monitors. */
package io.spirula.common.message.mgr;
