/**
 * Decides which OSDs to mark down and out, and which pools are full or have reached their quota, as functions of the
 * OSD map, the reports and the time. Has no access to messages, sessions and proposals. Sources of the rules:
 * OSDMonitor's check_failure, get_grace_time, can_mark_down and so on, tick.
 */
package io.spirula.mon.failure;
