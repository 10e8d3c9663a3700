/**
 * The logic of OSD heartbeats: the choice of peers, the tracking of their replies, the failure reports to the monitors,
 * and the disk health check. Pure: sends no message and reads no clock. Source: OSD::heartbeat, heartbeat_check,
 * handle_osd_ping, maybe_update_heartbeat_peers.
 */
package io.spirula.osd.heartbeat;
