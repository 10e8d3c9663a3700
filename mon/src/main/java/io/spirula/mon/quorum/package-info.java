/**
 * The steps by which a monitor joins the quorum: probing, synchronization of its store, elections, and leading or
 * following (Ceph's mon/Monitor.cc and doc/dev/mon-bootstrap). Imports common, election, paxos and store. Of the
 * services it uses only that of the monitor map.
 */
package io.spirula.mon.quorum;
