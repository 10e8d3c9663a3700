/**
 * The administration of a running daemon: the admin socket, and the commands for configuration, counters and log that
 * all daemons have; the version that it reports, and the formats that wait for all versions. Source:
 * common/admin_socket.cc, common/ceph_context.cc.
 */
package io.spirula.common.admin;
