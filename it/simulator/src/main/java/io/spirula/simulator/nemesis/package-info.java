/**
 * The faults of a simulated cluster, all of which are listed in {@link io.spirula.simulator.nemesis.NemesisCatalog}.
 * Uses the cluster and its operator's commands, and nothing of the workload.
 */
package io.spirula.simulator.nemesis;
