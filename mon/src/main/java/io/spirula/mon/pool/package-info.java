/**
 * The commands and client requests about pools ({@code ceph osd pool}): creation, settings, quotas, snapshots,
 * applications and erasure code profiles.
 */
package io.spirula.mon.pool;
