/**
 * The administration of a running daemon: the admin socket, and the commands for configuration, counters and log that
 * all daemons have. Source: common/admin_socket.cc, common/ceph_context.cc.
 */
package io.spirula.common.admin;
