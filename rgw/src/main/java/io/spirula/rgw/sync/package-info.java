/**
 * The replication between zones: the calls between their gateways, and the tasks that send changes, copy the master
 * zone's metadata and compare the zones. docs/internals/replication.md explains it. Everything runs on the gateway's
 * reactor, and the network is behind {@link io.spirula.rgw.sync.ZoneTransport}, so the simulator runs the same code.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.sync;
