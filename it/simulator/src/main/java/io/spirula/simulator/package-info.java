/**
 * The simulator: the real code of monitors, OSDs and clients in one thread, on a virtual clock, over a simulated
 * network and simulated disks, with everything decided by a seed. Runs with the same seed are equal, event by event,
 * which {@link io.spirula.simulator.Simulation#traceHash()} proves.
 */
package io.spirula.simulator;
