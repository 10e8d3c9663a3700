/**
 * The messenger: the interfaces that daemons and clients use, and the msgr2.1 protocol as state machines without I/O. A
 * session is a {@code Connection}; a link is one TCP connection that carries it. The package {@code msgr.netty}
 * connects them to real networks, and the simulator to simulated ones. Source: Ceph's dev/msgr2.
 */
package io.spirula.common.msgr;
