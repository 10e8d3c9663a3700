/**
 * Ceph's peering as a pure state machine: after every change of the up or acting set, the OSDs of a placement group
 * agree on its history and on when it may serve again. Events go in, effects come out; this package sends and writes
 * nothing. Uses maps, logs and the store's transactions, but not the wire format of messages. Source of the semantics:
 * Ceph's osd/PeeringState.cc and dev/osd_internals.
 */
package io.spirula.osd.peering;
