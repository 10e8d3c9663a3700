/**
 * The simulation of hosts: servers that follow the manager's records, operators who give orders, and the checks of
 * both. Must not import the workloads of clients.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.simulator.hosts;
