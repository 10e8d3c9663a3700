/** The messages between monitors: elections, Paxos, synchronization and forwarded requests. */
package io.spirula.common.message.quorum;
