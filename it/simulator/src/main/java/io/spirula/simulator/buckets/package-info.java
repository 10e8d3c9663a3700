/**
 * The simulation of the storage layers of S3 gateways on pools in memory. It has no cluster and no HTTP, so a seed is
 * cheap, and each call to a pool can be the point of a fault.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.simulator.buckets;
