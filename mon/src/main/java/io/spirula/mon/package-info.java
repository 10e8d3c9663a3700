/** The monitor daemon: its store, Paxos, the services on top of it, and the commands. */
package io.spirula.mon;
