package io.spirula.common.maps;

/** Replaces one OSD by another in a placement group's up set. Ceph: pg_upmap_items. */
public record UpmapItem(int from, int to) {}
