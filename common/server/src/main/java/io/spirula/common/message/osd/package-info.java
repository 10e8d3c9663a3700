/**
 * The messages of an OSD that do not concern one placement group: boot, failure reports and requests to the monitors,
 * and heartbeats.
 */
package io.spirula.common.message.osd;
