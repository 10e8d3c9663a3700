/**
 * The commands that read and change the CRUSH map: buckets, devices, device classes, rules, tunables and weight sets
 * ({@code ceph osd crush}). All changes use {@code PendingCrushEditor}.
 */
package io.spirula.mon.crush;
