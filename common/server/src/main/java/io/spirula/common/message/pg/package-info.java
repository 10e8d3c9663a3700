/** The messages between the OSDs of a placement group: peering, replication, recovery and scrub. */
package io.spirula.common.message.pg;
