/**
 * The simulation of a realm: zones with gateways of their own, and bad links between them. Each zone stores its data in
 * a simulated cluster, or in memory, which is much faster.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.simulator.zones;
