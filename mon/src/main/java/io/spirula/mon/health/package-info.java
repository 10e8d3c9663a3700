/**
 * The cluster's health: collects the health checks of the maps, the quorum and the manager, and implements {@code ceph
 * health} and its mutes. Ceph: HealthMonitor.
 */
package io.spirula.mon.health;
